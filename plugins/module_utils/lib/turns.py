# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets work that competes for the CPU take turns, so that each piece is done soon instead of all of them late."""
from __future__ import annotations

import threading

_LEAST = 2
# Work that takes longer mostly waits itself, so it keeps nothing else waiting.
_LONGEST_S = 3.0


class Turns:
    """The turns at some places, such as hosts. ``ended``: number of turns that have ended.

    :param cores: returns the number of cores of a place, which is how many have their turn there at the same time.
    :param origin: the place where all the work begins. Its cores limit the turns at all places together.
    """

    def __init__(self, clock, cores, origin):
        self._clock = clock
        self._cores = cores
        self._origin = origin
        self._lock = threading.Lock()
        # {id: (its place, when its turn began)}
        self._since = {}
        self.ended = 0

    def take(self, ident, place):
        """Begin a turn at a place if there is one. Returns whether ``ident`` has its turn now."""
        with self._lock:
            now = self._clock.monotonic()
            self._since = {each: turn for each, turn in self._since.items() if now - turn[1] < _LONGEST_S}
            taken = sum(where == place for where, _since in self._since.values())
            # The origin has one turn more, because a part of each turn is spent at the other place.
            is_busy = len(self._since) > self._most(self._origin)
            if ident not in self._since and (is_busy or taken >= self._most(place)):
                return False
            self._since.setdefault(ident, (place, now))
            return True

    def _most(self, place):
        return max(_LEAST, int(self._cores(place)))

    def end(self, ident):
        """End the turn of ``ident``."""
        with self._lock:
            self.ended += self._since.pop(ident, None) is not None
