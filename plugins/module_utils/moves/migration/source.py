# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source's side of a move: plans it, sends the image, stops the old copy, and aborts the move or cleans up."""
from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace

from ...cluster.events import MOVED, NOT_MOVED, ClusterEvents
from ...cluster.host_states import DOWN
from ...cluster.leases.start_gate import StartGate
from ...cluster.membership import Membership
from ...cluster.scheduler.decision_log import DecisionLog
from ...data.ledger import Ledger
from ...data.sender import FOR_A_MOVE, Sender
from ...data.standby.received import is_copied
from ...data.transfer.ssh import SshTransfer
from ...engine.images import saved_as
from ...engine.interface import Engine
from ...errors import Conflict, EngineError, EngineUnavailable, FilesError, MoveRefused, NoSuchContainer, NotAdopted, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.texts import cause_of_move
from ...lib.turns import Turns
from ...lib.workers import Lock
from ...model import FAILOVER, RUNNING, START_FIRST, HostRow, MovePlan, WorkloadRow
from ...network.mesh.controller import Mesh
from ...network.shared.controller import SharedNetworks
from ...settings import Settings
from ...store.recent_rows import RecentRows
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..giving_away import GivingAway
from ..needs import KnownStops, Starts
from . import state_machine
from .aborts.deadlines import Deadlines
from .aborts.late_changes import OUTDATED, LateChanges
from .cluster_snapshot import ClusterSnapshot
from .context import Recorder, Requests, Watch
from .copy_data import DataCopier
from .data.last_copy import LastCopies, sealed_at
from .data.project_folder import ProjectFolders
from .data.seals import remove
from .planner import Planner
from .request import as_target, move_request, plan_of, send_next_best
from .unreported_stops import UnreportedStops

# After an abort, retry for so long to restart the old copy.
_RESTORE_S = 60.0
_NO_ORIGINAL = 'what was copied stays on the target, where "ringfleet data" shows it'
# How long clients may finish: before the workload stops, and after a new copy runs elsewhere.
_FINISH_S, _SUPERSEDED_S = 0.5, 10.0
# What the other moves wait for meanwhile.
ITS_TURN = 'other applications to start on their new hosts'
# Outcome of a request that did not become a plan.
REFUSED = 'refused'


