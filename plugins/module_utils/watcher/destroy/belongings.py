# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what an application has in Docker and in its folder on this host. In doubt, it stays."""

from __future__ import annotations

import base64
import contextlib
import posixpath
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any

from ...cluster.spec_store import Spec
from ...data.holdings import Holdings
from ...engine.interface import Engine, Summary
from ...errors import NoSuchContainer, NoSuchVolume
from ...lib.compose_file import parse
from ...names import (
    LABEL_MOVE,
    LABEL_PROJECT,
    LABEL_TWIN_FOR,
    container_of,
    has_leftover_name,
)
from ...rpc.delivery import OVERRIDE, manifest_in
from ...workloads.aside import all_paths
from ...workloads.data import VOLUME, data_in, written_in
from ...workloads.file_versions import is_below
from ...workloads.host_files import FOLDER, HostFiles
from ...workloads.local_data import LocalData, overlap
from ...workloads.mounts import ANONYMOUS, compose_files, is_wide, working_dir, working_dirs
from ...workloads.placeholders import is_placeholder


@dataclass(frozen=True)
class Item:
    """``what``: for people. It has either ``delete``, or the reason for which it ``stays``."""

    what: str
    delete: Callable[[], object] | None = None
    stays: str = ''
    # Copies and points change all the time, and all of them are meant.
    is_copy: bool = False


@dataclass(frozen=True)
class Known:
    """What the ring has of an application. ``is_home``: it last ran on this host.

    ``instances``: ids of containers that the fleet has adopted. ``folder``: of its last delivery.
    ``absent``: the other applications of this host that have no container now.
    """

    name: str
    spec: Spec | None
    is_home: bool
    instances: Collection[str]
    folder: str
    absent: Mapping[str, Spec]


