# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes of a project that no container mounts, such as those of a service in a profile."""
from collections.abc import Iterator, Sequence

from ..engine.create_request import labels_of
from ..engine.interface import Engine, Inspected
from ..lib.compose_file import ComposeFile, parse
from ..names import LABEL_PROJECT
from .host_files import HostFiles
from .mounts import ANONYMOUS, compose_files
from .placeholders import is_placeholder

_LABEL_VOLUME = 'com.docker.compose.volume'
_REASON = ('no container mounts its volume %s, which would stay behind: mount it in a service that '
           'runs, or remove it')


def reasons(engine: Engine, files: HostFiles, containers: Sequence[Inspected]) -> Iterator[str]:
    """Why a move would leave data behind. Raises as the engine does."""
    project = labels_of(containers[0]).get(LABEL_PROJECT)
    mounted = {mount.get('Name') for each in containers for mount in each.get('Mounts') or ()}
    for name in engine.volume_names(LABEL_PROJECT, project) if project else ():
        if name in mounted or ANONYMOUS.fullmatch(name):
            continue
        volume, folder = engine.volume(name), '%s/volumes/%s/_data' % (engine.about()['root'], name)
        declared = [parse(each.encode())
                    for each in files.texts(compose_files(containers)).values()]
        # What a former version has left is no part of this one.
        is_declared = not declared or any(
            _may_name(each, volume['Labels'].get(_LABEL_VOLUME, name)) for each in declared)
        if is_declared and not is_placeholder(volume) and files.children(folder):
            yield _REASON % name


def _may_name(file: ComposeFile, key: str) -> bool:
    return file.may_have('include', key) or any(each.startswith(key + ':') for each in file.texts)
