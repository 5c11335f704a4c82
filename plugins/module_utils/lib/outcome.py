# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a step that may have to wait or may be refused. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum


class Step(Enum):
    """What the caller does next."""

    GO = 'go'
    # Ask again soon.
    WAIT = 'wait'
    # A person has to change something first.
    REFUSE = 'refuse'


@dataclass(frozen=True)
class Outcome:
    """``reason`` is for people, and '' with Step.GO."""

    step: Step = Step.GO
    reason: str = ''


GO = Outcome()


def wait_for(reason: str) -> Outcome:
    """Step.WAIT, or GO if there is no reason."""
    return Outcome(Step.WAIT, reason) if reason else GO


def refuse(reason: str) -> Outcome:
    """Step.REFUSE, or GO if there is no reason."""
    return Outcome(Step.REFUSE, reason) if reason else GO
