# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next copy of an application for one backup host, and the ways in which it fails."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ...cluster.standby_copies import StandbyCopy
from ...errors import EngineError, MoveRefused, RingfleetError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import HostRow
from .. import texts
from ..verdict import Verdict
from .folders import next_slot

_SOON_S, _AGAIN_S = 5.0, 60.0
# Interrupted copies are a problem only if none succeeds for this long.
_INTERRUPTED_S = 900.0


class Interrupted(MoveRefused):
    """A deployment, a restore, a move or the end of the watcher has overtaken a copy."""


class TooLong(EngineError):
    """The pause cannot end in time. ``needs_s``: it would take at least so long."""

    def __init__(self, text: str, needs_s: float) -> None:
        super().__init__(text)
        self.needs_s = needs_s


class WrongData(MoveRefused):
    """The data must not replace its copies."""

    def __init__(self, verdict: Verdict, name: str) -> None:
        super().__init__(texts.with_remedy(verdict, name) or 'its data could not be checked')
        self.problem = texts.wrong_data(verdict, name)


@dataclass
class Shipment:
    """``wait_s``: seconds until the copy after it. ``last``: the one before it. ``is_open``: it is
    needed and has not failed. ``is_asked``: as in StandbyCopy. ``was_paused``: it came so far.
    """

    backup: HostRow
    wait_s: float
    last: StandbyCopy | None = None
    is_open: bool = True
    error: Exception | None = None
    is_asked: bool = False
    was_paused: bool = False
    # StandbyCopies.deletions when it began.
    deletions: int = 0

    @property
    def slot(self) -> str:
        """Names the folder that receives the copy."""
        return '%s/%d' % (self.backup.host, next_slot(self.last))

    def attempt(self, step: Callable[[Shipment], object]) -> None:
        """Call ``step`` with this shipment, and note its error."""
        try:
            step(self)
        except (RingfleetError, OSError) as exc:
            self.fail(exc)

    def fail(self, exc: Exception) -> None:
        """Give it up, unless it is closed already."""
        if self.is_open:
            self.is_open, self.error = False, exc

    def next_in_s(self, took_s: float, has_failed_before: bool) -> float:
        """Seconds until the next try. :param took_s: the duration of this one."""
        if isinstance(self.error, TooLong):
            # Each try reads the large files several times.
            return max(_AGAIN_S, min(self.wait_s, took_s))
        if self.error and not has_failed_before and self.wait_s < _AGAIN_S:
            # A brief fault, such as a ring timeout on either host, must not cost several periods.
            return _SOON_S
        return _AGAIN_S if self.error else self.wait_s

    def problem(self, name: str) -> Problem:
        """The Problem of a shipment that has failed. :param name: that of its application."""
        if isinstance(self.error, WrongData) and self.error.problem:
            return self.error.problem
        host, grace_s = self.backup.host, 0.0
        text = 'the data of %s could not be copied to %s: %s' % (
            name, host, str(self.error) or type(self.error).__name__)
        if isinstance(self.error, Interrupted):
            text = 'the copy of %s to %s begins again: %s' % (name, host, self.error)
            grace_s = _INTERRUPTED_S
        return Problem(kinds.COPY_FAILED, text, application=name, subject=host, peers=(host,),
                       grace_s=grace_s)
