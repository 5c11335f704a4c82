# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration files in the creation request of a workload.

``files`` is their archive in base64. Only the request of a replica has ``needed``, the paths that
it cannot do without, and ``personal``, the files that the packing host keeps as its own.
``parents`` has the permissions of the folders above files and data. ``names`` lists the content of
the folders that are packed only in part, because they hold data or are large. Any of them but
``files`` may be missing. code.py describes two more.
"""

from __future__ import annotations

import base64
import contextlib
import os
import posixpath
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..engine.create_request import labels_of, name_of
from ..engine.layer import ns_of
from ..errors import FilesError, NoSuchContainer
from ..lib.clock import Clock
from ..lib.files.folders import parents
from ..lib.files.record import Record
from ..names import COMPOSE_FILES, LABEL_PROJECT, UP, workload_of
from ..store.encryption import canonical
from .code import CODE, SPARED, Code
from .data import VOLUME, data_in
from .file_versions import PERSONAL, hidden, is_below, is_settings
from .host_files import FILE, FOLDER, MISSING
from .local_data import overlap
from .mounts import (
    WIDE,
    Mounts,
    compose_files,
    inside,
    is_wide,
    local_project_files,
    lost_compose_files,
    may_exist,
    mount_sources,
    mounted_outside,
    mounted_paths,
    needed_files,
    working_dir,
)
from .tracking.written import Written

# A longer list of one folder would take the room of the files in a request.
_MOST_NAMES = 1000
# New logs and backups do not count: each new request pauses a workload for its standby copies.
_FOR_COMPOSE = re.compile(r'.*\.(env|ya?ml)|\.env\..*')
_NAME_MAX = 255
# The keys of a request that change when the folder of its project is gone.
_OF_FILES = ('files', 'names', 'parents', 'paths', 'personal', 'project', CODE, SPARED)


class Configuration:
    """Methods raise FilesError, and as the engine does.

    :param host_files: workloads.host_files.HostFiles. :param engine: engine.interface.Engine.
    """

    def __init__(self, host_files: Any, engine: Any, written: Written, clock: Clock,
                 of_profiles: Callable[[], list[str]] = list) -> None:
        self.code = Code(host_files, engine, written, clock, of_profiles)
        self._files = host_files
        self._engine = engine
        self._written = written
        # {project: its folder and files}. They remain after "docker compose down".
        self._projects = Record(host_files, 'project-paths')
        # {workload: {path that it mounts from outside its project: {file: the digest that other
        # hosts have}}}. It remains when the workload leaves (watcher/compose/renewed.py).
        self.outside = Record(host_files, 'outside-files')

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

    def create_parents(self, request: dict[str, Any]) -> None:
        """Create the missing folders above the files and the data of a request."""
        self._files.create_folders(request.get('parents', {}))

    def unpack(self, request: dict[str, Any], suffix: str) -> None:
        """Give this host the files of a request. :param suffix: for files that are put aside."""
        files = self._files
        self.create_parents(request)
        if not request['files']:
            return
        spared, may_go = self._spared(request), self._may_go(request)
        # The host that has deployed a replica may never have had a file that it lacks.
        personal, aside = (request.get('personal', ()), suffix) if 'needed' in request else ((), '')
        files.unpack(base64.b64decode(request['files']), personal, aside, spared, may_go)
        for folder, names in request.get('names', {}).items():
            for path, digest in files.noted([folder]).items():
                new = hidden(path, suffix)
                if path[len(folder) + 1:].partition('/')[0] in names or is_below(path, spared):
                    continue
                if may_go(path) and len(os.fsencode(posixpath.basename(new))) <= _NAME_MAX \
                        and not files.network_storage(path) and files.digest(path) == digest:
                    files.rename(path, new)

    def make_way(self, request: dict[str, Any], suffix: str) -> None:
        """An application arrives, and its folder must describe it. Put other files aside."""
        mounted = mount_sources([each['config'] for each in request['containers']])
        for path in self._outdated(request, True) if request['files'] else ():
            # In a linked folder, a file has two paths.
            if self._files.exists(path):
                self.put_aside(path, mounted, suffix)

    def _outdated(self, request: dict[str, Any], is_failover: bool) -> list[str]:
        """The files that people have changed here, and that give way to those of a request: its
        ``.env``, and in a failover all of its folder. Never those of another application.
        """
        configs = [each['config'] for each in request['containers']]
        folder = working_dir([{'Config': each} for each in configs])
        is_all = is_failover and folder and not is_wide(folder)
        found = [path for path in self._files.differing(base64.b64decode(request['files']))
                 if is_settings(path) or is_all and is_below(
                     path, (folder, self._files.locally_real(folder)))]
        kept = (*self._spared(request), *self._used_by_others(configs)) if found else ()
        # The archive may have a link where this host has a folder with data.
        return [path for path in found if self._files.kind(path) != FOLDER
                if not any(overlap(self._located(path), self._located(each)) for each in kept)]

    def checkouts(self, request: dict[str, Any]) -> list[str]:
        """The paths of the large code of a request that may give way in a failover. Never those
        that are of another application, have data, or are mounted or linked.
        """
        files = self._files
        found = [path for path in request.get(CODE, ()) if not files.network_storage(path)
                 if files.exists(path) and files.real(path) == self._located(path)
                 if not (files.is_mount_point(path) or files.storage_below(path))]
        if not found:
            return []
        kept = (*self._used_by_others([each['config'] for each in request['containers']]),
                *(path for path in self._written.by_containers() if files.children(path)),
                *(path for each in self._engine.containers() if each.state in UP
                  for path in each.mounts if is_below(path, found)))
        return [path for path in found if not any(overlap(path, each) for each in kept)]

    def _located(self, path: str) -> str:
        """A path without links in the folders above it."""
        folder, name = posixpath.split(path)
        return posixpath.join(self._files.locally_real(folder), name)

    def put_aside(self, path: str, mounted: Iterable[str], suffix: str) -> None:
        """Give a file a hidden name. Not in a mounted folder, where a server would show it."""
        files, path = self._files, self._located(path)
        folders = [files.locally_real(each) for each in mounted if each.startswith('/')]
        top = min((each for each in folders if is_below(path, (each,)) and not is_wide(each)
                   if not files.is_mount_point(each)), default=path)
        if top != path:
            files.create_empty(hidden(top, suffix), FOLDER)
            files.make_private(hidden(top, suffix))
        files.rename(path, hidden(top, suffix) + path[len(top):])

    def _used_by_others(self, configs: list[dict[str, Any]]) -> set[str]:
        """The paths that other applications mount or are deployed from, also after "down"."""
        project = configs[0]['Labels'].get(LABEL_PROJECT)
        used = {path for name, paths in self._projects.entries().items() if name != project
                for path in paths}
        for other in self._engine.containers():
            if other.labels.get(LABEL_PROJECT) != project:
                named = [{'Config': {'Labels': other.labels}}]
                used.update(other.mounts, [working_dir(named)], needed_files(named))
        folder = working_dir([{'Config': each} for each in configs])
        return inside(folder, used, self._files).union({folder} & used, filter(is_settings, used))

    def _may_go(self, request: dict[str, Any]) -> Callable[[str], bool]:
        """Tells whether a file that a request lacks was deleted by a user of its workload."""
        files, configs = self._files, [each['config'] for each in request['containers']]
        containers = [{'Config': each} for each in configs]
        folder = working_dir(containers)
        if not folder or not files.noted([folder]):
            return bool
        if self._has_lost_compose_file(containers, base64.b64decode(request['files'])):
            # The folder was moved or emptied on the other host. This host may have the last copy.
            return lambda _path: False
        # After a failover, the other host has never had the rest of a large folder.
        data = {each.path for each in data_in(request) if each.kind != VOLUME}
        small, rest = local_project_files(containers, files, data)
        own = _needed(configs)
        foreign = self._used_by_others(configs).difference(own, [folder])
        return lambda path: not is_below(path, foreign) and (
            is_below(path, (*small, *own)) or not is_below(path, rest))

    def _has_lost_compose_file(self, containers: list[dict[str, Any]], archive: bytes) -> bool:
        """Whether an archive lacks a required Compose file that this host had before."""
        files, folder, named = self._files, working_dir(containers), compose_files(containers)
        packed, real = files.packed_digests(archive), files.locally_real(folder)
        default = {posixpath.join(folder, each) for each in COMPOSE_FILES}
        # Archives and records may use the folder's resolved path if it contains a symlink.
        spellings = {path: [path, real + path[len(folder):]] if is_below(path, (folder,))
                     else [path] for path in (*named, *default)}
        there = {path for path, its in spellings.items() if any(each in packed for each in its)}
        known = {path for path, its in spellings.items() if files.noted(its)}
        if any(may_exist(path, files) for path in (default & known).intersection(named) - there):
            # Both files existed on this host, so the packed one is a leftover, not a rename.
            there -= known.difference(named)
        lost = set(lost_compose_files(containers, lambda path: path in there))
        # After a rename, the container labels still have the old file name.
        return bool(lost & known or lost & default and known & default)

    def packed(self, mounts: Mounts, containers: list[dict[str, Any]],
               follows: bool) -> dict[str, Any]:
        """The keys of a request for the files of inspected containers.

        :param follows: whether they follow the workload, and may come back newer. Those of a
            replica reach other hosts only with a deployment.
        """
        paths = mounts.files
        above = parents([*paths, *(each.path for each in mounts.data if each.kind != VOLUME)])
        above = {each for each in above - WIDE if not is_below(each, paths)}
        # Before they are packed, so that a change in between is reported.
        outside = {path: self._files.digests([path, self._files.real(path)])
                   for path in (mounted_outside(containers, paths) if follows else ())}
        if outside:
            with contextlib.suppress(FilesError):  # As below.
                self.outside.put(workload_of(name_of(containers[0]), labels_of(containers[0])),
                                 outside)
        archive = self._files.pack(paths) if paths else b''
        if archive and follows:
            self._files.note(self._files.packed_digests(archive))
        folder = working_dir(containers)
        if folder:
            # A full disk must not cost the failover. The next request tries again.
            with contextlib.suppress(FilesError):
                self._projects.put(labels_of(containers[0]).get(LABEL_PROJECT, ''),
                                   [folder, *needed_files(containers)])
        roots = [folder, *(path for each in containers for path in mounted_paths(each))]
        roots = [each for each in roots if each and not is_wide(each)
                 if each not in mounts.of_the_host and not self._files.network_storage(each)]
        names = {each: self._names(each) for each in above if is_below(each, roots)}
        more = {
            'parents': self._files.permissions(above),
            'names': {path: each for path, each in names.items() if len(each) <= _MOST_NAMES},
            'personal': sorted(path for path, digest in self._files.noted(paths).items()
                               if digest == PERSONAL),
            **(self.code.for_request(mounts, folder) if follows and folder else {})}
        return {'files': base64.b64encode(archive).decode('ascii'),
                **{key: each for key, each in more.items() if each}}

    def _names(self, folder: str) -> list[str]:
        return [posixpath.basename(each) for each in self._files.children(folder)]

    def has_other_names(self, names: Mapping[str, list[str]], mounted: Iterable[str]) -> bool:
        """Whether files for Compose were added or deleted since a request listed its ``names``.

        :param mounted: what the workload mounts. If any of it is lost, the answer is no: another
            host then needs the request as it is.
        """
        files = self._files
        changed = {name for folder, before in names.items()
                   for name in set(before) ^ set(self._names(folder))}
        # The watcher does not see the devices of its host.
        return any(map(_FOR_COMPOSE.fullmatch, changed)) and all(
            may_exist(path, files)
            for path in (*names, *mounted) if path and not is_below(path, ('/dev',)))

    def lacks_only_folder(self, request: dict[str, Any], former: dict[str, Any]) -> bool:
        """Whether a request differs from a former one only because its project's folder is gone."""
        folder = working_dir([{'Config': each['config']} for each in request['containers']])
        # A look at network storage hangs while its server is down.
        is_local = folder and not self._files.network_storage(folder)
        if not is_local or not former['files'] or self._files.kind(folder) != MISSING:
            return False

        inner = (folder, self._files.locally_real(folder))

        def without_folder(found: dict[str, Any]) -> bytes:
            archive, files = base64.b64decode(found['files']), self._files
            packed = [files.packed_digests(archive),
                      files.packed_permissions(archive)] if archive else [{}, {}]
            outside = [{path: each for path, each in its.items() if not is_below(path, inner)}
                       for its in packed]
            return canonical([outside, {key: found[key] for key in found if key not in _OF_FILES}])

        # Compare only the remaining parents: the old request also lists those of the lost folder.
        before = former.get('parents', {})
        return without_folder(request) == without_folder(former) and all(
            before.get(path, each) == each for path, each in request.get('parents', {}).items())

    def differ(self, request: dict[str, Any]) -> bool:
        """Whether the files of this host are not those of a request any more."""
        if not request['files']:
            return False
        return self.has_other_names(request.get('names', {}), ()) or bool(
            self._files.pack(request['paths']) != base64.b64decode(request['files']))

    def share(self, request: dict[str, Any]) -> None:
        """Let a later version replace the files of a request."""
        if request['files']:
            self._files.remember(base64.b64decode(request['files']))

    def conflicts(self, request: dict[str, Any], is_failover: bool) -> dict[str, int]:
        """As HostFiles.conflicts, without the files that would be put aside."""
        if not request['files']:
            return {}
        archive = base64.b64decode(request['files'])
        # The hosts of replicas keep their own settings.
        yielding = filter(is_settings, self._files.differing(archive)) if 'needed' in request else (
            self._outdated(request, is_failover))
        return dict(self._files.conflicts(archive, request.get('needed'),
                                          [*self._spared(request), *yielding]))


def _needed(configs: list[dict[str, Any]]) -> list[str]:
    """The Compose files and the sources of the mounts in the requests of containers."""
    return [*needed_files([{'Config': each} for each in configs]), *mount_sources(configs)]
