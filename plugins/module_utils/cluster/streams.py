# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams of PostgreSQL's log, as copies and hosts name them (docs/contributing/wal.md).

Positions are LSNs as numbers. Times are wall-clock milliseconds of the database's host.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from ..from_dict import FromDict


@dataclass(frozen=True)
class Stream(FromDict):
    """The log that one server writes between its start and its end."""

    id: str = ''
    # The name of the container, and two paths in it.
    container: str = ''
    data_directory: str = ''
    wal_directory: str = ''
    major: int = 0
    system_id: str = ''
    timeline: int = 0
    segment_size: int = 0
    # Whether the application has other data, which stays as old as the copy.
    has_other_data: bool = False
    # In a copy: the end of the last page of its own log, and when that was read.
    position: int = 0
    at: int = 0

    def segment_start(self, position: int) -> int:
        """The first position of the segment that contains a position."""
        return position - position % self.segment_size

    def segment_name(self, position: int) -> str:
        """PostgreSQL's name for the file of that segment."""
        high, low = divmod(position, 1 << 32)
        return '%08X%08X%08X' % (self.timeline, high, low // self.segment_size)

    @property
    def needed_from(self) -> int:
        """Where a log must begin to continue the copy."""
        return self.segment_start(self.position - 1)


@dataclass(frozen=True)
class Span(FromDict):
    """A part of a stream without a gap on one host, from the start of a segment to the end of a
    page. No commit that was acknowledged before ``complete_at`` comes after its end.

    From ``timed_from`` to ``timed_until``, the clock of the database's host agreed with that of
    this host. ``timed_until`` is None if it still did at the end, and 0 if it never did.
    """

    host: str = ''
    stream: str = ''
    first: int = 0
    end: int = 0
    complete_at: int = 0
    timed_from: int = 0
    timed_until: int | None = None

    @property
    def reach(self) -> tuple[int, int]:
        """Greater for a longer log. The last page grows while its end stays the same."""
        return self.end, self.complete_at


def continuation(stream: Stream, spans: Iterable[Span]) -> list[Span]:
    """The spans that together continue a copy furthest, in order. Empty unless they reach beyond
    the copy's own log: a shorter log in its place would damage the database."""
    own = [each for each in spans if each.stream == stream.id]
    chain: list[Span] = []
    reach = (stream.needed_from, 0)
    # A span that only touches the former one does not prove that its last page was full.
    while longer := [each for each in own
                     if each.first < reach[0] + (not chain) and each.reach > reach]:
        chain.append(max(longer, key=lambda each: each.reach))
        reach = chain[-1].reach
    return chain if reach > (stream.position, stream.at) else []


def confirmed_times(stream: Stream, spans: Iterable[Span]) -> tuple[int, int]:
    """The first and the last time at which another clock has confirmed that of a stream, or zeros.
    It was right in between too, because a clock that is set back ends its stream."""
    own = [each for each in spans if each.stream == stream.id and each.timed_until != 0]
    return (min((each.timed_from for each in own), default=0),
            max((each.timed_until or each.complete_at for each in own), default=0))


def covered_from(span: Span, others: Iterable[Span], is_growing: bool = False) -> int:
    """From which position on other spans have all of a span; its end if they lack its last page.

    :param is_growing: they get its end from the database too, only not in the same instant.
    """
    own = [each for each in others if each.stream == span.stream]
    if is_growing and own:
        end, complete_at = min(span.reach, max(each.reach for each in own))
        span = replace(span, end=end, complete_at=complete_at)
    first = min([span.end, *(each.first for each in own if each.reach >= span.reach)])
    while first < span.end and (
            earlier := [each.first for each in own if each.first < first < each.end]):
        first = min(earlier)
    return first
