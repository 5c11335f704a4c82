# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the creation request of an application into that of a copy which can harm nothing: it
mounts only restored folders, has no way in or out, and is hidden from the fleet and from proxies.
Pure.
"""

from __future__ import annotations

import copy
import posixpath
from collections.abc import Callable, Mapping

from ...data.history.manifest import files_in
from ...data.standby.folders import name_of
from ...names import (
    LABEL_CONFIG_HASH,
    LABEL_DEPENDS_ON,
    LABEL_NUMBER,
    LABEL_ONEOFF,
    LABEL_PROJECT,
    LABEL_SERVICE,
)
from ...workloads.data import Data
from ...workloads.pinned import left_out
from ...workloads.relocated import Request, relocated_mounts

# The value of LABEL_CONFIG_HASH, and the label of the volumes, by which the fleet knows a copy.
MARK, LABEL_COPY = 'restored', 'ringfleet.copy'
# Otherwise an internal network still reaches its host, and the ports of the original.
NO_ADDRESS = 'com.docker.network.bridge.inhibit_ipv4'
# Docker before 25.0.5 asks a resolver on its host's loopback address even for an internal network
# (CVE-2024-29018). It asks any other one from inside the container, which has no route to this.
_NO_RESOLVER = '192.0.2.1'
# Applications have 1024 shares and the weight 500. The kernel kills a copy first.
_LAST = {'CpuShares': 128, 'OomScoreAdj': 1000}
_DISK_WEIGHT = 50
# All other options are dropped, so that an option of a newer Docker opens nothing.
_KEPT = ('Memory', 'MemoryReservation', 'MemorySwap', 'CpuPeriod', 'CpuQuota',
         'PidsLimit', 'CapDrop', 'GroupAdd', 'Init', 'ReadonlyRootfs', 'ShmSize',
         'Tmpfs', 'Ulimits', 'Runtime')
# Docker grants these anyway, so they only undo "cap_drop: ALL".
_USUAL_CAPABILITIES = {
    'AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'NET_RAW',
    'NET_BIND_SERVICE', 'SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT'}
_FOR_PROXIES = ('VIRTUAL_HOST', 'LETSENCRYPT_HOST')
_SHARED = 'container:'
_HARMLESS = ('/etc/localtime', '/etc/timezone')


def needs(request: Request) -> list[str]:
    """What an application has and a copy that is cut off lacks."""
    hosts = [each['config']['HostConfig'] for each in request['containers']]
    own = {each['name'] for each in request['containers']}
    found = {
        'network storage': request['shared'] or any(request['host_paths'].values()),
        'devices': any(each.get(key) for each in hosts
                       for key in ('Devices', 'DeviceRequests', 'DeviceCgroupRules')),
        'access to other containers': any(
            each.get('VolumesFrom') or each.get('Links') or set(_shared(each).values()) - own
            for each in hosts),
        'privileges': any(map(_has_privileges, hosts)),
        'the network of its host': any(each.get('NetworkMode') == 'host' for each in hosts),
        'files of its host': left_out(request) or any(
            not storage and path not in _HARMLESS
            for path, storage in request['host_paths'].items())}
    return [text for text, is_needed in found.items() if is_needed]


def names_in(request: Request, name: str) -> dict[str, str]:
    """{container of the application: that of its copy ``name``}."""
    if len(request['containers']) == 1:
        return {request['containers'][0]['name']: name}
    return {each['name']: '%s-%s-%s' % (name, labels[LABEL_SERVICE], labels[LABEL_NUMBER])
            for each in request['containers'] for labels in [_labels(each, name, {})]}


def cut_off(request: Request, name: str, folder: str, images: Mapping[str, Request],
            resolved: Callable[[str], str], files: str = '', weighs_disk: bool = False) -> Request:
    """The creation request of the copy ``name``.

    :param folder: has the restore point. :param images: {name: the engine's inspect}.
    :param resolved: returns a path in that folder without links; '' if it has no such file.
    :param files: has other configuration than the point. :param weighs_disk: the kernel can.
    """
    def source_of(data: Data | None, below: str) -> str:
        top = posixpath.join(folder, name_of(data)) if data else files or files_in(folder)
        return resolved(posixpath.normpath(top + below))

    network, names = name + '_default', names_in(request, name)
    containers, volumes = [], set[str]()

    def new_volume(original: str) -> str:
        volumes.add(found := 'ringfleet-copy.%s.%s' % (name, original))
        return found

    for each in request['containers']:
        config, image = copy.deepcopy(each['config']), images[each['config']['Image']]
        before = config['HostConfig']
        host = {key: before[key] for key in _KEPT if key in before}
        host.update({key: _SHARED + names[other] for key, other in _shared(before).items()
                     if other in names})
        if before.get('NanoCpus'):
            # The same limit, which Docker also accepts on a host with fewer cores.
            host.update(CpuPeriod=100_000, CpuQuota=max(1000, before['NanoCpus'] // 10_000))
        if before.get('IpcMode') == 'shareable':
            host['IpcMode'] = 'shareable'
        has_network = host.setdefault('NetworkMode', network) == network
        host.update(CapAdd=list(filter(_is_usual, before.get('CapAdd') or ())),
                    LogConfig={'Type': 'json-file', 'Config': {}},
                    # With IPv6, it would reach the link-local address of its host.
                    Sysctls={key: value for key, value in (before.get('Sysctls') or {}).items()
                             if not key.startswith('net.ipv6.')},
                    Mounts=list(relocated_mounts(request, each, source_of, new_volume)), **_LAST)
        host.update({'Dns': [_NO_RESOLVER]} if has_network else {})
        host.update({'BlkioWeight': _DISK_WEIGHT} if weighs_disk else {})
        config.pop('MacAddress', None)
        config.update(
            Image=image['Id'], HostConfig=host,
            Labels=_labels(each, name, (image.get('Config') or {}).get('Labels') or {}),
            Env=[one for one in config.get('Env') or ()
                 if one.partition('=')[0] not in _FOR_PROXIES])
        aliases = {each.get('alias', each['name']), *(
            alias for endpoint in (each.get('networks') or {}).values()
            for alias in endpoint.get('Aliases') or ())}
        containers.append({
            'name': names[each['name']], 'config': config, 'copied': each['copied'],
            'networks': {network: {'Aliases': sorted(aliases)}} if has_network else {}})
    return {
        'name': name, 'containers': containers, 'data': [], 'files': '',
        'volumes': [{'Name': each, 'Driver': 'local', 'DriverOpts': {},
                     'Labels': {LABEL_COPY: name}} for each in sorted(volumes)],
        'external_networks': [], 'networks': [{
            'Name': network, 'Driver': 'bridge', 'Internal': True, 'Attachable': False,
            'EnableIPv6': False, 'IPAM': None, 'Options': {NO_ADDRESS: 'true'},
            'Labels': {LABEL_PROJECT: name, 'com.docker.compose.network': 'default'}}]}


def _shared(host: Request) -> dict[str, str]:
    """{option: the container whose namespace it names}."""
    return {key: host[key][len(_SHARED):] for key in ('NetworkMode', 'IpcMode', 'PidMode')
            if str(host.get(key)).startswith(_SHARED)}


def _has_privileges(host: Request) -> bool:
    return any((host.get('Privileged'), host.get('MaskedPaths') == [],
                *(host.get(key) == 'host' for key in ('UsernsMode', 'PidMode', 'IpcMode')),
                *(not _is_usual(each) for each in host.get('CapAdd') or ()),
                *('unconfined' in each for each in host.get('SecurityOpt') or ())))


def _is_usual(capability: str) -> bool:
    return capability.upper().removeprefix('CAP_') in _USUAL_CAPABILITIES


def _labels(container: Request, name: str, of_image: Mapping[str, str]) -> dict[str, str]:
    """Only what "docker compose -p NAME" needs. Those of the image can only be emptied."""
    own = container['config'].get('Labels') or {}
    return {**dict.fromkeys(of_image, ''), 'traefik.enable': 'false', LABEL_PROJECT: name,
            LABEL_SERVICE: own.get(LABEL_SERVICE, container['name']), LABEL_ONEOFF: 'False',
            LABEL_NUMBER: own.get(LABEL_NUMBER, '1'), LABEL_CONFIG_HASH: MARK,
            **{key: own[key] for key in (LABEL_DEPENDS_ON,) if key in own}}
