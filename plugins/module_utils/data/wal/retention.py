# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes stored logs when they are old, or when restore points or the disk need their room."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import dataclass
from itertools import groupby
from logging import Logger

from ...cluster.standby_copies import StandbyCopies, copies_of
from ...cluster.streams import Span
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...store.interface import Store
from ..history.space import MORE_ROOM, SHORTAGE_S, SHOWN_S, Space
from .stored import Note, StoredLogs

# A segment that was written this recently may be growing, or belong to a copy under way.
_RECENT_MS = 60_000
# A restore to the oldest second begins at the restore point before it.
_BETWEEN_POINTS_S = 3600


@dataclass(frozen=True)
class Segment:
    """``is_needed``: by a failover. ``is_replaceable``: the database can still be copied again."""

    path: str
    note: Note
    is_needed: bool
    is_replaceable: bool
    # Bytes on the disk.
    size: int

    @property
    def keep_ms(self) -> int:
        """How long it is promised."""
        return (self.note.keep_s + _BETWEEN_POINTS_S) * 1000


def is_needed(note: Note, copies: StandbyCopies, host: str) -> bool:
    """Whether a segment continues the copy on this host, or a recent copy on another one."""
    return any(stream.id == note.stream and note.start >= stream.needed_from
               for name, copy in copies.hosts.items() for stream in copy.streams
               if name == host or copies.newest.taken_at - copy.taken_at <= copies.max_age_s * 1000)


def to_delete(segments: list[Segment], now: int, room: int, lacking: int) -> list[Segment]:
    """A span only loses its start. Pure.

    :param segments: each span in order. :param room: bytes that all of them may take.
    :param lacking: bytes by which the disk is below its reserve.
    """
    # The clock may have been set back, so a segment counts as no older than those before it.
    latest: dict[str, int] = {}
    stored_at = {}
    for each in segments:
        span = posixpath.dirname(each.path)
        stored_at[each] = latest[span] = max(latest.get(span, 0), each.note.stored_at)
    excess = sum(each.size for each in segments) - room
    doomed, kept, kept_spans = [], [], set()
    for each in sorted(segments, key=stored_at.__getitem__):
        span, age = posixpath.dirname(each.path), now - stored_at[each]
        keep_ms = each.keep_ms if excess <= 0 else _RECENT_MS
        if each.is_needed or age < keep_ms or span in kept_spans:
            kept.append(each)
            kept_spans.add(span)
        else:
            doomed.append(each)
            excess, lacking = excess - each.size, lacking - each.size
    # Otherwise the log would block the very copy that makes it unnecessary.
    last_resort = [each for each in kept if each.is_replaceable]
    return doomed + last_resort if 0 < lacking <= sum(each.size for each in last_resort) else doomed


class LogRetention:
    """:param lacking: as in ``to_delete``. :param is_served: whether its owner is up."""

    def __init__(self, stored: StoredLogs, *, clock: Clock, host: str, lacking: Callable[[], int],
                 is_served: Callable[[str], bool], log: Logger, space: Space, store: Store) -> None:
        self._stored = stored
        self._clock = clock
        self._host = host
        self._lacking = lacking
        self._is_served = is_served
        self._log = log
        self._space = space
        self._store = store
        # The monotonic second since which the logs are above the limit of history.
        self._short_since: float | None = None
        # {application: the monotonic second at which a part of its log was deleted early}
        self._shortened = Notes()

    def problems(self) -> list[Problem]:
        """The logs that no longer reach back as far as their label says."""
        return [Problem(kinds.REPOSITORY_FULL, 'the log of %s was shortened to make room, so an '
                        'exact restore reaches less far back' % name, MORE_ROOM, name, 'log')
                for name, at in sorted(self._shortened.all().items())
                if self._clock.monotonic() < at + SHOWN_S]

    def run(self) -> None:
        """Deletes nothing while the ring does not answer."""
        segments, name_of = [], {}
        for name in self._stored.names():
            copies, is_served = copies_of(self._store, name), self._is_served(name)
            for path, note in self._stored.segments(name).items():
                name_of[path] = name
                segments.append(Segment(path, note, is_needed(note, copies, self._host), is_served,
                                        self._stored.size(path)))
        if not segments:
            return
        doomed = to_delete(segments, self._clock.wall(), self._room(segments), self._lacking())
        if any(each.is_needed for each in doomed):
            self._log.warning('the disk is full: deleting logs that continue standby copies')
        for each in doomed:
            self._stored.delete(each.path, each.note)
        now = self._clock.wall()
        early = {name_of[each.path] for each in doomed if now < each.note.stored_at + each.keep_ms}
        # Without history, the log is kept only for a failover.
        if early and self._space.share():
            for name in early:
                self._shortened.put(name, self._clock.monotonic())

    def promised(self) -> dict[str, list[Span]]:
        """By application, what this host keeps for restores, and not only for a failover."""
        segments = self._unneeded()
        doomed = set(to_delete(segments, self._clock.wall(), self._room(segments), 0))
        kept = [each for each in segments if each.note.end and each not in doomed]
        found: dict[str, list[Span]] = {}
        for folder, group in groupby(kept, lambda each: posixpath.dirname(each.path)):
            notes = [each.note for each in group]
            found.setdefault(posixpath.dirname(folder), []).append(
                notes[-1].span_from(notes[0].start, self._host))
        return found

    def room_left(self) -> int:
        """The bytes by which the logs may grow before their start is deleted."""
        segments = self._unneeded()
        return self._room(segments) - sum(each.size for each in segments)

    def _unneeded(self) -> list[Segment]:
        return [Segment(path, note, False, False, self._stored.size(path))
                for name in self._stored.names()
                for path, note in self._stored.segments(name).items()]

    def _room(self, segments: list[Segment]) -> int:
        # Half of what the disk has for logs stays free for those that arrive next.
        size = sum(each.size for each in segments)
        allowed, now = self._space.limit(size) - self._space.used(), self._clock.monotonic()
        self._short_since = (self._short_since or now) if allowed < size else None
        if now - (self._short_since or now) < SHORTAGE_S and not self._space.is_fixed:
            allowed = max(allowed, size)
        return min(allowed, (size + self._space.spare()) // 2)
