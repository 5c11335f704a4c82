# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The mounted file systems of this host, and which of them are network storage."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import lru_cache

_ESCAPED = re.compile(r'\\([0-7]{3})')
_MOUNT_ID = re.compile(r'^mnt_id:\s*(\d+)$', re.MULTILINE)
# Several hosts can mount them, although their source names no server.
_SHARED = ('beegfs', 'ceph', 'fuse.ceph-fuse', 'fuse.s3fs', 'gfs2', 'ocfs2')
# Their source may have any text, and mergerfs separates its folders by colons.
_LOCAL = ('fuse.bindfs', 'fuse.mergerfs', 'fuse.unionfs', 'overlay', 'tmpfs', 'zfs')
_AUTOMOUNT = 'autofs'
_NO_DISK = ('devtmpfs', 'nsfs', 'overlay', 'proc', 'squashfs', 'sysfs', 'tmpfs')
_EXACT_TIMES = ('btrfs', 'ext3', 'ext4', 'xfs')
# As in the kernel.
_MOST_LINKS = 40


@dataclass(frozen=True)
class Mount:
    """``number``: the id that the kernel uses. ``point``: where it is mounted. ``kind``: type of
    the file system. ``source``: device, server or folder.
    """

    number: int
    point: str
    kind: str
    source: str

    @property
    def is_network_storage(self) -> bool:
        """Whether other hosts may have mounted the same files."""
        names_server = ':' in self.source and not self.source.startswith('/')
        is_remote = names_server or self.source.startswith('//')
        return self.kind in _SHARED or self.kind not in _LOCAL and is_remote

    @property
    def may_block(self) -> bool:
        """Whether its files may have to come from a server."""
        return self.is_network_storage or self.kind == _AUTOMOUNT


def mounts(process: str = 'self') -> list[Mount]:
    """What a process has mounted. Later ones cover earlier ones. Raises OSError if it has ended."""
    found = []
    path = '/proc/%s/mountinfo' % process
    with open(path, encoding='utf-8', errors='surrogateescape') as stream:
        for line in stream:
            left, _dash, right = line.partition(' - ')
            fields, (kind, source) = left.split(' '), right.split(' ')[:2]
            found.append(Mount(int(fields[0]), _unescaped(fields[4]), kind, _unescaped(source)))
    return found


def mount_of(file: int) -> int:
    """Id of the mount of an open file."""
    with open('/proc/self/fdinfo/%d' % file, encoding='ascii') as stream:
        match = _MOUNT_ID.search(stream.read())
    return int(match.group(1)) if match else -1


def network_storage(path: str) -> str:
    """Type and source of the network storage that has a path, such as ``nfs4, nas:/films``; ''
    if the path is local.

    Follows symbolic links, but not on the storage: that blocks while it is out of reach.
    """
    mount = _mount_at(path)
    return '%s, %s' % (mount.kind, mount.source) if mount.is_network_storage else ''


def storage_below(path: str) -> list[str]:
    """The paths inside a folder at which network storage is mounted, or may be on first use."""
    table = mounts()
    real = _followed(path, table).rstrip('/')
    return sorted({path.rstrip('/') + each.point[len(real):] for each in table
                   if each.may_block and each.point.startswith(real + '/')
                   if _nearest(each.point, table).may_block})


def locally_real(path: str) -> str:
    """Like os.path.realpath, but links on network storage are not followed, so it never blocks."""
    return _followed(path, _recent_storage(int(time.monotonic())))


@lru_cache(maxsize=1)
def _recent_storage(_second: int) -> list[Mount]:
    """The mounts at and below those that may block. A move asks for each mount of the host."""
    table = mounts()
    points = tuple(each.point + '/' for each in table if each.may_block)
    return [each for each in table if (each.point + '/').startswith(points)]


