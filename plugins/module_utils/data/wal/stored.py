# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The logs that this host stores for other hosts.

Each span is a folder APPLICATION/STREAM.ORIGIN with one file for each segment. A file begins with a
note, which is written after its pages are on the disk. So a power cut can only shorten a span.
Until then the note is in memory, because a busy disk must not delay the stream.
"""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from ...cluster.streams import Span
from ...engine.interface import Engine
from ...errors import FilesError, ProtocolError, StateRefused
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.workers import Lock
from ...names import check_workload_name
from ...workloads.file_versions import is_below
from ...workloads.host_files import HostFiles
from ..transfer.channel import Message
from .disk import Disk
from .tail import CHUNK

# A note fits into one sector, which a disk writes whole.
_NOTE, _PAGES_AT = 512, 4096
# Clocks that differ by more disagree. It includes the time that a write is under way.
_SKEW_MS = 5000
_SPAN, _SEGMENT = re.compile(r'[0-9a-f-]{1,64}\.[0-9A-F]{16}'), re.compile(r'[0-9A-F]{16}')


@dataclass(frozen=True)
class Note(FromDict):
    """The state of a span after a write into one of its segments."""

    stream: str = ''
    # Positions: where the span and this segment began, and where the next write begins.
    origin: int = 0
    start: int = 0
    following: int = 0
    end: int = 0
    # By the clock of the database's host, except for ``stored_at``.
    complete_at: int = 0
    read_at: int = 0
    stored_at: int = 0
    keep_s: int = 0
    # As in a Span.
    timed_from: int = 0
    timed_until: int | None = None
    # Whether it was copied from a host that leaves the fleet. Such a span never grows at its end.
    is_inherited: bool = False

    def span_from(self, first: int, host: str) -> Span:
        """The Span that ends with this note."""
        return Span(host, self.stream, first, self.end, self.complete_at, self.timed_from,
                    self.timed_until)

    def stored(self, last: Note, now: int) -> Note:
        """The same on a host that gets it after ``last``, when its own clock shows ``now``."""
        until = last.complete_at if last.timed_until is None else last.timed_until
        if abs(now - self.read_at) > _SKEW_MS:
            return replace(self, stored_at=now, timed_from=last.timed_from, timed_until=until)
        return replace(self, stored_at=now, timed_from=last.timed_from if until else self.read_at,
                       timed_until=None)

    @property
    def span(self) -> str:
        """The name of the folder."""
        return '%s.%016X' % (self.stream, self.origin)


class StoredLogs:
    """Any thread may call. Methods raise RingfleetError. ``name`` is that of an application.

    :param spare: as data.history.space.Space.spare. :param owner_of: the host of an application.
    """

    def __init__(self, *, clock: Clock, disk: Disk, engine: Engine, host: str, lock: Lock,
                 owner_of: Callable[[str], str], records: HostFiles,
                 spare: Callable[[], int]) -> None:
        self._clock = clock
        self._disk = disk
        self._engine = engine
        self._host = host
        self._lock = lock
        self._owner_of = owner_of
        self._files = records
        self._spare = spare
        # {folder of a span: its first position, and its last note}
        self._known: dict[str, tuple[int, Note]] = {}
        # {path of a segment: its unwritten note}, oldest first; and the paths with new pages.
        self._pending: dict[str, Note] = {}
        self._dirty: set[str] = set()

    @cached_property
    def root(self) -> str:
        """The folder of all logs, on the disk of the standby copies."""
        return posixpath.join(self._engine.about()['root'], 'ringfleet', 'wal')

    def names(self) -> list[str]:
        """The applications with a log here."""
        return self._disk.names(self.root)

    def spans(self, name: str) -> list[Span]:
        """What this host has of all streams of an application."""
        return [note.span_from(first, self._host) for first, note in self._spans(name)]

    def answer(self, source: str, request: dict[str, Any], data: bytes) -> Message:
        """Serve a request that the host ``source`` has sent on a Channel."""
        verb, name = request.get('verb'), check_workload_name(request.get('name'))
        if verb == 'spans':
            return {'spans': [each.to_dict() for each in self.spans(name)]}, b''
        if verb == 'last':
            notes = [note for _first, note in self._spans(name, request['stream'])
                     if not note.is_inherited]
            return max(notes, key=lambda each: each.read_at, default=Note()).to_dict(), b''
        if verb == 'starts':
            return {'starts': sorted({int(each, 16)
                                      for folder in self._folders(name, request['stream'])
                                      for each in self._segments_in(folder)})}, b''
        if verb == 'read':
            return self._read(name, request['stream'], request['start'], request['position'])
        if verb != 'append':
            raise ProtocolError('%s does not know the request %r' % (self._host, verb))
        if self._owner_of(name) != source:
            raise StateRefused('%s does not own the application %s' % (source, name))
        note = Note.from_dict(request['note'])
        return {'first': self._append(name, note, request['after'], data)}, b''

    def segments(self, name: str) -> dict[str, Note]:
        """{path below ``root``: its note} of all files, each span from its start."""
        paths = ['%s/%s' % (folder, each) for folder in self._folders(name)
                 for each in self._segments_in(folder)]
        return {path: self._note(path) for path in paths}

    def size(self, path: str) -> int:
        """The bytes that a segment occupies. Few, if PostgreSQL has switched to the next early."""
        return int(self._files.disk_usage(posixpath.join(self.root, path)))

    def delete(self, path: str, note: Note | None = None) -> None:
        """Delete the logs of an application, or a segment if it still has this note."""
        root = self.root
        with self._lock:
            if note is not None and self._note(path) != note:
                return
            self._known = {}
            self._pending = {each: last for each, last in self._pending.items()
                             if not is_below(each, (path,))}
            self._files.delete(posixpath.join(root, path))
            while (path := posixpath.dirname(path)) and not self._disk.names(root, path):
                self._files.delete(posixpath.join(root, path))

    def inherit(self, name: str, top: int, note: Note, chunks: Iterable[bytes]) -> int:
        """Store a segment of another host, and return its size. Begin with the segment at ``top``
        and go backwards, so that the span has no gap at any moment. Meanwhile, delete none.
        """
        # No span that is streamed has this origin.
        note = replace(note, origin=top + 1, is_inherited=True)
        path, offset = _path_of(name, note), _PAGES_AT
        file = posixpath.join(self.root, path)
        for data in chunks:
            self._disk.write(file, offset, data.rstrip(b'\0'))
            offset += len(data)
        self._sync(path)
        self._write_note(file, note)
        self._disk.sync(file)
        return self.size(path)

    def flush(self) -> None:
        """Make durable what has arrived. For one thread."""
        if not self._pending:
            return
        with self._lock:
            pending, dirty, self._dirty = dict(self._pending), self._dirty, set()
        try:
            for path, note in pending.items():
                self._flush(path, note, path in dirty)
        except FilesError:
            # The kernel may have dropped the pages. The databases' hosts send them again.
            with self._lock:
                self._known, self._pending = {}, {}
            raise

    def _flush(self, path: str, note: Note, is_dirty: bool) -> None:
        file = posixpath.join(self.root, path)
        if is_dirty:
            self._sync(path)
        with self._lock:
            if path not in self._pending:
                return
            self._write_note(file, note)
            if self._pending[path] == note:
                del self._pending[path]
        if is_dirty:
            self._disk.sync(file)

    def _sync(self, path: str) -> None:
        file = folder = posixpath.join(self.root, path)
        self._disk.sync(file)
        is_new = not self._written_note(path).end
        while is_new and folder.startswith(self.root):
            folder = posixpath.dirname(folder)
            self._disk.sync(folder)

    def _write_note(self, file: str, note: Note) -> None:
        self._disk.write(file, 0, json.dumps(note.to_dict()).encode().ljust(_NOTE))

    def _append(self, name: str, note: Note, after: int, data: bytes) -> int:
        path = _path_of(name, note)
        folder, file = posixpath.dirname(path), posixpath.join(self.root, path)
        if not self._files.exists(file) and self._spare() <= 0:
            raise FilesError('the disk of %s has no room beside its standby copies' % self._host)
        with self._lock:
            first, last = self._state(folder) or (note.origin, Note(following=note.origin))
            if last.read_at != after:
                raise StateRefused('%s has another end of the log than expected' % self._host)
            if data:
                self._disk.write(file, _PAGES_AT + last.following - note.start, data)
                self._dirty.add(path)
            note = note.stored(last, self._clock.wall())
            self._pending[path] = note
            self._known[folder] = first, note
        return first

    def _read(self, name: str, stream: str, start: int, position: int) -> Message:
        paths = ['%s/%016X' % (folder, start) for folder in self._folders(name, stream)]
        with self._lock:
            # Spans may overlap, and the last segment of each is incomplete.
            for note, path in sorted(((self._note(each), each) for each in paths), reverse=True,
                                     key=lambda each: (each[0].end, each[0].complete_at)):
                if start <= position < note.end:
                    size = min(CHUNK, note.end - position)
                    data = self._disk.read(self.root, path, _PAGES_AT + position - start, size)
                    return note.to_dict(), data.ljust(size, b'\0')
        raise FilesError('%s lacks the log of %s at %X' % (self._host, name, position))

    def _spans(self, name: str, stream: str = '') -> list[tuple[int, Note]]:
        folders = self._folders(name, stream)
        with self._lock:
            self._known = {}
            return [state for each in folders if (state := self._state(each))]

    def _state(self, folder: str) -> tuple[int, Note] | None:
        if folder in self._known:
            return self._known[folder]
        names = self._segments_in(folder)
        # A segment that is being inherited has no note yet.
        if names and not self._note('%s/%s' % (folder, names[0])).end:
            del names[0]
        notes = (self._note('%s/%s' % (folder, each)) for each in reversed(names))
        return next(((int(names[0], 16), each) for each in notes if each.end), None)

    def _folders(self, name: str, stream: str = '') -> list[str]:
        return ['%s/%s' % (name, each) for each in self._disk.names(self.root, name)
                if _SPAN.fullmatch(each) and each.startswith(stream)]

    def _segments_in(self, folder: str) -> list[str]:
        return [each for each in self._disk.names(self.root, folder) if _SEGMENT.fullmatch(each)]

    def _note(self, path: str) -> Note:
        return self._pending.get(path) or self._written_note(path)

    def _written_note(self, path: str) -> Note:
        try:
            return Note.from_dict(json.loads(self._disk.read(self.root, path, 0, _NOTE)))
        except ValueError:
            # The first write into this file has not ended.
            return Note()


def _path_of(name: str, note: Note) -> str:
    if not _SPAN.fullmatch(note.span):
        raise ProtocolError('%r is not the id of a stream' % note.stream)
    return '%s/%s/%016X' % (name, note.span, note.start)
