# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of a delivery on its host."""

from __future__ import annotations

import tempfile
from collections.abc import Collection, Mapping, Sequence
from typing import IO

from ...errors import EngineError
from ..deploy.docker import Config
from .building import built
from .programs import Programs


class HostImages:
    """Methods raise as Programs does."""

    def __init__(self, programs: Programs) -> None:
        self._programs = programs

    def platform(self) -> str:
        """Answer.platform."""
        return self._programs.docker('version', '--format={{.Server.Os}}/{{.Server.Arch}}').strip()

    def ids(self, names: Collection[str]) -> dict[str, str]:
        """{name: id} of those that exist."""
        found = self._programs.inspected('image', *names)
        if len(found) == len(names):
            return {name: each['Id'] for name, each in zip(names, found)}
        return {name: each['Id'] for name in names
                for each in self._programs.inspected('image', name)}

    def layers(self) -> list[Sequence[str]]:
        """Answer.layers.

        containerd's image store would take an archive without some layers, and might then be
        unable to send the image to a backup host (moby/moby#49473).
        """
        if 'containerd' in self._programs.docker('info', '--format={{json .DriverStatus}}'):
            return []
        idents = set(self._programs.docker('images', '--quiet').split())
        return [each['RootFS'].get('Layers') or ()
                for each in self._programs.inspected('image', *idents)]

    def build(self, upload: IO[bytes], project: Config, names: Sequence[str],
              variables: Mapping[str, str], pulled: Collection[str]) -> dict[str, str]:
        """Returns {name: tag}. :param upload: the compressed archive of the source."""
        programs = Programs({**variables, **self._programs.environment})
        with tempfile.TemporaryDirectory(prefix='ringfleet-build-', dir='/var/tmp') as scratch:
            done = programs.run('tar', '--extract', '--gzip', '--same-permissions',
                                '--no-same-owner', folder=scratch, stdin=upload)
            if done.returncode:
                raise EngineError('The source cannot be unpacked: %s' % done.stderr.strip())
            with built(programs, project, names, scratch, pulled) as found:
                for tag, temporary in found.values():
                    if not self.ids([tag]):
                        programs.docker('tag', temporary, tag)
                return {name: tag for name, (tag, _temporary) in found.items()}

    def prune(self, tags: Collection[str]) -> None:
        """Remove tags, unless a container was created from one."""
        used = self._programs.docker('ps', '--all', '--format={{.Image}}').split() if tags else ()
        if unused := set(tags).difference(used):
            # Most of them are gone already.
            self._programs.run('docker', 'rmi', *unused)
