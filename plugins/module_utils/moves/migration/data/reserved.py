# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices a disk that is mounted over the folders of a move while its containers are created.

Docker may fill new volumes from the image, so afterwards their content tells nothing. The folders
are therefore created first, and recognised by their identity.
"""

from __future__ import annotations

from typing import Any

from ....errors import EngineError
from ....lib.files.record import Record
from ....workloads.data import data_in
from ....workloads.host_files import FOLDER, HostFiles
from ....workloads.local_data import LocalData

# No folder has this identity.
_FILLED = 'filled'


class ReservedFolders:
    """The folders and named volumes of the open moves to this host."""

    def __init__(self, host: str, records: HostFiles, local: LocalData) -> None:
        self._host = host
        self._records = records
        self._local = local
        # {id of a move: {path: identity}}
        self._record = Record(records, 'reserved')

    def reserve(self, move: str, request: dict[str, Any]) -> None:
        """Create the folders for a creation request. Can be repeated.

        :raises EngineError: there is other data in them.
        """
        local = self._local
        data = [each for each in data_in(request) if each.kind == FOLDER or each.volume]
        if not data or move in self._record.entries():
            return
        local.prepare(data)
        for volume in request['volumes']:
            local.placeholders.create_volume(volume)
        paths = [local.folder_of(each.volume) if each.volume else each.path for each in data]
        found = {path: self._records.identity(path) for path in paths}
        # In this order, a disk shows either as content or as another identity.
        reasons = list(local.conflicts(data))
        if reasons:
            raise EngineError('; '.join(reasons))
        self._record.put(move, found)

    def check_unfilled(self, move: str, request: dict[str, Any]) -> None:
        """Before a creation is repeated: a person may have used the folders meanwhile.

        :raises EngineError: they have content. They count as ``replaced`` from then on.
        """
        if move not in self._record.entries():
            return
        folders = [each for each in data_in(request) if each.kind == FOLDER]
        reasons = list(self._local.conflicts(folders))
        if reasons:
            self._record.put(move, {each.path: _FILLED for each in folders})
            raise EngineError('; '.join(reasons))

    def replaced(self, move: str) -> list[str]:
        """The reserved paths of a move where there is another folder now."""
        return [path for path, identity in sorted(self._record.entries().get(move, {}).items())
                if identity and self._records.identity(path) != identity]

    def check(self, move: str) -> None:
        """:raises EngineError: a folder of a move was replaced."""
        found = self.replaced(move)
        if found:
            raise EngineError('on %s, %s has other data than before' % (self._host, found[0]))

    def forget(self, move: str) -> None:
        """A move has ended."""
        self._record.drop(move)
