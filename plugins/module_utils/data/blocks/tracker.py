# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Follows the writes to large files on ext4. See docs/contributing/blocks.md.

In any doubt it forgets a file, which is then compared whole.
"""

from __future__ import annotations

import bisect
import contextlib
import fcntl
import itertools
import os
import posixpath
import re
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from ...errors import FilesError
from ...lib.files.changes import SKIP_NOT_DATA
from ...lib.files.mount_table import mount_of, mounts
from ...lib.files.no_links import found, regular
from .chunks import Chunks
from .extents import MOST, Extent, Range, Unsuitable, extents_of, flush, holes
from .trace import MOST_READS, Trace

# Each followed file costs time in every pause, so smaller ones count only while they change, and
# until the scrub has had time for them.
RECENT_DAYS = 3
_LARGE = ('(', '-size', '+64M', '-o', '-size', '+1M', '-mtime', '-%d' % RECENT_DAYS, ')')
# Of one folder.
_MOST_FILES, _MOST_BYTES = 500, 256 << 30
# FS_IOC_GETFLAGS and FS_IOC_GETVERSION. With FS_JOURNAL_DATA_FL or FS_DAX_FL, a write does not go
# to its block at once, or without an event.
_FLAGS, _GENERATION, _UNSEEN = 0x80086601, 0x80087601, 0x4000 | 0x2000000
# The kernel's buffer is read this often, and for at most a fifth of the time.
_PERIOD_S, _REST = 0.1, 4
_RETRY_S, _UNUSED_S, _TIDY_S = 120.0, 50 * 3600.0, 60.0


class Identity(NamedTuple):
    """Changes with the file itself, its mount, and all that only rsync copies."""

    inode: int
    file: object
    # Mode, user and group.
    access: list[int]
    attributes: dict[str, bytes]


@dataclass(frozen=True)
class Look:
    """A file at one moment. ``stream`` changes whenever the tracker forgets it. ``at``: the
    monotonic second at its end.
    """

    stream: str
    number: int
    identity: Identity
    size: int
    modified_ns: int
    holes: list[Range]
    chunks: Chunks
    at: float


@dataclass
class _File:
    device: int
    identity: Identity
    chunks: Chunks
    stream: str = field(default_factory=lambda: uuid.uuid4().hex)


@dataclass
class _Folder:
    used_at: float = 0.0
    files: dict[str, _File] = field(default_factory=dict)
    # Why a large file in it is not followed, or ''.
    obstacle: str = ''


class _Disk:
    """Marks the written ranges of a device in its files."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self._files: Sequence[_File] = ()
        self._places: list[int] = []
        self._reach: list[int] = []
        self._extents: list[tuple[int, int, int, Chunks]] = []

    def index(self, files: Sequence[_File]) -> None:
        """A write to any other place shows in the next map of its file."""
        self._files = files
        self._extents = sorted(((each.place, each.length, each.start, file.chunks) for file in files
                                for each in file.chunks.extents), key=lambda each: each[0])
        self._places = [each[0] for each in self._extents]
        # The furthest end so far, because the outdated map of one file may overlap another.
        self._reach = list(itertools.accumulate((each[0] + each[1] for each in self._extents), max))

    def read(self) -> bool:
        """Returns whether the kernel may have more."""
        ranges, has_more = self.trace.read()
        self.mark(ranges)
        shifts, self.trace.events.shifts = self.trace.events.shifts, {}
        for each in self._files if shifts else ():
            if (start := shifts.get(each.identity.inode)) is not None:
                each.chunks.mark(start, _MOST_BYTES)
        return has_more

    def mark(self, ranges: Iterable[Range]) -> None:
        """Ranges of the device have changed."""
        for place, length in ranges:
            index = bisect.bisect_left(self._places, place + length) - 1
            while index >= 0 and self._reach[index] > place:
                begin, size, start, chunks = self._extents[index]
                low, high = max(place, begin), min(place + length, begin + size)
                chunks.mark(start + low - begin, high - low)
                index -= 1


