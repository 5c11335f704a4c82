# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ships the logs of this host's databases to one backup host."""

from __future__ import annotations

import contextlib
import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from ...errors import FilesError, RingfleetError
from ...lib.clock import Clock
from ..transfer.channel import Channel
from . import tail
from .database import Database, Folder, run_in
from .layout import PAGE
from .stored import Note
from .writes import Writes

# The longest time between two reads of a log that is written or cannot be watched, how often an
# idle one is confirmed, and the pause after a failure.
PERIOD_S, _IDLE_MS, _AGAIN_S = 0.1, 400, 2.0
# A busy database writes all the time. So each round is followed by a rest this many times as long,
# and at least so many seconds: each round sends the last page again.
_REST, _LEAST_REST_S = 4, 0.02
# The log of a server that has shut down is read for this long. Later, it may be other data.
_AFTER_SHUTDOWN_S = 2.0
_SENT = 8
_SET_BACK = 'This host or its clock was set back'


@dataclass(eq=False)
class Source:
    """A database of the application ``name`` that is being streamed."""

    name: str
    database: Database
    keep_s: int
    # When it was found. No backup host can have a later read from before that.
    found_at: int
    # Why its stream must not continue, or ''.
    flaw: str = ''
    # By backup host.
    progress: dict[str, Progress] = field(default_factory=dict)
    # When pages were last read that a backup host has got.
    shipped_at: int = 0
    # The volumes that do not count as other data while they are empty.
    empty: tuple[Folder, ...] = ()


@dataclass
class Progress:
    """What a backup host has of a Source. ``first`` and ``complete_at``: as in a Span."""

    first: int = 0
    complete_at: int = 0
    error: str = ''
    # The last note that it has confirmed; None if it must be asked.
    note: Note | None = None
    cursor: tail.Cursor = tail.Cursor(0)
    last_page: bytes = b''
    # The times of the last read that it has confirmed, and of the last few that were sent.
    read_at: int = 0
    sent: tuple[int, ...] = ()
    # Monotonic seconds.
    due: float = 0.0
    seen_running: float = -math.inf


class Shipper:
    """For one thread, which is all that a slow backup host can delay."""

    def __init__(self, host: str, channel: Channel, clock: Clock) -> None:
        self.host = host
        self.channel = channel
        self._clock = clock
        self._watched: list[Database] = []
        self._writes: Writes | None = None
        self._has_more = False

    def close(self) -> None:
        """End the connection and the watch."""
        self.channel.close()
        self._watch([])

    def run(self, sources: Sequence[Source]) -> float:
        """Wait for a write, and ship one chunk of each source. Returns the seconds until the next
        call."""
        due = list(self._due(sources))
        if (databases := [source.database for source, _progress in due]) != self._watched:
            # It reports only later writes, so the read follows at once.
            self._watch(databases)
        elif self._writes and not self._has_more:
            idle_ms = self._clock.wall() - min(progress.complete_at for _source, progress in due)
            self._writes.wait((_IDLE_MS - max(0, idle_ms)) / 1000)
        began, self._has_more = self._clock.monotonic(), False
        for source, progress in self._due(sources):
            try:
                self._has_more |= self._ship(source, progress)
            except tail.Diverged as exc:
                source.flaw = str(exc)
            except RingfleetError as exc:
                progress.error, progress.note = str(exc), None
                progress.due = self._clock.monotonic() + _AGAIN_S
        took_s = self._clock.monotonic() - began
        is_watching = self._writes is not None and self._writes.is_watching
        rest_s = max(_LEAST_REST_S, _REST * took_s) if is_watching else PERIOD_S
        return 0.0 if self._has_more else max(0.0, min(rest_s, PERIOD_S - took_s))

    def _due(self, sources: Sequence[Source]) -> Iterator[tuple[Source, Progress]]:
        for source in sources:
            progress = source.progress.setdefault(self.host, Progress(read_at=source.found_at))
            if not source.flaw and self._clock.monotonic() >= progress.due:
                yield source, progress

    def _watch(self, databases: list[Database]) -> None:
        if self._writes:
            self._writes.close()
        self._watched, self._writes = databases, None
        if databases:
            # The read reports that, and the other logs must go on.
            with contextlib.suppress(FilesError):
                self._writes = databases[0].wal.disk.watch(
                    (each.wal.root, each.wal.path) for each in databases)

    def _ship(self, source: Source, progress: Progress) -> bool:
        """Returns whether there is more."""
        stream = source.database.stream
        # Before any request, which may fail for a long time.
        if self._clock.wall() < progress.read_at - PERIOD_S * 1000:
            raise tail.Diverged(_SET_BACK)
        last, now = progress.note or self._resume(source, progress), self._clock.wall()
        if last.read_at > progress.read_at and last.read_at not in progress.sent:
            raise tail.Diverged(_SET_BACK)
        if now < progress.read_at:
            # A small correction of the clock is not worth a new stream.
            return False
        progress.read_at = max(progress.read_at, last.read_at)
        last, chunk = _next_chunk(source.database, last, progress.cursor)
        # After the read, so that no page of another run is ever shipped.
        if not self._is_same_run(source.database, progress):
            progress.due = math.inf
            return False
        data = b'' if chunk.is_last and chunk.data == progress.last_page else chunk.data
        if not data and now - last.complete_at < _IDLE_MS:
            return False
        note = replace(last, start=stream.segment_start(last.following), end=chunk.end,
                       following=chunk.following.position, read_at=now, keep_s=source.keep_s,
                       complete_at=now if chunk.is_last else last.complete_at)
        request = {'verb': 'append', 'name': source.name, 'note': note.to_dict(),
                   'after': last.read_at}
        progress.sent = (*progress.sent[-_SENT:], now)
        progress.first = self.channel.ask(request, data)[0]['first']
        progress.note, progress.cursor, progress.read_at = note, chunk.following, now
        progress.complete_at, progress.error = note.complete_at, ''
        progress.last_page = chunk.data[-PAGE:]
        if data:
            source.shipped_at = now
        return not chunk.is_last

    def _resume(self, source: Source, progress: Progress) -> Note:
        request = {'verb': 'last', 'name': source.name, 'stream': source.database.stream.id}
        last = Note.from_dict(self.channel.ask(request)[0])
        if progress.cursor.position != last.following:
            progress.cursor = tail.Cursor(last.following)
        progress.last_page, progress.complete_at = b'', min(progress.complete_at, last.complete_at)
        return last

    def _is_same_run(self, database: Database, progress: Progress) -> bool:
        run, now = run_in(database.data), self._clock.monotonic()
        if run == database.run:
            progress.seen_running = now
        stopped = replace(database.run, lock_file='')
        return run in (database.run, stopped) and now - progress.seen_running < _AFTER_SHUTDOWN_S


def _next_chunk(database: Database, last: Note, cursor: tail.Cursor) -> tuple[Note, tail.Chunk]:
    """A chunk, after the note that it follows. That is the start of a new span after a gap."""
    if last.end:
        try:
            return last, tail.read(database, cursor)
        except tail.Gap as exc:
            if tail.newest_segment(database) <= cursor.position:
                raise tail.Diverged(str(exc)) from None
    start = tail.newest_segment(database)
    return (Note(database.stream.id, origin=start, following=start),
            tail.read(database, tail.Cursor(start)))
