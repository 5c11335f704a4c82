# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns services into a Compose project of their twins. Pure.

Compose creates them like the real containers, with secrets, configs and hooks. They join the
project's networks, but no name, port or label leads a client to them.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ...names import LABEL_EXCLUSIVE, LABEL_HELPER, LABEL_TWIN_FOR, TWIN
from ...notation import unquoted
from ...rpc.deployment import LABEL_DEPLOYMENT, LABEL_TWIN_OF
from .docker import Config
from .images import image_of

_LEFT_OUT = ('build', 'container_name', 'depends_on', 'develop', 'env_file', 'label_file', 'links',
             'hostname', 'mac_address', 'ports', 'profiles', 'restart')
# With these, a twin would share something with another container, or repeat a migration.
_SINGLE = ('devices', 'models', 'network_mode', 'pre_start', 'volumes_from')
# nginx-proxy and its companion find containers by these variables.
_ROUTING = ('VIRTUAL_HOST', 'VIRTUAL_HOST_MULTIPORTS', 'LETSENCRYPT_HOST', 'ACME_HOST')
_HIDDEN = {'traefik.enable': 'false', 'com.centurylinklabs.watchtower.enable': 'false'}


def obstacle(whole: Config, name: str, image_volumes: Collection[str]) -> str:
    """Service.obstacle. :param image_volumes: the paths of the volumes that its image declares."""
    service = whole['services'][name]
    exclusive = {unquoted(each.get('labels', {}).get(LABEL_EXCLUSIVE, 'false')).lower()
                 for each in whole['services'].values()}
    if exclusive - {'', 'false', 'no', 'n', '0', 'off'}:
        return 'the application has the label %s' % LABEL_EXCLUSIVE
    is_writable = {path.rstrip('/'): True for path in image_volumes}
    is_writable.update({each.partition(':')[0]: False for each in service.get('tmpfs', ())})
    # The watcher decides about named volumes and folders.
    is_writable.update({each['target'].rstrip('/'): each['type'] == 'volume' and not (
        each.get('source') or each.get('read_only')) for each in service.get('volumes', ())})
    if paths := [path for path in is_writable if is_writable[path]]:
        return 'it can write to %s, a volume without a name' % min(paths)
    for key in (*_SINGLE, 'ipc', 'pid'):
        if service.get(key) and (key in _SINGLE or service[key].startswith('service:')):
            return 'it has the key %s' % key
    return ''


def resources_of(whole: Config, name: str) -> dict[str, dict[str, str]]:
    """{"networks" and "volumes": {key in the Compose file: Docker's name}} that a service uses."""
    service = whole['services'][name]
    keys = {'networks': list(service.get('networks', ())),
            'volumes': [each['source'] for each in service.get('volumes', ())
                        if each['type'] == 'volume' and each.get('source')]}
    return {kind: {key: whole[kind][key]['name'] for key in used} for kind, used in keys.items()}


def mounts_of(whole: Config, name: str) -> dict[str, bool]:
    """Service.mounts."""
    found: dict[str, bool] = {}
    for each in whole['services'][name].get('volumes', ()):
        if each['type'] in ('bind', 'volume') and (source := each.get('source')):
            if each['type'] == 'volume':
                source = whole['volumes'][source]['name']
            # Compose writes a dollar sign twice.
            source = source.replace('$$', '$')
            found[source] = found.get(source, False) or not each.get('read_only')
    return found


def variables_of(whole: Config, name: str) -> list[str]:
    """The variables from which a service gets secrets or configs."""
    return [variable for kind in ('configs', 'secrets')
            for each in whole['services'][name].get(kind, ())
            if (variable := whole[kind][each['source']].get('environment'))]


def project(whole: Config, names: Collection[str], deployment: str,
            containers: dict[str, str]) -> Config:
    """The Config of the twins. :param deployment: its id. :param containers: {name: service}."""
    found: dict[str, Any] = {
        'name': 'ringfleet-twin-%s' % deployment[-8:].lower(), 'services': {}, 'networks': {},
        'volumes': {}, **{kind: whole[kind] for kind in ('configs', 'secrets') if kind in whole}}
    for name in names:
        # The name of a service is an alias on its networks.
        found['services']['%s-%s-twin' % (whole['name'], name)] = _twin(
            whole, name, deployment, containers)
        for kind, used in resources_of(whole, name).items():
            found[kind].update({key: {'name': used[key], 'external': True} for key in used})
    return found


def _twin(whole: Config, name: str, deployment: str, containers: dict[str, str]) -> Config:
    service = whole['services'][name]
    links = ['%s:%s' % (container, link.rpartition(':')[2]) for link in service.get('links', ())
             for container, owner in containers.items() if owner == link.partition(':')[0]]
    return {
        **_without(service, _LEFT_OUT),
        'image': image_of(whole, name),
        'pull_policy': 'never',
        'deploy': _without(service.get('deploy'), ('restart_policy',)),
        'environment': _without(service.get('environment'), _ROUTING),
        # Compose leaves out a limit of 0, and then refuses what it has printed.
        'ulimits': {key: {'soft': 0, 'hard': 0, **each} if isinstance(each, dict) else each
                    for key, each in service.get('ulimits', {}).items()},
        'external_links': [*service.get('external_links', ()), *links],
        'labels': {**_HIDDEN, LABEL_HELPER: TWIN, LABEL_DEPLOYMENT: deployment,
                   LABEL_TWIN_FOR: whole['name'], LABEL_TWIN_OF: name},
        'networks': {key: _without(each, ('aliases', 'ipv4_address', 'ipv6_address',
                                          'link_local_ips', 'mac_address'))
                     for key, each in service.get('networks', {}).items()},
    }


def _without(values: Config | None, keys: Collection[str]) -> dict[str, Any]:
    return {key: value for key, value in (values or {}).items() if key not in keys}
