# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host finds wrong with itself.

watcher/wiring.py adds the checks of all parts. The heartbeat carries the problems, so that
``ringfleet status`` shows them on every host.
"""
from __future__ import annotations

from collections.abc import Callable, Iterable

from ..problems.problem import Problem

_PERIOD_S = 1.0

Check = Callable[[], Iterable[Problem]]


class OwnProblems:
    """The problems of this host, as found by the checks that features add.

    :param now: returns monotonic seconds.
    """

    def __init__(self, now: Callable[[], float]) -> None:
        self._now = now
        self._since: dict[str, float] = {}
        self._all: list[Problem] = []
        self._checks: list[Check] = []
        self._found: dict[Check, tuple[Problem, ...]] = {}

    def watch(self, check: Check) -> None:
        """Add a check.

        It runs every second on a thread of its own and must not call the store or the engine.
        """
        self._checks.append(check)

    def update(self) -> float:
        """Run all checks. Returns the seconds until the next run.

        A check that raises keeps its last result. The others run first, then the error is raised.
        """
        errors = []
        for check in self._checks:
            try:
                self._found[check] = tuple(check())
            except Exception as exc:  # pylint: disable=broad-except
                errors.append(exc)
        now, problems = self._now(), {each for found in self._found.values() for each in found}
        self._since = {each.key: self._since.get(each.key, now) for each in problems}
        self._all = [each.under_way() if now - self._since[each.key] < each.grace_s else each
                     for each in sorted(problems, key=lambda each: (each.key, each.text))]
        if errors:
            raise errors[0]
        return _PERIOD_S

    def all(self) -> list[Problem]:
        """All problems, in a stable order."""
        return self._all

    def texts(self) -> tuple[str, ...]:
        """Their texts, sorted, without work that is under way."""
        return tuple(sorted({str(each) for each in self.all() if not each.is_under_way}))
