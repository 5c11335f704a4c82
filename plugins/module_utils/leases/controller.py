# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps this host's exclusive workloads in line with their rows, the lease and the guard: arms them, blocks them, and restarts them.

Docker's restart policy of these containers is "no", so this host restarts them through the start gate if they should run. A container that was
interrupted is restarted at once: the guard or a move stopped it, or the host or the engine was restarted. A container that ended by itself is
restarted as its label ``ringfleet.restart`` says, with a back-off. If the label says no, its desired state becomes *stopped*, so that no other host
starts it either.
"""
from __future__ import annotations

from contextlib import suppress

from ..engine.labels import NO, ON_FAILURE, is_exclusive, restart_of
from ..errors import ContainerLocked, EngineError, EngineUnavailable, LabelError, NoSuchContainer
from ..lib.backoff import Backoff
from ..lib.time_slice import TimeSlice
from ..model import RUNNING, WorkloadRow
from ..names import LABEL_RESTART, UP
from ..cluster.workload_status import COPY, OURS, LEFTOVER, REPLACES
from ..cluster.events import RELEASED
from ..observability.hooks import FENCED
from .ordered_starts import OrderedStarts

# When the engine shuts down, its containers end first. An end that is this recent may have been caused by the engine.
_ENDED_S = 10.0
_BACKOFF_S, _LONGEST_S = 1.0, 60.0
# A container that ran for this long has started successfully, so its back-off begins again.
_STEADY_S = 10.0


class LeaseController:
    """Runs this host's exclusive workloads.

    :param core: watcher.core.Core. :param fencing: leases.fencing.Fencing. :param jobs: as lib.workers.Workers, because a start may take long.
    """

    def __init__(self, core, fencing, jobs):
        self._core = core
        self._engine = core.engine
        self._clock = core.clock
        self._time = TimeSlice(core.clock)
        self._lease = core.lease
        self._gate = core.start_gate
        self._fencing = fencing
        self._starts = OrderedStarts(core, jobs)
        # Ids of the containers whose restart policy in Docker is known to be "no".
        self._restart_disabled = set()
        # By container id: when it last ended and started, in seconds of CLOCK_BOOTTIME, as in the guard's receipts.
        self._ended = {}
        self._started = {}
        self._backoff = Backoff(core.clock.boottime, _BACKOFF_S, _LONGEST_S)
        self._refused = {}
        # By container id: the fencings that were reported, None before the first pass, and since when each one lasts.
        self._reported = None
        self._fenced_since = {}

    def event(self, event):
        """Take note of an engine's event."""
        self._starts.event(event)
        now = self._clock.boottime()
        if event.action == 'die' and self._gate.stopped(event.id):
            # This host stopped it for a move. If the move is aborted, the container is restarted like an interrupted one.
            self._ended.pop(event.id, None)
        elif event.action == 'die':
            self._ended[event.id] = now
            if now - self._started.get(event.id, now) >= _STEADY_S:
                self._backoff.forget(event.id)
            self._backoff.failed(event.id)
        elif event.action == 'start':
            self._ended.pop(event.id, None)
            self._started[event.id] = now
        elif event.action == 'update':
            self._restart_disabled.discard(event.id)

    def stream_broke(self, shutdown_s=0.0):
        """The engine went away, after a shutdown of so many seconds. Containers that ended during it or just before were interrupted by it."""
        now = self._clock.boottime()
        self._ended = {ident: at for ident, at in self._ended.items() if now - at >= shutdown_s + _ENDED_S}

    def problems(self):
        """A list of what is wrong with exclusive workloads, the lease and the guard of this host."""
        found = ['%s does not run: %s' % item for item in sorted(self._starts.reasons.all().items())]
        return found + sorted(self._refused.values()) + [each for each in (self._lease.problem, self._fencing.problem()) if each]

    def message(self):
        """The problems as one text, and whether exclusive workloads run without a lease; '' if all is well."""
        unprotected = self._lease.needed() is False and self._exclusive()
        return '; '.join((['exclusive applications have no failover: the fleet has too few hosts for leases'] if unprotected else []) + self.problems())

    def run(self):
        """Compare the exclusive workloads with what may run, and act. Raises as store and engine do; the next pass then does the rest."""
        if self._core.reconciler.last_run_at is None:
            return
        view, exclusive = self._core.reconciler.view, self._exclusive()
        mine = {each.name: each for each in exclusive if view.statuses.get(each.name) == OURS}
        foreign = [each for each in exclusive if view.statuses.get(each.name) in (COPY, LEFTOVER, REPLACES)]
        self._time.begin()
        self._lease.set_containers(_ids(mine.values()),
                                   [row.name for row in view.rows.values() if row.exclusive and row.owner == self._core.host])
        self._fencing.sync(_ids(foreign), [each.id for workload in exclusive for each in workload.containers if each.state in UP],
                           self._core.reconciler.last_run_at)
        self._forget(set(_ids(view.managed)))
        self._gate.confirm_stops([each.id for workload in view.managed for each in workload.containers if each.state not in UP])
        self._block_foreign(foreign)
        self._refused = {}
        for workload in exclusive:
            if view.statuses.get(workload.name) == RELEASED:
                self._try(workload, self.release)
        self._starts.retain([each.name for workload in mine.values() for each in workload.containers])
        for workload in mine.values():
            self._try(workload, self._manage)
        if self._time.is_cut:
            # The next pass does the rest.
            self._core.look_again()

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
        row, idents = self._core.reconciler.view.rows[workload.name], {each.id for each in workload.containers}
        if not idents <= self._restart_disabled and self._time.take():
            # Docker restarts no locked container, and the guard must get its orders all the same.
            with suppress(ContainerLocked):
                self._gate.disable_restart(workload.name, workload.id)
                self._restart_disabled |= idents
        if self._lease.valid() and not row.move and not all(self._fencing.is_armed(each) for each in idents):
            self._arm(workload)
        self._restart(workload, row)

    def _exclusive(self):
        return [each for each in self._core.reconciler.view.managed if is_exclusive(each.labels)]

    def release(self, workload):
        """A workload was released: Docker restarts its containers again as their labels say, and the guard leaves them alone."""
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
        for ident in self._fencing.known() - present:
            try:
                self._engine.inspect(ident)
            except ContainerLocked:
                continue
            except NoSuchContainer:
                self._fencing.forget(ident)
        self._backoff.retain(present.__contains__)
        for known in (self._ended, self._started):
            for ident in set(known) - present:
                del known[ident]
        self._restart_disabled &= present

    def _block_foreign(self, foreign):
        """Block armed copies that are not this host's any more. The last pass may be outdated, so a serial read of the row decides."""
        for workload in foreign:
            armed = [each.id for each in workload.containers if self._fencing.is_armed(each.id)]
            if not armed or not self._time.take():
                continue
            row = self._core.store.read(WorkloadRow, workload.name)
            if row is None or row.owner != self._core.host or row.instance != workload.id:
                for each in armed:
                    self._fencing.block(each)

    # -- restarts ---------------------------------------------------------------------------------------------------

    def _restart(self, workload, row):
        """Restart the containers that should run, as soon as they may."""
        leaves = row.move and row.move_to != self._core.host
        due = {}
        for each in workload.containers:
            stays = each.name in row.stopped or each.state not in ('created', 'exited') or self._core.reconciler.stopping(each.name)
            # A move starts its new containers itself, or blocks them if that fails.
            stays = stays or bool(row.move) and each.state == 'created'
            if row.desired_state != RUNNING or leaves or stays:
                self._starts.drop(each.name)
            elif self._is_due(workload, each, row):
                due[each.id] = each.name
        if due:
            self._starts.start(workload, due, set(filter(self._ended_by_itself, due)))

    def dependents(self):
        """Names of the containers that wait for others of their project."""
        return set(self._starts.dependents.all())

    def _is_due(self, workload, container, row):
        """Whether to restart a container now. Records the end of one that stays stopped."""
        now = self._clock.boottime()
        if not self._ended_by_itself(container.id):
            return True
        if not self._stays_stopped(container, len(workload.containers) > 1):
            return self._backoff.ready(container.id)
        if now - self._ended[container.id] >= _ENDED_S:
            self._record_end(workload, row, container)
        return False

    def _ended_by_itself(self, ident):
        # If no watcher saw the end, the container counts as interrupted, for example by a reboot.
        return ident in self._ended and not self._interrupted(ident)

    def _interrupted(self, ident):
        """Whether the guard ended the last run of a container."""
        fenced = self._fencing.fenced().get(ident)
        return fenced is not None and fenced >= self._started.get(ident, fenced)

    def _stays_stopped(self, container, in_project):
        """Whether a container that ended by itself is not to be restarted. In a project without the label, one that ended well has done its work."""
        try:
            policy = restart_of(container.labels)
        except LabelError:
            return False
        if policy == ON_FAILURE or in_project and LABEL_RESTART not in container.labels:
            return self._engine.inspect(container.id)['State'].get('ExitCode') == 0
        return policy == NO

    def _record_end(self, workload, row, container):
        """Record that a container stays stopped, so that no host starts it again before its user does."""
        now = self._core.store.read(WorkloadRow, row.name)
        if now is not None and now.owner == self._core.host and now.instance == row.instance and not now.move:
            self._core.log.info('container %s ended by itself and is not restarted, as its label ringfleet.restart says', container.name)
            self._core.reconciler.record_stop(workload, container.name)

    # -- the event "fenced" -----------------------------------------------------------------------------------------

    def report_fenced(self):
        """Run the hook for each workload that the guard stopped because the lease was not renewed.

        This needs the guard's receipt only, so it also works while the ring is unreachable.
        """
        reconciler, view = self._core.reconciler, self._core.reconciler.view
        if reconciler.last_run_at is None:
            return
        mine = {each.id: each for each in self._exclusive() if view.statuses.get(each.name) == OURS}
        fenced = self._last_fencings(mine.values())
        if self._reported is None:
            # After a restart of the watcher, report only the containers that have not been started again since.
            self._reported = {ident: at for ident, at in fenced.items() if ident not in mine or mine[ident].state == 'running'}
        for ident, since in list(self._fenced_since.items()):
            # SIGTERM and SIGKILL are one fencing. The next one needs a start in between.
            if ident not in mine or any(self._started.get(each.id, since) > since for each in mine[ident].containers):
                del self._fenced_since[ident]
        for ident, at in fenced.items():
            if ident not in mine or self._reported.get(ident) == at:
                continue
            self._reported[ident] = at
            if ident not in self._fenced_since and not view.rows[mine[ident].name].move:
                self._core.hooks.tell(FENCED, self._core.host, mine[ident].name, reason="this host's lease was not renewed in time")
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
