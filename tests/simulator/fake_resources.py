# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The networks and volumes of the fake engine. The content of a volume is in the files of the simulated host."""
from __future__ import annotations

import copy
import hashlib
from datetime import datetime, timezone

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, NoSuchVolume
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP


def id_of(text):
    """The id of an object of the engine."""
    return hashlib.sha256(text.encode()).hexdigest()


def time_of(clock):
    """The present time as the engine writes it."""
    return datetime.fromtimestamp(clock.wall() / 1000, timezone.utc).isoformat()


# No simulated host has this folder, so Docker cannot mount anything in it.
MISSING_FOLDER = '/var/lib/ringfleet/moved/'


class FakeResources:
    """``nets`` and ``volumes``: {name: request}. ``boxes``: the containers of the engine. ``host``: the name of its host."""

    host = ''
    # Paths of this host that are files, although images have a folder where they are mounted.
    files = ()

    def __init__(self):
        super().__init__()
        self.nets = {'bridge': {'Name': 'bridge', 'Driver': 'bridge'}}
        self.volumes = {}
        self.boxes = {}
        # {(id of a container, network): the last part of its address}
        self.addresses = {}
        self.on_volume_removed = lambda name: None

    def mounts_of(self, ident, config, host_config):
        """The mounts of a new container. Creates its volumes, as Docker does."""
        found, read_only = [], set()
        for each in host_config.get('Binds') or ():
            source, destination, *options = each.split(':')
            found.append((source, destination))
            read_only.update([destination] if 'ro' in options else ())
        for each in host_config.get('Mounts') or ():
            if each['Type'] in ('bind', 'volume'):
                found.append((each.get('Source') or id_of(ident + each['Target']), each['Target']))
                read_only.update([each['Target']] if each.get('ReadOnly') else ())
        anonymous = set(config.get('Volumes') or ()) - {each[1] for each in found}
        anonymous = {path for path in anonymous if path.rstrip('/') not in (host_config.get('Tmpfs') or ())}
        found.extend((id_of(ident + path), path) for path in sorted(anonymous))
        for source, _destination in found:
            if not source.startswith('/'):
                self.volumes.setdefault(source, {'Name': source, 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}})
        return [{'Type': 'bind', 'Source': source, 'Destination': path, 'RW': path not in read_only} if source.startswith('/') else
                {'Type': 'volume', 'Name': source, 'Source': '/var/lib/docker/volumes/%s/_data' % source, 'Destination': path, 'Driver': 'local',
                 'RW': path not in read_only}
                for source, path in found]

    def unmountable(self, box):
        """Why Docker cannot mount the volumes of a container, or ''."""
        for mount in box['Mounts']:
            if mount['Source'] in self.files:
                return 'error mounting "%s" to rootfs at "%s": not a directory' % (mount['Source'], mount['Destination'])
            device = self.volumes.get(mount.get('Name'), {'DriverOpts': {}})['DriverOpts'].get('device', '')
            if device.startswith(MISSING_FOLDER):
                return "error while mounting volume '%s': failed to mount local volume: mount %s:%s, flags: 0x1000: no such file or directory" % (
                    mount['Source'], device, mount['Source'])
        return ''

    def networks(self):
        return {name: dict(copy.deepcopy(each), Id=id_of('network %s %s' % (self.host, name))) for name, each in self.nets.items()}

    def address(self, ident, network):
        """The address of a container on a network, '' if it does not run. Like Docker, gives out the lowest free one, but only when somebody asks."""
        used = self._used_addresses(network)
        if self.boxes[ident]['State']['Status'] not in UP:
            return ''
        number = self._fixed_addresses(ident).get(network) or next(each for each in range(2, 255) if each not in used)
        return '172.18.0.%d' % self.addresses.setdefault((ident, network), number)

    def _used_addresses(self, network):
        self.addresses = {key: number for key, number in self.addresses.items()
                          if key[0] in self.boxes and self.boxes[key[0]]['State']['Status'] in UP}
        return {number for (_ident, name), number in self.addresses.items() if name == network}

    def _fixed_addresses(self, ident):
        """{network: the last part of the address that its user has chosen for a container}."""
        attached = self.boxes[ident]['NetworkSettings']['Networks']
        chosen = {name: ((each or {}).get('IPAMConfig') or {}).get('IPv4Address') for name, each in attached.items()}
        return {name: int(address.rpartition('.')[2]) for name, address in chosen.items() if address}

    def take_addresses(self, ident):
        """Give a container that starts the addresses that its user has chosen. :raises EngineError: another container has one of them."""
        wanted = self._fixed_addresses(ident)
        if any(number in self._used_addresses(network) for network, number in wanted.items()):
            raise EngineError('Docker refused: Address already in use')
        self.addresses.update({(ident, network): number for network, number in wanted.items()})

    def create_network(self, request):
        self.nets[request['Name']] = copy.deepcopy(request)

    def remove_network(self, name):
        self.nets.pop(name, None)

    def volume_names(self, key, value):
        return sorted(name for name, each in self.volumes.items() if each['Labels'].get(key) == value)

    def volume(self, name):
        if name not in self.volumes:
            raise NoSuchVolume('get %s: no such volume' % name)
        return dict(self.volumes[name])

    def create_volume(self, request):
        self.volumes.setdefault(request['Name'], dict(request))

    def remove_volume(self, name):
        if any(mount.get('Name') == name for box in self.boxes.values() for mount in box['Mounts']):
            raise EngineError('Docker refused: remove %s: volume is in use' % name)
        if self.volumes.pop(name, None):
            self.on_volume_removed(name)
