# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the log of a running PostgreSQL from its files. The server does not notice that."""

from __future__ import annotations

import zlib
from dataclasses import dataclass

from ...errors import FilesError
from .database import Database, control_in
from .layout import HEADER, PAGE, origin, written

CHUNK = 256 * PAGE
# The first read, which usually finds the end; and how much of the former pages is compared.
_GLANCE = _COMPARED = 16 * PAGE


class Gap(FilesError):
    """PostgreSQL has deleted or overwritten the segment."""


class Diverged(FilesError):
    """The log does not continue what was read before."""


@dataclass(frozen=True)
class Cursor:
    """The first page that may still change, and the checksum of some pages before it."""

    position: int
    checksum: int | None = None


@dataclass(frozen=True)
class Chunk:
    """Pages within one segment, followed by zeros up to ``end``. ``is_last``: the log had no more
    when the read began."""

    data: bytes
    end: int
    following: Cursor
    is_last: bool


def newest_segment(database: Database) -> int:
    """The start of the segment into which the server writes."""
    start = database.stream.segment_start(control_in(database.data).redo)
    while _is_finished(database, start):
        start += database.stream.segment_size
    return start


def end_of_log(database: Database) -> int:
    """The end of the last page of a paused server. Raises as ``read`` does."""
    chunk = read(database, Cursor(newest_segment(database)))
    while not chunk.is_last:
        chunk = read(database, chunk.following)
    return chunk.end


def read(database: Database, cursor: Cursor) -> Chunk:
    """The next pages. :raises FilesError: also as a Gap or as Diverged."""
    stream = database.stream
    try:
        return _read(database, stream.segment_name(cursor.position), cursor)
    except Gap:
        # A recycled segment keeps its content under another name until the server needs it.
        for name in database.wal.names():
            if _origin(database, name) == (stream.timeline, stream.segment_start(cursor.position)):
                return _read(database, name, cursor)
        raise


def _read(database: Database, name: str, cursor: Cursor) -> Chunk:
    wal, position = database.wal, cursor.position
    start = database.stream.segment_start(position)
    offset, left = position - start, start + database.stream.segment_size - position
    is_finished, size = _is_finished(database, start), min(CHUNK, left)
    if not is_finished:
        size = written(wal.read(name, offset, _GLANCE), position)
        if size == _GLANCE:
            size = written(wal.read(name, offset, CHUNK), position)
    # Read again: a page is final only if it is read after the next one was seen.
    before = min(offset, _COMPARED)
    pages = wal.read(name, offset - before, before + size)
    if _origin(database, name)[1] != start or len(pages) != before + size:
        raise Gap('PostgreSQL no longer has the segment %s' % name)
    if not size or cursor.checksum not in (None, zlib.crc32(pages[:before])):
        raise Diverged('The segment %s was rewritten' % name)
    data, end = pages[before:], position + size
    if is_finished:
        # After pg_switch_wal(), the rest of a segment is zeros.
        used = max(1, len(data.rstrip(b'\0')))
        return Chunk(data[:used + -used % PAGE], end, Cursor(end), False)
    following = Cursor(end - PAGE, zlib.crc32(pages[-PAGE - _COMPARED:-PAGE]))
    return Chunk(data, end, following, size < CHUNK)


def _is_finished(database: Database, start: int) -> bool:
    stream = database.stream
    end = start + stream.segment_size
    # In this order, because the next segment may be recycled too.
    has_next = _origin(database, stream.segment_name(end)) == (stream.timeline, end)
    return has_next or control_in(database.data).redo > end


def _origin(database: Database, name: str) -> tuple[int, int]:
    return origin(database.wal.read(name, 0, HEADER.size))
