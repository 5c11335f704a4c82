# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the data that a restore has replaced become a restore point, so that the restore can be
taken back.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import replace
from logging import Logger

from ...cluster.spec_store import kept
from ...data.history.access import Access
from ...data.history.holds import Hold, Holds
from ...data.history.manifest import described
from ...data.history.points import BEFORE_RESTORE, Point, new_id
from ...data.transfer.ssh import SshTransfer
from ...errors import EngineError, FilesError
from ...store.interface import Store
from ...workloads.host_files import MISSING, HostFiles
from ...workloads.pinned import left_out
from .journal import Restore


class FormerData:
    """:param is_wanted, spare: as for Holds."""

    def __init__(self, *, access: Access, holds: Holds, host: str, is_wanted: Callable[[str], bool],
                 key: bytes, log: Logger, records: HostFiles, spare: Callable[[], int],
                 store: Store, transfer: SshTransfer) -> None:
        self._access = access
        self._holds = holds
        self._host = host
        self._is_wanted = is_wanted
        self._key = key
        self._log = log
        self._files = records
        self._spare = spare
        self._store = store
        self._transfer = transfer

    def hold(self, entry: Restore) -> None:
        """Copy it into one folder for restic. If that fails, it is only put aside, and "ringfleet
        status" says so. Can be repeated. Raises as the store does.
        """
        files, ident, digest = self._files, new_id(entry.id), entry.before['spec_hash']
        if not (entry.former and digest and self._is_wanted(ident)) or any(
                files.kind(path) == MISSING for path in entry.former.values()) or any(
                each.point.id == ident for each in self._holds.all()):
            return
        spec = kept(self._store, self._key, entry.name, digest)
        # An application that cannot move may mount folders of its host, which are in no point.
        of_host = left_out(spec.request)
        entry = replace(entry, former={name: path for name, path in entry.former.items()
                                       if path not in map(files.real, of_host)})
        size = sum(map(files.disk_usage, entry.former.values()))
        point = described(Point(ident, entry.name, BEFORE_RESTORE, entry.stopped_at, self._host,
                                size=size, **entry.old_position), self._key, spec)
        folder = self._access.folder('held', ident)
        try:
            if self._spare() < size:
                raise FilesError('there is no room for a copy')
            for name, path in entry.former.items():
                files.create_empty(posixpath.join(folder, name), files.kind(path))
                self._transfer.copy_back(path, posixpath.join(folder, name))
            self._holds.add(Hold(point, digest, entry.down, folder, is_own=True,
                                 host_names=dict(entry.old_host_names)))
        except (EngineError, FilesError) as exc:
            self._log.warning('application %s: its former data is no point: %s', entry.name, exc)
            self._holds.lost[entry.name] = point
            files.delete(folder)
