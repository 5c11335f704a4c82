# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what "docker save" writes, and writes one image without the layers that a host has."""

from __future__ import annotations

import io
import json
import tarfile
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import takewhile
from typing import IO

from ..module_utils.cli.delivery.building import tag_of
from ..module_utils.errors import ConfigError


@dataclass(frozen=True)
class Saved:
    """An image in an archive. ``layers``: their digests. ``files``: their names in the archive."""

    archive: str
    names: Sequence[str]
    config: bytes
    layers: Sequence[str]
    files: Sequence[str]

    @property
    def platform(self) -> str:
        """Such as "linux/amd64"."""
        return '%(os)s/%(architecture)s' % json.loads(self.config)

    def tag(self, name: str) -> str:
        """As building.tag_of."""
        return tag_of(name, self.layers, json.loads(self.config).get('config') or {})

    def write(self, tag: str, known: Sequence[Sequence[str]], target: str) -> int:
        """Write the upload for a host. Returns its number of layers. :param known: Answer.layers.

        Docker does not open the file of a layer that it has on top of the same layers.
        """
        skipped = max((len(list(takewhile(bool, map(str.__eq__, self.layers, each))))
                       for each in known), default=0)
        names = ['%d.tar' % number for number in range(len(self.files))]
        manifest = [{'Config': 'config.json', 'RepoTags': [tag], 'Layers': names}]
        with tarfile.open(self.archive) as source, \
                tarfile.open(target, 'w:gz', compresslevel=1) as upload:
            _add(upload, 'manifest.json', io.BytesIO(json.dumps(manifest).encode()))
            _add(upload, 'config.json', io.BytesIO(self.config))
            for name, file in list(zip(names, self.files))[skipped:]:
                _add(upload, name, _opened(source, file))
        return len(names) - skipped


def images_in(path: str) -> list[Saved]:
    """:raises ConfigError, OSError."""
    try:
        with tarfile.open(path) as archive:
            found = []
            for each in json.load(_opened(archive, 'manifest.json')):
                config = _opened(archive, each['Config']).read()
                for layer in each['Layers']:
                    archive.getmember(layer)
                found.append(Saved(path, each['RepoTags'] or (), config,
                                   json.loads(config)['rootfs']['diff_ids'], each['Layers']))
            return found
    except (EOFError, KeyError, TypeError, ValueError, tarfile.TarError) as exc:
        raise ConfigError('%s is not a complete image archive' % path,
                          'Write it with "docker save", or in the format docker-archive.') from exc


def _opened(archive: tarfile.TarFile, name: str) -> IO[bytes]:
    if (found := archive.extractfile(name)) is None:
        raise KeyError(name)
    return found


def _add(archive: tarfile.TarFile, name: str, content: IO[bytes]) -> None:
    member = tarfile.TarInfo(name)
    member.size = content.seek(0, io.SEEK_END)
    content.seek(0)
    archive.addfile(member, content)