class Tracker:
    """Any thread may call. :param name: begins the names of its instances in tracefs."""

    def __init__(self, name: str, tracefs: str = '/sys/kernel/tracing') -> None:
        self._name, self._instances = name, Path(tracefs, 'instances')
        self._lock = threading.Lock()
        self._folders: dict[str, _Folder] = {}
        self._disks: dict[int, _Disk] = {}
        # {device: (why it is not traced, the monotonic second of the next try)}
        self._refused: dict[int, tuple[str, float]] = {}
        self._reader: threading.Thread | None = None

    def follow(self, folder: str) -> dict[str, Look]:
        """Look at the large files of a folder, by their relative paths, and follow them."""
        return self._look(folder, _large_files(folder))

    def look(self, folder: str) -> dict[str, Look]:
        """The same without a search for more files. That is quick enough for a pause."""
        return self._look(folder, None)

    def changed(self, look: Look, number: int) -> list[Range]:
        """What has changed in a file after the look with a number in the same stream."""
        with self._lock:
            return [*look.chunks.since(number, look.size)]

    def way(self, folder: str) -> tuple[bool, str]:
        """(whether it follows any file in a folder, why it does not follow a large one or '')."""
        with self._lock:
            known = self._folders.get(folder, _Folder())
            return bool(known.files), known.obstacle

    def close(self) -> None:
        """Forget all files, and end all tracing."""
        with self._lock:
            self._folders.clear()
            self._index()

    def _look(self, path: str, sizes: dict[str, int] | None) -> dict[str, Look]:
        with self._lock:
            names = _within_limits(sizes) if sizes is not None else list(
                self._folders.get(path, _Folder()).files)
        # Without the lock: the pause of another application must not wait for these pages, and
        # their events must be read meanwhile.
        failures = {name: _flush(path, name) for name in names}
        with self._lock:
            folder = self._folders.setdefault(path, _Folder())
            folder.used_at = time.monotonic()
            if sizes is not None:
                folder.obstacle = 'it has too many large files' if len(names) < len(sizes) else ''
            before, statuses = self._maps(), {}
            former, folder.files = folder.files, {}
            left = MOST - sum(len(extents) for _stream, extents in self._maps())
            for name in names:
                try:
                    statuses[name] = self._map(path, folder, name, former.get(name), left)
                    if failures[name] and name in folder.files:
                        del folder.files[name]
                        raise Unsuitable(failures[name])
                    left -= len(folder.files[name].chunks.extents) if name in folder.files else 0
                except FilesError as exc:
                    folder.obstacle = str(exc)
            if self._maps() != before or len(folder.files) < len(names):
                self._index()
            # After the maps, for which modified pages were written.
            for device in {each.device for each in folder.files.values()}:
                self._catch_up(device)
            looks = {name: Look(each.stream, each.chunks.end_look(), each.identity,
                                each.chunks.size, statuses[name],
                                holes(each.chunks.extents, each.chunks.size), each.chunks,
                                time.monotonic())
                     for name, each in folder.files.items()}
            for disk in self._disks.values():
                disk.mark(disk.trace.events.under_way())
            return looks

    def _map(self, path: str, folder: _Folder, name: str, known: _File | None, most: int) -> int:
        """Add a file to its _Folder. Returns its time of modification. :param most: extents."""
        with regular(path, name) as file:
            if file is None:
                return 0
            device = os.fstat(file).st_dev
            self._trace(device, file, path, name)
            identity, extents = identity_of(file), extents_of(file, most)
            status = os.fstat(file)
        if known is None or known.identity != identity or (
                not known.chunks.update(extents, status.st_size)):
            known = _File(device, identity, Chunks(extents, status.st_size))
        folder.files[name] = known
        return status.st_mtime_ns

    def _trace(self, device: int, file: int, path: str, name: str) -> None:
        """:raises Unsuitable: the device cannot be traced."""
        if device in self._disks:
            return
        why, again_at = self._refused.get(device, ('', 0.0))
        if time.monotonic() >= again_at:
            try:
                self._disks[device] = _Disk(self._new_trace(device, file, path, name))
                return
            except (FilesError, OSError) as exc:
                why = str(exc)
                self._refused[device] = why, time.monotonic() + _RETRY_S
        raise Unsuitable(why)

    def _new_trace(self, device: int, file: int, path: str, name: str) -> Trace:
        mount = mount_of(file)
        kind = next((each.kind for each in mounts() if each.number == mount), 'unknown')
        if kind != 'ext4':
            raise Unsuitable('its file system is %s' % kind)
        if not self._instances.is_dir():
            raise Unsuitable('tracefs is not mounted at %s' % self._instances.parent)
        for each in self._instances.iterdir():
            left = re.fullmatch(re.escape(self._name) + r'@(\d+)', each.name)
            if left and int(left[1]) not in self._disks:
                each.rmdir()
        with contextlib.ExitStack() as failing, found(path, posixpath.dirname(name)) as parent:
            if parent is None:
                raise Unsuitable('a folder has just been renamed')
            try:
                trace = Trace(self._instances / ('%s@%d' % (self._name, device)), device)
                failing.callback(trace.close)
                trace.start(parent)
            except OSError as exc:
                raise Unsuitable('its disk cannot be traced: %s' % exc) from exc
            failing.pop_all()
        if self._reader is None:
            self._reader = threading.Thread(target=self._read_all, name='blocks', daemon=True)
            self._reader.start()
        return trace

    def _catch_up(self, device: int) -> None:
        disk = self._disks[device]
        try:
            if not all(disk.read() for _read in range(MOST_READS)) and not disk.trace.has_lost():
                return
            why = 'its disk has had more writes than could be followed'
        except (Unsuitable, OSError) as exc:
            why = str(exc)
        self._forget(device, why)

    def _forget(self, device: int, why: str) -> None:
        self._refused[device] = why, time.monotonic() + _RETRY_S
        for folder in self._folders.values():
            left = {name: each for name, each in folder.files.items() if each.device != device}
            if len(left) < len(folder.files):
                folder.files, folder.obstacle = left, why
        self._index()

    def _maps(self) -> list[tuple[str, list[Extent]]]:
        return [(each.stream, each.chunks.extents)
                for folder in self._folders.values() for each in folder.files.values()]

    def _index(self) -> None:
        for device in list(self._disks):
            files = [each for folder in self._folders.values()
                     for each in folder.files.values() if each.device == device]
            if files:
                self._disks[device].index(files)
            else:
                self._close(device)

    def _close(self, device: int) -> None:
        # An instance that somebody has open stays, switched off. The next trace removes it.
        with contextlib.suppress(OSError):
            self._disks.pop(device).trace.close()

    def _read_all(self) -> None:
        """Keeps the kernel's buffers from overflowing between two looks."""
        tidy_at = 0.0
        while True:
            began = time.monotonic()
            if began >= tidy_at:
                tidy_at = began + _TIDY_S
                self._tidy()
            with self._lock:
                if not self._disks:
                    self._reader = None
                    return
                began = time.monotonic()
                for device in list(self._disks):
                    try:
                        self._disks[device].read()
                    except OSError as exc:
                        self._forget(device, str(exc))
            time.sleep(max(_PERIOD_S, _REST * (time.monotonic() - began)))

    def _tidy(self) -> None:
        """Forget the folders that have gone, or that nobody copies any more."""
        gone = {path for path, each in list(self._folders.items())
                if time.monotonic() > each.used_at + _UNUSED_S or not os.path.isdir(path)}
        if gone:
            with self._lock:
                self._folders = {path: each for path, each in self._folders.items()
                                 if path not in gone}
                self._index()


