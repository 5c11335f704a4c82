# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The load of this host's applications in the last hour, for the page. It is only in memory."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ...lib.clock import Clock
from ...model import LoadReport
from ...names import application_of
from ...rpc.registry import query

_MINUTE_MS, _MINUTES = 60000, 60


class _Minute(NamedTuple):
    samples: int = 0
    cores_sum: float = 0.0
    peak_bytes: int = 0


class LastHour:
    """Keeps one value a minute for each application, also after it has left this host."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._minutes: dict[int, dict[str, _Minute]] = {}

    def add(self, reports: Iterable[LoadReport]) -> None:
        """Note a sample, and forget those that are too old."""
        now = self._clock.wall() // _MINUTE_MS
        present = dict(self._minutes.get(now, {}))
        for each in reports:
            name = application_of(each.name)
            before = present.get(name, _Minute())
            present[name] = _Minute(before.samples + 1, before.cores_sum + each.cpu_used,
                                    max(before.peak_bytes, each.memory_used))
        earlier = {at: each for at, each in self._minutes.items() if now - _MINUTES <= at < now}
        # Replaced as a whole, because other threads read it.
        self._minutes = {**earlier, now: present}

    @query('load.last_hour')
    def of(self, name: str) -> list[dict[str, float]]:
        """The mean CPU use and the peak memory of an application in each minute, oldest first."""
        return [{'at': at * _MINUTE_MS, 'cpu_used': round(found.cores_sum / found.samples, 4),
                 'memory_used': found.peak_bytes}
                for at, each in self._minutes.items() if (found := each.get(name))]
