# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the open moves of this host and advances each in its own job, outside the watcher's loop."""
from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial

from ...cluster.hints.message import subject_of
from ...cluster.membership import Membership
from ...cluster.scheduler.cooldown import DRAIN
from ...data.standby.received import ReceivedCopies
from ...errors import ProtocolError, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import MovePlan, MoveRow
from ...names import LABEL_MOVE, is_replica
from ...rpc.peers import is_request
from ...rpc.registry import method
from ...store.recent_rows import RecentRows
from ..needs import KnownStops
from . import state_machine
from .aborts.deadlines import MAKES_PROGRESS
from .copy_data import Destinations
from .request import coordinator_of, plan_of
from .source import ITS_TURN, Source
from .state_machine import Action
from .target import Target

_STEPS_PER_JOB = 12
# A move that has only waited for so long is stuck, for example because the other host is down. It no longer counts as load on this host.
STUCK_S = 180.0
# A move is checked at once when the other host has taken a step. If it waits for something on this host, it is checked after a pause, which grows up to the
# first value. If it waits for the other host, it is checked after the second one, because that host may be down.
_PAUSE_S, _LONGEST_PAUSE_S = 1.0, 2.0
# In a drain, most moves wait. This replaces the second value unless a workload has data or is between stop and commit, or a host is in doubt.
_DRAIN_PAUSE_S = 8.0
_NOTHING = state_machine.Action(state_machine.WAIT)


def _is_plain_drain(plan):
    return plan is not None and plan.trigger == DRAIN and not (plan.data or plan.exclusive)


