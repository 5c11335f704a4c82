# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what the tracker calls unchanged with its copy, all of it once a day."""

from __future__ import annotations

import bisect
from array import array
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ..transfer.channel import Message
from .chunks import CHUNK
from .extents import Range
from .patch import PART, Note, outside, parts, reading
from .patched import sums
from .tracker import Look

_DAY_S = 86400.0


def due(note: Note, now: float) -> tuple[list[Range], Note]:
    """(what to compare now, the Note after that). Pure."""
    share = abs(now - note.checked_at) / _DAY_S
    length = min(note.unchecked, note.size if share >= 1 else int(note.size * share) // PART * PART)
    if not length:
        return [], note
    start = note.cursor if note.cursor < note.size else 0
    end = start + length + -length % CHUNK
    note = replace(note, unchecked=note.unchecked - length,
                   checked_at=now - max(0.0, min(1.0, share) - length / note.size) * _DAY_S)
    if end < note.size:
        return [(start, end - start)], replace(note, cursor=end)
    rest = min(start, (end - note.size) + -(end - note.size) % CHUNK)
    note = replace(note, cursor=rest, round_at=now, sure_at=note.round_at)
    return [each for each in ((0, rest), (start, note.size - start)) if each[1]], note


def differing(folder: str, name: str, look: Look, ranges: Sequence[Range],
              ask: Callable[[dict[str, object]], Message]) -> array[int]:
    """The starts of the chunks that differ in the copy. Most have just been written."""
    found = array('Q')
    with reading(folder, name, look) as read:
        for start, length in parts(outside(ranges, look.holes)):
            request = {'verb': 'sums', 'name': name, 'start': start, 'length': length}
            theirs, ours = array('I', ask(request)[1]), sums(read(start, length))
            if theirs != ours:
                found.extend(start + index * CHUNK for index, each in enumerate(ours)
                             if index >= len(theirs) or theirs[index] != each)
    return found


def unexplained(starts: Iterable[int], look: Look, changed: Sequence[Range]) -> list[int]:
    """Those chunks that a later Look does not show as changed, cut off or in a hole. Pure."""
    return [start for start in starts if start < look.size
            if not _touches(changed, start) and not _touches(look.holes, start)]


def _touches(ranges: Sequence[Range], start: int) -> bool:
    index = bisect.bisect_left(ranges, (start + CHUNK, 0)) - 1
    return index >= 0 and sum(ranges[index]) > start
