# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The target's side of a move: admits the workload, gets the image, creates and compares the copy, commits, and reports its health."""
from __future__ import annotations

import contextlib
import json
import math
from collections.abc import Callable
from dataclasses import replace

from ...cluster.events import EFFECTIVE, ClusterEvents
from ...cluster.host_states import DOWN, MEMBERS, PARTING
from ...cluster.leases.start_gate import StartGate
from ...cluster.membership import Membership
from ...cluster.scheduler.cooldown import automatic_moves_after
from ...data.ledger import Ledger
from ...data.standby.received import ReceivedCopies
from ...data.transfer.ssh import SshTransfer
from ...engine import images
from ...engine.interface import Engine
from ...errors import Conflict, EngineError, EngineUnavailable, NoSuchContainer, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.outcome import Step
from ...model import FAILOVER, MovePlan, Placement, WorkloadRow
from ...network.mesh.controller import Mesh
from ...network.shared.controller import SharedNetworks
from ...store.recent_rows import RecentRows
from ...workloads import layers
from ...workloads.data import data_in
from ...workloads.workloads import Workloads
from ..needs import Prepared, Starts
from . import state_machine
from .admission import Admission, has_namesakes, is_prepared, reasons_to_decline
from .context import Recorder, Requests, Watch
from .data.arriving import ArrivingData
from .data.creation import Creation
from .data.project_folder import ProjectFolders
from .request import as_target
from .target_backoff import StuckMoves

_CLAIMING_S, _CLAIM_S = 2.0, 60.0
# A failover ends if a container has not started for so long.
_STUCK_MS = 300_000