class MigrationController:
    """Runs both sides of this host's moves.

    ``requests``: ids of the other hosts' requests to this host, as of the last poll.

    :param jobs: ``start(key, call)`` runs a call unless one with the same key is still running. :param hurry: causes a poll at once.
    :param is_alerted: returns whether a host may be failing. :param relocate: (MoveRow, MovePlan) to the next Action for a replica.
    """

    def __init__(self, jobs, log, hurry=lambda: None, is_alerted=lambda: True, *, clock: Clock, destinations: Destinations, host: str, members: Membership,
                 received: ReceivedCopies, relocate: Callable[[MoveRow, MovePlan], Action], source: Source, stops: KnownStops, store: RecentRows,
                 target: Target, unlisted: Notes):
        self._clock = clock
        self._destinations = destinations
        self._host = host
        self._members = members
        self._received = received
        self._relocate = relocate
        self._stops = stops
        self._store = store
        self._is_alerted = is_alerted
        self._hurry = hurry
        self._jobs = jobs
        self._log = log
        self._source = source
        self._target = target
        # Ids of this host's open moves, as of the last poll.
        self.open: tuple[str, ...] = ()
        self._listed, self._listed_at = {}, -math.inf
        self.requests = ()
        self._waiting = Notes()
        self._acted = Notes()
        # {id of a move: (when its last job started, its OpenMove and the number of its hints then)}
        self._checked = Notes()
        self._turns_ended = 0
        # {id of a move: the MoveRow of its last pass}
        self._seen = Notes()
        # {id of a move: its MovePlan}, without those of replicas
        self._plans = Notes()
        # Ids that this host has removed from its list since it last read the list.
        self._unlisted = unlisted
        # {subject of hints: id of its open move}, and {that id: number of its hints}
        self._subjects, self._hints = {}, Notes()

    @property
    def active(self):
        """Ids of the open moves that took a step on this host within the last three minutes."""
        return tuple(ident for ident in self.open if not self.stuck(ident))

    def plain_drains(self):
        """{id of a move: its workload} of those without data or lease that a drain moves from or to this host."""
        return {ident: plan.name for ident, plan in self._plans.all().items() if _is_plain_drain(plan)}

    def event(self, event):
        """Take note of an engine's event."""
        for ident in self._source.last_copies.note_start() if event.action == 'start' else ():
            self._checked.drop(ident)
        if event.action == 'start' or self._stops.is_stopping(event.name) or self._stops.is_being_stopped(event.id):
            # The target must not commit before the source has seen what a person did.
            for ident in (ident for ident, plan in self._plans.all().items() if event.id in plan.containers.values()):
                self._checked.drop(ident)
                self._hurry()
        if event.action == 'start' and LABEL_MOVE not in event.labels and self._target.arriving.is_waiting():
            self._jobs.start('start of ' + event.id, lambda: self._target.arriving.started(event.labels))

    def stuck(self, ident):
        """Whether an open move has taken no step on this host for three minutes."""
        return self.waited_s(ident) > STUCK_S

    def waited_s(self, ident):
        """Seconds since an open move last took a step on this host; 0 if it is not open here."""
        now = self._clock.monotonic()
        return now - self._acted.get(ident, now)

    def waiting(self, ident):
        """What a move waits for on this host, or ''."""
        return self._waiting.get(ident, _NOTHING).reason

    @method(MAKES_PROGRESS)
    def makes_progress(self, move: str, step: str):
        """Whether the source should go on waiting for this host. :param step: the last one of this host that the source knows."""
        if self._target.makes_progress(move):
            return True
        found = self._store.move(move)
        return found is not None and found.target_step != step

    def list_changed(self):
        """Read the list of open moves at the next poll."""
        self._listed_at = -math.inf

    def hinted(self, subject):
        """Another host has taken a step. Read its move at the next poll, or the list if that move is unknown."""
        ident = self._subjects.get(subject)
        if ident is None or self._unlisted.get(ident):
            self.list_changed()
        else:
            self._hints.put(ident, self._hints.get(ident, 0) + 1)
        self._hurry()

    def poll(self, valid_s=0.0):
        """Find the open moves and start a job for each one that has none. :param valid_s: how old their list may be."""
        try:
            if self._clock.monotonic() - self._listed_at >= valid_s:
                # Before the read, so that a change during the read causes another one.
                self._listed_at = self._clock.monotonic()
                self._unlisted.retain(())
                self._listed = self._store.open_moves(self._host)
            listed = {ident: each for ident, each in self._listed.items() if not self._unlisted.get(ident)}
        except StoreError:
            self.list_changed()
            for ident in self._source.stops.moves:
                self._jobs.start('move ' + ident, lambda ident=ident: self._start_again(ident))
            raise
        self.open = tuple(each for each in listed if not is_request(each))
        self.requests = tuple(each for each in listed if is_request(each))
        self._subjects = {subject_of(ident): ident for ident in self.open}
        for each in (self._waiting, self._acted, self._seen, self._checked, self._hints, self._plans, self._target.settles_at, self._store,
                     self._source.stops, self._source.changes.untouched):
            each.retain(self.open)
        self._turns_ended = self._source.turns.ended
        for ident in self.open:
            self._check(ident, listed[ident])
        return self.open

    def _check(self, ident, entry):
        """Start a job for a move if it may be able to take a step. :param entry: its OpenMove."""
        now, seen, hints = self._clock.monotonic(), self._seen.get(ident), self._hints.get(ident, 0)
        if self._acted.get(ident) is None:
            self._acted.put(ident, now)
        at, before, hints_before = self._checked.get(ident, (0.0, None, 0))
        is_behind = seen is not None and entry.is_ahead_of(seen)
        # After a hint, the list shows a step that was read long ago.
        is_new = before is None or hints != hints_before or entry != before and (is_behind or not hints)
        is_due = is_new or now - at >= self._pause_s(ident, at, is_behind) or self._gets_turn(ident)
        if is_due and self._jobs.start('move ' + ident, partial(self.advance, ident, is_behind or is_new)):
            self._checked.put(ident, (now, entry, hints))

    def _gets_turn(self, ident):
        plan = self._plans.get(ident)
        return plan is not None and self.waiting(ident) == ITS_TURN and self._source.turns.take(ident, plan.target)

    def _pause_s(self, ident, checked_at, is_behind):
        if self._waiting.get(ident, _NOTHING).name == state_machine.WAIT_FOR_OTHER and not is_behind:
            seen = self._seen.get(ident)
            runs = seen is not None and (seen.source_step == state_machine.CLAIMED or state_machine.took_effect(seen))
            return _DRAIN_PAUSE_S if runs and _is_plain_drain(self._plans.get(ident)) and not self._is_alerted() else _LONGEST_PAUSE_S
        settles_s = self._target.settles_at.get(ident, -math.inf) - checked_at
        return min(_LONGEST_PAUSE_S, settles_s) if settles_s > 0 else min(_PAUSE_S, self.waited_s(ident) / 2)

    def _start_again(self, ident):
        """The ring is out of reach. Start the workload of a move that has stopped it and cannot go on."""
        try:
            self._source.stops.start_again(ident)
            self._log.warning('move %s: its application was started again, because the ring is out of reach', ident)
        except RingfleetError as exc:
            self._log.warning('move %s: its application was not started again: %s', ident, exc)

    def advance(self, ident, has_changed=True):
        """Take the steps of a move that are possible now. Can be repeated after a crash at any point. :param has_changed: by the other host."""
        if has_changed:
            self._store.expect_step(ident, state_machine.SAME_ROW)
        if has_changed or self.waiting(ident) == ITS_TURN:
            # The next step may copy data for an hour, and the old reason would hide its progress.
            self._waiting.drop(ident)
        for _step in range(_STEPS_PER_JOB):
            try:
                action = self._one(ident)
            except RingfleetError as exc:
                # Not fatal, even if the engine refused: the next job decides again by the state that it finds.
                self._store.forget(ident)
                self._waiting.put(ident, state_machine.Action(state_machine.WAIT, str(exc)))
                self._log.warning('move %s: %s', ident, exc)
                return
            if action.name in state_machine.WAITS:
                self._waiting.put(ident, action)
                if self._source.turns.ended != self._turns_ended:
                    self._hurry()
                return
            self._acted.put(ident, self._clock.monotonic())
            self._log.info('move %s: %s%s', ident, action.name, ': ' + action.reason if action.reason else '')
            if action.name == state_machine.CLOSE or self._unlisted.get(ident):
                return

    def _one(self, ident):
        move = self._store.recent_move(ident)
        self._seen.put(ident, move)
        if move is None:
            self._store.unindex_move(self._host, ident)
            return state_machine.Action(state_machine.CLOSE, 'its record has expired')
        if move.source_step in state_machine.SOURCE_ENDS and not move.request:
            self._store.unindex_move(self._host, ident)
            return state_machine.Action(state_machine.CLOSE, move.source_note)
        try:
            plan = plan_of(move)
        except ProtocolError as exc:
            if not move.target_step:
                self._target.decline(move, str(exc))
            return state_machine.Action(state_machine.WAIT, str(exc))
        if plan is None:
            waits = self._source.begin(move)
            return state_machine.Action(state_machine.WAIT if waits else 'begin', waits)
        if is_replica(plan.name):
            return self._relocate(move, plan)
        self._plans.put(ident, plan)
        if move.source_step == state_machine.PLANNED and not move.target_step:
            # The planner was interrupted, perhaps after its claim and before it told the target.
            self._store.notify(plan.target)
        if plan.source == self._host:
            return self._source.advance(move, plan)
        if self._source_is_here(plan):
            # This host may be coordinator and target at once. Run the source's part first, so that the target's part sees its abort.
            action = self._source.advance(move, plan)
            if plan.target != self._host or action.name not in (*state_machine.WAITS, state_machine.CLOSE):
                return action
            move = self._store.recent_move(ident)
        if plan.target != self._host:
            self._store.unindex_move(self._host, ident)
            return state_machine.Action(state_machine.CLOSE, 'another host coordinates this failover now')
        action = self._target.advance(move, plan, self.waited_s(ident))
        if action.name == state_machine.WAIT_FOR_OTHER and self._source_is_here(plan):
            return state_machine.Action(state_machine.WAIT, action.reason)
        return action

    def _source_is_here(self, plan):
        """Whether this host acts as the source of a failover, because it coordinates it."""
        return coordinator_of(plan, self._members.hosts()) == self._host

    def path_of_data(self, source, ident, number):
        """The path on this host into which ``source`` may copy the data with this number. :raises MoveRefused: see moves.migration.copy_data.path_of_data."""
        return self.checked_path(ident, self._destinations.path_of_data(source, ident, number))

    def checked_path(self, ident, path):
        """The path of a transfer. :raises MoveRefused: something else has written there."""
        self._target.arriving.check_transfer(ident, path)
        return path

    def note_arrival(self, ident, path):
        """A transfer into a path from ``path_of_data`` has ended."""
        self._target.arriving.note_arrival(ident, path)
        self._received.note_arrival(path)