class Belongings:
    """For one look. Methods raise FilesError, and as the engine does."""

    def __init__(self, known: Known, *, data: LocalData, engine: Engine, holdings: Holdings,
                 records: HostFiles) -> None:
        self._name, self._spec = known.name, known.spec
        self._absent = known.absent
        self._data = data
        self._engine = engine
        self._holdings = holdings
        self._files = records
        everything = engine.containers()
        self._named = [each for each in everything if known.name == (
            each.labels.get(LABEL_PROJECT) or container_of(each.name, each.id))]
        made = [each for each in self._named if each.id in known.instances or (
            LABEL_MOVE in each.labels or has_leftover_name(each.name, each.id))]
        configs = known.spec.configs if known.spec else [{'Labels': each.labels} for each in made]
        self._folders = working_dirs([{'Config': each} for each in configs]) or (
            [known.folder] if known.folder else [])
        # On another host, a person may run a namesake whose data no copy has.
        is_known = bool(made or known.is_home and (known.spec or known.folder))
        self._own = [each for each in self._named if is_known if (
            _folder_of(each) in self._folders if self._folders else (
                LABEL_PROJECT not in each.labels and (known.is_home or each in made)))]
        self._others = [each for each in everything if each not in self._own]
        # The application itself may run there, from another folder.
        self.namesakes = [each.name for each in self._named
                          if known.is_home and known.spec and each not in self._own]
        # Elsewhere, the fleet has put its data aside. What has its names there is somebody's own.
        self._has_data = is_known

    def items(self) -> Iterator[Item]:
        """In the order in which they can be deleted."""
        twins = [each for each in self._engine.helpers()
                 if each.labels.get(LABEL_TWIN_FOR) == self._name]
        for each in (*twins, *self._named):
            if each in self._own or each in twins:
                yield Item('container %s' % each.name, partial(self._remove, each.id))
            else:
                yield Item('container %s' % each.name, stays='it may be another application')
        yield from self._volumes()
        yield from self._networks()
        yield from self._paths()
        for folder in self._folders:
            yield from self._folder(folder)

    def _remove(self, ident: str) -> None:
        with contextlib.suppress(NoSuchContainer):
            if self._engine.inspect(ident)['State'].get('Paused'):
                self._engine.unpause(ident)
            # It may be writing to data that stays.
            self._engine.stop(ident, 10)
            self._engine.remove(ident)

    def container_in(self, paths: Collection[str]) -> str:
        """Why some paths stay for the sake of another container, or ''."""
        return next(('container %s uses it' % each.name for each in self._others for path in paths
                     if self._data.mounts(each, path) or is_below(_folder_of(each), [path])), '')

    def _user_of(self, path: str) -> str:
        """Why a path stays for the sake of another application, or ''."""
        if used := self.container_in([path]):
            return used
        theirs = [(name, each) for name in self._holdings.names()
                  for each in self._holdings.paths(name).values()]
        theirs += [(known['name'], each) for known in self._data.aside.listed().values()
                   for each in all_paths(known).values()]
        theirs += [(name, each) for name, spec in self._absent.items() for each in (
            *spec.request['paths'], *spec.request['host_paths'],
            *(one.path for one in data_in(spec.request) if one.kind != VOLUME))
            if not is_wide(each)]
        return next(('%s has data there' % name for name, each in theirs
                     if name != self._name and overlap(path, each)), '')

    def _volumes(self) -> Iterator[Item]:
        names = set(self._engine.volume_names(LABEL_PROJECT, self._name))
        if self._spec and self._has_data:
            names.update(each.volume for each in data_in(self._spec.request) if each.volume)
        for each in self._own:
            with contextlib.suppress(NoSuchContainer):
                names.update(mount['Name'] for mount in self._engine.inspect(each.id)['Mounts']
                             if mount.get('Name'))
        # After "down", only this names the volumes without a name.
        names.update(found[0] for each in self._holdings.paths(self._name).values()
                     if self._has_data and (found := ANONYMOUS.search(each)))
        for name in sorted(names):
            with contextlib.suppress(NoSuchVolume):
                volume = self._engine.volume(name)
                if not is_placeholder(volume):
                    stays = self._why_volume_stays(volume)
                    yield Item('volume %s' % name, None if stays else partial(
                        self._engine.remove_volume, name), stays)

    def _why_volume_stays(self, volume: Mapping[str, Any]) -> str:
        name, project = volume['Name'], (volume['Labels'] or {}).get(LABEL_PROJECT, '')
        folder = self._data.folder_of(name)
        is_written = self._spec and any(each.volume == name and not each.read_only
                                        for each in data_in(self._spec.request))
        if not self._has_data:
            return 'the fleet did not create it'
        # Docker also deletes what is mounted in a volume's folder.
        if volume['Driver'] != 'local' or volume['DriverOpts'] or self._has_network_storage(
                folder) or self._files.mounted_below(self._files.real(folder)):
            return 'its data is on other storage'
        if self._is_declared_external(volume) or not (
                self._is_project(project) if project else ANONYMOUS.fullmatch(name) or (
                    is_written and not self._folders)):
            return 'it is external'
        return self._user_of(folder)

    def _has_network_storage(self, path: str) -> bool:
        return bool(self._files.network_storage(path) or self._files.storage_below(path))

    def _is_project(self, label: str) -> bool:
        """A single container may have the name of somebody's Compose project."""
        return bool(self._folders) and label == self._name

    def _is_declared_external(self, volume: Mapping[str, Any]) -> bool:
        """People protect a volume in this way after Compose has created and labelled it."""
        names = {volume['Name'], (volume['Labels'] or {}).get('com.docker.compose.volume')}
        return not names.isdisjoint(self._external)

    @cached_property
    def _external(self) -> set[str]:
        """By the stored files, and by those on this host, which may have been edited just now."""
        files, spec = self._files, self._spec
        archives = [base64.b64decode(spec.request['files'])] if spec else []
        named = [{'Config': {'Labels': each.labels}} for each in self._own]
        named += [{'Config': each} for each in (spec.configs if spec else ())]
        present = [path for each in named for path in compose_files([each])
                   if not files.network_storage(path) and files.kind(path)]
        return {name for archive in filter(None, (*archives, files.pack(set(present))))
                for path, each in files.contents(archive).items()
                if path in present or path.endswith(('.yaml', '.yml'))
                for name in parse(each.data).external_volumes}

    def _networks(self) -> Iterator[Item]:
        users = [*self._others, *(each for each in self._engine.helpers()
                                  if each.labels.get(LABEL_TWIN_FOR) != self._name)]
        for name, each in sorted(self._engine.networks().items()):
            if self._has_data and self._is_project(
                    (each.get('Labels') or {}).get(LABEL_PROJECT, '')):
                is_used = any(name in other.networks for other in users)
                yield Item('network %s' % name, None if is_used else partial(
                    self._engine.remove_network, name), 'other containers use it' * is_used)

    def _paths(self) -> Iterator[Item]:
        if self._spec is None:
            return
        request = self._spec.request
        # Moves have copied them to other hosts too.
        yield from (Item(each, stays="it is outside the project's folder, and may have secrets")
                    for each in request.get('paths', ()) if not is_below(each, self._folders)
                    if not self._files.network_storage(each) and self._files.kind(each))
        if not self._has_data:
            return
        yield from (Item(each, stays='it is network storage') for each in request['shared'])
        for path in written_in(request):
            if self._files.kind(path) and not self._data.placeholders.is_file(path):
                stays = self._why_path_stays(path)
                yield Item('data in %s' % path, None if stays else partial(
                    self._delete_data, path), stays)

    def _delete_data(self, path: str) -> None:
        self._files.delete(path)
        self._data.written.forget(path)

    def _why_path_stays(self, path: str) -> str:
        files = self._files
        if self._has_network_storage(path):
            return 'it has network storage'
        if not any(not is_wide(each) and path.startswith(each + '/') and (
                files.real(path) == files.real(each) + path[len(each):]) for each in self._folders):
            return "it is not below the project's folder"
        for volume in self._spec.request['volumes'] if self._spec else ():
            if (device := (volume['DriverOpts'] or {}).get('device')) and overlap(path, device):
                return 'volume %s has its data there' % volume['Name']
        return 'a disk is mounted there' if files.mounted_below(path) else self._user_of(path)

    def _folder(self, folder: str) -> Iterator[Item]:
        files, override = self._files, posixpath.join(folder, OVERRIDE)
        if files.network_storage(folder) or files.kind(folder) != FOLDER:
            return
        if not files.kind(override):
            yield Item('folder %s' % folder, stays='it has your own files, and maybe secrets')
            return
        if stays := next(('container %s uses it' % each.name for each in self._others
                          if _folder_of(each) == folder), ''):
            yield Item('folder %s' % folder, stays=stays)
            return
        stored = files.contents(files.pack([override])).get(override)
        manifest = manifest_in(stored.data.decode('utf-8', 'replace') if stored else 'unreadable')
        if manifest.name != self._name:
            yield Item('folder %s' % folder, stays='it has the files of %s' % manifest.name)
            return
        sent = {posixpath.join(folder, path): each for path, each in manifest.files.items()}
        # Deepest first. No other folder is touched: an empty one may be part of a database.
        parents = sorted({folder, *(posixpath.join(folder, *path.split('/')[:depth])
                                    for path in manifest.files
                                    for depth in range(1, path.count('/') + 1))}, reverse=True)
        paths = [*sent, *(each for parent in parents for each in files.put_aside_in(parent))]
        reasons = {path: self._why_path_stays(path) for path in paths if files.kind(path)}
        data = written_in(self._spec.request) if self._spec and self._has_data else ()
        doomed = [each for each in data if not self._why_path_stays(each)]
        # A delivered file may be the seed of a database.
        reasons.update({path: 'it may have changed since its delivery' for path in sent
                        if reasons.get(path) == '' and not is_below(path, doomed)
                        if files.digest(path) not in ('', sent[path])})
        yield from (Item(path, stays=why) for path, why in reasons.items() if why)
        yield Item('delivered files in %s, also those that were put aside' % folder, partial(
            self._delete_delivered, [*(path for path in reasons if not reasons[path]), override],
            parents))

    def _delete_delivered(self, paths: Sequence[str], parents: Sequence[str]) -> None:
        files = self._files
        for path in paths:
            files.delete(path)
        files.note({}, paths)
        for each in parents:
            is_plain = files.real(each) == posixpath.join(files.real(posixpath.dirname(each)),
                                                          posixpath.basename(each))
            is_empty = files.kind(each) == FOLDER and not (
                files.children(each) or files.put_aside_in(each))
            if is_plain and is_empty and not (files.mounted_below(each) or self._user_of(each)):
                files.delete(each)


def _folder_of(container: Summary) -> str:
    return str(working_dir([{'Config': {'Labels': container.labels}}]))
