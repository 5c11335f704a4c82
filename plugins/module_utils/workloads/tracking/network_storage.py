# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers which bind mounts of a workload are on network storage.

If a host boots before its NAS, the path is an ordinary folder. A database would start empty there,
and other hosts would get that folder in place of the storage. Mounted storage is never touched,
because that blocks while it is out of reach.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...lib.files.record import Record
from ..host_files import HostFiles

_RECORD = 'network-storage'


class NetworkStorage:
    """The record of a workload has ``containers``, their ids, and ``paths``: {path: storage}."""

    def __init__(self, files: HostFiles) -> None:
        self._files = files
        self._record = Record(files, _RECORD)

    def record(self, name: str, idents: list[str], host_paths: dict[str, str]) -> None:
        """:param host_paths: as Mounts.of_the_host. :raises FilesError: it cannot be written."""
        paths = {path: storage for path, storage in host_paths.items() if storage}
        if paths:
            self._record.put(name, {'containers': sorted(idents), 'paths': paths})
        else:
            self.forget(name)

    def forget(self, name: str) -> None:
        """From now on, unmounted paths of a workload are local folders."""
        self._record.drop(name)

    def paths_of(self, idents: Iterable[str]) -> dict[str, str]:
        """{path: storage} as recorded for the workload with any of these containers."""
        wanted = set(idents)
        return next((each['paths'] for each in self._record.entries().values()
                     if wanted.intersection(each['containers'])), {})

    def unmounted(self, name: str, unused: Iterable[str] = ()) -> list[str]:
        """Texts about the paths at which a workload would get a local folder now.

        Any network storage counts: the address of a server may change.

        :param unused: paths that none of the starting containers mounts.
        """
        paths = self._record.entries().get(name, {}).get('paths', {})
        return ['%s (%s) is not mounted' % (path, paths[path])
                for path in sorted(set(paths).difference(unused))
                if not self._files.network_storage(path) and not self._files.is_automount(path)]

    def overlaps(self, path: str) -> bool:
        """Whether a copy to this path would replace files on network storage."""
        files = self._files
        files.automount(path)
        return bool(files.network_storage(path) or files.storage_below(path))
