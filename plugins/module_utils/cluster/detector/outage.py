# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises a host that may still be booting after a power failure of most hosts.

Such a host has the newest data, and a second power cut would only delay it. An outage ends when
this host boots, or sees others again after a long time. If it was frozen itself, it cannot tell.
"""

from __future__ import annotations

import math
from typing import Any

from ...errors import FilesError
from ...lib.files.record import RecordFiles

# The others wait so long for it.
WAIT_S = 600.0
# No host boots and starts its ring node faster.
_SHORTEST_S = 20.0
# A heartbeat from before the outage may be read for the first time so long after it.
_LATE_S = 3.0
_RECORD = 'last-outage'


class LastOutage:
    """Survives a restart of the watcher. Times are monotonic seconds."""

    def __init__(self, files: RecordFiles, clock: Any, log: Any) -> None:
        self._files = files
        self._clock = clock
        self._log = log
        self._counted: float = clock.monotonic()
        age_s = max(0, clock.wall() - files.read_record(_RECORD).get('ended_at', 0)) / 1000
        self._ended: float = self._counted - min(age_s, clock.boottime())

    def update(self, counted: float | None) -> None:
        """Call it after each read of the heartbeats. :param counted: as in liveness.Reads."""
        if counted is None:
            return
        if counted - self._counted >= _SHORTEST_S:
            self._ended = counted
            try:
                self._files.write_record(_RECORD, {'ended_at': self._clock.wall()})
            except FilesError as exc:
                # A full disk must not stop the failure detector.
                self._log.warning('the end of an outage is not recorded: %s', exc)
        self._counted = counted

    def awaited_s(self, advanced: float | None) -> float:
        """Seconds since its end, 0 during an outage. Infinity for a host that has been alive since.

        :param advanced: as in the liveness.Signal of that host's heartbeat.
        """
        now: float = self._clock.monotonic()
        if now - self._counted >= _SHORTEST_S:
            return 0.0
        has_returned = advanced is not None and advanced > self._ended + _LATE_S
        return math.inf if has_returned else now - self._ended