class Target:
    """Advances the moves to this host. ``arriving``: their ArrivingData. ``settles_at``: by move, see Watch.settles_at.

    :param start_refusal: see failover.rehearsal.creation.Creations.reason_against_move.
    """

    def __init__(self, *, admission: Admission, arriving: ArrivingData, clock: Clock, creation: Creation, engine: Engine, events: ClusterEvents, host: str,
                 ledger: Ledger, members: Membership, mesh: Mesh, prepared: Prepared, projects: ProjectFolders, received: ReceivedCopies, requests: Requests,
                 shared_networks: SharedNetworks, start_gate: StartGate, start_refusal: Callable[[MovePlan, dict], str], starter: Starts,
                 store: RecentRows, target_record: Recorder, transfer: SshTransfer, watch: Watch, workloads: Workloads):
        self._admission = admission
        self._clock = clock
        self._creation = creation
        self._engine = engine
        self._events = events
        self._host = host
        self._ledger = ledger
        self._members = members
        self._mesh = mesh
        self._prepared = prepared
        self._projects = projects
        self._received = received
        self._requests = requests
        self._shared_networks = shared_networks
        self._start_gate = start_gate
        self._start_refusal = start_refusal
        self._starter = starter
        self._store = store
        self._transfer = transfer
        self._workloads = workloads
        self._record = target_record
        self._watch = watch
        self._stuck = StuckMoves(clock)
        self.arriving = arriving
        self.settles_at = Notes()
        # {id of a move: why its copy could not be started}
        self._refused = {}
        # {id of a move: [name of the action that runs now, SshTransfer.local_progress at its start or at the source's last question]}
        self._acting = Notes()
        self._act = {
            state_machine.ADMIT: self._admit, state_machine.GET_IMAGE: self._get_image, state_machine.CREATE: self._create, state_machine.START:
            self._start, state_machine.COMMIT: self._commit, state_machine.RECORD_HEALTHY: self._healthy, state_machine.RECORD_UNHEALTHY: self._unhealthy,
            state_machine.FAIL: self._fail, state_machine.FINISH: self._finish, state_machine.REMOVE_COPY: self._remove_copy, state_machine.GIVE_UP:
            self._give_up, state_machine.LEAVE_UNCLAIMED: self._leave_unclaimed, state_machine.CLOSE: self._close}

    def decline(self, move, why):
        """Decline a plan that this version does not understand."""
        self._record.step(move, state_machine.DECLINED, why)

    def advance(self, move, plan, waited_s):
        """Take the next Action and return it.

        :param waited_s: seconds since the move last took a step on this host.
        """
        plan = as_target(plan)
        if move.source_step == state_machine.PLANNED and not move.target_step and waited_s < _CLAIMING_S:
            # A serial read would compete with the claim, and make it start again.
            return state_machine.Action(state_machine.WAIT_FOR_OTHER, 'the source to claim the application')
        row = self._store.recent_workload(plan)
        self._mesh.update(row)
        copy = self.arriving.checked(plan, row, move, self._watch.copy_of_move(plan))
        needs_image = copy.state == 'absent' and move.target_step in (state_machine.ADMITTED, state_machine.IMAGE_WANTED, state_machine.IMAGE_READY)
        there = needs_image and not images.missing(self._engine, plan.images)
        action = state_machine.target_action(plan, row, move, copy, there, move.source_step == state_machine.IMAGE_SENT, self._stuck.may_retry(move),
                                             self._stuck.is_hopeless(move, copy), waited_s >= _CLAIM_S)
        self.settles_at.put(plan.id, self._watch.settles_at(copy))
        act = self._act.get(action.name)
        if act is None:
            return action
        self._acting.put(plan.id, [action.name, self._transfer.local_progress()])
        try:
            self.arriving.check_places(plan, action, copy)
            waits = act(plan, row, move, copy, action.reason)
        except (StoreError, EngineUnavailable):
            # The fault is not the workload's, so the move does not fail. The next pass tries again.
            raise
        except RingfleetError as exc:
            waits = self._handle_failure(plan, row, move, copy, str(exc))
        finally:
            self._acting.drop(plan.id)
        return state_machine.Action(state_machine.WAIT, waits) if waits else action

    def makes_progress(self, ident):
        """Whether a move is getting its images, is replaying a log, or has restored data since the last call. The engine ends a pull or load that hangs."""
        acting = self._acting.get(ident, ['', None])
        name, before = acting
        acting[1] = self._transfer.local_progress()
        return name == state_machine.GET_IMAGE or name == state_machine.CREATE and (acting[1] != before or self._creation.is_replaying(ident))

    def _handle_failure(self, plan, row, move, copy, why):
        """Handle a failed action: before the commit the move fails; after it, a workload that has never run here is returned to the source.
        Returns what the move waits for, or '', like the methods in ``_act``.
        """
        waits = ''
        # Some containers may have been started before another one failed. Then the workload stays here: they may have written data.
        copy = self._watch.copy_of_move(plan)
        if not state_machine.committed(plan, row):
            self._record.step(move, state_machine.FAILED, why)
        elif state_machine.claimed(plan, row) and copy.state == 'created' and not copy.ran and not self.arriving.is_recreated(plan):
            self._refused[move.id] = why
            waits = self._start_gate.ensure_stopped(copy.id) if plan.exclusive else ''
            if waits:
                return waits
            self._return_to_source(plan, row, why)
        elif plan.mode == FAILOVER and copy.state == 'created' and self._clock.wall() - move.target_times.get(state_machine.STUCK, math.inf) >= _STUCK_MS:
            # Its version may never have started. The runner goes on trying, and an open move would prevent a rollback.
            self._unhealthy(plan, row, move, copy, why)
        elif move.target_step not in (state_machine.STUCK, state_machine.UNHEALTHY) or move.target_note != why:
            # A new version may never start. Its user can undo the replacement after the end of the move.
            self._record.step(move, state_machine.UNHEALTHY if plan.replacement else state_machine.STUCK, why)
        return waits

    def _return_to_source(self, plan, row, why):
        self._store.put_move(plan.id, target_note=why)
        self._swap(row, replace(row, owner=plan.source, instance=plan.instance, epoch=row.epoch + 1, previous=self._host, move='', move_to=''))

    def _give_up(self, plan, row, move, copy, why):
        """End a move whose copy vanished after the commit and cannot be recreated. Return the workload to the source if that has a copy to start,
        or is down, so that a failover reschedules it. Otherwise this host keeps it: as the new version that its user deployed here, or as missing.
        """
        source = next((each.state for each in self._members.hosts() if each.host == plan.source), '')
        deployed = any(each.name == plan.name for each in self._workloads.list())
        # The vanished copy may have run, so the data of the source may be older. But it is the only data if that of the copy vanished too.
        has_data = plan.data and self._ledger.check_remains(plan.name, data_in(self._requests.of(plan))).may_start
        if not deployed and not has_data and (source == DOWN or (source in MEMBERS and plan.mode != FAILOVER)):
            self._return_to_source(plan, row, 'the copy vanished and could not be recreated: %s' % why)
            return
        self._swap(row, replace(row, move='', move_to=''))

    def _leave_unclaimed(self, plan, row, move, copy, why):
        """Leave a move that was never claimed. The fence makes sure that a claim still in flight can no longer be applied."""
        try:
            now = self._store.fence(WorkloadRow, plan.name)
        except Conflict:
            return "the next pass, because the application's row has just changed"
        if state_machine.claimed(plan, now):
            return 'the next pass, because the move has just been claimed'
        self._record.step(move, state_machine.WITHDRAWN, why)
        self._forget(move)
        return ''

    def _admit(self, plan, row, move, copy, why):
        waits = self._start_gate.ready() if plan.exclusive else ''
        if waits:
            return waits
        self._prepared.hand_over(plan)
        listed = self._workloads.list()
        is_clear = not plan.replacement and not has_namesakes(plan, listed)  # Then nothing is removed, and one listing is enough.
        leftovers = [] if is_clear else self._admission.leftover_copies(plan.name, row.instance) + self._admission.deployed_copy(plan)
        state = next((each.state for each in self._members.hosts() if each.host == self._host), '')
        if state in PARTING:
            # The source chose this host before it knew that this host is leaving.
            self._record.step(move, state_machine.DECLINED, 'this host is %s' % state)
            return
        reasons = reasons_to_decline(plan, self._admission.capacity(leftovers)) if plan.replacement else ()
        if reasons:
            # Before the containers of the new version are removed: they go on waiting.
            self._record.step(move, state_machine.DECLINED, '; '.join(reasons))
            return ''
        request = self._requests.of(plan)
        # The source would stop the workload in vain, and could not start it again without its log collector either.
        refusal = self._start_refusal(plan, request) if plan.running and plan.mode != FAILOVER and not plan.replacement else ''
        if refusal:
            self._record.step(move, state_machine.DECLINED, refusal)
            return ''
        if plan.data:
            # The source or the standby copy has newer data. That of the leftover copies is put aside, where it takes no names.
            while leftovers:
                reason = layers.keep(self._workloads, leftovers[-1].id)
                if reason:
                    raise EngineError('A former copy here cannot be removed: %s' % reason)
                self._workloads.remove(leftovers.pop().id)
            # Its data has not moved away. A placeholder would keep the user from another try.
            self._workloads.data.aside.mark_replaced(plan.replacement.get('deployed'))
        if not is_clear:
            self._workloads.data.placeholders.remove_unstarted(plan.name)
        reasons = self._admission.reasons_against(plan, request, leftovers, listed if is_clear else None) or self._projects.other_source(plan, request)
        if reasons:
            self._record.step(move, state_machine.DECLINED, '; '.join(reasons))
            return ''
        for each in leftovers:
            # Do not remove it: this move may fail, and it may be the last copy. Rename it before put_placement overwrites the id that identifies it.
            self._workloads.rename_leftover(each.id)
        self._admission.reserve(plan)
        self._store.put_placement(Placement(self._host, plan.name, '', plan.epoch + 1))
        if not is_prepared(plan, listed) and images.missing(self._engine, plan.images):
            self._record.step(move, state_machine.ADMITTED)
        else:
            self._record.step(move, state_machine.IMAGE_READY, after=(state_machine.ADMITTED,))
        return ''

    def _get_image(self, plan, row, move, copy, why):
        missing = {name: image for name, image in images.missing(self._engine, plan.images).items()
                   if not images.fetch(self._engine, name, image.digest, image.layers)}
        if not missing:
            self._record.step(move, state_machine.IMAGE_READY)
        elif move.source_step == state_machine.IMAGE_SENT:
            with self._transfer.receive(plan.id, move.source_note) as stream:
                images.take(self._engine, stream, missing)
            self._transfer.discard(plan.id)
            self._record.step(move, state_machine.IMAGE_READY, 'sent by the source')
        else:
            self._record.step(move, state_machine.IMAGE_WANTED, json.dumps({name: images.is_free(self._engine, name) for name in sorted(missing)}))

    def _create(self, plan, row, move, copy, why):
        instance = self._creation.create_copy(plan, row, move)
        self._shared_networks.arrive(plan.name)
        self._record.step(move, state_machine.CREATED, instance=instance)

    def _start(self, plan, row, move, copy, why):
        if plan.exclusive and move.id in self._refused:
            # The start has failed before. Return the workload to the source instead of trying again.
            raise EngineError(self._refused[move.id])
        outcome = self._starter.start_new(plan.name, copy.id, plan.idle, plan.exclusive)
        if outcome.step is Step.REFUSE:
            raise EngineError('on %s, %s' % (self._host, outcome.reason))
        waits = outcome.reason
        self._mesh.started(plan.name)
        if not waits and not plan.exclusive and not state_machine.committed(plan, row):
            self._record.step(move, state_machine.STARTED)
        return waits

    def _commit(self, plan, row, move, copy, why):
        now = self._clock.wall()
        waits = self._start_gate.ready() if plan.exclusive else ''
        if waits:
            return waits
        self._store.put_placement(Placement(self._host, plan.name, copy.id, plan.epoch + 1))
        after = replace(row, owner=self._host, epoch=plan.epoch + 1, instance=copy.id, previous=plan.source, moved_at=now, change='',
                        moved_for='' if plan.replacement else plan.trigger, automatic_moves=automatic_moves_after(row, plan.trigger, now))
        # First: once the old host knows of the commit, it passes its connections on, and they must not come back.
        self._mesh.update(after)
        if self._swap(row, after):
            self._shared_networks.announce_owner(plan.name)
            self._record.step(move, state_machine.COMMITTED)
        return ''

    def _healthy(self, plan, row, move, copy, why):
        self._give_restart_policy(plan, copy)
        self._record.step(move, state_machine.HEALTHY)

    def _unhealthy(self, plan, row, move, copy, why):
        # The workload has run here, so it stays. With its own restart policy it behaves as it would have on the source.
        self._give_restart_policy(plan, copy)
        self._record.step(move, state_machine.UNHEALTHY, why)

    def _give_restart_policy(self, plan, copy):
        """Let Docker restart the containers, as their user chose. Docker must not restart exclusive containers."""
        if not plan.exclusive:
            self._starter.hand_to_docker(plan.name, copy.id, self._workloads.restart_policies(self._requests.of(plan)))

    def _fail(self, plan, row, move, copy, why):
        self._record.step(move, state_machine.FAILED, why)

    def _finish(self, plan, row, move, copy, why):
        if copy.state != 'absent' and row.owner == self._host and row.instance == copy.id:
            if plan.running:
                # Again, because a copy that was recreated after the health report has no restart policy yet.
                self._give_restart_policy(plan, copy)
            if plan.data:
                self.arriving.finish(plan)
            for each in self._admission.renamed_leftovers(plan):
                # If the copy must stay, leave it to the garbage collector.
                if not layers.keep(self._workloads, each.id):
                    self._workloads.remove(each.id)
        if state_machine.claimed(plan, row) and not self._swap(row, self._admission.as_new_version(plan, replace(row, move='', move_to=''))):
            return
        self._events.send(EFFECTIVE, plan.name, plan.id, 'on %s' % self._host)
        self._record.step(move, state_machine.DONE, move.target_note or self._received.restore_project(
            plan, self._requests.of(plan), self.arriving.loans.copy(plan)))
        self._admission.arrived(move.id)
        self._forget(move)

    def _remove_copy(self, plan, row, move, copy, why):
        # If the copy may have been the workload, leave it and its placement to the garbage collector (runner/reconcile/garbage_collector.py).
        if not self._may_be_last_copy(plan, row, copy):
            self._discard(plan, row, move, copy)
        self._record.step(move, state_machine.WITHDRAWN, move.target_note)
        self._forget(move)

    def _discard(self, plan, row, move, copy):
        """Remove a copy and its placement, unless the workload's row names the copy."""
        if copy.state != 'absent' and not (row is not None and row.owner == self._host and row.instance == copy.id):
            is_unused = not copy.ran and self._ledger.check_folders(plan.name, copy.id).may_start and not self.arriving.folders.replaced(plan.id)
            with contextlib.suppress(NoSuchContainer):  # Already removed.
                self._workloads.stop(copy.id)
                self._workloads.remove(copy.id)
                if is_unused and self.arriving.loans.copy(plan) is None:
                    # Its data is deleted when the source has confirmed that it still has the original (data/old/proven_deletion.py).
                    self._workloads.data.aside.mark_unused(copy.id, plan.id)
        if row is None or row.owner != self._host:
            self._drop_placement(plan, {copy.id, move.instance, ''})

    def _may_be_last_copy(self, plan, row, copy):
        """Whether the copy may have been the workload for a while, and so may be the last one. True if this host began the commit, even if its
        outcome was never recorded, and a later move has raised the row's epoch.
        """
        if copy.state == 'absent' or not state_machine.committed(plan, row) or state_machine.returned(plan, row):
            return False
        return copy.id in self._placed(plan)

    def _drop_placement(self, plan, made):
        """Drop this host's placement if this move wrote it. The placement of an earlier epoch must stay: by it a leftover copy is recognised."""
        if not made.isdisjoint(self._placed(plan)):
            self._store.drop_placement(self._host, plan.name)

    def _placed(self, plan):
        """Ids of the workload's copies in this host's placements; '' stands for a copy that is not created yet."""
        return {each.instance for each in self._store.placements(self._host) if each.name == plan.name}

    def _close(self, plan, row, move, copy, why):
        self._forget(move)

    def _forget(self, move):
        self._admission.release(move.id)
        self._refused.pop(move.id, None)
        self._stuck.forget(move)
        self.arriving.forget(move.id)
        self._transfer.discard(move.id)
        self._store.unindex_move(self._host, move.id)

    def _swap(self, before, after):
        try:
            return bool(self._store.swap(before, after))
        except Conflict:
            # The source aborted first, or another host changed the row. The next pass decides by what the row says then.
            return False
