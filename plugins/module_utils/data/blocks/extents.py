# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the parts of a file lie on its disk (FIEMAP), and what a new map says about its content.

All numbers are bytes.
"""

from __future__ import annotations

import bisect
import fcntl
import itertools
import os
import struct
from collections.abc import Sequence
from typing import NamedTuple

from ...errors import FilesError

# (start, length)
Range = tuple[int, int]

# Constants of linux/fiemap.h.
_FIEMAP, _SYNC_FIRST = 0xC020660B, 0x1
_LAST, _UNKNOWN, _DELAYED, _UNWRITTEN, _MERGED = 0x1, 0x2, 0x4, 0x800, 0x1000
_HEADER, _EXTENT = struct.Struct('QQIIII'), struct.Struct('QQQ16xI12x')
_AT_ONCE = 512
# Of all files of a host. Each is read in every pause, and takes 500 bytes of memory.
MOST = 60_000


class Unsuitable(FilesError):
    """Writes cannot be followed here. The text says why."""


class Extent(NamedTuple):
    """``start``: in the file. ``place``: on the disk."""

    start: int
    place: int
    length: int


def flush(file: int) -> None:
    """Write the modified pages of a file to the disk, without waiting for the journal."""
    fcntl.ioctl(file, _FIEMAP, _HEADER.pack(0, 1, _SYNC_FIRST, 0, 0, 0))


def extents_of(file: int, most: int = MOST) -> list[Extent]:
    """All that holds data, in the order of the file. Call ``flush`` first.

    :raises Unsuitable, OSError.
    """
    found: list[Extent] = []
    start = 0
    # Not beyond the end: before Linux 6.16, a map can cache extents that are being truncated.
    while (length := os.fstat(file).st_size - start) > 0:
        answer = bytearray(_HEADER.pack(start, length, 0, 0, _AT_ONCE, 0))
        answer += bytes(_EXTENT.size * _AT_ONCE)
        fcntl.ioctl(file, _FIEMAP, answer)
        flags, count = _LAST, _HEADER.unpack_from(answer)[3]
        for offset, place, length, flags in _EXTENT.iter_unpack(
                answer[_HEADER.size:_HEADER.size + count * _EXTENT.size]):
            if flags & ~(_LAST | _UNKNOWN | _DELAYED | _UNWRITTEN | _MERGED):
                raise Unsuitable('a file is not stored in plain blocks')
            if not flags & (_UNKNOWN | _DELAYED | _UNWRITTEN):
                found.append(Extent(offset, place, length))
            start = offset + length
        if len(found) > most:
            raise Unsuitable('the large files of its host have more than %d fragments' % MOST)
        if flags & _LAST:
            break
    return found


def holes(extents: Sequence[Extent], size: int) -> list[Range]:
    """What reads as zeros without being on the disk."""
    ends = [0, *(each.start + each.length for each in extents)]
    starts = [*(min(each.start, size) for each in extents), size]
    return [(end, start - end) for end, start in zip(ends, starts, strict=True) if start > end]


def remapped(before: Sequence[Extent], now: Sequence[Extent],
             size: int) -> tuple[list[Range], int]:
    """(the new blocks of a file, its first block that has gone or moved, or its size).

    Collapsing or inserting a range shifts the rest of a file without a write. Two of them may
    shift it back, after a copy has read it in between. So all after that block is in doubt.
    """
    new: list[Range] = []
    differing = set(before).symmetric_difference(now)
    edges = sorted({edge for each in differing for edge in (each.start, each.start + each.length)})
    for start, end in itertools.pairwise(edges):
        former = _place(before, start)
        if former == _place(now, start):
            continue
        if former is not None:
            return new, min(start, size)
        new.append((start, end - start))
    return new, size


def _place(extents: Sequence[Extent], offset: int) -> int | None:
    index = bisect.bisect_right(extents, offset, key=lambda each: each.start) - 1
    if index < 0 or offset >= extents[index].start + extents[index].length:
        return None
    return extents[index].place + offset - extents[index].start
