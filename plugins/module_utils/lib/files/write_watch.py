# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether a container writes to a folder or file of its host.

Each container has its own mounts, and the kernel reports writes through a mount (fanotify). So the
changes that a person or another program makes to the same files are not reported.
"""

from __future__ import annotations

import os
import struct
import time

from ...errors import FilesError
from .mount_table import descriptor, mount_of, mounts

# Constants of linux/fanotify.h.
_CLOEXEC, _NONBLOCK, _UNLIMITED_QUEUE = 0x1, 0x2, 0x10
_ADD, _REMOVE, _MOUNT = 0x1, 0x2, 0x10
_MODIFY, _CLOSE_WRITE = 0x2, 0x8
# The clock of file times (linux/time.h).
_REALTIME_COARSE = 5
# Length, version, length of these fields, mask, file descriptor, process.
_EVENT = struct.Struct('=IBxHQii')


class WriteWatch:
    """The mounts that are watched. Each is reported once."""

    def __init__(self) -> None:
        try:
            # Python has no other way to call fanotify. With some old versions of libffi, the import
            # fails in a service that may not create executable memory.
            import ctypes

            self._libc = ctypes.CDLL(None, use_errno=True)
            # Empty files and writes to mapped memory show only when the file is closed.
            self._mask = ctypes.c_uint64(_MODIFY | _CLOSE_WRITE)
            flags = _CLOEXEC | _NONBLOCK | _UNLIMITED_QUEUE
            self._group = int(self._libc.fanotify_init(flags, os.O_RDONLY | os.O_LARGEFILE))
        except (ImportError, MemoryError, OSError, AttributeError):
            self._group = -1
        # {id of a mount: (process of its container, path in the container, owner, since when)}
        self._watched: dict[int, tuple[int, str, str, int]] = {}

    def add(self, pid: int, mounted_at: str, path: str, owner: str) -> bool:
        """Watch a folder or file of this host that a container has mounted.

        :param pid: a process of the container. :param mounted_at: its path there.
        :param owner: what ``written`` reports. :return: False if the kernel cannot watch it, or if
        the container has something else there.
        """
        if self._group < 0:
            return False
        try:
            with descriptor('/proc/%d/root%s' % (pid, mounted_at)) as found:
                mount = mount_of(found)
                # A symbolic link in the path may have led out of the container.
                is_theirs = any(each.number == mount for each in mounts(str(pid)))
                if not is_theirs or not os.path.samestat(os.fstat(found), os.stat(path)):
                    return False
                since_ns = time.clock_gettime_ns(_REALTIME_COARSE)
                self._watched[mount] = (pid, mounted_at, owner, since_ns)
                if self._mark(_ADD, found):
                    return True
                del self._watched[mount]
                return False
        except OSError:
            return False

    def written(self) -> set[str]:
        """Owners of mounts to which their containers have written since the last call.

        :raises FilesError: the kernel does not report them.
        """
        found = set()
        while self._group >= 0:
            try:
                events = os.read(self._group, 1 << 16)
            except BlockingIOError:
                break
            except OSError as exc:
                raise FilesError('The writes of containers cannot be read: %s' % exc) from exc
            while events:
                length, _version, _length, mask, file, _pid = _EVENT.unpack_from(events)
                events = events[length:]
                if file >= 0:
                    found.update(self._owner_of(file, mask))
        return found

    def _owner_of(self, file: int, mask: int) -> list[str]:
        """Close the file of an event. If it was written, stop watching and return the owner."""
        try:
            mount, changed_ns = mount_of(file), os.fstat(file).st_ctime_ns
        finally:
            os.close(file)
        if mount not in self._watched:
            return []
        pid, mounted_at, owner, since_ns = self._watched[mount]
        if not mask & _MODIFY and changed_ns < since_ns:
            # Programs also open a file for writing only to read or lock it.
            return []
        del self._watched[mount]
        try:
            there = os.open('/proc/%d/root%s' % (pid, mounted_at), os.O_PATH | os.O_CLOEXEC)
        except OSError:
            # The container has ended, and its mounts with it.
            return [owner]
        if mount_of(there) == mount:
            self._mark(_REMOVE, there)
        os.close(there)
        return [owner]

    def _mark(self, change: int, file: int) -> bool:
        path = b'/proc/self/fd/%d' % file
        return not self._libc.fanotify_mark(self._group, change | _MOUNT, self._mask, -1, path)
