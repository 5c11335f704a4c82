# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the changed blocks of large files. rsync copies all else, and leaves those files out."""

from __future__ import annotations

import contextlib
import os
import pickle
import posixpath
import tempfile
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import IO

from ...errors import FilesError
from ...lib.files.disk import Room, room
from ..transfer.channel import Message
from ..transfer.staging import Staged
from . import scrub
from .extents import Range
from .patch import Note, Replaced, first_note, next_note, requests
from .shared_reads import SharedReads
from .tracker import Look, Tracker

# Sends a request, with its data, to data.blocks.patched on the other host.
Ask = Callable[..., Message]
# More changes than this are sent during the pause.
_SPOOL_BYTES = 128 << 20
# So are all if the application may need the room itself.
_LEAST_FREE = 1 << 30


@dataclass
class _Spool:
    """The changes of a pause. ``notes``: what the other host must still have."""

    file: IO[bytes]
    notes: dict[str, Note]
    count: int = 0


class Patches:
    """For one folder and one host. Methods raise FilesError, and as ``ask`` does.

    :param missed: is called with the path of a file whose copy lacks a write, and Note.sure_at.
    """

    def __init__(self, tracker: Tracker, reads: SharedReads, folder: str,
                 missed: Callable[[str, float], None]) -> None:
        self._tracker, self._reads = tracker, reads
        self.folder = folder
        self._missed = missed
        self._looks: dict[str, Look] = {}
        # By file: the result of ``_above`` before rsync.
        self._above: dict[str, list[int]] = {}
        # The files that this round has brought up to date, or has in its spool. rsync may leave
        # out no others. And those of the round before.
        self.notes: dict[str, Note] = {}
        self.former: dict[str, Note] = {}
        self._is_paused = False
        self._spool: _Spool | None = None
        # The other changes of its pause, unless rsync has sent them.
        self.staged: Staged | None = None
        # The tracker's obstacle in the last round that could compare whole files.
        self._obstacle = tracker.way(folder)[1]
        self.used_at = time.monotonic()

    def begin(self, is_urgent: bool, is_paused: bool) -> bool:
        """Begin a round. Returns whether any file is followed."""
        self.discard()
        self._is_paused = is_paused
        former, self.former, self.notes = self.notes, {}, {}
        self._looks = (self._tracker.look if is_urgent else self._tracker.follow)(self.folder)
        now = self._tracker.way(self.folder)[1]
        if not is_urgent:
            self._obstacle = now
            self._above = {name: _above(self.folder, name) or [] for name in self._looks}
        if is_paused and now != self._obstacle:
            # The application must not wait for whole files that no round has compared.
            raise FilesError('The writes to %s are not followed any more: %s' % (self.folder, now))
        self.former = self._continued(former)
        return bool(self._looks)

    def _continued(self, notes: dict[str, Note]) -> dict[str, Note]:
        return {name: each for name, each in notes.items()
                if name in self._looks and self._looks[name].stream == each.stream}

    def _ask_notes(self, ask: Ask, names: Collection[str]) -> dict[str, Note]:
        answer = ask({'verb': 'notes', 'names': list(names)})[0]
        return {name: Note(**each) for name, each in answer['notes'].items()}

    def send(self, ask: Ask, scrubs: bool) -> None:
        """Patch the files of which the other host has a Note. Afterwards, they are ``notes``."""
        theirs = self._ask_notes(ask, self._looks)
        notes = self._continued(theirs)
        if scrubs:
            notes = self._scrubbed(ask, notes)
        for name, note in notes.items():
            # rsync copies what is there now.
            with contextlib.suppress(Replaced):
                ranges = self._changed(name, note)
                after = next_note(note, self._looks[name], ranges, time.time())
                for request, data in self._requests(name, ranges, theirs[name], after):
                    # A paused application does not wait for the other host's disk.
                    ask({**request, 'flush': False} if self._is_paused else request, data)
                self.notes[name] = after

    def _changed(self, name: str, note: Note) -> list[Range]:
        return self._tracker.changed(self._looks[name], note.number)

    def _requests(self, name: str, ranges: list[Range], before: Note,
                  after: Note) -> Iterator[Message]:
        return requests(self.folder, name, self._looks[name], ranges, before, after, self._reads)

    def _scrubbed(self, ask: Ask, notes: dict[str, Note]) -> dict[str, Note]:
        """Compare what is due. Returns the Notes that still count."""
        due = {name: scrub.due(each, time.time()) for name, each in notes.items()}
        for name in self._wrong(ask, notes, {name: each[0] for name, each in due.items()}):
            self._alarm(name, notes[name])
        return self._continued({name: each[1] for name, each in due.items()})

    def _wrong(self, ask: Ask, notes: dict[str, Note], ranges: dict[str, list[Range]]) -> list[str]:
        """Compare some ranges, and look again. Returns the files that differ where nothing has
        changed since their Notes.
        """
        suspects = {}
        for name in filter(ranges.get, ranges):
            with contextlib.suppress(Replaced):
                suspects[name] = scrub.differing(
                    self.folder, name, self._looks[name], ranges[name], ask)
        if any(ranges.values()):
            self._looks = self._tracker.look(self.folder)
        # A file that was replaced only for a moment has not been compared.
        self._looks = {name: each for name, each in self._looks.items()
                       if name in suspects or not ranges.get(name)}
        return [name for name, note in self._continued(notes).items() if scrub.unexplained(
            suspects.get(name, ()), self._looks[name], self._changed(name, note))]

    def _alarm(self, name: str, note: Note) -> None:
        path = posixpath.join(self.folder, name)
        self._missed(path, note.sure_at)
        raise FilesError('The copy of %s lacks a write. It is compared whole next' % path)

    @property
    def can_adopt(self) -> bool:
        """Whether a followed file was left to rsync in this round."""
        return bool(self._looks.keys() - self.notes.keys())

    def adopt(self, ask: Ask, is_move: bool) -> None:
        """rsync has copied the other files. Later rounds patch them too.

        If a name has changed meanwhile, it may have read another file. Checksums tell. The target
        of a move gets the only data, so there they must also prove the tracker.
        """
        new = {name: first_note(each, time.time())
               for name, each in self._looks.items() if name not in self.notes}
        renamed = {name for name in new if _above(self.folder, name) != self._above.get(name)}
        doubted = {name: [(0, each.size)] for name, each in new.items() if name in renamed or (
            is_move and _modified_ns(self.folder, name) != each.modified_ns)}
        # Until then, their notes belong to no stream.
        there = self._give(ask, {name: replace(new[name], stream='') for name in doubted})
        for name in doubted.keys() - there:
            del new[name], doubted[name]
        for name in self._wrong(ask, new, doubted):
            if name not in renamed and _above(self.folder, name) == self._above.get(name):
                self._alarm(name, new[name])
            del new[name]
        self._give(ask, self._continued(new))
        self.notes = self._continued(self._ask_notes(ask, self._looks))

    def _give(self, ask: Ask, notes: dict[str, Note]) -> list[str]:
        """Returns the files that have got their Notes."""
        request = {'verb': 'adopt', 'names': list(notes), 'notes': [*map(asdict, notes.values())],
                   'access': [self._looks[name].identity.access for name in notes]}
        return list(ask(request)[0]['names']) if notes else []

    def spool(self, check_time: Callable[[], None]) -> bool:
        """Instead of ``send``, keep the changes for ``send_spool`` in a file without a name. It is
        on the disk of the data, which may be the only encrypted one.

        Returns False, and keeps nothing, if they are too many. :param check_time: may raise.
        """
        changed = {name: self._changed(name, each) for name, each in self.former.items()}
        if not changed or _SPOOL_BYTES < sum(
                length for ranges in changed.values() for _start, length in ranges):
            return False
        if (room(self.folder) or Room(0, 0, 0)).free < _LEAST_FREE:
            return False
        with contextlib.ExitStack() as failing:
            try:
                file = failing.enter_context(tempfile.TemporaryFile(dir=self.folder))
                spool = _Spool(file, self.former)
                for name, note in self.former.items():
                    after = next_note(note, self._looks[name], changed[name], time.time())
                    for each in self._requests(name, changed[name], note, after):
                        check_time()
                        pickle.dump(each, spool.file)
                        spool.count += 1
                spool.file.flush()
            except OSError:
                # The disk is full. Closing tries to write again.
                with contextlib.suppress(OSError):
                    failing.close()
                return False
            failing.pop_all()
        self._spool, self.notes = spool, self.former
        return True

    @property
    def has_spool(self) -> bool:
        """Whether ``send_spool`` must follow."""
        return self._spool is not None

    def send_spool(self, ask: Ask) -> None:
        """Complete the copy of a pause."""
        spool, self._spool, self.notes = self._spool, None, {}
        if spool is None:
            raise FilesError('The changes of %s have waited too long' % self.folder)
        with spool.file:
            if self._ask_notes(ask, spool.notes) != spool.notes:
                raise FilesError('The copy of %s has changed, or its host has restarted'
                                 % self.folder)
            spool.file.seek(0)
            for _request in range(spool.count):
                ask(*pickle.load(spool.file))
        self.notes = self._ask_notes(ask, spool.notes)

    def discard(self) -> None:
        """Drop the changes of a pause that has failed."""
        if self._spool is not None:
            self._spool.file.close()
        if self.staged is not None:
            self.staged.close()
        self._spool = self.staged = None


def _above(folder: str, name: str) -> list[int] | None:
    """The last changes of the folders that lead to a file; None if one has gone."""
    try:
        return [os.lstat(Path(folder, each)).st_ctime_ns for each in Path(name).parents]
    except OSError:
        return None


def _modified_ns(folder: str, name: str) -> int | None:
    try:
        return os.lstat(Path(folder, name)).st_mtime_ns
    except OSError:
        return None
