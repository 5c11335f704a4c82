# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a folder equal to one of several others on this host, and touches only what differs.

The other folder may be written to meanwhile. The mirror is exact after each update that has
succeeded without such a write, whatever has happened during the updates before.
"""

from __future__ import annotations

import itertools
import os
import re
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import NamedTuple

from ...lib.clock import STEP_MS
from ...lib.files.changes import MARGIN_NS
from ...lib.files.no_links import regular
from ..blocks.chunks import CHUNK
from ..blocks.extents import Range
from ..blocks.journal import Journal, Marks, state_of
from ..blocks.patch import PART, parts
from ..blocks.patched import punch, write_all
from .modified import changed_files

# rsync replaces a smaller file whole.
_LARGE = 8 << 20
# Only this many of the newest large files are tracked and excluded from rsync.
_MOST_FILES = 500
_WILDCARD = re.compile(r'[*?[\\]')


class _Compared(NamedTuple):
    """Files with equal sizes and times are equal, unless they have changed after ``began_ns`` in
    the other folder or after ``ended_ns`` in the mirror.
    """

    began_ns: int = 0
    ended_ns: int = 0


class _Patched(NamedTuple):
    """A large file of the mirror. ``marks``: for each other folder, where its file may differ."""

    modified_ns: int
    state: object
    marks: dict[str, Marks]


class Mirror:
    """For one thread at a time. :param copy: as SshTransfer.copy_back."""

    def __init__(self, folder: str, journal: Journal, scratch: str,
                 copy: Callable[[str, str, Sequence[str]], None]) -> None:
        self._folder, self._journal, self._scratch, self._copy = folder, journal, scratch, copy
        self._compared: dict[str, _Compared] = {}
        self._patched: dict[str, _Patched] = {}
        self._offset_ns = 0

    def update(self, other: str) -> None:
        """Raises EngineError, FilesError and OSError, also if a file vanishes meanwhile."""
        began_ns, former_offset_ns = time.time_ns(), self._offset_ns
        self._offset_ns = began_ns - time.monotonic_ns()
        if abs(self._offset_ns - former_offset_ns) >= STEP_MS * 10**6:
            # Somebody has set the clock, so times do not tell what has changed.
            self._compared = {}
        self._patched = {name: each for name, each in self._patched.items()
                         if os.path.lexists(os.path.join(self._folder, name))}
        patched: set[str] = set()
        links: dict[int, int] = {}
        for name in self._doubted(other) if os.listdir(self._folder) else ():
            if name not in patched and self._compare(other, name, links):
                patched.add(name)
        try:
            self._copy(other, self._folder, ['/' + each for each in patched & self._patched.keys()])
        finally:
            self._compared[other] = _Compared(began_ns - MARGIN_NS, time.time_ns() - MARGIN_NS)

    def _doubted(self, other: str) -> Iterator[str]:
        compared = self._compared.get(other, _Compared())
        with tempfile.TemporaryFile(dir=self._scratch) as theirs, \
                tempfile.TemporaryFile(dir=self._scratch) as own:
            yield from itertools.chain(
                changed_files(other, compared.began_ns, theirs),
                changed_files(self._folder, compared.ended_ns, own) if compared.began_ns else ())

    def _compare(self, other: str, name: str, links: dict[int, int]) -> bool:
        """Returns True if it has patched a file. rsync can tell whether any other one differs.

        :param links: for the hard links of the mirror so far, {inode: that in the other folder}.
        """
        with regular(other, name) as source, regular(self._folder, name, os.O_RDWR) as file:
            if source is None or file is None:
                return False
            theirs, own = os.fstat(source), os.fstat(file)
            if theirs.st_size >= _LARGE and not _WILDCARD.search(name) and (
                    theirs.st_nlink == own.st_nlink == 1 and _access(source) == _access(file)):
                self._patch(other, name, source, file)
                # A write removes a file's capabilities.
                return _access(source) == _access(file)
            # rsync never breaks an existing hard link.
            is_split = own.st_nlink > 1 and (
                links.setdefault(own.st_ino, theirs.st_ino) != theirs.st_ino)
            looks_equal = (theirs.st_size, theirs.st_mtime_ns) == (own.st_size, own.st_mtime_ns)
            if is_split or looks_equal and any(_differing(source, file, [(0, own.st_size)])):
                # The path has no symbolic link, and only this thread writes to the mirror.
                os.unlink(os.path.join(self._folder, name))
            return False

    def _patch(self, other: str, name: str, source: int, file: int) -> None:
        # After an error, nothing is known about it.
        _at, state, marks = self._patched.pop(name, _Patched(0, None, {}))
        marks = marks if state == state_of(file) else {}
        renewed, ranges = self._journal.renew(source, marks.pop(other, None))
        theirs, size = os.fstat(source), os.fstat(file).st_size

        def mark(start: int, length: int) -> None:
            for each in marks.values():
                each.chunks.mark(start, length)

        if size != theirs.st_size:
            mark(min(size, theirs.st_size), abs(size - theirs.st_size))
            os.ftruncate(file, theirs.st_size)
        for count, (start, data) in enumerate(_differing(source, file, ranges), 1):
            if count % (PART // CHUNK) == 0:
                os.fdatasync(file)
            mark(start, len(data))
            if data == bytes(len(data)):
                punch(file, start, len(data))
            else:
                write_all(file, memoryview(data), start)
        if os.fstat(file).st_mtime_ns != theirs.st_mtime_ns:
            os.utime(file, ns=(theirs.st_atime_ns, theirs.st_mtime_ns))
        self._patched[name] = _Patched(theirs.st_mtime_ns, state_of(file),
                                       {**marks, other: renewed})
        if len(self._patched) > _MOST_FILES:
            del self._patched[min(self._patched, key=lambda each: self._patched[each].modified_ns)]


def _differing(source: int, file: int, ranges: Iterable[Range]) -> Iterator[tuple[int, bytes]]:
    for start, length in parts(ranges):
        theirs, own = os.pread(source, length, start), os.pread(file, length, start)
        for at in range(0, len(theirs), CHUNK) if theirs != own else ():
            if theirs[at:at + CHUNK] != own[at:at + CHUNK]:
                yield start + at, theirs[at:at + CHUNK]


def _access(file: int) -> object:
    status = os.fstat(file)
    return status.st_mode, status.st_uid, status.st_gid, {
        name: os.getxattr(file, name) for name in os.listxattr(file)}
