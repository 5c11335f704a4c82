# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts to which moving a workload recently failed; skipped with increasing back-off. And how long a target retries a move that is stuck.

Without the back-off, the planner would choose the same host again and again although the workload cannot start there, and would stop the
workload each time if it moves stop-first. A target that declines does not count: nothing was stopped, and the next-best host is asked at once.
"""
from __future__ import annotations

from ...lib.backoff import Backoff
from . import state_machine
from .aborts.late_changes import is_outdated
from .request import readable_plan

_FIRST_S, _MOST_S = 60.0, 3600.0
# Pause between two attempts at a stuck move.
_RETRY_S = 30.0
# If a copy vanished after the commit, try for so long to recreate it.
_GIVE_UP_S = 180.0


class Failures:
    """The failed moves of each workload and target, as far as this host requested them.

    :param clock: ``monotonic()`` seconds.
    """

    def __init__(self, clock):
        self._clock = clock
        self.clear()

    def note(self, move):
        """Count the move of this MoveRow if it failed: it was claimed, not declined or outdated, and aborted. Counts each move only once."""
        plan = readable_plan(move)
        if plan is None or move.source_step != state_machine.ABORTED or is_outdated(move):
            return
        if state_machine.CLAIMED not in move.source_times or state_machine.DECLINED in move.target_times:
            return
        key = (plan.name, plan.target)
        if self._last.get(key) != move.id:
            self._last[key] = move.id
            self._backoff.failed(key)

    def hosts(self, name):
        """The names of the hosts to skip for a workload now, sorted."""
        return tuple(sorted(host for other, host in self._last if other == name and not self._backoff.ready((name, host))))

    def clear(self):
        """Forget all failures."""
        # {(workload, target): id of the last move that failed}
        self._last = {}
        self._backoff = Backoff(self._clock.monotonic, _FIRST_S, _MOST_S)


class StuckMoves:
    """The moves to this host that are stuck after their commit.

    :param clock: ``monotonic()`` seconds.
    """

    def __init__(self, clock):
        self._clock = clock
        # By the id of the move: when it was last retried, and since when its copy has been missing.
        self._retried, self._since = {}, {}

    def may_retry(self, move):
        """Whether to retry a stuck move now."""
        if move.target_step != state_machine.STUCK:
            self._retried.pop(move.id, None)
            return False
        now = self._clock.monotonic()
        if now - self._retried.setdefault(move.id, now) < _RETRY_S:
            return False
        self._retried[move.id] = now
        return True

    def is_hopeless(self, move, copy):
        """Whether a copy that vanished after the commit could not be recreated for too long."""
        if move.target_step != state_machine.STUCK or copy.state != 'absent' and not copy.is_partial:
            self._since.pop(move.id, None)
            return False
        now = self._clock.monotonic()
        return now - self._since.setdefault(move.id, now) >= _GIVE_UP_S

    def forget(self, move):
        """The move has ended."""
        self._retried.pop(move.id, None)
        self._since.pop(move.id, None)
