# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the files of the PostgreSQL in a container, or says what a stream lacks."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import dataclass, replace

from ...cluster.streams import Stream
from ...engine.create_request import name_of
from ...engine.interface import Inspected
from ...errors import StateRefused
from ...names import LABEL_WAL
from ...workloads.file_versions import is_below
from .disk import Disk
from .layout import CONTROL, IN_PRODUCTION, MAJORS, MINIMAL, PAGE, Control

_PID = 'postmaster.pid'
_FEW = 20
# In the data directory: one line for each thing that a replay has left for a person to repair.
REPAIRS = 'ringfleet-repairs.txt'


class NotYet(StateRefused):
    """The server may be starting."""


@dataclass(frozen=True)
class Mount:
    """``point`` in a container shows ``subpath`` below the folder ``root`` of the host."""

    point: str
    root: str
    subpath: str
    # Whether it is writable, and standby copies contain it.
    is_copied: bool


@dataclass(frozen=True)
class Folder:
    """A folder of a container: ``root`` is the source of its mount, and ``path`` is below that."""

    disk: Disk
    root: str
    path: str

    def read(self, name: str, offset: int = 0, size: int = 4096) -> bytes:
        """As Disk.read."""
        return self.disk.read(self.root, posixpath.join(self.path, name), offset, size)

    def names(self) -> list[str]:
        """As Disk.names."""
        return self.disk.names(self.root, self.path)

    def has_content(self, depth: int = 4) -> bool:
        """False if it has only mount points, and hidden files such as .psql_history."""
        names = self.names()
        if not depth or len(names) > _FEW:
            return bool(names)
        return any(not name.startswith('.') and self.read(name, 0, 1) or replace(
            self, path=posixpath.join(self.path, name)).has_content(depth - 1) for name in names)


@dataclass(frozen=True)
class Run:
    """Differs with each start of a server."""

    # The inode and first lines of postmaster.pid; '' after the shutdown. Two starts within a second
    # may share them, because the process id in a container is 1, and ext4 reuses the inode.
    lock_file: str
    # When postmaster.opts was written: once in each start, before any log.
    started_ns: int


@dataclass(frozen=True)
class Database:
    """One run of a server."""

    stream: Stream
    data: Folder
    wal: Folder
    run: Run


def run_in(data: Folder) -> Run:
    """The present or last run of the server."""
    lines = data.read(_PID).split(b'\n')
    inode = data.disk.inode(data.root, posixpath.join(data.path, _PID))
    started_ns = data.disk.modified_ns(data.root, posixpath.join(data.path, 'postmaster.opts'))
    return Run('%d %r' % (inode, lines[:3]) if inode else '', started_ns)


def repairs_in(data: Folder) -> str:
    """The start of the file REPAIRS as one line. The container may have written anything there."""
    text = data.read(REPAIRS, 0, 1000).decode('utf-8', 'replace')
    return ''.join(filter(str.isprintable, ' '.join(text.split())))


def control_in(data: Folder) -> Control:
    """The control file; all zeros if there is none."""
    found = data.read('global/pg_control', 0, CONTROL.size)
    return Control(*CONTROL.unpack(found.ljust(CONTROL.size, b'\0')))


def folders_of(disk: Disk, container: Inspected, mounts: list[Mount]) -> dict[str, Folder]:
    """The data directory, and then that of the log, by their paths in the container.

    :raises StateRefused: standby copies have no such directories.
    """
    variables = dict(each.partition('=')[::2] for each in container['Config'].get('Env') or ())
    if not variables.get('PGDATA', '').startswith('/'):
        raise StateRefused('it lacks the variable PGDATA of the official PostgreSQL image',
                           'If it is a PostgreSQL, set PGDATA to its data directory, such as '
                           "Bitnami's /bitnami/postgresql/data. Otherwise remove its label %s."
                           % LABEL_WAL)
    path = posixpath.normpath(variables['PGDATA'])
    data = _folder(disk, mounts, path)
    link = disk.link(data.root, posixpath.join(data.path, 'pg_wal'))
    wal_path = posixpath.normpath(posixpath.join(path, link or 'pg_wal'))
    return {path: data, wal_path: _folder(disk, mounts, wal_path)}


def _folder(disk: Disk, mounts: list[Mount], path: str) -> Folder:
    mount = mount_with(mounts, path)
    below = posixpath.join(mount.subpath, path[len(mount.point) + 1:])
    return Folder(disk, mount.root, below.strip('/'))


def mount_with(mounts: list[Mount], path: str) -> Mount:
    """The mount that has a path of its container. :raises StateRefused: it is not copied."""
    found = max((each for each in mounts if is_below(path, (each.point,))),
                key=lambda each: len(each.point), default=None)
    if found is None or not found.is_copied:
        raise StateRefused('standby copies do not contain its folder %s' % path,
                           'Mount a local volume there.')
    return found


def mounts_of(container: Inspected, copied: list[str], real: Callable[[str], str]) -> list[Mount]:
    """:param copied: the paths on this host that standby copies contain.
    :param real: as workloads.mounts.real_path.
    """
    options = {posixpath.normpath(each['Target']): each.get('VolumeOptions') or {}
               for each in container['HostConfig'].get('Mounts') or ()}
    found, tops = [], [real(each) for each in copied]
    for each in container.get('Mounts') or ():
        point = posixpath.normpath(each['Destination'])
        root = real(each['Source']) if each.get('Source') else ''
        found.append(Mount(point, root, options.get(point, {}).get('Subpath', ''),
                           each.get('RW', True) and is_below(root, tops)))
    return found


def database_in(container: Inspected, folders: dict[str, Folder]) -> Database:
    """The running server; its stream has no id yet. :raises StateRefused: it cannot be streamed."""
    path, wal_path = list(folders)[0], list(folders)[-1]
    data, wal = folders[path], folders[wal_path]
    run, control, major = run_in(data), control_in(data), data.read('PG_VERSION', 0, 2)
    if not major:
        raise NotYet('there is no PostgreSQL database in %s' % path,
                     'Set PGDATA to its data directory, without symbolic links.')
    if not major.isdigit() or int(major) not in MAJORS or control.page_size not in (0, PAGE):
        raise StateRefused('its version of PostgreSQL is untested',
                           'Use an official image from %d to %d, or remove the label %s.'
                           % (MAJORS[0], MAJORS[-1], LABEL_WAL))
    if 'standby.signal' in data.names():
        raise StateRefused('it is a standby of another PostgreSQL',
                           'Put the label %s on the primary.' % LABEL_WAL)
    # After a promotion, the control file has the former timeline until the next checkpoint.
    newest = max((name[:8] for name in wal.names() if len(name) == 24), default='')
    is_ready = b'\nready' in data.read(_PID) and control.state == IN_PRODUCTION
    if not is_ready or newest != '%08X' % control.timeline or control.segment_size < PAGE:
        raise NotYet('PostgreSQL has not finished its start or recovery', 'See "docker logs".')
    if control.wal_level == MINIMAL:
        raise StateRefused('with wal_level=minimal, the log lacks some writes',
                           'Remove that setting.')
    stream = Stream('', name_of(container), path, wal_path, int(major), str(control.system_id),
                    control.timeline, control.segment_size)
    return Database(stream, data, wal, run)
