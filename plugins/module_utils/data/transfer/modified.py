# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Lists the files whose content must be compared, although their sizes and times may agree.

They have changed, or a folder above them was renamed. Its files keep their times then, and
reproducible builds give all versions the same one.
"""

from __future__ import annotations

import contextlib
import heapq
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import IO, NamedTuple

from ...errors import EngineError, TransferTimeout
from ...lib.files.changes import (
    SKIP_NOT_DATA,
    changed_after,
    failure_of,
    find_time,
    in_english,
    null_terminated,
)

# Limits on remembered folders, per volume and in total. Other folders are judged by their ctime.
_MOST_FOLDERS, _MOST_IN_ALL = 10_000, 50_000
# Paths of 4 kB still fit into one command.
_AT_ONCE = 200
_IDLE_NS = 86400 * 10**9
# All subvolumes of Btrfs have the same inode number, so include the device.
_FOLDER = r'%d %D:%i %C@ %p\0'


class _Place(NamedTuple):
    """A path has had this inode since ``named_ns``. ``is_swapped``: it had another one before."""

    inode: bytes
    named_ns: int
    is_swapped: bool = False


class _Folder(NamedTuple):
    """Those that sort first are remembered."""

    is_idle: bool
    depth: int
    path: bytes
    place: _Place


class ModifiedFiles:
    """Any thread may call. :param scratch: a folder for temporary files."""

    def __init__(self, scratch: str) -> None:
        self._scratch = scratch
        # {top folder: {hash of a path: its _Place}}, the last one used at the end.
        self._known: dict[str, dict[int, _Place]] = {}

    def write(self, top: str, since_ns: int, stream: IO[bytes],
              ends_at: float | None = None) -> bool:
        """Write their paths as ``./name``, each with a null byte, as rsync reads them.

        Returns whether ``top`` itself may be another folder now.

        :param since_ns: nanoseconds since the epoch; 0 only notes the folders, for later calls.
        :param ends_at: a monotonic second.
        :raises EngineError: the folder cannot be read, or there was not enough time.
        """
        # Without "./", rsync takes a name such as MySQL's #innodb_redo for a comment.
        is_changed = ['(', *changed_after(since_ns - 1), ')'] if since_ns else ['-false']
        with tempfile.NamedTemporaryFile(dir=self._scratch) as folders:
            _find(top, [b'.'], ['(', '-type', 'd', '-fprintf', folders.name, _FOLDER, ',', '!',
                                '-path', '.', *is_changed, '-print0', ')'], stream, ends_at)
            renamed = [*self._renamed(top, folders, since_ns)] if since_ns else []
            self._remember(top, folders)
        for first in range(0, len(renamed), _AT_ONCE):
            _find(top, renamed[first:first + _AT_ONCE],
                  ['!', '-path', '.', '!', *is_changed, '-print0'], stream, ends_at)
        return b'.' in renamed

    def _folders(self, top: str, listing: IO[bytes]) -> Iterator[_Folder]:
        known, idle_ns = self._known.get(top, {}), time.time_ns() - _IDLE_NS
        listing.seek(0)
        for entry in null_terminated(listing):
            depth, inode, changed, path = entry.split(b' ', 3)
            seconds, _dot, fraction = changed.partition(b'.')
            place, changed_ns = known.get(hash(path)), int(seconds + fraction[:9])
            if place is None:
                place = _Place(inode, _renamed_by(top) if path == b'.' else changed_ns)
            elif place.inode != inode:
                # A mount or an exchange on XFS leaves the folder's ctime unchanged.
                place = _Place(inode, time.time_ns(), True)
            yield _Folder(changed_ns < idle_ns and path != b'.', int(depth), path, place)

    def _renamed(self, top: str, listing: IO[bytes], since_ns: int) -> Iterator[bytes]:
        """The outermost folders that may have got their paths since a time."""
        last = b'\0'
        for *_rank, path, place in self._folders(top, listing):
            if place.named_ns >= since_ns and not path.startswith(last):
                # What has gone meanwhile is found by the next search.
                with contextlib.suppress(FileNotFoundError, NotADirectoryError):
                    if place.is_swapped or path == b'.' or since_ns <= Path(
                            top, os.fsdecode(path)).parent.lstat().st_ctime_ns:
                        last = path + b'/'
                        yield path

    def _remember(self, top: str, listing: IO[bytes]) -> None:
        found = heapq.nsmallest(_MOST_FOLDERS, self._folders(top, listing))
        others = {path: each for path, each in self._known.copy().items() if path != top}
        while sum(map(len, others.values())) > _MOST_IN_ALL:
            del others[next(iter(others))]
        self._known = {**others, top: {hash(each.path): each.place for each in found}}


def _renamed_by(top: str) -> int:
    """When a folder, or one above it, may last have been renamed. That also changes its parent."""
    try:
        times = [each.stat().st_ctime_ns for each in (Path(top), *Path(top).parents)]
    except OSError:
        return time.time_ns()
    return max(map(min, times, times[1:]), default=0)


def changed_files(top: str, since_ns: int, scratch: IO[bytes]) -> Iterator[str]:
    """The relative paths of the regular files that have changed in a folder where no folder is
    ever renamed. Raises EngineError. :param scratch: an empty file.
    """
    _find(top, [b'.'], ['-type', 'f', '-newerct', find_time(since_ns), '-print0'], scratch, None)
    scratch.seek(0)
    return (os.fsdecode(each[2:]) for each in null_terminated(scratch))


def _find(top: str, starts: Sequence[bytes], expression: Sequence[str], stream: IO[bytes],
          ends_at: float | None) -> None:
    failure = 'The modified files of %s cannot be listed: ' % top
    try:
        find = subprocess.run(
            ['find', *starts, '-ignore_readdir_race', *SKIP_NOT_DATA, *expression], cwd=top,
            stdin=subprocess.DEVNULL, stdout=stream, stderr=subprocess.PIPE, check=False,
            env=in_english(), timeout=None if ends_at is None else ends_at - time.monotonic())
    except subprocess.TimeoutExpired as exc:
        raise TransferTimeout(failure + 'it took too long') from exc
    except OSError as exc:
        raise EngineError(failure + str(exc.strerror)) from exc
    if reason := failure_of(find.returncode, find.stderr, top):
        raise EngineError(failure + reason)
