# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes large files in place for another host, and remembers what they hold.

A note says which look of the sender's tracker a file equals. It is only in memory, and counts only
while nothing else touches the file. So a reboot, a restart or a person ends it.
"""

from __future__ import annotations

import ctypes
import errno
import os
from array import array
from collections.abc import Iterator
from typing import Any
from zlib import crc32

from ...errors import FilesError
from ...lib.files.no_links import regular
from ..transfer.channel import Message
from .chunks import CHUNK
from .extents import Range
from .journal import Journal, state_of

# FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE
_PUNCH = 0x3
_LIBC = ctypes.CDLL(None, use_errno=True)
_ZEROS = 1 << 20
_MOST_FOLDERS = 1000

# {relative path: (its note, the result of state_of)}
_Notes = dict[str, tuple[object, object]]


class PatchedFiles:
    """Each folder is for one thread at a time."""

    def __init__(self) -> None:
        self._folders: dict[str, _Notes] = {}
        self.journal = Journal()

    def answer(self, folder: str, request: dict[str, Any], data: bytes) -> Message:
        """Answer a request of data.blocks.patches. :raises FilesError: it cannot be done."""
        verb, names = request['verb'], request.get('names') or [request.get('name', '')]
        if any('..' in name.split('/') for name in names):
            raise FilesError('A file must be below %s' % folder)
        if verb == 'notes':
            return {'notes': self._notes(folder, names)}, b''
        notes = self._folders.setdefault(folder, {})
        if verb == 'adopt':
            adopted = []
            for name, note, access in zip(names, request['notes'], request['access'], strict=True):
                with regular(folder, name) as file:
                    if file is not None and _access(file) == [*access, 1]:
                        notes[name] = note, state_of(file)
                        adopted.append(name)
            return {'names': adopted}, b''
        name = names[0]
        with regular(folder, name, os.O_RDWR) as file:
            note, state = notes.get(name, (None, None))
            if file is None or state != state_of(file):
                raise FilesError('%s/%s has changed during the copy' % (folder, name))
            if verb == 'sums':
                return {}, sums(os.pread(file, request['length'], request['start'])).tobytes()
            try:
                with self.journal.writing(file, _touched(file, request)):
                    _write(file, request, data)
                if request.get('flush'):
                    os.fdatasync(file)
            except OSError as exc:
                del notes[name]
                raise FilesError('%s/%s cannot be written: %s' % (
                    folder, name, exc.strerror)) from exc
            # Half of a patch leaves the former note true: the next one repeats it.
            notes[name] = request.get('note', note), state_of(file)
        return {}, b''

    def note_duplicate(self, original: str, new: str) -> None:
        """A folder was renamed to ``original``, and an exact copy has taken its place."""
        for folder in [each for each in list(self._folders) if each.startswith(new + '/')]:
            notes = self._folders.get(folder, {})
            for name, (note, state) in list(notes.items()):
                with regular(original + folder[len(new):], name) as old, \
                        regular(folder, name) as file:
                    if old is not None and file is not None and state_of(old) == state:
                        notes[name] = note, state_of(file)

    def _notes(self, folder: str, names: list[str]) -> dict[str, object]:
        former, notes = self._folders.pop(folder, {}), {}
        for name in former.keys() & names:
            with regular(folder, name) as file:
                if file is not None and former[name][1] == state_of(file):
                    notes[name] = former[name]
        self._folders[folder] = notes
        for old in list(self._folders)[:-_MOST_FOLDERS]:
            self._folders.pop(old, None)
        return {name: each[0] for name, each in notes.items()}


def sums(data: bytes) -> array[int]:
    """The checksum of each chunk."""
    view = memoryview(data)
    return array('I', (crc32(view[start:start + CHUNK]) for start in range(0, len(data), CHUNK)))


def _access(file: int) -> list[int]:
    """rsync may have copied an owner that the file had only for a moment. Hard links come last."""
    status = os.fstat(file)
    return [status.st_mode, status.st_uid, status.st_gid, status.st_nlink]


def _touched(file: int, request: dict[str, Any]) -> Iterator[Range]:
    """The ranges that ``_write`` is about to change. Most holes are there already."""
    yield from request.get('ranges', ())
    for start, length in request.get('holes', ()):
        try:
            if os.lseek(file, start, os.SEEK_DATA) < start + length:
                yield start, length
        except OSError as exc:
            if exc.errno != errno.ENXIO:
                raise


def _write(file: int, request: dict[str, Any], data: bytes) -> None:
    left = memoryview(data)
    for start, length in request.get('ranges', ()):
        write_all(file, left[:length], start)
        left = left[length:]
    if 'holes' in request:
        note = request['note']
        os.ftruncate(file, note['size'])
        for start, length in request['holes']:
            punch(file, start, length)
        os.utime(file, ns=(os.fstat(file).st_atime_ns, note['modified_ns']))


def write_all(file: int, data: memoryview, start: int) -> None:
    """Write into an open file."""
    while data:
        count = os.pwrite(file, data, start)
        data, start = data[count:], start + count


def punch(file: int, start: int, length: int) -> None:
    """Make a hole in an open file, or else write zeros."""
    if not _LIBC.fallocate(file, _PUNCH, ctypes.c_int64(start), ctypes.c_int64(length)):
        return
    if (error := ctypes.get_errno()) != errno.EOPNOTSUPP:
        raise OSError(error, os.strerror(error))
    for offset in range(start, start + length, _ZEROS):
        write_all(file, memoryview(bytes(min(_ZEROS, start + length - offset))), offset)
