# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits how long the source of a move waits for each step of its target."""

from __future__ import annotations

from ....cluster.membership import Membership
from ....data.transfer.ssh import SshTransfer
from ....errors import RingfleetError
from ....lib.clock import Clock
from ....model import FAILOVER, MovePlan, MoveRow
from ....settings import Settings
from .. import state_machine

MAKES_PROGRESS = 'move.makes_progress'
_ADMISSION_S, _CREATION_S, _COMMIT_S, _MARGIN_S = 20.0, 60.0, 30.0, 10.0
_COPIED_PER_S = 10 << 20
# The target may have to read its own checkout of the project, of up to 1 GiB.
_CHECKOUT_S = 120.0


class Deadlines:
    """Those of all moves that leave this host."""

    def __init__(self, clock: Clock, settings: Settings, members: Membership,
                 transfer: SshTransfer) -> None:
        self._members = members
        self._transfer = transfer
        self._clock = clock
        self._settings = settings
        # {id of a move: ((source step, target step), since when)}
        self._progress: dict[str, tuple[tuple[str, str], float]] = {}

    def forget(self, ident: str) -> None:
        """The deadline of a move begins again at the next call of ``missed``."""
        self._progress.pop(ident, None)

    def missed(self, plan: MovePlan, move: MoveRow, last_copy_s: float) -> str:
        """What the target has not done in time, or ''. :param last_copy_s: its duration."""
        now, settings = self._clock.monotonic(), self._settings
        steps = (move.source_step, move.target_step)
        before, since = self._progress.get(move.id, (None, now))
        is_ready = steps[1] == state_machine.CREATED and steps[0] != state_machine.STOPPED
        # While this host sends the data of a dead Docker, the target waits for it.
        if before != steps or (plan.source_lives and is_ready):
            self._progress[move.id] = (steps, now)
            return ''
        what = state_machine.waiting_for(plan, move)
        restore_s = plan.data_size / _COPIED_PER_S if plan.mode == FAILOVER else 0
        health_s = settings.health_wait_s + plan.health_grace + settings.settle_s
        limit = {
            state_machine.TO_ADMIT: _ADMISSION_S + (_CHECKOUT_S if plan.source_digest else 0),
            state_machine.TO_GET_IMAGE: settings.transfer_s,
            state_machine.TO_CREATE: _CREATION_S + restore_s,
            state_machine.TO_START: health_s + _MARGIN_S,
            # The target searches all files for changes, which is faster than their last copy.
            state_machine.TO_COMMIT: _COMMIT_S + plan.stop_timeout + last_copy_s,
        }[what]
        if now - since <= limit:
            return ''
        is_transfer = what in (state_machine.TO_GET_IMAGE, state_machine.TO_CREATE)
        if is_transfer and self._makes_progress(plan, move):
            self._progress[move.id] = (steps, now)
            return ''
        return '%s did not %s within %d s' % (plan.target, what, limit)

    def _makes_progress(self, plan: MovePlan, move: MoveRow) -> bool:
        """Ask the target. False if it does not answer."""
        if plan.target == self._settings.host:
            # One job takes the steps of both sides, so the target is idle now.
            return False
        try:
            return self._transfer.call(self._members.row(plan.target), MAKES_PROGRESS,
                                       move=move.id, step=move.target_step) is True
        except RingfleetError:
            return False
