# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers drills."""

from __future__ import annotations

from typing import Any

from .controller import TASK, Drills
from .participant import Participant


def install(core: Any) -> None:
    """Adds ``drills``."""
    participant = Participant(core, core.busybox, core.http_get)
    core.drills = Drills(core, participant)
    core.peer_api.register(participant)
    core.api.register(core.drills)
    core.loop.every(core.drills.period_s, TASK, core.members.only(core.drills.run),
                    core.pool(TASK, 1))
    core.own_problems.watch(core.drills.problems)
