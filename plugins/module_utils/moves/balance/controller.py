# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a workload away from this host when the host is overloaded or a workload cannot serve here, or records why none moves.

The check runs after each round of verdicts. The move is requested like one by a person, so it is carried out and recorded in the same way.
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import asdict, replace

from ...cluster.config import ClusterConfig
from ...cluster.load.anomaly import SEVERE, over_threshold
from ...cluster.load.controller import LoadMonitor
from ...cluster.scheduler import cooldown
from ...cluster.scheduler.decision_log import NONE_MOVED, DecisionLog
from ...cluster.scheduler.limits import limit
from ...lib.clock import Clock
from ...lib.workers import Hurry
from ...model import WorkloadRow
from ...settings import Settings
from ...store.interface import Store
from ..migration.cluster_snapshot import FEW_REPORTS, ClusterSnapshot
from ..migration.controller import MigrationController
from ..migration.request import MoveRequest, send
from .candidate import tenant_of
from .offload import relieve


class Balancer:
    """Decides for the host that it runs on."""

    def __init__(self, *, clock: Clock, config: ClusterConfig, decisions: DecisionLog, hurry: Hurry, load: LoadMonitor, migrations: MigrationController,
                 new_id: Callable[[], str], scheduler: ClusterSnapshot, settings: Settings, store: Store):
        self._clock = clock
        self._config = config
        self._decisions = decisions
        self._hurry = hurry
        self._load = load
        self._migrations = migrations
        self._new_id = new_id
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._tries = {}
        self.message = ''

    def run(self):
        """Request a move if one is due. Raises as the store does; then nothing was decided."""
        host = self._load.host()
        lacking = over_threshold(host) if host.overloaded else {}
        if not lacking and not any(each.anomaly == SEVERE for each in self._load.reports()):
            self.message = ''
            return
        pause = self._config.pause()
        if pause.reason:
            why = 'the fleet is paused (%s)' % pause.reason
            self._record(NONE_MOVED % why, cooldown.CONTENTION if lacking else cooldown.ANOMALY,
                         limits=tuple(limit(each.name, why) for each in self._load.reports()))
            return
        if any(not self._migrations.stuck(ident) for ident in self._store.open_moves(self._settings.host)):
            return
        weights, moving = self._config.weights(), self._scheduler.moving(self._settings.host, FEW_REPORTS)
        views = self._scheduler.views(self._settings.host, moving)
        source = next((each for each in views if each.host == self._settings.host), None)
        if source is None or source.load is None:
            return
        relief = relieve(source, self._tenants(), views, weights, tuple(lacking),
                         tuple(reason for _figure, reason in lacking.values()))
        if relief is None:
            return
        if relief.name:
            self._ask(relief)
        else:
            choice = relief.choice
            self._record(relief.reason, relief.cause.trigger, weights=asdict(weights), limits=relief.limits,
                         candidates=tuple(each.to_dict() for each in choice.scores) if choice else ())

    def _tenants(self):
        now = self._clock.wall()
        rows = {row.name: row for row in self._store.scan(WorkloadRow)}
        found = []
        for report in self._load.reports():
            row = rows.get(report.name)
            if row is None or row.owner != self._settings.host or row.move:
                continue
            tenant = tenant_of(row, report, now)
            found.append(replace(tenant, cools_s=max(tenant.cools_s, self._retry_in_s(row.instance))))
        return found

    def _retry_in_s(self, instance):
        """Seconds until a workload may be tried again after a move that failed. Doubles like the cooldown after a move that succeeded."""
        count, at = self._tries.get(instance, (0, 0.0))
        return max(0.0, cooldown.cooldown_s(count) - (self._clock.monotonic() - at)) if count else 0.0

    def _ask(self, relief):
        ident = self._new_id()
        instance = self._load.report(relief.name).instance
        alive = {each.instance for each in self._load.reports()}
        self._tries = {key: each for key, each in self._tries.items() if key in alive}
        self._tries[instance] = (self._tries.get(instance, (0, 0.0))[0] + 1, self._clock.monotonic())
        send(self._store, ident, MoveRequest(
            relief.name, self._settings.host, by='ringfleet on %s' % self._settings.host, trigger=relief.cause.trigger,
            resource=relief.cause.resource, reasons=(relief.trouble,), limits=relief.limits))
        self.message = relief.reason
        self._decisions.forget('')
        self._hurry('moves')

    def _record(self, reason, trigger, **columns):
        """Record why no workload moves, as a decision on the whole host. ``limits`` has the reason for each workload."""
        self.message = reason
        self._decisions.record('', trigger, reason, **columns)
