# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The followed log of a container of the fake engine."""

from __future__ import annotations

# A line of zeros in the file, as a power failure leaves it.
DAMAGE = "\0"


class FakeLogStream:
    """Like engine.log_stream.LogStream. It outlives the removal of its container."""

    def __init__(self, box, since_ns, limit, until_ns):
        self._box, self._since_ns, self._until_ns, self.error = box, since_ns, until_ns, ""
        self._started = box["State"]["StartedAt"]
        self._next = max(0, len(box["log"]) - limit) if limit else 0
        self.is_open, self.was_cut = True, False

    def read(self, size):
        found, log = [], self._box["log"]
        while self.is_open and size > 0 and self._next < len(log):
            at, text = log[self._next]
            self._next += 1
            if text == DAMAGE:
                self.close()
                break
            if self._since_ns < at <= (self._until_ns or at):
                found.append((at, text))
                size -= len(text)
        state = self._box["State"]
        if self._next == len(log) and (self._until_ns or state["Status"] not in ("running", "paused") or state["StartedAt"] != self._started):
            self.close()
        return found

    def close(self):
        self.is_open = False
