# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a service of Compose's resolved model into a creation request. Pure.

The present request with another image would not do: it has the variables and the command of the
old image. Only what cut_off.py keeps or reports is translated.
"""

from __future__ import annotations

import base64
import io
import posixpath
import tarfile
from collections.abc import Iterator, Mapping
from typing import Any

from ...names import LABEL_DEPENDS_ON, LABEL_NUMBER, LABEL_PROJECT, LABEL_SERVICE
from ...rpc.trial import Proposal
from ..policy import seconds_of

Options = Mapping[str, Any]
_CONFIG = {'command': 'Cmd', 'entrypoint': 'Entrypoint', 'user': 'User', 'hostname': 'Hostname',
           'domainname': 'Domainname', 'working_dir': 'WorkingDir', 'tty': 'Tty',
           'stdin_open': 'OpenStdin', 'stop_signal': 'StopSignal'}
_HOST = {'cap_add': 'CapAdd', 'cap_drop': 'CapDrop', 'group_add': 'GroupAdd', 'init': 'Init',
         'read_only': 'ReadonlyRootfs', 'sysctls': 'Sysctls', 'runtime': 'Runtime',
         'privileged': 'Privileged', 'security_opt': 'SecurityOpt', 'userns_mode': 'UsernsMode',
         'devices': 'Devices', 'gpus': 'DeviceRequests', 'volumes_from': 'VolumesFrom'}
_NUMBERS = {'mem_limit': 'Memory', 'mem_reservation': 'MemoryReservation', 'shm_size': 'ShmSize',
            'memswap_limit': 'MemorySwap', 'cpu_period': 'CpuPeriod', 'cpu_quota': 'CpuQuota',
            'pids_limit': 'PidsLimit'}
_NAMESPACES = {'network_mode': 'NetworkMode', 'ipc': 'IpcMode', 'pid': 'PidMode'}
_PERIODS = {'interval': 'Interval', 'timeout': 'Timeout', 'start_period': 'StartPeriod',
            'start_interval': 'StartInterval'}
_SERVICE = 'service:'


def described(proposal: Proposal, service: str, number: int,
              first: Mapping[str, str]) -> dict[str, Any]:
    """``config``, ``networks`` and ``copied`` of a container, as in Workloads.request.

    :param first: {service: the name of its first container}.
    """
    model = proposal.model
    own = model['services'][service]
    config = {key: own[option] for option, key in _CONFIG.items() if own.get(option) is not None}
    config.update(
        Image=proposal.images[service], HostConfig=_host_config(model, own, first),
        Env=[name if value is None else '%s=%s' % (name, value)
             for name, value in sorted(own.get('environment', {}).items())],
        ExposedPorts={port: {} for port in _exposed(own)},
        Labels={**own.get('labels', {}), LABEL_PROJECT: model['name'], LABEL_SERVICE: service,
                LABEL_NUMBER: str(number), LABEL_DEPENDS_ON: ','.join(
                    '%s:%s:false' % (name, each.get('condition', 'service_started'))
                    for name, each in sorted(own.get('depends_on', {}).items()))})
    if check := own.get('healthcheck'):
        config['Healthcheck'] = {
            'Test': ['NONE'] if check.get('disable') else check.get('test'),
            'Retries': check.get('retries', 0),
            **{key: round(seconds_of(check[each]) * 1e9)
               for each, key in _PERIODS.items() if each in check}}
    if 'stop_grace_period' in own:
        config['StopTimeout'] = int(seconds_of(own['stop_grace_period']))
    aliases = [service, *(link.partition(':')[2] for each in model['services'].values()
                          for link in each.get('links', ()) if link.startswith(service + ':'))]
    return {'config': config, 'copied': _copied(proposal, own), 'networks': {
        model['networks'][key]['name']: {'Aliases': [*aliases, *(each or {}).get('aliases', ())]}
        for key, each in own.get('networks', {}).items()}}


def restarts_with(own: Options) -> set[str]:
    """The services whose new containers make Compose restart or replace a service."""
    return {*(name for name, each in own.get('depends_on', {}).items() if each.get('restart')),
            *(each.partition(':')[0] for each in own.get('volumes_from', ())),
            *(own[key].removeprefix(_SERVICE) for key in _NAMESPACES
              if own.get(key, '').startswith(_SERVICE))}


def _host_config(model: Options, own: Options, first: Mapping[str, str]) -> dict[str, Any]:
    resources = own.get('deploy', {}).get('resources', {})
    limits, reserved = resources.get('limits', {}), resources.get('reservations', {})
    numbers = {**own, **{key: value for key, value in (
        ('mem_limit', limits.get('memory')), ('pids_limit', limits.get('pids')),
        ('cpus', limits.get('cpus')), ('mem_reservation', reserved.get('memory'))) if value}}
    host = {key: own[option] for option, key in _HOST.items() if own.get(option)}
    host.update({key: int(numbers[each]) for each, key in _NUMBERS.items() if numbers.get(each)})
    for option, key in _NAMESPACES.items():
        if mode := own.get(option):
            other = mode.removeprefix(_SERVICE)
            host[key] = mode if other == mode else 'container:' + first.get(other, other)
    if reserved.get('devices'):
        host['DeviceRequests'] = reserved['devices']
    return {
        **host, 'NanoCpus': round(float(numbers.get('cpus', 0)) * 1e9),
        'Tmpfs': dict(each.partition(':')[::2] for each in own.get('tmpfs', ())),
        'Ulimits': [{'Name': name, **{key.title(): each.get(key, 0) if isinstance(each, dict)
                                      else each for key in ('soft', 'hard')}}
                    for name, each in sorted(own.get('ulimits', {}).items())],
        'RestartPolicy': {'Name': own.get('restart', 'no').partition(':')[0]},
        'Mounts': list(_mounts(model, own))}


def _exposed(own: Options) -> Iterator[str]:
    yield from ('%s/%s' % (each['target'], each.get('protocol', 'tcp'))
                for each in own.get('ports', ()))
    for each in own.get('expose', ()):
        numbers, _slash, protocol = str(each).partition('/')
        low, _dash, high = numbers.partition('-')
        for port in range(int(low), int(high or low) + 1):
            yield '%d/%s' % (port, protocol or 'tcp')


def _mounts(model: Options, own: Options) -> Iterator[dict[str, Any]]:
    for each in own.get('volumes', ()):
        mount = {'Type': each['type'], 'Target': each['target'],
                 'ReadOnly': bool(each.get('read_only'))}
        if each['type'] == 'tmpfs':
            options = each.get('tmpfs', {})
            mount['TmpfsOptions'] = {'SizeBytes': int(options['size'])} if 'size' in options else {}
            mount['TmpfsOptions'].update({'Mode': _mode(options)} if 'mode' in options else {})
        elif each['type'] == 'volume' and each.get('source'):
            mount.update(Source=model['volumes'][each['source']]['name'],
                         VolumeOptions={'Subpath': each.get('volume', {}).get('subpath', '')})
        else:
            mount['Source'] = each.get('source', '')
        yield mount
    for target, _use, source in _configs(model, own):
        if source.get('file'):
            yield {'Type': 'bind', 'Source': source['file'], 'Target': target, 'ReadOnly': True}


def _configs(model: Options, own: Options) -> Iterator[tuple[str, Options, Options]]:
    """(its path in the container, its use, its definition) of each secret and config."""
    for kind, folder in (('configs', '/'), ('secrets', '/run/secrets')):
        for each in own.get(kind, ()):
            yield (posixpath.join(folder, each.get('target') or each['source']), each,
                   model[kind][each['source']])


def _copied(proposal: Proposal, own: Options) -> str:
    found = io.BytesIO()
    wanted = [each for each in _configs(proposal.model, own) if not each[2].get('file')]
    with tarfile.open(fileobj=found, mode='w') as archive:
        for target, use, source in wanted:
            text = proposal.values.get(source.get('environment', ''), source.get('content', ''))
            member = tarfile.TarInfo(target.lstrip('/'))
            member.size, member.mode = len(text.encode()), _mode(use)
            member.uid, member.gid = int(use.get('uid') or 0), int(use.get('gid') or 0)
            archive.addfile(member, io.BytesIO(text.encode()))
    return base64.b64encode(found.getvalue()).decode('ascii') if wanted else ''


def _mode(options: Options) -> int:
    """Newer versions of Compose print it as an octal text."""
    mode = options.get('mode', 0o444)
    return int(mode, 8) if isinstance(mode, str) else int(mode)
