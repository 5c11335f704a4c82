# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the text of the block tracepoints into written ranges of a device. Pure."""

from __future__ import annotations

import itertools
import re

from .extents import Range

_EVENT = re.compile(rb'(?:(queue): \S+ \S+)? (\d+) \+ (\d+) ')
_SHIFT = re.compile(rb' ino (\d+) offset (\d+) ')
_SECTOR = 512
# A write without a reported end counts as under way for this long, unless there are too many.
_UNDER_WAY_S, _MOST = 30.0, 50_000


class Events:
    """``now`` is a monotonic second. :param start: the first sector of the device on its disk.

    :param is_stacked: it passes its writes on to other devices, and may report their ends in
        part: LVM and LUKS name only the tail of a write that they have split.
    """

    def __init__(self, start: int, is_stacked: bool) -> None:
        self._start, self._is_stacked, self._rest = start, is_stacked, b''
        # {the sector after a write under way: (its first one, when it began)}, oldest first
        self._open: dict[int, tuple[int, float]] = {}
        # {inode: the offset from which its content has been shifted}. The reader empties it.
        self.shifts: dict[int, int] = {}

    def add(self, text: bytes, now: float) -> set[Range]:
        """The ranges whose writing has begun or ended. The text may end within a line."""
        text, _newline, self._rest = (self._rest + text).rpartition(b'\n')
        found = set()
        for inode, offset in ((int(one), int(other)) for one, other in _SHIFT.findall(text)):
            self.shifts[inode] = min(offset, self.shifts.get(inode, offset))
        for begins, sector, count in _EVENT.findall(text):
            first, end = int(sector), int(sector) + int(count)
            first = min(first, self._open.pop(end, (first, 0.0))[0])
            if begins and self._is_stacked:
                self._open[end] = first, now
            found.add(self._range(first, end))
        excess = len(self._open) - _MOST
        for _index, end in list(itertools.takewhile(
                lambda each: each[0] < excess or self._open[each[1]][1] < now - _UNDER_WAY_S,
                enumerate(self._open))):
            del self._open[end]
        return found

    def under_way(self) -> set[Range]:
        """The ranges that may still change without another event."""
        return {self._range(first, end) for end, (first, _at) in self._open.items()}

    def _range(self, first: int, end: int) -> Range:
        return (first - self._start) * _SECTOR, (end - first) * _SECTOR
