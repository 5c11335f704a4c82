# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host finds wrong with itself.

watcher/wiring.py adds the checks of all parts. The heartbeat carries the texts, so that
``ringfleet status`` shows them on every host.
"""
from __future__ import annotations

from collections.abc import Callable, Iterable

# Every host reads the heartbeats of all hosts every 2 s, so they must stay small.
MOST_TEXTS = 12
MOST_CHARACTERS = 300
_PERIOD_S = 1.0

Check = Callable[[], Iterable[str]]


class OwnProblems:
    """The problems of this host, as found by the checks that features add."""

    def __init__(self) -> None:
        self._checks: list[Check] = []
        self._found: dict[Check, tuple[str, ...]] = {}

    def watch(self, check: Check) -> None:
        """Add a check, which returns short texts: object, problem, cause, remedy.

        It runs every second on a thread of its own and must not call the store or the engine.
        """
        self._checks.append(check)

    def update(self) -> float:
        """Run all checks. Returns the seconds until the next run.

        A check that raises keeps its last texts. The others run first, then the error is raised.
        """
        errors = []
        for check in self._checks:
            try:
                self._found[check] = tuple(check())
            except Exception as exc:  # pylint: disable=broad-except
                errors.append(exc)
        if errors:
            raise errors[0]
        return _PERIOD_S

    def texts(self) -> tuple[str, ...]:
        """All problems, sorted."""
        return tuple(sorted({text for found in list(self._found.values()) for text in found}))

    def for_heartbeat(self) -> tuple[str, ...]:
        """The problems, limited in number and length."""
        texts = self.texts()
        if len(texts) > MOST_TEXTS:
            left = len(texts) - MOST_TEXTS + 1
            texts = (*texts[:-left], '%d more problems: run "ringfleet status" on this host' % left)
        return tuple(_shortened(text) for text in texts)


def _shortened(text: str) -> str:
    return text if len(text) <= MOST_CHARACTERS else text[:MOST_CHARACTERS - 3] + '...'
