# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps this host's exclusive workloads in line with their rows, the lease and the guard: arms them, and blocks them.

Docker's restart policy of these containers is "no". runner/controller.py restarts them.
"""
from __future__ import annotations

from contextlib import suppress

from ..cluster.events import RELEASED
from ..cluster.last_pass import LastPass
from ..cluster.leases.lease import Lease
from ..cluster.leases.start_gate import StartGate
from ..cluster.workload_status import COPY, LEFTOVER, OURS, REPLACES
from ..engine.failover_label import has_lease
from ..engine.interface import Engine
from ..errors import ContainerLocked, EngineError, EngineUnavailable, NoSuchContainer
from ..lib.clock import Clock
from ..lib.observability.hooks import FENCED, Hooks
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.time_slice import TimeSlice
from ..model import WorkloadRow
from ..names import UP, workload_of
from ..store.interface import Store
from ..workloads.workloads import Workloads
from .controller import Runner
from .stops import Stops


class LeaseController:
    """Guards this host's exclusive workloads.

    :param fencing: cluster.leases.fencing.Fencing.
    """

    def __init__(self, fencing, *, clock: Clock, engine: Engine, hooks: Hooks, host: str, last_pass: LastPass, lease: Lease, runner: Runner,
                 start_gate: StartGate, stops: Stops, store: Store, workloads: Workloads):
        self._workloads = workloads
        self._hooks = hooks
        self._host = host
        self._last_pass = last_pass
        self._runner = runner
        self._stops = stops
        self._store = store
        self._engine = engine
        self._time = TimeSlice(clock)
        self._lease = lease
        self._gate = start_gate
        self._fencing = fencing
        # Ids of the containers whose restart policy in Docker is known to be "no".
        self._restart_disabled = set()
        # Ids of new containers of guarded workloads, until the guard knows them.
        self._new = set()
        self._refused = {}
        # By container id: the fencings that were reported, None before the first pass, and since when each one lasts.
        self._reported = None
        self._fenced_since = {}

    def event(self, event):
        """Take note of an engine's event."""
        if event.action == 'update':
            self._restart_disabled.discard(event.id)
        elif event.action == 'create' and self._is_guarded(workload_of(event.name, event.labels)):
            self._new.add(event.id)
        elif event.action == 'destroy':
            self._new.discard(event.id)

    def guard_new(self):
        """Arm the containers that replace guarded ones while the ring is out of reach and no pass can adopt them. Raises as the engine does."""
        term = self._fencing.term
        self._new -= self._fencing.known()
        if not self._new or self._lease.overdue() is None:
            return
        for workload in self._workloads.list():
            new = self._new.intersection(_ids([workload]))
            # The next pass reports that.
            with suppress(ContainerLocked):
                if new and self._is_guarded(workload.name) and has_lease(workload.labels, self._last_pass.view.rows[workload.name]):
                    for each in new:
                        self._fencing.arm(each, term)
                    self._gate.disable_restart(workload.name, workload.id)
        self._new.clear()

    def _is_guarded(self, name):
        """Whether the last pass saw a workload under this host's lease, and no person has started it without the ring since."""
        view = self._last_pass.view
        row = view.rows.get(name)
        if row is None or not row.exclusive or row.owner != self._host:
            return False
        return view.statuses.get(name) != OURS or row.instance in self._fencing.known()

    def problems(self):
        """A list of what is wrong with exclusive workloads, the lease and the guard of this host."""
        found = self._runner.exclusive_problems()
        found.extend(Problem(kinds.DOCKER_REFUSES, text, application=name) for name, text in sorted(self._refused.items()))
        of_host = {kinds.LEASE_NOT_RENEWED: self._lease.problem, kinds.GUARD_SILENT: self._fencing.problem()}
        return found + [Problem(kind, text) for kind, text in of_host.items() if text]

    def remarks(self):
        """A text if exclusive workloads run without a lease."""
        unprotected = self._lease.needed() is False and self._exclusive()
        return ['exclusive applications have no failover: the fleet has too few hosts for leases'] if unprotected else []

    def run(self):
        """Compare the exclusive workloads with what may run, and act. Raises as store and engine do; the next pass then does the rest."""
        if self._last_pass.last_run_at is None:
            return
        view, exclusive = self._last_pass.view, self._exclusive()
        mine = {each.name: each for each in exclusive if view.statuses.get(each.name) == OURS}
        foreign = [each for each in exclusive if view.statuses.get(each.name) in (COPY, LEFTOVER, REPLACES)]
        self._time.begin()
        self._lease.set_containers(_ids(mine.values()),
                                   [row.name for row in view.rows.values() if row.exclusive and row.owner == self._host])
        self._fencing.sync(_ids(foreign), [each.id for workload in exclusive for each in workload.containers if each.state in UP],
                           self._last_pass.last_run_at)
        self._forget(set(_ids(view.managed)))
        self._block_foreign(foreign)
        self._refused = {}
        for workload in exclusive:
            if view.statuses.get(workload.name) == RELEASED:
                self._try(workload, self.release)
        for workload in mine.values():
            self._try(workload, self._manage)
        if self._time.is_cut:
            # The next pass does the rest.
            self._last_pass.look_again()

    def _try(self, workload, act):
        """Act on one workload. If Docker refuses that, the others must not have to wait."""
        try:
            act(workload)
        except ContainerLocked as exc:
            self._refused[workload.name] = str(exc)
        except EngineUnavailable:
            raise
        except EngineError as exc:
            self._refused[workload.name] = 'container %s: %s' % (workload.name, exc)

    def _manage(self, workload):
        row, idents = self._last_pass.view.rows[workload.name], {each.id for each in workload.containers}
        # If its lease is about to end, the restart policies of its user must stay.
        keeps_lease = has_lease(workload.labels, None) or workload.name in self._last_pass.view.refused_modes
        if keeps_lease and not idents <= self._restart_disabled and self._time.take():
            # Docker restarts no locked container, and the guard must get its orders all the same.
            with suppress(ContainerLocked):
                self._gate.disable_restart(workload.name, workload.id)
                self._restart_disabled |= idents
        if self._lease.valid() and not row.move and not all(self._fencing.is_armed(each) for each in idents):
            self._arm(workload)

    def _exclusive(self):
        view = self._last_pass.view
        return [each for each in view.managed if has_lease(each.labels, view.rows.get(each.name))]

    def release(self, workload):
        """A workload was released: Docker restarts its containers again, and the guard leaves them alone."""
        idents = {each.id for each in workload.containers}
        if not idents & (self._restart_disabled | self._fencing.known()):
            return
        self._restart_disabled -= idents
        self._gate.restore_restart(workload)
        for each in idents:
            self._fencing.release(each)

    def _arm(self, workload):
        # Arm a running container before its row is checked: until then nothing would stop it if the lease ran out.
        for each in workload.containers:
            if each.id not in self._fencing.known() and each.state in UP:
                self._fencing.arm(each.id, self._fencing.term)
        if self._time.take():
            self._gate.prepare_start(workload.name, workload.id)

    def _forget(self, present):
        for ident in sorted(self._fencing.known() - present):
            try:
                self._engine.inspect(ident)
            except ContainerLocked:
                continue
            except NoSuchContainer:
                self._fencing.forget(ident)
        self._restart_disabled &= present

    def _block_foreign(self, foreign):
        """Block armed copies that are not this host's any more. The last pass may be outdated, so a serial read of the row decides."""
        for workload in foreign:
            armed = [each.id for each in workload.containers if self._fencing.is_armed(each.id)]
            if not armed or not self._time.take():
                continue
            row = self._store.read(WorkloadRow, workload.name)
            if row is None or row.owner != self._host or row.instance != workload.id:
                for each in armed:
                    self._fencing.block(each)

    # -- the event "fenced" -----------------------------------------------------------------------------------------

    def report_fenced(self):
        """Run the hook for each workload that the guard stopped because the lease was not renewed.

        This needs the guard's receipt only, so it also works while the ring is unreachable.
        """
        last_pass, view = self._last_pass, self._last_pass.view
        if last_pass.last_run_at is None:
            return
        mine = {each.id: each for each in self._exclusive() if view.statuses.get(each.name) == OURS}
        fenced = self._last_fencings(mine.values())
        if self._reported is None:
            # After a restart of the watcher, report only the containers that have not been started again since.
            self._reported = {ident: at for ident, at in fenced.items() if ident not in mine or mine[ident].state == 'running'}
        for ident, since in list(self._fenced_since.items()):
            # SIGTERM and SIGKILL are one fencing. The next one needs a start in between.
            if ident not in mine or any((self._stops.started_at(each.id) or since) > since for each in mine[ident].containers):
                del self._fenced_since[ident]
        for ident, at in fenced.items():
            if ident not in mine or self._reported.get(ident) == at:
                continue
            self._reported[ident] = at
            if ident not in self._fenced_since and not view.rows[mine[ident].name].move:
                self._hooks.tell(FENCED, self._host, mine[ident].name, reason="this host's lease was not renewed in time")
            self._fenced_since[ident] = at
        self._reported = {ident: at for ident, at in self._reported.items() if ident in fenced}

    def _last_fencings(self, workloads):
        """{id of a workload: when the guard last stopped one of its containers}, without those that it never stopped."""
        receipts = self._fencing.fenced()
        times = {workload.id: [receipts[each.id] for each in workload.containers if each.id in receipts] for workload in workloads}
        return {ident: max(found) for ident, found in times.items() if found}


def _ids(workloads):
    """Ids of the containers of these Workloads."""
    return [each.id for workload in workloads for each in workload.containers]
