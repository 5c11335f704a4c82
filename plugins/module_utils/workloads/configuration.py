# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration files in the creation request of a workload.

``files`` is their archive in base64. ``personal`` names those of them that the packing host keeps
as its own. Only the request of a replica has ``needed``: the paths that it cannot do without.
"""

from __future__ import annotations

import base64
from collections.abc import Sequence
from typing import Any

from ..engine.layer import ns_of
from ..errors import NoSuchContainer
from ..names import LABEL_PROJECT
from .file_versions import PERSONAL, is_below, is_settings
from .host_files import FILE
from .mounts import inside, needed_files, working_dir
from .tracking.written import Written


class Configuration:
    """Methods raise FilesError, and as the engine does.

    :param host_files: workloads.host_files.HostFiles. :param engine: engine.interface.Engine.
    """

    def __init__(self, host_files: Any, engine: Any, written: Written) -> None:
        self._files = host_files
        self._engine = engine
        self._written = written

    def _spared(self, request: dict[str, Any]) -> list[str]:
        """Data of other applications in a project's folder. The request may have an old version.

        It is packed all the same: its host cannot tell whether a build needs it.
        """
        configs = [each['config'] for each in request['containers']]
        folder = working_dir([{'Config': each} for each in configs])
        if not folder:
            return []
        found = set()
        for other in self._engine.containers():
            is_own = other.labels.get(LABEL_PROJECT) == configs[0]['Labels'].get(LABEL_PROJECT)
            if not is_own and inside(folder, other.mounts, self._files):
                found.update(self._data_of(other.id, folder))
        own = inside(folder, _needed(configs), self._files) if found else ()
        found = {path for path in found
                 if not is_settings(path) and not any(is_below(each, (path,)) for each in own)}
        return sorted(found.union(map(self._files.locally_real, found)))

    def _data_of(self, ident: str, folder: str) -> list[str]:
        """The paths inside a folder to which a container has probably written."""
        files = self._files
        try:
            container = self._engine.inspect(ident)
        except NoSuchContainer:
            # Its user has just removed it.
            return []
        writable = [each.get('Source', '') for each in container['Mounts'] if each.get('RW')]
        known = inside(folder, self._written.by_containers(), files)
        since = ns_of(container['Created'])
        return [path for path in inside(folder, writable, files)
                if not files.network_storage(path)
                if files.kind(path) == FILE or files.children(path)
                if path in known or files.changed_since(path, since) or files.has_database(path)]

    def unpack(self, request: dict[str, Any], aside: str) -> None:
        """As HostFiles.unpack."""
        archive = base64.b64decode(request['files'])
        self._files.unpack(archive, request.get('personal', ()), aside, self._spared(request))

    def packed(self, paths: Sequence[str], follows: bool) -> dict[str, Any]:
        """The keys of a request for these files.

        :param follows: whether they follow the workload, and may come back newer. Those of a
            replica reach other hosts only with a deployment.
        """
        if not paths:
            return {'files': ''}
        archive = self._files.pack(paths)
        if follows:
            self._files.remember(archive)
        found = {'files': base64.b64encode(archive).decode('ascii')}
        personal = sorted(path for path, digest in self._files.noted(paths).items()
                          if digest == PERSONAL)
        return {**found, 'personal': personal} if personal else found

    def share(self, request: dict[str, Any]) -> None:
        """Let a later version replace the files of a request."""
        if request['files']:
            self._files.remember(base64.b64decode(request['files']))

    def conflicts(self, request: dict[str, Any]) -> dict[str, int]:
        """As HostFiles.conflicts."""
        if not request['files']:
            return {}
        archive = base64.b64decode(request['files'])
        return dict(self._files.conflicts(archive, request.get('needed'), self._spared(request)))


def _needed(configs: list[dict[str, Any]]) -> list[str]:
    """The Compose files and the sources of the mounts in the requests of containers."""
    hosts = [each['HostConfig'] for each in configs]
    return [*needed_files([{'Config': each} for each in configs]),
            *(bind.partition(':')[0] for each in hosts for bind in each.get('Binds') or ()),
            *(mount.get('Source', '') for each in hosts for mount in each.get('Mounts') or ())]
