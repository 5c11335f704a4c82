# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether an application still runs while Docker does not answer, and blocks it.

The kernel knows the processes of a container by its id. So this host records the ids while Docker
answers. The record survives a reboot after which Docker does not start.

A blocked container is stopped by the guard whenever it runs. Otherwise a Docker that comes back
would start its old copy beside the new one on another host.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

from ...engine.create_request import name_of
from ...engine.failover_label import has_lease
from ...errors import EngineError
from ...guard.processes import Processes
from ...lib.clock import Clock
from ...lib.time_slice import TimeSlice
from ...lib.workers import Lock, Workers
from ...model import WorkloadRow
from ...names import UP
from ...store.interface import Store
from ...workloads.data import LAYER, LOG, Data
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..last_pass import LastPass
from ..workload_status import OURS
from .fencing import Fencing

_RECORD = 'containers'
_LAYERS = 'layers'
# The reason of workloads that certainly run.
RUNS = 'it runs without Docker'


class WithoutDocker:
    """The containers of this host's workloads. Any thread may call."""

    def __init__(self, fencing: Fencing, *, clock: Clock, host: str,
                 interrupt: Callable[[Collection[str]], None], last_pass: LastPass,
                 new_lock: Callable[[], Lock], new_pool: Callable[[str, int], Workers],
                 processes: Processes, records: HostFiles, store: Store,
                 workloads: Workloads) -> None:
        self._host = host
        self._interrupt = interrupt
        self._last_pass = last_pass
        self._records = records
        self._store = store
        self._workloads = workloads
        self._jobs = new_pool('layers', 1)
        self._fencing = fencing
        self._processes = processes
        self._time = TimeSlice(clock)
        # Held from the read of a row until the guard has its orders, so that a container that is
        # given away is not released at the same time.
        self._lock = new_lock()
        # {workload: {'instance': its id, 'containers': ids of its containers}}
        self._known: dict[str, Any] = records.read_record(_RECORD)
        # {workload: {'containers': as above, 'paths': {container: {kind of Data: its path}}}}
        self._layers: dict[str, Any] = records.read_record(_LAYERS)
        # Ids of containers that the guard has stopped and that stay here after all.
        self._interrupted: set[str] = set()

    def note(self) -> None:
        """Record the containers after a pass of the reconciler.

        :raises FilesError: the record cannot be written.
        """
        view = self._last_pass.view
        found = {
            each.name: {'instance': each.id, 'containers': [one.id for one in each.containers]}
            for each in view.managed
            if view.statuses.get(each.name) == OURS
        }
        if found != self._known:
            self._records.write_record(_RECORD, found)
            self._known = found
        if {name: each['containers'] for name, each in found.items()} != {
                name: each['containers'] for name, each in self._layers.items()}:
            self._jobs.start('layers', self._note_layers)

    def _note_layers(self) -> None:
        """Record what Docker keeps with the containers: only Docker itself shows where that is."""
        found = {}
        for name, each in self._known.items():
            before = self._layers.get(name, {})
            if before.get('containers') == each['containers']:
                found[name] = before
                continue
            try:
                containers = self._workloads.inspect(each['instance'])
            except EngineError:
                # It is gone, or Docker does not answer. A later pass tries again.
                continue
            found[name] = {'containers': each['containers'], 'paths': {
                name_of(one): {kind: Data(kind, '', name_of(one)).on_host([one])
                               for kind in (LAYER, LOG)} for one in containers}}
        if found != self._layers:
            self._records.write_record(_LAYERS, found)
            self._layers = found

    def layer(self, name: str, data: Data) -> str:
        """The path of a writable layer or log of a workload, '' if it is no plain folder or file.
        """
        known = self._layers.get(name, {'paths': {}})['paths']
        return str(known.get(data.container, {}).get(data.kind, ''))

    def running_reason(self, name: str, instance: str) -> str:
        """Why a workload of this host may still run, or '' if it certainly does not.

        :param instance: its id.
        """
        known = self._known.get(name)
        if known is None or known['instance'] != instance:
            return 'its containers are not known'
        return RUNS if self._processes.of(known['containers']) else ''

    def block(self, name: str) -> str:
        """Block the containers of a workload. Returns what that waits for, or ''."""
        with self._lock:
            # It has no entry if Docker has returned in this moment.
            known = self._known.get(name, {'containers': ()})['containers']
            blocked = [self._fencing.block(each) for each in known]
        return '' if known and all(blocked) else 'the guard to confirm that it does not run'

    def release_staying(self, name: str, instance: str) -> None:
        """Lift the orders about a workload that stays here, while Docker does not answer.

        Otherwise the guard would stop its containers when Docker returns.
        """
        known = self._known.get(name)
        if known is not None and known['instance'] == instance:
            self._release(name, instance, known['containers'], False)

    def release(self) -> None:
        """Lift the orders of this class after Docker has returned. Raises as the store does.

        Exclusive workloads are left to runner/exclusive.py.
        """
        self._time.begin()
        for each in self._last_pass.view.managed:
            idents = [one.id for one in each.containers]
            row = self._last_pass.view.rows.get(each.name)
            if has_lease(each.labels, row) or not any(map(self._fencing.is_blocked, idents)):
                continue
            if self._time.take():
                self._release(each.name, each.id, idents, each.state in UP)
        if self._time.is_cut:
            self._last_pass.look_again()
        if self._interrupted and not self._fencing.is_followed():
            # The guard would stop them again.
            self._last_pass.look_again()
        elif self._interrupted:
            with self._lock:
                # Docker may have started some of them again by itself.
                self._interrupt([one.id for each in self._last_pass.view.managed
                                 for one in each.containers
                                 if one.id in self._interrupted and one.state not in UP])
                self._interrupted = set()

    def _release(self, name: str, instance: str, idents: list[str], is_up: bool) -> None:
        blocked = set(filter(self._fencing.is_blocked, idents))
        if not blocked:
            return
        with self._lock:
            row = self._store.read(WorkloadRow, name)
            if row is not None and (row.move or row.exclusive):
                # The commit or the end of the move decides which copy may run.
                return
            owner = row.owner if row is not None else ''
            if owner not in ('', self._host) and is_up:
                # The garbage collector stops it for good first.
                return
            if owner == self._host and row.instance == instance:
                self._interrupted |= blocked & set(self._fencing.fenced())
            for each in sorted(blocked):
                self._fencing.release(each)
