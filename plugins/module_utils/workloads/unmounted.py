# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes of a project that no container mounts.

Those of the services in its profiles are data like any other. Only Compose knows them, and it is
slow, so this host has their names in a record. Any other keeps the project from moving.
"""
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress

from ..engine.create_request import labels_of
from ..engine.interface import Engine, Inspected
from ..errors import FilesError, NoSuchVolume
from ..lib.compose_file import ComposeFile, parse
from ..lib.files.record import Record
from ..names import LABEL_PROJECT, is_one_off
from .host_files import HostFiles
from .mounts import ANONYMOUS, compose_files, real_path
from .placeholders import is_placeholder

_LABEL_VOLUME = 'com.docker.compose.volume'
_REASON = ('no container mounts its volume %s, which would stay behind: mount it in a service that '
           'runs, or remove it')
Declared = Callable[[Sequence[Inspected]], Mapping[str, bool]]


class Unmounted:
    """Methods raise FilesError, and as the engine does.

    :param declared: as deploy.supervision.compose_config.PolicyReader.profile_volumes.
    """

    def __init__(self, engine: Engine, files: HostFiles, declared: Declared) -> None:
        self._engine = engine
        self._files = files
        self._declared = declared
        # {project: as ``declared`` returns it}
        self._record = Record(files, 'profile-volumes')

    def ask_compose(self, containers: Sequence[Inspected], is_replica: bool = False) -> None:
        """Record the volumes of the profiles of a project. Without an answer, the record stays."""
        project = labels_of(containers[0]).get(LABEL_PROJECT, '')
        # ``reasons`` reports a volume that the record lacks.
        with suppress(FilesError):
            # Replicas have no data.
            found = self._declared(containers) if project and not is_replica else {}
            if found != self._known(project):
                self._record.put(project, found)

    def arrive(self, project: str, names: Sequence[str]) -> None:
        """A creation request has these volumes. This host may have no Compose."""
        if names:
            self._record.put(project, {**self._known(project), **dict.fromkeys(names, True)})

    def data(self, labels: Mapping[str, str]) -> list[str]:
        """The volumes of the profiles of a container's project that have data, mounted or not."""
        project = '' if is_one_off(labels) else labels.get(LABEL_PROJECT, '')
        return [name for name, is_data in sorted(self._known(project).items())
                if is_data and self._has_data(name, project)]

    def paths(self) -> list[str]:
        """The paths of this host to which services in profiles may write."""
        return [name for each in self._record.entries().values() for name in each if name[0] == '/']

    def reasons(self, containers: Sequence[Inspected]) -> Iterator[str]:
        """Why a move would leave data behind."""
        project = labels_of(containers[0]).get(LABEL_PROJECT)
        mounted = {mount.get('Name') for each in containers for mount in each.get('Mounts') or ()}
        known, carried = self._known(project or ''), self.data(labels_of(containers[0]))
        for name in self.names(project) if project else ():
            if name in mounted or ANONYMOUS.fullmatch(name) or name in carried or not known.get(
                    name, True):
                continue
            volume = self._engine.volume(name)
            declared = [parse(each.encode())
                        for each in self._files.texts(compose_files(containers)).values()]
            # What a former version has left is no part of this one.
            is_declared = name in known or not declared or any(
                _may_name(each, volume['Labels'].get(_LABEL_VOLUME, name)) for each in declared)
            if is_declared and not is_placeholder(volume) and self._files.children(
                    real_path(self._folder(name), self._files, self._engine)):
                yield _REASON % name

    def names(self, project: str) -> list[str]:
        """The volumes of a project, and those of its profiles that a person has created."""
        found = set(self._engine.volume_names(LABEL_PROJECT, project))
        for name in (name for name, is_data in self._known(project).items() if is_data):
            with suppress(NoSuchVolume):
                found.update(() if LABEL_PROJECT in self._engine.volume(name)['Labels'] else [name])
        return sorted(found)

    def _known(self, project: str) -> dict[str, bool]:
        return dict(self._record.entries().get(project, {}))

    def _folder(self, name: str) -> str:
        return '%s/volumes/%s/_data' % (self._engine.about()['root'], name)

    def _has_data(self, name: str, project: str) -> bool:
        try:
            volume = self._engine.volume(name)
        except NoSuchVolume:
            return False
        # With other variables than root has, a name may be that of another project's volume.
        is_own = volume['Labels'].get(LABEL_PROJECT) == project
        return is_own and volume['Driver'] == 'local' and not volume['DriverOpts'] and bool(
            self._files.children(self._folder(name)))


def _may_name(file: ComposeFile, key: str) -> bool:
    return file.may_have('include', key) or any(each.startswith(key + ':') for each in file.texts)
