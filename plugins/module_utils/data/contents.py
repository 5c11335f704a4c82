# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that a folder is the same, but has lost its content.

After "rm -rf data/*" a database creates new files and looks healthy. Its next copy would replace
the last good one on another host.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable
from typing import Any, Protocol

from ..lib.files.record import Record, RecordFiles

_RECORD = 'contents'
# Smaller data often shrinks by itself.
_SMALL = 1 << 20
# Data counts as lost if less than a tenth of it is left.
_PARTS = 10
# This many folders are enough to recognise the data.
_MOST_FOLDERS = 20
# Files that PostgreSQL, MariaDB, MongoDB and Redis always have, and the usual names of SQLite's.
_MARKERS = frozenset(('PG_VERSION', 'ibdata1', 'WiredTiger', 'dump.rdb'))
_SQLITE = re.compile(r'(db|sqlite)\d?$')


class Files(RecordFiles, Protocol):
    """What this file needs from workloads.host_files.HostFiles."""

    def children(self, folder: str) -> list[str]:
        """Paths directly in a folder, sorted."""

    def kind(self, path: str) -> str:
        """'folder' for a folder, '' if there is nothing."""

    def identity(self, path: str) -> str:
        """Tells a folder from a later one at the same path."""

    def has_database(self, path: str) -> bool:
        """Whether a file is a database of SQLite."""

    def size(self, path: str) -> int:
        """Bytes of a file."""


class Contents:
    """What the data of each workload of one host had when it arrived, or was last copied.

    The record of a workload has the identities of the folders with its data ("data") and of those
    directly in them ("inside"). "volumes" has more about each one: {path: {identity, folders:
    {name: identity}, databases: {name: bytes}, names: some of all entries}}. The record is None
    after a person has accepted whatever is there. "may_be_empty": that was nothing.
    """

    def __init__(self, files: Files) -> None:
        self._files = files
        self._record = Record(files, _RECORD)

    def loss(self, name: str, paths: Iterable[str], size: int | None, copied: int) -> str:
        """What is wrong with the data of a workload, or ''.

        :param paths: folders with its data. :param size: their present size in bytes, or None.
        :param copied: size of the newest copy, 0 if there is none.
        """
        known = self._record.entries()
        if name in known and known[name] is None:
            return ''
        if size is not None and copied > _SMALL and size < copied // _PARTS:
            return 'its data has lost most of its content: %d of %d MiB are left' % (
                size >> 20,
                copied >> 20,
            )
        before, now = known.get(name), self._seen(paths)
        # The data of a workload that has come back from another host is in a new folder.
        if copied and isinstance(before, dict) and before['data'] == now['data']:
            if before['inside'] and not set(before['inside']) & set(now['inside']):
                return 'all folders in its data are new'
            if self._has_lost_all(before, now, size is not None and size <= copied // 2):
                return 'none of its files are left'
        return _emptied(before, now, False) if copied else ''

    def emptied(self, name: str, paths: Iterable[str]) -> str:
        """Why the data of a workload may have been emptied since the record, or ''. More
        suspicious than ``loss``, for decisions in which a false alarm only keeps old data.
        """
        before = self._record.entries().get(name)
        try:
            return _emptied(before, self._seen(paths), True) if before else ''
        except OSError as exc:
            return 'it cannot be read: %s' % exc

    def record(self, name: str, paths: Iterable[str]) -> None:
        """Note what has arrived, or has been copied."""
        before, now = self._record.entries().get(name, {}), self._seen(paths)
        # Otherwise a queue would need "accept-data" each time it has been worked off.
        may_be_empty = _is_empty(now) if before is None else before.get('may_be_empty', False)
        self._record.put(name, dict(now, may_be_empty=may_be_empty))

    def accept(self, name: str) -> None:
        """Take whatever is there as right until the next copy."""
        self._record.put(name, None)

    def forget(self, name: str) -> None:
        """Drop the record of a workload."""
        self._record.drop(name)

    def _has_lost_all(self, before: Any, now: dict[str, Any], has_shrunk: bool) -> bool:
        """Other files of about the same size are usual, for example in a folder of dumps."""
        former = [posixpath.join(path, name) for path, each in before.get('volumes', {}).items()
                  for name in each.get('names', ())]
        if before.get('may_be_empty') or not (_is_empty(now) or has_shrunk):
            return False
        return bool(former) and not any(map(self._files.kind, former))

    def _seen(self, paths: Iterable[str]) -> dict[str, Any]:
        volumes = {path: self._volume(path) for path in sorted(paths)}
        return {
            'data': ['%s %s' % (path, each['identity']) for path, each in volumes.items()],
            'inside': ['%s %s' % (posixpath.join(path, name), identity)
                       for path, each in volumes.items()
                       for name, identity in each['folders'].items()],
            'volumes': volumes}

    def _volume(self, path: str) -> dict[str, Any]:
        files, folders, databases = self._files, dict[str, str](), {}
        children = files.children(path)
        for each in children:
            name = posixpath.basename(each)
            if files.kind(each) == 'folder':
                if len(folders) < _MOST_FOLDERS:
                    folders[name] = files.identity(each)
            elif name in _MARKERS:
                # A marker file's size is unrelated to the amount of data.
                databases[name] = 0
            elif _SQLITE.search(name) and files.has_database(each):
                databases[name] = files.size(each)
        # Names often begin with a date, so take some of every age.
        names = children[::1 + len(children) // _MOST_FOLDERS]
        return {'identity': files.identity(path), 'folders': folders, 'databases': databases,
                'names': [posixpath.basename(each) for each in names]}


def _is_empty(seen: dict[str, Any]) -> bool:
    return not any(each['names'] for each in seen['volumes'].values())


def _emptied(before: Any, now: dict[str, Any], in_any_volume: bool) -> str:
    """Looks at each volume alone, so that a large one does not hide the loss of a database. Its
    size does not count: volumes for downloads or caches are often empty.

    :param in_any_volume: whether new folders also count without a database. Builds often recreate
        their folders.
    """
    for path, old in (before or {}).get('volumes', {}).items():
        new = now['volumes'].get(path)
        if new is None or new['identity'] != old['identity']:
            continue
        again = old['folders'].keys() & new['folders'].keys()
        # Programs often create a single folder again, such as one for temporary files.
        if len(again) > 1 and (in_any_volume or _MARKERS.intersection(old['databases'])) and all(
                old['folders'][each] != new['folders'][each] for each in again):
            return 'all folders in %s are new' % path
        if old['databases'] and not new['databases']:
            return '%s is gone' % posixpath.join(path, min(old['databases']))
        size, name = max(((size, name) for name, size in old['databases'].items()), default=(0, ''))
        # A new database already has its tables.
        if new['databases'].get(name, size) < size // (_PARTS if size > _SMALL else 2):
            return '%s has lost most of its content' % posixpath.join(path, name)
    return ''
