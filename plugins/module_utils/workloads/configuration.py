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

from .file_versions import PERSONAL


class Configuration:
    """Methods raise FilesError. :param host_files: workloads.host_files.HostFiles."""

    def __init__(self, host_files: Any) -> None:
        self._files = host_files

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
        return dict(self._files.conflicts(archive, request.get('needed')))
