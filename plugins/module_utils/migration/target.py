# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The target's side of a move: admits the workload, gets the image, creates and compares the copy, commits, and reports its health."""
from __future__ import annotations

import contextlib
import json
from dataclasses import replace

from ..cluster.events import EFFECTIVE
from ..cluster.host_states import DOWN, MEMBERS, PARTING
from ..engine import images
from ..errors import Conflict, EngineError, EngineUnavailable, NoSuchContainer, RingfleetError, StoreError
from ..lib.notes import Notes
from ..model import FAILOVER, WorkloadRow, Placement
from ..scheduler.cooldown import automatic_moves_after
from ..workloads import layers
from ..workloads.data import data_in
from . import state_machine
from .admission import (Reservations, as_new_version, deployed_copy, has_namesakes, is_prepared, leftover_copies, reasons_against, reasons_to_decline,
                        renamed_leftovers)
from .context import Recorder, Watch
from .data.arriving import ArrivingData
from .data.creation import create_copy
from .data.project_folder import other_source
from .request import as_target
from .standby_data import restore_project
from .target_backoff import StuckMoves

_CLAIMING_S, _CLAIM_S = 2.0, 60.0


class Target:
    """Advances the moves to this host. ``arriving``: their ArrivingData. ``settles_at``: by move, see Watch.settles_at."""

    def __init__(self, parts):
        self._parts = parts
        self._record = Recorder(parts, 'target')
        self._watch = Watch(parts)
        self._reservations = Reservations(parts)
        self._stuck = StuckMoves(parts.clock)
        self.arriving = ArrivingData(parts)
        self.settles_at = Notes()
        # {id of a move: why its copy could not be started}
        self._refused = {}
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
        parts, plan = self._parts, as_target(plan)
        if move.source_step == state_machine.PLANNED and not move.target_step and waited_s < _CLAIMING_S:
            # A serial read would compete with the claim, and make it start again.
            return state_machine.Action(state_machine.WAIT_FOR_OTHER, 'the source to claim the application')
        row = parts.store.recent_workload(plan)
        parts.mesh.update(row)
        copy = self.arriving.checked(plan, row, move, self._watch.copy_of_move(plan))
        needs_image = copy.state == 'absent' and move.target_step in (state_machine.ADMITTED, state_machine.IMAGE_WANTED, state_machine.IMAGE_READY)
        there = needs_image and not images.missing(self._parts.engine, plan.images)
        action = state_machine.target_action(plan, row, move, copy, there, move.source_step == state_machine.IMAGE_SENT, self._stuck.may_retry(move),
                                             self._stuck.is_hopeless(move, copy), waited_s >= _CLAIM_S)
        self.settles_at.put(plan.id, self._watch.settles_at(copy))
        act = self._act.get(action.name)
        if act is None:
            return action
        try:
            self.arriving.check_places(plan, action, copy)
            waits = act(plan, row, move, copy, action.reason)
        except (StoreError, EngineUnavailable):
            # The fault is not the workload's, so the move does not fail. The next pass tries again.
            raise
        except RingfleetError as exc:
            waits = self._handle_failure(plan, row, move, copy, str(exc))
        return state_machine.Action(state_machine.WAIT, waits) if waits else action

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
            waits = self._parts.gate.ensure_stopped(copy.id) if plan.exclusive else ''
            if waits:
                return waits
            self._return_to_source(plan, row, why)
        elif move.target_step not in (state_machine.STUCK, state_machine.UNHEALTHY) or move.target_note != why:
            # A new version may never start. Its user can undo the replacement after the end of the move.
            self._record.step(move, state_machine.UNHEALTHY if plan.replacement else state_machine.STUCK, why)
        return waits

    def _return_to_source(self, plan, row, why):
        self._parts.store.put_move(plan.id, target_note=why)
        self._swap(row, replace(row, owner=plan.source, instance=plan.instance, epoch=row.epoch + 1, previous=self._parts.host, move='', move_to=''))

    def _give_up(self, plan, row, move, copy, why):
        """End a move whose copy vanished after the commit and cannot be recreated. Return the workload to the source if that has a copy to start,
        or is down, so that a failover reschedules it. Otherwise this host keeps it: as the new version that its user deployed here, or as missing.
        """
        parts = self._parts
        source = next((each.state for each in parts.hosts() if each.host == plan.source), '')
        deployed = any(each.name == plan.name for each in parts.workloads.list())
        # The vanished copy may have run, so the data of the source may be older. But it is the only data if that of the copy vanished too.
        has_data = plan.data and not parts.workloads.data.lost(plan.name, data_in(parts.request_of(plan)))
        if not deployed and not has_data and (source == DOWN or (source in MEMBERS and plan.mode != FAILOVER)):
            self._return_to_source(plan, row, 'the copy vanished and could not be recreated: %s' % why)
            return
        self._swap(row, replace(row, move='', move_to=''))

    def _leave_unclaimed(self, plan, row, move, copy, why):
        """Leave a move that was never claimed. The fence makes sure that a claim still in flight can no longer be applied."""
        try:
            now = self._parts.store.fence(WorkloadRow, plan.name)
        except Conflict:
            return "the next pass, because the application's row has just changed"
        if state_machine.claimed(plan, now):
            return 'the next pass, because the move has just been claimed'
        self._record.step(move, state_machine.WITHDRAWN, why)
        self._forget(move)
        return ''

    def _admit(self, plan, row, move, copy, why):
        parts = self._parts
        waits = parts.gate.ready() if plan.exclusive else ''
        if waits:
            return waits
        parts.prepared.hand_over(plan)
        listed = parts.workloads.list()
        is_clear = not plan.replacement and not has_namesakes(plan, listed)  # Then nothing is removed, and one listing is enough.
        leftovers = [] if is_clear else leftover_copies(parts, plan.name, row.instance) + deployed_copy(parts, plan)
        state = next((each.state for each in parts.hosts() if each.host == parts.host), '')
        if state in PARTING:
            # The source chose this host before it knew that this host is leaving.
            self._record.step(move, state_machine.DECLINED, 'this host is %s' % state)
            return
        reasons = reasons_to_decline(plan, self._reservations.capacity(leftovers)) if plan.replacement else ()
        if reasons:
            # Before the containers of the new version are removed: they go on waiting.
            self._record.step(move, state_machine.DECLINED, '; '.join(reasons))
            return ''
        request = parts.request_of(plan)
        if plan.data:
            # The source or the standby copy has newer data. That of the leftover copies is put aside, where it takes no names.
            while leftovers:
                reason = layers.keep(parts.workloads, leftovers[-1].id)
                if reason:
                    raise EngineError('A former copy here cannot be removed: %s' % reason)
                parts.workloads.remove(leftovers.pop().id)
            # Its data has not moved away. A placeholder would keep the user from another try.
            parts.workloads.data.aside.mark_replaced(plan.replacement.get('deployed'))
        if not is_clear:
            parts.workloads.data.placeholders.remove_unstarted(plan.name)
        reasons = reasons_against(parts, self._reservations, plan, request, leftovers, listed if is_clear else None) or other_source(parts, plan, request)
        if reasons:
            self._record.step(move, state_machine.DECLINED, '; '.join(reasons))
            return ''
        for each in leftovers:
            # Do not remove it: this move may fail, and it may be the last copy. Rename it before put_placement overwrites the id that identifies it.
            parts.workloads.rename_leftover(each.id)
        self._reservations.reserve(plan)
        parts.store.put_placement(Placement(parts.host, plan.name, '', plan.epoch + 1))
        if not is_prepared(plan, listed) and images.missing(parts.engine, plan.images):
            self._record.step(move, state_machine.ADMITTED)
        else:
            self._record.step(move, state_machine.IMAGE_READY, after=(state_machine.ADMITTED,))
        return ''

    def _get_image(self, plan, row, move, copy, why):
        parts = self._parts
        missing = {name: image for name, image in images.missing(parts.engine, plan.images).items()
                   if not images.fetch(parts.engine, name, image.digest, image.layers)}
        if not missing:
            self._record.step(move, state_machine.IMAGE_READY)
        elif move.source_step == state_machine.IMAGE_SENT:
            with parts.transfer.receive(plan.id, move.source_note) as stream:
                images.take(parts.engine, stream, missing)
            parts.transfer.discard(plan.id)
            self._record.step(move, state_machine.IMAGE_READY, 'sent by the source')
        else:
            self._record.step(move, state_machine.IMAGE_WANTED, json.dumps({name: images.is_free(parts.engine, name) for name in sorted(missing)}))

    def _create(self, plan, row, move, copy, why):
        instance = create_copy(self._parts, self.arriving, plan, row, move)
        self._parts.shared_networks.arrive(plan.name)
        self._record.step(move, state_machine.CREATED, instance=instance)

    def _start(self, plan, row, move, copy, why):
        if plan.exclusive:
            if move.id in self._refused:
                # The start has failed before. Return the workload to the source instead of trying again.
                raise EngineError(self._refused[move.id])
            waits = self._parts.gate.start(plan.name, copy.id, lambda allowed: self._parts.workloads.start_new(copy.id, plan.idle, allowed))
        else:
            waits = self._parts.workloads.start_new(copy.id, plan.idle)
        self._parts.mesh.started(plan.name)
        if not waits and not plan.exclusive and not state_machine.committed(plan, row):
            self._record.step(move, state_machine.STARTED)
        return waits

    def _commit(self, plan, row, move, copy, why):
        parts, now = self._parts, self._parts.clock.wall()
        waits = parts.gate.ready() if plan.exclusive else ''
        if waits:
            return waits
        parts.store.put_placement(Placement(parts.host, plan.name, copy.id, plan.epoch + 1))
        after = replace(row, owner=parts.host, epoch=plan.epoch + 1, instance=copy.id, previous=plan.source, moved_at=now,
                        moved_for='' if plan.replacement else plan.trigger, automatic_moves=automatic_moves_after(row, plan.trigger, now))
        # First: once the old host knows of the commit, it passes its connections on, and they must not come back.
        parts.mesh.update(after)
        if self._swap(row, after):
            parts.shared_networks.announce_owner(plan.name)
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
            self._parts.workloads.hand_to_docker(copy.id, self._parts.request_of(plan))

    def _fail(self, plan, row, move, copy, why):
        self._record.step(move, state_machine.FAILED, why)

    def _finish(self, plan, row, move, copy, why):
        parts = self._parts
        if copy.state != 'absent' and row.owner == parts.host and row.instance == copy.id:
            if plan.running:
                # Again, because a copy that was recreated after the health report has no restart policy yet.
                self._give_restart_policy(plan, copy)
            if plan.data:
                parts.workloads.data.note_arrival(plan.name)
            for each in renamed_leftovers(parts, plan):
                # If the copy must stay, leave it to the garbage collector.
                if not layers.keep(parts.workloads, each.id):
                    parts.workloads.remove(each.id)
        if state_machine.claimed(plan, row) and not self._swap(row, as_new_version(parts, plan, replace(row, move='', move_to=''))):
            return
        parts.events.send(EFFECTIVE, plan.name, plan.id, 'on %s, epoch %d' % (parts.host, plan.epoch + 1))
        self._record.step(move, state_machine.DONE, move.target_note or restore_project(parts, plan))
        self._reservations.arrived(move.id)
        self._forget(move)

    def _remove_copy(self, plan, row, move, copy, why):
        # If the copy may have been the workload, leave it and its placement to the garbage collector (reconcile/garbage_collector.py).
        if not self._may_be_last_copy(plan, row, copy):
            self._discard(plan, row, move, copy)
        self._record.step(move, state_machine.WITHDRAWN, move.target_note)
        self._forget(move)

    def _discard(self, plan, row, move, copy):
        """Remove a copy and its placement, unless the workload's row names the copy."""
        parts = self._parts
        if copy.state != 'absent' and not (row is not None and row.owner == parts.host and row.instance == copy.id):
            is_unused = not copy.ran and not parts.workloads.data.places.damaged(plan.name, copy.id) and not self.arriving.folders.replaced(plan.id)
            with contextlib.suppress(NoSuchContainer):  # Already removed.
                parts.workloads.stop(copy.id)
                parts.workloads.remove(copy.id)
                if is_unused:
                    # The garbage collector deletes its data when the source has confirmed that it still has the original.
                    parts.workloads.data.aside.mark_unused(copy.id, plan.id)
        if row is None or row.owner != parts.host:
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
            self._parts.store.drop_placement(self._parts.host, plan.name)

    def _placed(self, plan):
        """Ids of the workload's copies in this host's placements; '' stands for a copy that is not created yet."""
        return {each.instance for each in self._parts.store.placements(self._parts.host) if each.name == plan.name}

    def _close(self, plan, row, move, copy, why):
        self._forget(move)

    def _forget(self, move):
        self._reservations.release(move.id)
        self._refused.pop(move.id, None)
        self._stuck.forget(move)
        self.arriving.forget(move.id)
        self._parts.transfer.discard(move.id)
        self._parts.store.unindex_move(self._parts.host, move.id)

    def _swap(self, before, after):
        try:
            return bool(self._parts.store.swap(before, after))
        except Conflict:
            # The source aborted first, or another host changed the row. The next pass decides by what the row says then.
            return False
