# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises a host that may still be booting after a power failure of most hosts. Pure.

Such a host has the newest data, and a second power cut would only delay it. Times are monotonic
seconds.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

# The others wait at least so long for it.
WAIT_S = 600.0
# No host boots and starts its ring node faster.
_SHORTEST_S = 20.0
# A heartbeat from before the outage may be read for the first time so long after it.
_LATE_S = 3.0


@dataclass(frozen=True)
class Outage:
    """``ended``: when this host booted, or saw others again after a long time without them.
    ``counted``: as in liveness.Reads, or when this watcher started."""

    ended: float
    counted: float

    def after(self, counted: float | None) -> Outage:
        """The last outage after another read of the heartbeats."""
        if counted is None:
            return self
        return Outage(counted if counted - self.counted >= _SHORTEST_S else self.ended, counted)

    def awaited_s(self, advanced: float | None, now: float) -> float:
        """Seconds since its end, or infinity for a host that has sent a heartbeat since.

        :param advanced: as in the liveness.Signal of that heartbeat.
        """
        has_returned = advanced is not None and advanced > self.ended + _LATE_S
        return math.inf if has_returned else now - self.ended
