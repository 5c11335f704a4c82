# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a move copies: the data of a workload (its volumes, and the folders and files of its host that its containers write to), and the writable layer
and the log of each container. Pure.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from ..engine.create_request import name_of
from ..engine.labels import wanted_mode
from ..errors import EngineError
from ..from_dict import FromDict
from ..model import START_FIRST, STOP_FIRST
from ..names import LABEL_STANDBY

VOLUME = 'volume'
# Docker keeps these two with the container.
LAYER, LOG = 'writable layer', 'log'
# Those of Docker's own image store and of containerd's. Both use overlayfs, so a layer can be copied from one to the other.
_LAYER_DRIVERS = ('overlay2', 'overlayfs')


@dataclass(frozen=True)
class Data(FromDict):
    """A piece of data. ``kind``: VOLUME, LAYER or LOG of ``container``, or FOLDER or FILE of host_files.

    ``path``: that on the host, or where ``container`` mounts the volume. The volume of a profile may have neither.
    ``volume``: name of the volume, '' if it is anonymous. Docker gives an anonymous volume another name on each host. ``read_only``: whether containers only
    read it. Then it may belong to others, and the original stays where it is.
    """
    kind: str
    path: str
    container: str = ''
    volume: str = ''
    read_only: bool = False

    def __str__(self):
        if self.kind != VOLUME:
            return '%s %s' % (self.kind, self.path)
        return 'volume %s' % (self.volume or 'at %s in container %s' % (self.path, self.container))

    @property
    def is_unmounted(self):
        """Whether it is a volume without a container (workloads/unmounted.py)."""
        return self.kind == VOLUME and not self.container

    def on_host(self, containers):
        """The path on the host of these inspected containers; '' for a writable layer or log that is not a plain folder or file there.

        :raises EngineError: the volume is not mounted there.
        """
        if self.is_unmounted:
            return '%s/volumes/%s/_data' % (containers[0]['DockerRootDir'], self.volume)
        if not self.container:
            return self.path
        for each in containers:
            if name_of(each) == self.container and self.kind in (LAYER, LOG):
                return layer_of(each) if self.kind == LAYER else _log_of(each)
            for mount in each.get('Mounts') or () if name_of(each) == self.container else ():
                if mount.get('Destination') == self.path and mount.get('Source'):
                    return mount['Source']
        raise EngineError('Container %s does not mount a volume at %s' % (self.container, self.path))


def data_in(request):
    """The Data that a stored creation request names."""
    return tuple(Data.from_dict(each) for each in request['data'])


def written_paths(data, inner):
    """The paths of the host to which containers write. :param data: all Data. :param inner: as in workloads.mounts.Mounts."""
    return [path for each in data if each.kind != VOLUME and not each.read_only for path in inner.get(each.path, [each.path])]


def written_in(request):
    """The same for a stored creation request."""
    return written_paths(data_in(request), request.get('inner', {}))


def as_written(request, present):
    """The Data of a former request. A read-only folder is none if containers write inside it now: the request may not say that they did."""
    return tuple(replace(each, read_only=False) if each.path in present.get('inner', ()) and each.kind != VOLUME else each for each in data_in(request))


def with_unmounted(request, other):
    """A request that also has the volumes without a container of another one."""
    names = {each.volume for each in data_in(other) if each.is_unmounted} - {each['Name'] for each in request['volumes']}
    return dict(request, data=[*request['data'], *(each.to_dict() for each in data_in(other) if each.volume in names)],
                volumes=[*request['volumes'], *(each for each in other['volumes'] if each['Name'] in names)])


def project_in(request):
    """The Data in a project folder that is too large for configuration. A move copies it at its end. Its numbers follow those of ``moved_with``."""
    return tuple(Data.from_dict(each) for each in request.get('project', ()))


def moved_with(request):
    """All Data that a move copies. The numbers that source and target use are the positions in this tuple."""
    return data_in(request) + tuple(Data(kind, '', each['name']) for each in request['containers'] for kind in (LAYER, LOG))


def bound_to_host(request, exclusive):
    """Why a workload cannot start elsewhere while its host is down; () if it can. :param request: its stored creation request."""
    data = ', '.join(str(each) for each in data_in(request))
    has_copies = data and any(LABEL_STANDBY in (each['config'].get('Labels') or {}) for each in request['containers'])
    found = ['only its host has %s%s' % (data, '' if has_copies else ': the label ringfleet.standby=15m keeps copies on other hosts')] if data else []
    if request['shared'] and not exclusive:
        found.append('its host may still write to %s: the label ringfleet.exclusive=true allows a failover' % ', '.join(request['shared']))
    return tuple(found)


def mode_of(labels, data):
    """How a workload with these labels moves. With data it always stops first, because two running copies would disturb each other.

    :param data: its data and the network storage to which it writes.
    """
    mode = wanted_mode(labels)
    return STOP_FIRST if data else mode


def loses_layer(inspected, mode):
    """Whether a move loses the writable layer of a container. Start-first moves never copy it, and some engines do not expose its path."""
    return mode == START_FIRST or not layer_of(inspected)


def layer_of(inspected):
    """The folder with the writable layer of a container, or '' if the engine does not store it as one."""
    driver = inspected.get('GraphDriver') or {}
    return (driver.get('Data') or {}).get('UpperDir', '') if driver.get('Name') in _LAYER_DRIVERS else ''


def _log_of(inspected):
    """The log file of a container, or ''."""
    return inspected.get('LogPath', '') if inspected['HostConfig'].get('LogConfig', {}).get('Type') == 'json-file' else ''