class Source:
    """Advances the moves that leave this host, and the failovers that it coordinates. ``stops``: its UnreportedStops. ``turns``: its Turns.

    ``changes``: its LateChanges.
    """

    def __init__(self, *, clock: Clock, copier: DataCopier, decisions: DecisionLog, ended: Callable[[MovePlan, str], None], engine: Engine,
                 events: ClusterEvents, giving_away: GivingAway, host: str, last_copies: LastCopies, late_changes: LateChanges, ledger: Ledger,
                 members: Membership, mesh: Mesh, pausing: Lock, planner: Planner, projects: ProjectFolders, records: HostFiles, requests: Requests,
                 scheduler: ClusterSnapshot, sender: Sender, settings: Settings, shared_networks: SharedNetworks, source_record: Recorder,
                 start_gate: StartGate, starter: Starts, stops: KnownStops, store: RecentRows, transfer: SshTransfer, watch: Watch, workloads: Workloads):
        self._clock = clock
        self._decisions = decisions
        self._ended = ended
        self._engine = engine
        self._events = events
        self._giving_away = giving_away
        self._host = host
        self._ledger = ledger
        self._members = members
        self._mesh = mesh
        self._pausing = pausing
        self._projects = projects
        self._requests = requests
        self._sender = sender
        self._shared_networks = shared_networks
        self._start_gate = start_gate
        self._stops = stops
        self._store = store
        self._transfer = transfer
        self._workloads = workloads
        self._record = source_record
        self._watch = watch
        self._planner = planner
        self._copier = copier
        self.last_copies = last_copies
        self.stops = UnreportedStops(workloads, starter, records)
        self.turns = Turns(clock, scheduler.cores, host)
        self._deadlines = Deadlines(clock, settings, members, transfer)
        self.changes = late_changes
        # {id of a move: when the first attempt to restart the old copy failed}
        self._restoring = {}
        self._act = {
            state_machine.SEND_IMAGE: self._send_image, state_machine.COPY: self._copy, state_machine.STOP: self._stop,
            state_machine.RECORD_STOPPED: self._record_stopped, state_machine.GIVE_AWAY: self._give_away, state_machine.ABORT: self._abort,
            state_machine.CLEAN: self._clean, state_machine.WITHDRAW: self._withdraw, state_machine.CLOSE: self._close}

    def begin(self, move):
        """Turn a request into a plan, or end the move with the reason why that is not possible. Returns what it waits for, or ''."""
        request = None
        try:
            request = move_request(move)
            self.changes.untouched.put(move.id, self._planner.plan(move, request).mode != FAILOVER)
        except StoreError:
            raise
        except NotAdopted:
            return 'this host to record the last change of the application'
        except RingfleetError as exc:
            if plan_of(self._store.move(move.id)) is None:
                if request is not None:
                    # Record the refusal before the end of the move. In the other order a crash in between would lose it.
                    self._decisions.refuse(request, exc.message, getattr(exc, 'considered', None))
                self._end(move, str(exc))
                if request is not None:
                    self._ended(request, REFUSED)
            # If there is a plan, only its claim failed, and the next pass withdraws the move.
        return ''

    def advance(self, move, plan):
        """Take the next Action and return it."""
        row = self._store.recent_workload(plan)
        self._mesh.update(row)
        copy = self._watch.copy(plan.instance, plan)
        self.changes.resume(plan, move, plan.id in self.stops.moves)
        overdue = self._overdue(plan, move, copy)
        if not state_machine.claimed(plan, row) or state_machine.committed(plan, row):
            self.turns.end(move.id)
        elif not overdue and plan.mode != FAILOVER and copy.state != 'absent':
            overdue = self.last_copies.outdated(plan, move)
        action = state_machine.source_action(plan, row, move, copy, overdue)
        # If all workloads of a drained host stopped at once, each would be down until all of them have started elsewhere.
        if action.name == state_machine.STOP and not self.turns.take(plan.id, plan.target):
            # The target is ready: its deadline must not run meanwhile.
            self._deadlines.forget(plan.id)
            return state_machine.Action(state_machine.WAIT_FOR_OTHER, ITS_TURN)
        action = self.changes.checked(plan, row, copy, action)
        if action.is_outdated:
            self._store.put_move(move.id, source_times={**move.source_times, OUTDATED: self._clock.wall()})
        act = self._act.get(action.name)
        waits = act(plan, row, move, copy, action.reason) if act is not None else ''
        return state_machine.Action(state_machine.WAIT, waits) if waits else action

    def _overdue(self, plan, move, copy):
        """Why this host gives up the move, or ''. The target is down, neither side has made progress for too long, or the containers were replaced."""
        if plan.mode != FAILOVER and copy.containers not in ((), tuple(sorted(plan.containers.values()))):
            # A user has deployed the workload again since the move was planned. The target would start the old version.
            return 'its containers were replaced during the move'
        if plan.mode != FAILOVER and self._giving_away.is_docker_dead():
            return 'Docker on %s does not answer' % plan.source
        if plan.mode == START_FIRST and self._copier.has_data(plan):
            return 'it has written data since the move began'
        if any(row.host == plan.target and row.state == DOWN for row in self._members.hosts()):
            return '%s is down' % plan.target
        return self.changes.stop_of(plan, copy) or self._deadlines.missed(plan, move, self.last_copies.took_s(move.id))

    def _send_image(self, plan, row, move, copy, why):
        try:
            # {image: whether its name is free on the target}.
            free = json.loads(move.target_note)
            wanted = [saved_as(self._engine, name, as_target(plan).images[name], free[name]) for name in free]
            digest = self._transfer.send(self._members.row(plan.target), plan.id, self._engine.save(*wanted))
        except EngineError as exc:
            self._abort(plan, row, move, copy, str(exc))
            return
        self._record.step(move, state_machine.IMAGE_SENT, digest)

    def _copy(self, plan, row, move, copy, why):
        """Copy the data while the workload runs, until little is left for the time in which it is stopped."""
        request = self._request_of(plan)
        self.last_copies.expect(plan.id)

        def begin():
            nonlocal move
            # The time of this step tells the last copy which files it must compare.
            move = self._record.step(move, state_machine.COPYING)

        try:
            # A second write to a mapped page leaves the times as they are, so each round compares what has changed since the one before.
            self._sender.converge(FOR_A_MOVE, lambda since_ns: self._copier.copy(plan, request, since_ns, same_clock=False), begin,
                                  # What an interrupted try has sent may differ without showing it, so all of it is compared.
                                  since_ns=int(state_machine.COPYING in move.source_times))
        except (EngineError, FilesError) as exc:
            self._abort(plan, row, move, copy, str(exc))
            return
        self._record.step(move, state_machine.COPIED)

    def _stop(self, plan, row, move, copy, why):
        # Before the stop: if the ring is out of reach after it, the request is needed to start the workload again.
        request = self._request_of(plan)
        if plan.running and not plan.exclusive:
            self.stops.add(plan, request)
        with self._pausing:
            # A pause for a standby copy has ended now. A workload that is moving is not paused again.
            pass
        self._shared_networks.leave(plan.name)
        # Otherwise a restart of dockerd would start a container with the policy "always" again, beside the new copy.
        self._workloads.disable_restart(plan.instance)
        self._mesh.hold(row)
        self._mesh.wait_for_clients(plan.instance, _FINISH_S)
        self._stops.announce([each.id for each in self._workloads.find(plan.instance).containers])
        self._workloads.stop(plan.instance)
        if plan.exclusive:
            self._start_gate.block(plan.instance)
        return self._hand_over(plan, row, move, copy, request)

    def _record_stopped(self, plan, row, move, copy, why):
        return self._hand_over(plan, row, move, copy, self._request_of(plan))

    def _give_away(self, plan, row, move, copy, why):
        """Let the target start the workload, because the data or Docker of this host is gone."""
        try:
            waits = self._giving_away.prepare(plan, row, copy.state != 'absent')
        except MoveRefused as exc:
            return self._abort(plan, row, move, copy, exc.message) or ''
        if not waits:
            self._record.step(move, state_machine.STOPPED)
        return waits

    def _hand_over(self, plan, row, move, copy, request):
        """Copy the last changes of the stopped workload, and let the target start its copy."""
        # The target starts its copy as soon as this step is recorded. An exclusive workload would then run twice if this copy could still start.
        waits = self._start_gate.ensure_stopped(plan.instance) if plan.exclusive else ''
        if waits:
            return waits
        try:
            waits = self.last_copies.make(plan, move, request)
        except (EngineError, FilesError) as exc:
            return self._abort(plan, row, move, copy, str(exc)) or ''
        if waits:
            # The next pass stops the workload, and copies again.
            return waits
        if self._workloads.files_differ(request) or self._workloads.has_new_volume(request):
            # The target has the files as they were when the move was planned.
            return self._abort(plan, row, move, copy, 'files of the project changed during the move') or ''
        self._check_ring(plan)
        self.stops.drop(plan.id)
        self._record.step(move, state_machine.STOPPED)
        return ''

    def _check_ring(self, plan):
        """Start the workload again if the ring went out of reach during the last copy. Otherwise it would stay down until the ring returns."""
        try:
            self._store.read(WorkloadRow, plan.name)
        except StoreError:
            self.stops.start_again(plan.id)
            raise

    def _request_of(self, plan):
        # A fresh read fails before the stop if the ring is out of reach.
        return self._requests.of(plan, is_fresh=True)

    def _abort(self, plan, row, move, copy, why):
        # Store the reason before the row changes. In the other order a crash in between would lose it.
        self._store.put_move(move.id, source_note=why)
        try:
            self._store.swap(row, replace(row, move='', move_to=''))
        except Conflict:
            # The target committed first, or another host changed the row. The next pass decides by what the row says then.
            return

    def _withdraw(self, plan, row, move, copy, why):
        if move.source_step == state_machine.PLANNED:
            # The write of the claim may still be in flight. The fence makes sure that it can no longer be applied.
            try:
                row = self._store.fence(WorkloadRow, plan.name)
            except Conflict:
                return ''
            if state_machine.claimed(plan, row):
                return ''
        ours = row.owner == self._host and row.instance == plan.instance
        if ours and row.move and (move.source_step == state_machine.STOPPED or copy.state == 'exited' and state_machine.CREATED in move.target_times):
            # A failover has claimed the workload meanwhile. If it is aborted, this move must restart the copy that it stopped.
            return 'move %s to end' % row.move
        # Do not start a copy that another move may have stopped for its own target.
        ours = ours and not row.move
        # An exclusive workload is restarted under its host's lease instead, when no move of it is open (runner/controller.py). What this host gave away
        # without Docker is restarted when Docker returns (cluster/leases/without_docker.py).
        if ours and not plan.exclusive and not plan.source_lives and row.desired_state == RUNNING and plan.running and self._must_restart(plan, move, copy):
            failure = self._restore(plan)
            if failure and self._clock.monotonic() - self._restoring.setdefault(move.id, self._clock.monotonic()) < _RESTORE_S:
                return failure
        else:
            failure = ''
        note = '; '.join(each for each in (move.source_note if why == 'aborted' and move.source_note else why, failure, self._keep_note(plan)) if each)
        following = send_next_best(self._store, move, plan, self._host)
        self._events.send(NOT_MOVED, plan.name, plan.id, '%s to %s: %s' % (plan.source, plan.target, note))
        self._record.step(move, state_machine.ABORTED, '%s; continued as move %s' % (note, following) if following else note)
        self._ended(plan, state_machine.ABORTED)
        self._leave(move, plan)
        return ''

    def _keep_note(self, plan):
        """The part of the note of an abort that says that the original data may be gone, or ''."""
        ledger = self._ledger
        if not plan.data or not is_copied(plan):
            return ''
        is_there = ledger.check_folders(plan.name, plan.instance).may_start
        return '' if is_there and not ledger.observer.looks_emptied(plan.name) else _NO_ORIGINAL

    def _must_restart(self, plan, move, copy):
        """Whether the old copy is to be started again. An earlier attempt may have started only some of its containers."""
        if self.changes.must_stay(plan, move, copy):
            return False
        stopped = plan.mode != START_FIRST and state_machine.CREATED in move.target_times
        # It may run all the same: the stop has failed, or a person has started it.
        lacks_policy = plan.id in self.stops.moves or move.source_step == state_machine.STOPPED
        return copy.state != 'absent' and (copy.state != 'running' or lacks_policy or stopped and not copy.complete)

    def _restore(self, plan):
        """Restart the old copy with its own restart policy. Returns why that failed, or ''."""
        try:
            self.stops.restart(plan.name, plan.instance, self._workloads.restart_policies(self._request_of(plan)), plan.idle)
        except (StoreError, EngineUnavailable):
            raise
        except RingfleetError as exc:
            return 'the old copy could not be restarted: %s' % exc
        return ''

    def _clean(self, plan, row, move, copy, why):
        ours, kept_here = row.owner == self._host and row.instance == plan.instance, False
        if copy.state != 'absent' and not ours:
            try:
                if copy.state == 'running':
                    self._mesh.wait_for_clients(plan.instance, _SUPERSEDED_S)
                    self._workloads.disable_restart(plan.instance)
                    self._workloads.stop(plan.instance)
                # The target was healthy once but may be gone by now, so this may be the last copy. Leave it to the garbage collector.
                kept_here = plan.mode == FAILOVER or self._is_down(plan.target) or bool(self._copier.keep_uncopied(plan))
                if not kept_here:
                    remove(self._workloads, plan, sealed_at(plan, move))
            except NoSuchContainer:
                pass  # Already removed.
        if row.owner != self._host and plan.source == self._host and not kept_here:
            self._store.drop_placement(self._host, plan.name)
        cause = cause_of_move({'trigger': plan.trigger, 'source': plan.source, 'by': move_request(move).by if move.asked else 'the fleet'})
        self._events.send(MOVED, plan.name, plan.id, '%s to %s, because %s' % (plan.source, plan.target, cause))
        self._record.step(move, state_machine.CLEANED, self._projects.copy(plan))
        self._ended(plan, state_machine.DONE if move.target_step in (state_machine.HEALTHY, state_machine.DONE) else state_machine.UNHEALTHY)
        self._leave(move, plan)

    def _is_down(self, host):
        """Whether a host is down now. Reads its row again, because this host may have slept since it last read the rows."""
        row = self._store.read(HostRow, host)
        return row is None or row.state == DOWN

    def _end(self, move, why):
        self._record.step(move, state_machine.ABORTED, why)
        self._store.unindex_move(self._host, move.id)

    def _close(self, plan, row, move, copy, why):
        self._leave(move, plan)

    def _leave(self, move, plan):
        """Remove the move from this host's open moves, unless this host is also the target, whose side ends later."""
        self.stops.drop(plan.id)
        self.last_copies.forget(plan.id)
        self._deadlines.forget(move.id)
        self._restoring.pop(move.id, None)
        if plan.target != self._host:
            self._store.unindex_move(self._host, move.id)
