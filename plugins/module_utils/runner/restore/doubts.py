# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports an application that was deployed empty after the loss of all hosts."""

from __future__ import annotations

from ...data.history.branches import branch_of
from ...data.history.catalogue import Catalogue
from ...data.history.points import FRESH, Point
from ...data.history.timelines import Timelines
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from .choice import doubt_of


class Doubts:
    """Within one fleet the ledger knows the right data. Here only the repositories do."""

    def __init__(self, catalogue: Catalogue, clock: Clock, timelines: Timelines) -> None:
        self._catalogue = catalogue
        self._clock = clock
        self._timelines = timelines
        self._tries = Backoff(clock.monotonic, 30.0, 3600.0)
        # By branch. A branch is certain once all repositories have shown no other.
        self._found: dict[str, Problem] = {}
        self._certain: set[str] = set()

    def _fresh(self) -> list[Point]:
        return [each.point for each in self._timelines.known.values()
                if each.point.origin == FRESH and each.point.needs_data and not each.point.parent]

    def problems(self) -> list[Problem]:
        """The applications whose data a person must choose."""
        return [self._found[each.branch] for each in self._fresh()
                if each.branch in self._found and each.branch not in self._certain]

    def run(self) -> None:
        """Blocks while a host does not answer."""
        for head in self._fresh():
            if head.branch not in self._certain and self._tries.ready(head.branch):
                self._tries.failed(head.branch)
                history = self._catalogue.read(head.name)
                message, remedy = doubt_of(branch_of(history.points, head, self._clock.wall()))
                if message:
                    self._found[head.branch] = Problem(
                        kinds.HISTORY_IN_DOUBT, message[0].lower() + message[1:], remedy, head.name)
                elif history.is_complete:
                    self._certain.add(head.branch)

    def is_in_doubt(self, name: str) -> bool:
        """Whether a person must still accept the data of an application, or restore other data."""
        head = self._timelines.read(name).head
        return head.origin == FRESH and branch_of(self._catalogue.read(name).points, head,
                                                  self._clock.wall()).is_in_doubt
