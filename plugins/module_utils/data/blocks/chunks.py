# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers which chunks of one file have changed, and between which two looks at it. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from .extents import Extent, Range, remapped

# A page of InnoDB. A file takes one byte of memory for each.
CHUNK = 16 << 10
_AGES = 256
# Bytes after a punched hole. rsync reads them too, but does not send them all.
_MOST_DOUBTED = 32 << 20
_RUN = re.compile(b'\1+')


class Chunks:
    """Looks are numbered from 1. The arguments are what the first one has seen."""

    def __init__(self, extents: list[Extent], size: int) -> None:
        self.extents, self.size = extents, size
        # For each chunk an index of ``_looks``: the first look after its last change.
        self._ages = bytearray(_count(size))
        self._looks = [0, 1]

    def mark(self, start: int, length: int) -> None:
        """A range has changed. What lies beyond the file counts when the file grows."""
        first, end = start // CHUNK, min(_count(start + length), len(self._ages))
        if length > 0 and end > first:
            self._ages[first:end] = bytes([len(self._looks) - 1]) * (end - first)

    def update(self, extents: list[Extent], size: int) -> bool:
        """Mark what the present map and size show. Returns False if too much is in doubt."""
        new, gone = remapped(self.extents, extents, size) if extents != self.extents else ([], size)
        self._ages += bytes(max(0, _count(size) - len(self._ages)))
        self.mark(min(size, self.size), abs(size - self.size))
        for each in (*new, (gone, size - gone)):
            self.mark(*each)
        self.extents, self.size = extents, size
        return size - gone <= _MOST_DOUBTED

    def end_look(self) -> int:
        """Returns its number. Later marks count as changes since it."""
        number = self._looks[-1]
        if len(self._looks) == _AGES:
            # The older half becomes one age. Its changes then seem later than they were.
            half = _AGES // 2
            table = bytes([0, *(max(1, each - half + 1) for each in range(1, _AGES))])
            self._ages = self._ages.translate(table)
            del self._looks[1:half]
        self._looks.append(number + 1)
        return number

    def since(self, look: int, size: int) -> Iterator[Range]:
        """What has changed after a look, up to a size. Each range begins with a chunk."""
        table = bytes(each > look for each in self._looks).ljust(_AGES, b'\0')
        runs = _RUN.finditer(self._ages.translate(table), 0, _count(size))
        return ((each.start() * CHUNK, min(size, each.end() * CHUNK) - each.start() * CHUNK)
                for each in runs)


def _count(size: int) -> int:
    return -(-size // CHUNK)
