# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes leftover copies: workloads that ran here in an earlier epoch and run elsewhere now, and copies of moves that failed.

A leftover copy that still runs is stopped at once. It is removed after a grace period, a few copies an hour, and not while the workload is locked.
A user can ask for the removal earlier. A copy is kept while a move of the workload is open, and while the current copy cannot be verified
(cluster/owner_check.py): the leftover copy may then be the last one.

The data of a removed copy is put aside, with the files in its writable layers.
"""
from __future__ import annotations

import contextlib
from logging import Logger

from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of
from ...cluster.owner_check import ReplicaCheck
from ...cluster.workload_status import LEFTOVER
from ...data.ledger import Ledger
from ...errors import NoSuchContainer
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...moves.migration.controller import MigrationController
from ...names import LABEL_MOVE, UP, check_workload_name, container_of, has_leftover_name, is_replica
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from ...workloads import layers
from ...workloads.data import VOLUME
from ...workloads.workloads import Workloads
from .controller import Reconciler

# Remove at most this many copies an hour. If the fleet is wrong about them, a person can notice it before more are gone.
_FEW, _HOUR_S = 4, 3600.0
_RETRY_S = 10.0
# Seconds between checks for data that was left halfway.
_DATA_S = 60.0


class GarbageCollector:
    """Stops and removes each copy in a job of its own, because a stop may take long.

    :param jobs: lib.workers.Workers.
    """

    def __init__(self, jobs, *, clock: Clock, host: str, last_pass: LastPass, ledger: Ledger, log: Logger, migrations: MigrationController,
                 reconciler: Reconciler, replica_check: ReplicaCheck, settings: Settings, store: Store, workloads: Workloads):
        self._clock = clock
        self._host = host
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._migrations = migrations
        self._reconciler = reconciler
        self._replica_check = replica_check
        self._settings = settings
        self._workloads = workloads
        self._store = store
        self._jobs = jobs
        self._since = {}
        self._not_before = {}
        self._removed = []
        self._data_due = 0.0
        # {id of a stopped leftover copy: (its name, the paths of which only it has the writes, all its data in words)}
        self._stranded = Notes()

    def run(self):
        """Stop and remove the copies that are due."""
        view, now = self._last_pass.view, self._clock.monotonic()
        leftover = {each.id: each for each in view.managed if view.statuses.get(each.name) == LEFTOVER and not is_replica(each.name)}
        self._since = {ident: self._since.get(ident, now) for ident in leftover}
        self._not_before = {ident: at for ident, at in self._not_before.items() if ident in leftover}
        self._removed = [at for at in self._removed if now - at < _HOUR_S]
        if now >= self._data_due:
            self._data_due = now + _DATA_S
            self._jobs.start('data', self._care_for_data)
        self._stranded.retain(leftover)
        for ident, summary in leftover.items():
            if summary.state in UP:
                self._jobs.start('stop ' + ident, lambda summary=summary: self._stop(summary))
            elif self._stranded.get(ident) is None:
                self._jobs.start('look ' + ident, lambda summary=summary: self._look(summary))
            elif self._stranded.get(ident)[1]:
                continue
            elif now >= self._not_before.get(ident, self._since[ident] + self._settings.leftover_grace_s) and len(self._removed) < _FEW:
                self._jobs.start('remove ' + ident, lambda summary=summary: self._remove(summary))

    def problems(self):
        """The leftover copies that stay, because they have written to what their failover took for configuration."""
        return [Problem(kinds.DATA_LEFT_BEHIND, 'application %s lacks what it wrote to %s on %s before its failover' % (name, ', '.join(paths), self._host),
                        'Copy what you need from there. Then remove its stopped containers on that host, or use the module ringfleet.core.cleanup', name)
                for name, paths, _data in self._stranded.all().values() if paths]

    def _look(self, summary):
        """The ledger reports the writes to all data that it knew when the workload left."""
        name = container_of(summary.name, summary.id)
        holding = self._ledger.holdings.of(name)
        known = {each.path for each in holding.places.values()} if holding is not None else ()
        with contextlib.suppress(NoSuchContainer):  # Its user has removed it.
            data = self._workloads.mounts(self._workloads.inspect(summary.id)).data
            self._stranded.put(summary.id, (name, [each.path for each in data if each.kind != VOLUME and not each.read_only and each.path not in known],
                                            [str(each) for each in data if not each.read_only]))

    def _care_for_data(self):
        """Finish what a crash interrupted."""
        here = {each.id for each in self._workloads.list()}
        for ident, known in self._workloads.data.aside.listed().items():
            if known['pending'] and ident not in here:
                self._workloads.data.put_aside(ident)

    def _current_row(self, summary):
        """The row of the workload of which this is a leftover copy. None if the row names this copy, or if a move is open."""
        row = self._store.read(WorkloadRow, container_of(summary.name, summary.id))
        if row is None or row.instance == summary.id or row.move:
            return None
        return row if row.owner != self._host or has_leftover_name(summary.name, summary.id) else None

    def _stop(self, summary):
        # Stop the copy even if the workload is locked: the lock protects the current copy, not this one.
        if self._current_row(summary) is not None:
            self._log.warning('application %s: stop the leftover copy %s, remove it in %d s', summary.name, summary.id[:12],
                              self._settings.leftover_grace_s)
            self._stop_for_good(summary.id)
            self._last_pass.dirty = True

    def _remove(self, summary):
        now, row = self._clock.monotonic(), self._current_row(summary)
        if row is None or lock_of(row, self._clock.wall()) is not None:
            return
        if self._replica_check.unverified_reason(row):
            self._not_before[summary.id] = now + _RETRY_S
        elif len(self._removed) < _FEW:
            reason = self._keep_layers(summary.id)
            if reason:
                self._not_before[summary.id] = now + _HOUR_S
                self._log.warning('application %s: the leftover copy %s stays, because %s. To remove it, use the module ringfleet.core.cleanup',
                                  summary.name, summary.id[:12], reason)
                return
            self._removed.append(now)
            self._log.warning('application %s: remove the leftover copy %s', summary.name, summary.id[:12])
            self._discard(summary.id, summary.name, not has_leftover_name(summary.name, summary.id))

    def _keep_layers(self, ident):
        """Keep what only the containers of a leftover copy have. Returns why they must stay, or ''."""
        try:
            return layers.keep(self._workloads, ident)
        except NoSuchContainer:
            # The user removed the copy meanwhile.
            return ''

    def _stop_for_good(self, ident):
        # The user may have removed the copy meanwhile.
        with contextlib.suppress(NoSuchContainer):
            self._workloads.disable_restart(ident)
            self._workloads.stop(ident)

    def _discard(self, ident, name, indexed):
        # The user may have removed the copy meanwhile. The index still has to be updated.
        with contextlib.suppress(NoSuchContainer):
            self._workloads.remove(ident)
        if indexed:
            self._store.drop_placement(self._host, name)
        self._last_pass.dirty = True

    # -- on request -------------------------------------------------------------------------------------------------

    @query('cleanup.check')
    def check(self, name: str = ''):
        """Which copies would be removed, and which would be kept and why. :param name: only copies of this workload."""
        if name:
            check_workload_name(name)
        removed, kept = [], []
        for summary, row in self._copies():
            if name not in ('', summary.name):
                continue
            copy, lock = {'name': summary.name, 'instance': summary.id, 'state': summary.state, 'owner': row.owner}, lock_of(row, self._clock.wall())
            reason = self._replica_check.unverified_reason(row) or ('the application is %s' % lock if lock is not None else '')
            if reason:
                kept.append(dict(copy, reason=reason))
            else:
                removed.append(copy)
        data = [{'name': known['name'], 'instance': ident, 'at': known['at'], 'paths': known['paths']}
                for ident, known in sorted(self._workloads.data.aside.listed().items()) if name in ('', known['name'])]
        return {'host': self._host, 'removed': removed, 'kept': kept, 'data': data}

    @query('cleanup.stopped')
    def stopped(self):
        """The stopped leftover copies with data, which is not put aside yet."""
        return [{'name': name, 'data': data} for name, _paths, data in sorted(self._stranded.all().values()) if data]

    @method('cleanup.run')
    def remove_now(self, name: str = ''):
        """Remove the copies that ``check`` lists, without waiting for the grace period."""
        found = self.check(name)
        for copy in found['removed']:
            if copy['state'] in UP:
                self._stop_for_good(copy['instance'])
            # A person has decided, so the copy goes even if its layers cannot be kept.
            self._keep_layers(copy['instance'])
            self._discard(copy['instance'], copy['name'], copy['owner'] != self._host)
        return found

    @method('data.take_back')
    def take_back(self, instance: str):
        """Give data that a workload left here its original names again. :param instance: id of the copy, or its first characters."""
        return {'host': self._host, 'paths': self._workloads.data.take_back(instance, self._ledger.forget_history)}

    def _copies(self):
        """(Workload, row) of all copies on this host that neither their row nor an open move needs."""
        managed, placements = self._reconciler.listed()
        for summary in managed:
            move, placement = summary.labels.get(LABEL_MOVE), placements.get(summary.name)
            row = self._store.read(WorkloadRow, summary.name)
            if row is None or row.instance == summary.id or row.move or move in self._migrations.open or is_replica(row.name):
                continue
            known = placement is not None and placement.instance == summary.id
            if (move or known) and not (placement is not None and placement.gave_up(summary.id)):
                yield summary, row
