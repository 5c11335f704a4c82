# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The few fields of PostgreSQL's files that a stream needs. Pure.

They are defined in its headers xlog_internal.h, xlogrecord.h and pg_control.h.
"""

from __future__ import annotations

import struct
from typing import NamedTuple

# The major versions with which tests/integration/streaming has confirmed this layout.
MAJORS = range(14, 19)
PAGE = 8192
# The fields of Control, and those of a page: flags, timeline, address, and the bytes that remain
# of a record from the page before.
CONTROL = struct.Struct('<Q8xI20xQI120xI48xII')
HEADER = struct.Struct('<2xHIQI4x')
IN_PRODUCTION, MINIMAL = 6, 0
_IS_LONG, _LONG_HEADER = 2, 40


class Control(NamedTuple):
    """The file global/pg_control. The server may recycle all segments before that of ``redo``."""

    system_id: int
    state: int
    redo: int
    timeline: int
    wal_level: int
    page_size: int
    segment_size: int


def origin(page: bytes) -> tuple[int, int]:
    """The timeline and position for which a page was written. Recycled files have old pages."""
    return HEADER.unpack_from(page)[1:3] if len(page) >= HEADER.size else (0, 0)


def written(pages: bytes, position: int) -> int:
    """How many bytes of the pages at a position belong to the log, in whole pages."""
    for at in range(0, len(pages) - PAGE + 1, PAGE):
        page = pages[at:at + PAGE]
        if origin(page)[1] != position + at:
            return at
        # After a power cut, pages with the right address may lie beyond the end of the log.
        if not _is_full(page):
            return at + PAGE
    return len(pages) - len(pages) % PAGE


def whole_until(pages: bytes, position: int) -> int:
    """A position near the end of these pages before which no record is cut off, or 0."""
    # The last page may have been read while it was written.
    for at in reversed(range(0, len(pages) - PAGE, PAGE)):
        page = pages[at:at + PAGE]
        if origin(page)[1] == position + at and _first_record(page) < PAGE:
            return position + at
    return 0


def _first_record(page: bytes) -> int:
    flags, _timeline, _address, rest = HEADER.unpack_from(page)
    return (_LONG_HEADER if flags & _IS_LONG else HEADER.size) + _aligned(rest)


def _is_full(page: bytes) -> bool:
    if any(page[-8:]):
        return True
    at = _first_record(page)
    while at < PAGE and (length := int.from_bytes(page[at:at + 4], 'little')):
        at += _aligned(length)
    return at >= PAGE


def _aligned(length: int) -> int:
    return length + -length % 8
