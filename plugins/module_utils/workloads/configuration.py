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

from ..errors import NoSuchContainer
from ..names import LABEL_PROJECT
from .file_versions import PERSONAL, is_below
from .mounts import inside, working_dir


class Configuration:
    """Methods raise FilesError, and as the engine does.

    :param host_files: workloads.host_files.HostFiles. :param engine: engine.interface.Engine.
    """

    def __init__(self, host_files: Any, engine: Any) -> None:
        self._files = host_files
        self._engine = engine

    def of_others(self, containers: Sequence[dict[str, Any]]) -> set[str]:
        """The paths inside a project's folder to which other applications of this host can write.

        :param containers: the inspected containers of the project.
        """
        folder, found = working_dir(containers), set()
        projects = {each['Config']['Labels'].get(LABEL_PROJECT) for each in containers if folder}
        for other in self._engine.containers() if folder else ():
            is_own = other.labels.get(LABEL_PROJECT) in projects
            if not is_own and inside(folder, other.mounts, self._files):
                found.update(inside(folder, self._writable(other.id), self._files))
        return found

    def _writable(self, ident: str) -> list[str]:
        try:
            mounts = self._engine.inspect(ident).get('Mounts') or ()
        except NoSuchContainer:
            # Its user has just removed it.
            return []
        return [each['Source'] for each in mounts if each.get('RW') and each.get('Source')]

    def _spared(self, request: dict[str, Any]) -> list[str]:
        """Data of other applications, of which the files of a request may have an old version."""
        configs = [each['config'] for each in request['containers']]
        hosts = [each['HostConfig'] for each in configs]
        own = [bind.partition(':')[0] for each in hosts for bind in each.get('Binds') or ()]
        own += [mount.get('Source', '') for each in hosts for mount in each.get('Mounts') or ()]
        found = [path for path in self.of_others([{'Config': each} for each in configs])
                 if not any(is_below(each, (path,)) for each in own)]
        return [*found, *map(self._files.locally_real, found)]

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
