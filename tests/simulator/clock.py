# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Virtual time, which advances only when a test or the scheduler lets it."""
from __future__ import annotations

from datetime import timezone


class VirtualClock:
    """The clocks of one host.

    :param skew_ms: how far its wall clock is ahead of virtual time.
    """

    def __init__(self, time, skew_ms=0):
        self._time = time
        self._skew_ms = skew_ms
        self.jumps = 0
        self.time_zone = timezone.utc
        # Starts at another value than monotonic(), so that code that mixes up the two clocks fails.
        self._booted_at = -50_000.0

    def monotonic(self):
        return self._time.now

    def boottime(self):
        return self._time.now - self._booted_at

    def boot(self):
        """Start the machine again: boottime() starts at 0."""
        self._booted_at = self._time.now

    def wall(self):
        return 1_750_000_000_000 + int(self._time.now * 1000) + self._skew_ms

    def zone(self):
        return self.time_zone

    def jump(self, by_ms):
        """Change the wall clock; monotonic() and boottime() are not affected."""
        self._skew_ms += by_ms
        self.jumps += 1


class VirtualTime:
    """The time that all hosts of a simulation share, in seconds."""

    def __init__(self):
        self.now = 1000.0

    def pass_(self, seconds):
        self.now += seconds
