# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes an image without a registry and without a build. Pure."""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from collections.abc import Iterable, Mapping
from typing import Any

# A file with its content, or a folder or link with b''.
Member = tuple[tarfile.TarInfo, bytes]


def member(path: str, content: bytes = b'', mode: int = 0o755, **attributes: Any) -> Member:
    """A file. :param attributes: those of tarfile.TarInfo, such as ``type`` for a folder."""
    found = tarfile.TarInfo(path.lstrip('/'))
    found.size, found.mode = len(content), mode
    for name, value in attributes.items():
        setattr(found, name, value)
    return found, content


def image_archive(name: str, architecture: str, config: Mapping[str, Any],
                  members: Iterable[Member]) -> bytes:
    """An image with one layer, as ``docker load`` reads it. Equal arguments give the same image."""
    layer = _tar(members)
    text = json.dumps({
        'architecture': architecture, 'os': 'linux', 'config': config,
        'rootfs': {'type': 'layers', 'diff_ids': ['sha256:%s' % hashlib.sha256(layer).hexdigest()]},
    }).encode('utf-8')
    path = '%s.json' % hashlib.sha256(text).hexdigest()
    manifest = [{'Config': path, 'RepoTags': [name], 'Layers': ['layer.tar']}]
    files = {path: text, 'layer.tar': layer, 'manifest.json': json.dumps(manifest).encode('utf-8')}
    return _tar(member(each, content, 0o644) for each, content in files.items())


def _tar(members: Iterable[Member]) -> bytes:
    found = io.BytesIO()
    with tarfile.open(fileobj=found, mode='w', format=tarfile.USTAR_FORMAT) as whole:
        for each, content in members:
            whole.addfile(each, io.BytesIO(content))
    return found.getvalue()
