# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops duplicates with data that were deployed by habit: "docker compose up" on the host that the workload has left starts a second, empty database.

Only a workload that was created here while another host owned its name is stopped. One that existed before is a name conflict, and is only reported. So is
a Compose project whose files are not in the same folder as those on the other host: two projects may have the same name. After
"docker compose down", the ledger names the host with the data in place of the owner.
"""
from __future__ import annotations

import math
from collections.abc import Callable
from logging import Logger

from ...cluster.last_pass import LastPass
from ...cluster.name_conflict import has_own_data, is_same_project, rival_of
from ...cluster.owner_check import ReplicaCheck
from ...cluster.scheduler.placement_labels import replaces
from ...cluster.workload_status import DUPLICATE, STRAY
from ...data.ledger import Ledger
from ...errors import NoSuchContainer
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...names import UP, workload_of
from ...store.interface import Store
from ...workloads.workload import Workload
from ...workloads.workloads import Workloads
from ..stops import Stops

# By how much the clocks of two hosts may differ.
_CLOCKS_MS = 5000
# A watcher that restarts reads earlier events again. For how many seconds a deployment counts as new then.
_EARLY_S = 60
# After a person has deleted the data on the last host, the ledger has that within this time.
_LEDGER_S = 8.0


class Duplicates:
    """Stops each duplicate in a job of its own. Its containers and volumes stay.

    :param jobs: as lib.workers.Workers.
    :param before_stop: is called with (Workload, row) before a duplicate is stopped. Returns the Problem to show about it, or None.
    """

    def __init__(self, jobs, *, before_stop: Callable[[Workload, WorkloadRow], Problem | None],
                 clock: Clock, host: str, key: bytes, last_pass: LastPass, ledger: Ledger,
                 log: Logger, replica_check: ReplicaCheck, stops: Stops, store: Store, workloads: Workloads):
        self._before_stop = before_stop
        self._clock = clock
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._replica_check = replica_check
        self._stops = stops
        self._store = store
        self._workloads = workloads
        self._jobs = jobs
        # Ids of the containers that were created while another host owned the workload.
        self._late = set()
        # The same, created before this watcher has read who owns what. With a label, their user has said what to do.
        self._early = set()
        self._stopped = {}
        # {id of a running stray copy: when it is checked; infinity after that}
        self._due = {}

    def event(self, event):
        """Take note of an engine's event."""
        row = self._last_pass.view.rows.get(workload_of(event.name, event.labels))
        if event.action == 'create' and row is not None and (row.owner or row.previous) not in ('', self._host):
            self._late.add(event.id)
        elif event.action == 'create' and self._last_pass.last_run_at is None and self._clock.wall() // 1000 - event.at < _EARLY_S:
            self._early.add(event.id)
        elif event.action == 'destroy':
            self._late.discard(event.id)
            self._early.discard(event.id)

    def problems(self):
        """{workload: problem} for the duplicates that were stopped."""
        return dict(self._stopped)

    def run(self):
        """Stop the duplicates that run."""
        view = self._last_pass.view
        duplicates = [each for each in view.managed if view.statuses.get(each.name) in (DUPLICATE, STRAY)]
        found = [each for each in duplicates if all(self._is_late(one, each) or self._is_newer(one, view.rows[each.name]) for one in each.containers)]
        self._stopped = {name: problem for name, problem in self._stopped.items() if any(each.name == name and view.rows[name].owner for each in found)}
        now = self._clock.monotonic()
        self._due = {each.id: self._due.get(each.id, now + _LEDGER_S) for each in found if each.state in UP and not view.rows[each.name].owner}
        for workload in found:
            if workload.state in UP and now >= self._due.get(workload.id, now):
                self._jobs.start('stop duplicate ' + workload.id, lambda workload=workload: self._stop(workload, view.rows[workload.name].owner))

    def _is_late(self, container, workload):
        return container.id in self._late or container.id in self._early and replaces(workload.labels)

    def _is_newer(self, container, row):
        """Whether a container was created after the workload has left this host, also if no watcher saw that."""
        return row.previous == self._host and bool(row.moved_at) and container.created * 1000 > row.moved_at + _CLOCKS_MS

    def _stop(self, workload, owner):
        row = self._store.read(WorkloadRow, workload.name)
        if row is not None and not row.owner:
            self._stop_second(workload)
            return
        # Its user may be about to move it here by hand: without a copy on its owner, this one has the data.
        if row is None or row.owner != owner or self._replica_check.unverified_reason(row):
            return
        if has_own_data(workload, self._ledger.check(workload.name, workload.id), row, self._host):
            return
        try:
            rival = rival_of(self._store, self._key, row)
            if rival.is_pinned and rival.folder and all(each.read_only for each in rival.data):
                # People deploy an agent on each host. What it mounts, such as Docker's socket, is no data.
                return
            if not is_same_project(workload.labels, rival) or not any(map(_has_data, self._workloads.inspect(workload.id))):
                return
            problem = self._before_stop(workload, row)
            self._stops.announce([each.id for each in workload.containers])
            self._workloads.disable_restart(workload.id)
            self._workloads.stop(workload.id)
        except NoSuchContainer:
            # Its user removed it meanwhile.
            return
        self._stopped[workload.name] = problem or Problem(
            kinds.NAME_CONFLICT, 'Application %s was stopped here, because %s owns it and has its data' % (workload.name, owner),
            'Deploy on %s, and remove this copy' % owner, workload.name)
        self._log.warning('%s', self._stopped[workload.name])
        self._last_pass.dirty = True

    def _stop_second(self, workload):
        """Stop a workload that runs beside its real data. It keeps its restart policies, because a person may accept its data."""
        try:
            if not self._ledger.is_second(self._ledger.check(workload.name, workload.id, self._workloads.inspect(workload.id))):
                self._due[workload.id] = math.inf
                # It may be adopted by now.
                self._last_pass.dirty = True
                return
            self._log.warning('application %s: stop it, because another host has its data', workload.name)
            self._stops.announce([each.id for each in workload.containers])
            self._workloads.stop(workload.id)
        except NoSuchContainer:
            # Its user removed it meanwhile.
            return
        self._last_pass.dirty = True


def _has_data(inspected):
    """Whether a container writes to a volume or to a folder of its host."""
    return any(mount.get('Type') in ('volume', 'bind') and mount.get('RW') for mount in inspected.get('Mounts') or ())
