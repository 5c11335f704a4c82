# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the log lines of a container that match the pattern in its label ``ringfleet.log.errors``. Logs without that label are never read."""
from __future__ import annotations

from collections import deque
from dataclasses import dataclass

LINES_A_ROUND = 2000
# Matches are counted up to this number, or to one more than the label allows if that is larger. It limits the memory that a flood of errors takes.
_COUNTED = 1000


@dataclass(frozen=True)
class LogFinding:
    """The matching lines within the window of ``standard``, the text of the label. ``over``: there are more of them than it allows."""
    standard: str
    errors: int
    over: bool


class LogWatch:
    """Follows the log of one container by its LogStandard."""

    def __init__(self, standard, since_ns):
        self._standard = standard
        self._since_ns = since_ns
        self._matches = deque(maxlen=max(_COUNTED, standard.count + 1))

    def read(self, engine, ref, now_ns):
        """Read the new lines. Returns the LogFinding for the window that ends at ``now_ns``, by the wall clock as in Docker's timestamps.

        :raises EngineError: as the engine does. No line is lost, since the next call reads from the same place.
        """
        lines = engine.log_lines(ref, self._since_ns, LINES_A_ROUND)
        for at_ns, text in lines:
            if self._standard.pattern.search(text):
                self._matches.append(at_ns)
        if lines:
            self._since_ns = lines[-1][0]
        oldest = now_ns - int(self._standard.window_s * 10 ** 9)
        while self._matches and self._matches[0] <= oldest:
            self._matches.popleft()
        return LogFinding(self._standard.text, len(self._matches), len(self._matches) > self._standard.count)
