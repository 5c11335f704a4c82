# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code: what containers only read in their project's folder, if it is too large for configuration.

It belongs to the version all the same. Standby copies carry it like data, the repositories store
it like an image, and the creation request has its digest.
"""

from __future__ import annotations

import hashlib
import os
import posixpath
from collections.abc import Callable, Collection, Iterator, Mapping
from fnmatch import fnmatch
from typing import Any

from ..engine.interface import Engine
from ..errors import FilesError
from ..lib.clock import Clock
from ..lib.files.tree import Entry
from ..names import NOT_DATA, is_one_off
from .data import VOLUME, data_in
from .file_versions import KEY_BEGIN, KEYS, STAY_DELETED, is_below
from .host_files import HostFiles
from .mounts import Mounts, is_wide, real_path, working_dir, writable
from .tracking.written import Written

# Keys of a request: {path: its digest}, and the paths in them to which containers write.
CODE, SPARED = 'code', 'spared'
# The one key of a Digest: it is of the content, or only of sizes and times if that is not stored.
_CONTENT, _TIMES = 'content', 'times'
# Bytes.
LARGEST, _LARGEST_KEY, _BLOCK = 1 << 30, 1 << 14, 4096
# Each change makes a revision and a copy, so code that keeps changing is noticed only so often.
REST_S = 600.0
# File timestamps can be up to one kernel tick too early.
_TICK_NS = 10**7
Request = Mapping[str, Any]
Digest = dict[str, str]


class Code:
    """Methods raise FilesError, and as the engine does.

    All that a service may write is spared, also before it does: its first write would otherwise
    make a version.

    :param of_profiles: returns the paths to which services without a container may write.
    """

    def __init__(self, files: HostFiles, engine: Engine, written: Written, clock: Clock,
                 of_profiles: Callable[[], list[str]] = list) -> None:
        self._of_profiles = of_profiles
        self._files = files
        self._engine = engine
        self._written = written
        self._clock = clock
        # {path: (the nanosecond before it was read, (its real path, what was spared), its digest)}
        self._digests: dict[str, tuple[int, object, Digest]] = {}

    def for_request(self, mounts: Mounts, folder: str) -> dict[str, Any]:
        """The keys of a request. :param folder: that of the project."""
        paths = [each for each in mounts.only_read
                 if is_below(each, (folder,)) and not is_wide(folder)]
        # A one-off container, such as that of a package manager, comes and goes.
        spared = self._spared(paths, folder, with_one_offs=False) if paths else []
        return {SPARED: spared, CODE: {path: self.digest(path, spared) for path in paths
                                       if not is_below(path, spared)}}

    def _spared(self, paths: Collection[str], folder: str, with_one_offs: bool) -> list[str]:
        real_folder, listed = self._files.locally_real(folder), self._engine.containers()

        def located(source: str) -> str:
            real: str = real_path(source, self._files, self._engine)
            return folder + real[len(real_folder):] if is_below(real, (real_folder,)) else source

        def of(are_one_offs: bool) -> set[str]:
            others = [each for each in listed if is_one_off(each.labels) == are_one_offs]
            return set(writable(self._engine, others, paths, folder, located))

        inner = {*self._written.by_containers(), *self._files.storage_below(folder),
                 *(of(True) if with_one_offs else ())}
        tools = {each for each in self._of_profiles() if each.startswith(folder + '/')
                 if is_below(each, paths) or any(is_below(path, (each,)) for path in paths)}
        return sorted(of(False).union(tools, (each for each in inner.difference(paths)
                                              if is_below(each, paths))))

    def digest(self, path: str, spared: Collection[str], rest_s: float = 0.0) -> Digest:
        """That of the code in a path. :param rest_s: it is not read more often."""
        now_ns, root = self._clock.wall() * 10**6 - 1, self._files.real(path)
        at_ns, known, found = self._digests.get(path, (0, (), {}))
        is_resting = 0 <= now_ns - at_ns < rest_s * 10**9
        if known != (root, spared) or not is_resting and self._files.changed_since(
                root, at_ns - _TICK_NS):
            found = self.digest_in(root, path, spared)
            self._digests[path] = now_ns, (root, spared), found
        return found

    def digest_in(self, root: str, path: str, spared: Collection[str]) -> Digest:
        """The same without memory. Arguments as for ``names``."""
        size, found, real = 0, hashlib.sha256(), self._files.real
        for each in self._entries(root, path, spared):
            if not (each.is_folder or KEYS.search(path + each.path[len(root):])):
                size += max(each.size, _BLOCK)
                found.update(os.fsencode(
                    '%s %d %d\0' % (each.path[len(root):], each.size, each.modified)))
        # A link such as "current" leads to another release with each deployment.
        folder, last = posixpath.split(path)
        if size > LARGEST or real(path) != posixpath.join(real(folder), last):
            return {_TIMES: found.hexdigest()}
        found = hashlib.sha256()
        for name in self.names(root, path, spared, with_folders=False):
            found.update(os.fsencode('%s %s\0' % (name, self._files.whole_digest(root + name))))
        return {_CONTENT: found.hexdigest()}

    def names(self, root: str, path: str, spared: Collection[str], with_folders: bool = True,
              with_keys: bool = False) -> Iterator[str]:
        """What follows ``root`` in the paths of the code.

        :param root: has what is mounted from ``path``, or a former state of it.
        :param with_keys: also keys and certificates. They are no code, but a library may need them.
        """
        for each in self._entries(root, path, spared):
            name = each.path[len(root):]
            if with_folders if each.is_folder else with_keys or not self._is_key(path + name, each):
                yield name

    def _is_key(self, place: str, entry: Entry) -> bool:
        return bool(KEYS.search(place)) or entry.size <= _LARGEST_KEY and self._files.begins_with(
            entry.path, KEY_BEGIN)

    def _entries(self, root: str, path: str, spared: Collection[str]) -> Iterator[Entry]:
        def is_code(each: str) -> bool:
            name, place = posixpath.basename(each), path + each[len(root):]
            return name != '.git' and not (place in spared or STAY_DELETED.search(place) or any(
                fnmatch(name, pattern) for pattern in NOT_DATA))

        return self._files.entries(root, is_code)

    def changed(self, request: Request, rest_s: float = 0.0) -> list[str]:
        """The paths that have other code than in a request. :param rest_s: as for ``digest``."""
        return [path for path, digest in request.get(CODE, {}).items() if self._files.exists(path)
                if self.digest(path, request.get(SPARED, []), rest_s) != digest]

    def spared_now(self, path: str, request: Request, present: Request) -> set[str]:
        """What is no code in, at or above a path, in a former version or in the present one."""
        folder = working_dir([{'Config': each['config']} for each in request['containers']])
        data = {each.path for each in (data_in(present) if present else ())
                if each.kind != VOLUME and not each.read_only}
        return {*request.get(SPARED, ()), *present.get(SPARED, ()),
                *data.difference(present.get(CODE, ())), *self._spared([path], folder, True)}

    def packed(self, path: str, request: Request) -> Iterator[bytes]:
        """The code in a path as a tar file. Raises at its end unless that is the request's."""
        root = self._files.real(path)
        folder, name = posixpath.split(root)
        found = self.names(root, path, request.get(SPARED, ()), with_keys=True)
        yield from self._files.as_tar(folder, (name + each for each in found))
        if path in self.changed(request):
            raise FilesError('%s has changed while it was read' % path)


def stored_in(request: Request) -> dict[str, str]:
    """{path: digest} of the code of a request that the repositories get."""
    return {path: digest[_CONTENT] for path, digest in request.get(CODE, {}).items()
            if _CONTENT in digest}


def stored_part(request: Request) -> Request:
    """The part of a request that is about this code."""
    return {CODE: {path: request[CODE][path] for path in stored_in(request)},
            SPARED: request.get(SPARED, [])}
