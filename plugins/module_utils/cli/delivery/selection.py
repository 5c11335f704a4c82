# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the files of a source that its host gets, and those that have become data there."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...errors import FilesError
from ...rpc.delivery import Manifest
from ..deploy.docker import Config
from .folder import Folder
from .override import is_in, mounted
from .request import Request


@dataclass(frozen=True)
class Selection:
    """``files``, ``rewrites``: as in Manifest. ``data``: the paths that stay as they are.
    ``unsent``: those among them that have changed in the source.
    """

    files: Mapping[str, str]
    rewrites: Mapping[str, int]
    data: Sequence[str]
    unsent: Sequence[str]


def select(request: Request, config: Config, former: Manifest,
           written: Sequence[str] | None) -> Selection:
    """:param written: the paths with data that the watcher knows; None without containers.
    :raises FilesError: a container would get an empty folder in place of its files.
    """
    folder, top = Folder(request.folder), request.folder
    mounts = [each for name in config['services']
              for each in mounted(config, name, top).items()]
    inside = [(path, writes) for path, writes in mounts if (path + '/').startswith(top + '/')]
    writable, read = ([path for path, writes in inside if writes == each] for each in (True, False))
    files = {path: entry[0] for path, entry in request.listing.items()
             if path in request.definitions or is_in(path, top, [*writable, *read])}
    now = {path: folder.digest(path) for path in {*files, *former.files}}

    def is_data(path: str) -> bool:
        is_other = now[path] not in ('', files.get(path), former.files.get(path))
        if is_in(path, top, writable):
            return is_in(path, top, written or ()) or is_other and (
                written is None or path not in former.files)
        return not is_in(path, top, read) and is_in(path, top, written or ())

    data = sorted(path for path in now if path not in request.definitions and is_data(path))
    unsent = [path for path in data if files.get(path) not in (
        None, former.files.get(path), now[path])]
    files = {**{path: each for path, each in files.items() if path not in data},
             **{path: former.files[path] for path in data if path in former.files}}
    for path, writes in mounts:
        if not writes and path.startswith(os.path.dirname(top) + '/'):
            _check(path, top, files, former, [each for each, writes in mounts if writes])

    def is_rewritten(path: str) -> bool:
        mode = folder.mode(path)
        return path not in data and former.files.get(path) == files[path] and (
            files[path] != now[path] or bool(mode & 0o004) and mode != request.listing[path][1])

    # A container keeps the file that it has mounted, so it must be recreated.
    counts = {path: former.rewrites.get(path, 0) + is_rewritten(path) for path in files}
    return Selection(files, {path: each for path, each in counts.items() if each}, data, unsent)


def _check(path: str, top: str, files: Mapping[str, str], former: Manifest,
           writable: Sequence[str]) -> None:
    if any(is_in(each, top, [path]) for each in files) or any(
            (path + '/').startswith(each + '/') for each in writable):
        return
    if not os.path.exists(path) or any(is_in(each, top, [path]) for each in former.files):
        raise FilesError('The project mounts %s, which its source lacks'
                         % os.path.relpath(path, top),
                         'Put it into "src". If Git ignores it, name it under "include".')