def is_mount_point(path: str) -> bool:
    """Whether a path is a disk of its own or a bind mount, so that it cannot be renamed."""
    parent, name = os.path.split(path)
    if not os.path.isdir(path):
        # A rollback asks for thousands of files while its application is down.
        return os.path.isfile(path) and not os.path.islink(path) and (
            _mount_id(path) != _mount_id(parent))
    real = os.path.join(os.path.realpath(parent), name)
    return os.path.ismount(path) or real in mounted_below(real)


def is_on_one_mount(path: str, other: str) -> bool:
    """Whether both exist, and a file can be renamed from one folder into the other."""
    try:
        return _mount_id(path) == _mount_id(other)
    except OSError:
        return False


def _mount_id(path: str) -> int:
    with descriptor(path) as file:
        return mount_of(file)


@contextmanager
def descriptor(path: str, flags: int = os.O_PATH) -> Iterator[int]:
    """A file or folder, by default opened without access to its content. Raises OSError."""
    file = os.open(path, flags)
    try:
        yield file
    finally:
        os.close(file)


def is_automount(path: str) -> bool:
    """Whether a path is not mounted yet, and the kernel mounts it on first use."""
    return _mount_at(path).kind == _AUTOMOUNT


def automount(path: str) -> None:
    """Mount an idle automount, so that its type is known. Blocks like any other use of the path."""
    if is_automount(path):
        # Asking for the mount point itself does not mount it (man 2 stat, AT_NO_AUTOMOUNT).
        os.path.exists(path + '/.')


def local_disks(table: list[Mount]) -> list[str]:
    """The mount points of a table that may hold local data."""
    # The overlay of a container keeps its files on another mount.
    return [each.point for each in table if each.kind not in _NO_DISK or each.point == '/'
            if not _nearest(each.point, table).may_block]


def is_in_memory(path: str) -> bool:
    """Whether a path is on a RAM disk, which is empty after each boot."""
    return _mount_at(path).kind in ('ramfs', 'tmpfs')


def has_late_times(path: str) -> bool:
    """Whether a write through mmap at or below a path may change the time of its file only when
    the page is written to the disk, as with FUSE. Elsewhere, the first write to a clean page does.
    """
    return not kinds_at(path).issubset(_EXACT_TIMES)


def kinds_at(path: str) -> set[str]:
    """The types of the file systems at and below a path."""
    table = mounts()
    real = _followed(path, table)
    below = [each for each in table if each.point.startswith(real + '/')]
    return {each.kind for each in (_nearest(real, table), *below)}


def _mount_at(path: str) -> Mount:
    table = mounts()
    return _nearest(_followed(path, table), table)


def _followed(path: str, table: list[Mount]) -> str:
    """Like os.path.realpath, but without touching network storage and automounts."""
    done, left, links = '/', path.split('/'), 0
    while left:
        step = os.path.normpath(os.path.join(done, left.pop(0)))
        target = '' if _nearest(step, table).may_block or links >= _MOST_LINKS else _link_at(step)
        if target:
            done = '/' if target.startswith('/') else done
            left, links = target.split('/') + left, links + 1
        else:
            done = step
    return done


def _link_at(path: str) -> str:
    try:
        return os.readlink(path)
    except OSError:
        # It is no link, or does not exist.
        return ''


def _nearest(path: str, table: list[Mount]) -> Mount:
    best = Mount(0, '', '', '')
    for each in table:
        is_above = (path + '/').startswith(each.point.rstrip('/') + '/')
        if is_above and len(each.point) >= len(best.point):
            best = each
    return best


def mounted_below(path: str) -> list[str]:
    """Mount points at or below a path. The numbers of disks do not tell: a bind mount has that of
    its origin.
    """
    below = path.rstrip('/') + '/'
    return sorted({each.point for each in mounts() if (each.point + '/').startswith(below)})


def _unescaped(text: str) -> str:
    """A text as the kernel writes it, with blanks as ``\\040``."""
    return _ESCAPED.sub(lambda match: chr(int(match.group(1), 8)), text)
