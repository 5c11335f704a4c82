# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that bring another host's copy of a file to a Look, and the note that it keeps."""

from __future__ import annotations

import contextlib
import mmap
import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from functools import partial

from ...errors import FilesError
from ...lib.files.no_links import regular
from ..transfer.channel import Message
from .chunks import CHUNK
from .extents import Range, Unsuitable
from .shared_reads import SharedReads
from .tracker import RECENT_DAYS, Look, identity_of

# Bytes of one request.
PART = 2 << 20
# Half of the looks that chunks.py tells apart.
_BEHIND = 64


class Replaced(FilesError):
    """It is not the file of the Look any more."""


@dataclass(frozen=True)
class Note:
    """The copy has all that the look ``number`` of a stream has seen. Times are wall-clock seconds.

    ``unchecked``: the bytes that the scrub has yet to compare, from ``cursor`` and around the end.
    ``checked_at``: when it last ran. ``round_at``: when it last began with the first byte.
    ``sure_at``: the copy had all writes from before this time.
    """

    stream: str
    number: int
    size: int
    modified_ns: int
    checked_at: float
    round_at: float
    sure_at: float
    unchecked: int = 0
    cursor: int = 0


def first_note(look: Look, now: float) -> Note:
    """The Note of a file that rsync has copied after a Look. It may have skipped an unchanged one
    whose former patches the scrub has not compared.
    """
    earliest = now - RECENT_DAYS * 86400
    note = Note(look.stream, look.number, look.size, look.modified_ns, now, now, now)
    is_recent = look.modified_ns / 1e9 > earliest
    return replace(note, sure_at=earliest, unchecked=look.size) if is_recent else note


def next_note(note: Note, look: Look, ranges: Sequence[Range], now: float) -> Note:
    """The Note after a patch. It mostly stays the same if nothing has changed."""
    if not _has_changed(note, look, ranges):
        # To the tracker, old changes seem later than they were.
        return replace(note, number=look.number) if look.number > note.number + _BEHIND else note
    return replace(note, number=look.number, size=look.size, modified_ns=look.modified_ns,
                   unchecked=look.size, checked_at=note.checked_at if note.unchecked else now)


@contextlib.contextmanager
def reading(folder: str, name: str, look: Look) -> Iterator[Callable[[int, int], bytes]]:
    """Yields a function that reads (the start of a chunk, at most PART bytes). Raises FilesError.

    It reads from the disk. After another program's direct write, the cache may be outdated for a
    moment. And data that is only in the cache can vanish without an event.
    """
    with regular(folder, name, os.O_RDONLY | os.O_DIRECT) as file, mmap.mmap(-1, PART) as buffer:
        if file is None or not _is_same(file, look):
            raise Replaced('%s/%s was replaced during the copy' % (folder, name))

        def read(start: int, length: int) -> bytes:
            with memoryview(buffer) as view, view[:length + -length % CHUNK] as part:
                count = os.preadv(file, [part], start)
            # The next look sees that the file has shrunk.
            return buffer[:min(count, length)].ljust(length, b'\0')

        yield read


def _is_same(file: int, look: Look) -> bool:
    try:
        return identity_of(file) == look.identity
    except Unsuitable:
        return False


def data_of(folder: str, name: str, look: Look, ranges: Sequence[Range],
            reads: SharedReads) -> Iterator[Message]:
    """The requests that write some ranges. Raises FilesError."""
    if not ranges:
        return
    with reading(folder, name, look) as from_disk:
        read = partial(reads.read, look, from_disk)
        batch: list[Range] = []
        size = 0
        for part in parts(outside(ranges, look.holes)):
            batch.append(part)
            if (size := size + part[1]) >= PART:
                yield _request(name, batch, read)
                batch, size = [], 0
        if batch:
            yield _request(name, batch, read)


def requests(folder: str, name: str, look: Look, ranges: Sequence[Range], before: Note,
             after: Note, reads: SharedReads) -> Iterator[Message]:
    """Those that lead from one Note to another. Raises FilesError."""
    last = {'verb': 'write', 'name': name, 'note': asdict(after)}
    if _has_changed(before, look, ranges):
        yield from data_of(folder, name, look, ranges, reads)
        # All holes are made again: rsync may have read cached data in one.
        yield {**last, 'holes': look.holes}, b''
    elif after != before:
        # The file keeps its times, or restic would read it again.
        yield last, b''


def _has_changed(note: Note, look: Look, ranges: Sequence[Range]) -> bool:
    return bool(ranges) or (note.size, note.modified_ns) != (look.size, look.modified_ns)


def _request(name: str, batch: list[Range], read: Callable[[int, int], bytes]) -> Message:
    data = b''.join(read(*each) for each in batch)
    # Flushed all at once, a large patch would hold up the commits of that host's own databases.
    return {'verb': 'write', 'name': name, 'ranges': batch, 'flush': len(data) >= PART}, data


def parts(ranges: Iterable[Range]) -> Iterator[Range]:
    """The same bytes in ranges of at most PART."""
    for start, length in ranges:
        for offset in range(start, start + length, PART):
            yield offset, min(PART, start + length - offset)


def outside(ranges: Sequence[Range], holes: Sequence[Range]) -> Iterator[Range]:
    """Sorted ranges without the whole chunks in sorted holes."""
    whole = [(start + -start % CHUNK, (start + length) // CHUNK * CHUNK) for start, length in holes]
    left = [each for each in reversed(whole) if each[0] < each[1]]
    for start, length in ranges:
        end = start + length
        while left and left[-1][0] < end:
            if left[-1][0] > start:
                yield start, left[-1][0] - start
            start = max(start, left[-1][1])
            if left[-1][1] > end:
                break
            left.pop()
        if start < end:
            yield start, end - start
