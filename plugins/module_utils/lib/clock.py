# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clocks of the system. The simulator passes an object with the same methods."""
from __future__ import annotations

import time
from datetime import tzinfo

from .host_zone import host_zone

# A wall clock that moves this far against the monotonic one was set.
STEP_MS = 1000


class SystemClock:
    """Use ``monotonic`` for timeouts and ``wall`` for times that people read."""

    @staticmethod
    def monotonic() -> float:
        """Seconds; never goes back."""
        return time.monotonic()

    @staticmethod
    def boottime() -> float:
        """Seconds since the boot, including suspended time. All processes of a host share this clock."""
        return time.clock_gettime(time.CLOCK_BOOTTIME)

    @staticmethod
    def wall() -> int:
        """Milliseconds since the epoch."""
        return int(time.time() * 1000)

    @staticmethod
    def zone() -> tzinfo:
        """The time zone of the host."""
        return host_zone()


# For annotations, where the clock of the simulator may take its place.
Clock = SystemClock


def offset_ms(clock):
    """How far the wall clock is ahead of the monotonic one. It changes when somebody sets the clock."""
    return clock.wall() - int(clock.monotonic() * 1000)