def identity_of(file: int) -> Identity:
    """:raises Unsuitable, OSError."""
    status = os.fstat(file)
    if status.st_nlink != 1:
        raise Unsuitable('a file has hard links')
    if int.from_bytes(fcntl.ioctl(file, _FLAGS, bytes(8))[:4], sys.byteorder) & _UNSEEN:
        raise Unsuitable('a file has the attribute j or x of chattr')
    attributes = {name: os.getxattr(file, name) for name in os.listxattr(file)}
    if 'security.capability' in attributes:
        raise Unsuitable('a file has capabilities, which a patch would remove')
    # The id of a mount is used again, but this folder is new whenever the file system is mounted.
    link = '/sys/dev/block/%d:%d' % (os.major(status.st_dev), os.minor(status.st_dev))
    mounted = os.stat('/sys/fs/ext4/' + posixpath.basename(os.readlink(link))).st_ino
    generation = fcntl.ioctl(file, _GENERATION, bytes(8))
    return Identity(status.st_ino, (status.st_dev, generation, mounted),
                    [status.st_mode, status.st_uid, status.st_gid], attributes)


def _flush(folder: str, name: str) -> str:
    """Returns why that has failed, or ''."""
    try:
        with regular(folder, name) as file:
            if file is None:
                return 'a file has just been renamed'
            flush(file)
    except FilesError as exc:
        return str(exc)
    return ''


def _large_files(folder: str) -> dict[str, int]:
    """{relative path: size}. Skips what cannot be read: the copy reports that."""
    done = subprocess.run(['find', folder + '/.', '-ignore_readdir_race', *SKIP_NOT_DATA, '-type',
                           'f', *_LARGE, '-printf', r'%s %P\0'], capture_output=True, check=False)
    entries = (os.fsdecode(each).split(' ', 1) for each in done.stdout.split(b'\0')[:-1])
    # rsync would take the others for patterns.
    return {name: int(size) for size, name in entries if not set(name) & set('*?[\\')}


def _within_limits(sizes: dict[str, int]) -> list[str]:
    names: list[str] = []
    left = _MOST_BYTES
    for name in sorted(sizes, key=lambda each: -sizes[each]):
        if sizes[name] <= left and len(names) < _MOST_FILES:
            names.append(name)
            left -= sizes[name]
    return names
