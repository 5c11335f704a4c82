# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out what Docker refuses only at the start of a container, without running a program. Pure.

Docker connects the log driver, and the runtime applies limits, sysctls, devices and profiles,
before the runtime looks for the program. A probe is a container with these options whose program
cannot exist. If its start fails for that reason, all earlier steps have worked.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ...engine.create_request import ports_of
from ...workloads.file_versions import is_below
from ...workloads.mounts import mount_sources

# No image can have it, because the kernel's files hide that folder.
NO_PROGRAM = '/proc/ringfleet-probe'
# "Init" must stay off: it would run, and write its error to the application's log collector.
_OPTIONS = ('CapAdd', 'DeviceRequests', 'Devices', 'SecurityOpt', 'Ulimits')
_LOCAL_LOGS = (None, '', 'json-file', 'local', 'none')
# A probe has no network interfaces.
_OF_INTERFACE = re.compile(r'net[./]\w+[./](conf|neigh)[./](?!(all|default|lo)[./])')
_DEFAULT_PORTS = {'fluentd': '24224', 'syslog': '514'}


def probe_of(stand_in: dict[str, Any], workload: Sequence[dict[str, Any]]) -> dict[str, Any] | None:
    """The creation request of a probe. None if no option of the container needs one.

    :param stand_in: see creation.py. :param workload: the requests of all its containers.
    """
    config, host = stand_in['config'], stand_in['config']['HostConfig']
    options = {key: host.get(key) for key in _OPTIONS}
    options['Sysctls'] = {key: value for key, value in (host.get('Sysctls') or {}).items()
                          if not _OF_INTERFACE.match(key)}
    log = host.get('LogConfig') or {}
    if log.get('Type') not in _LOCAL_LOGS and not any(_may_collect(each, log) for each in workload):
        settings = dict(log.get('Config') or {})
        if 'tag' in settings or log['Type'] == 'awslogs':
            # A template may need the labels, and awslogs would create a stream for each probe.
            settings['tag'] = stand_in['name']
        options['LogConfig'] = dict(log, Config=settings)
    if not any(options.values()) and host.get('Runtime') in (None, '', 'runc'):
        return None
    options.update((key, host.get(key)) for key in ('Runtime', 'Tmpfs', 'UsernsMode'))
    return dict(stand_in, config={
        'Image': config['Image'], 'Labels': config['Labels'], 'Env': config.get('Env') or [],
        'Entrypoint': [NO_PROGRAM], 'Healthcheck': {'Test': ['NONE']}, 'User': '0:0',
        'WorkingDir': '/', 'HostConfig': {
            'NetworkMode': 'none', 'Init': False, 'LogConfig': {'Type': 'none', 'Config': {}},
            **{key: value for key, value in options.items() if value}}})


def is_refusal(error: str) -> bool:
    """Whether the real container would fail with the error of its probe.

    A probe has other mounts, and Docker may cancel a start for which nobody waits any more.
    """
    harmless = (NO_PROGRAM, 'error mounting', 'context canceled')
    return bool(error) and not any(each in error for each in harmless)


def _may_collect(request: dict[str, Any], log: dict[str, Any]) -> bool:
    """Whether a container may be the collector of a LogConfig, which then moves with it."""
    host = request['config']['HostConfig']
    if host.get('LogConfig') == log:
        return False
    address = next((value for key, value in (log.get('Config') or {}).items()
                    if key.endswith(('-address', '-url'))), '')
    if address.startswith('unix'):
        sources = mount_sources([request['config']])
        return '/volumes/' in address or bool(is_below(address.partition('://')[2], sources))
    if host.get('NetworkMode') == 'host' or any(
            each.get('IPAMConfig') for each in (request.get('networks') or {}).values()):
        return True
    ports = re.findall(r':(\d+)(?:/|$)', address) or [
        _DEFAULT_PORTS.get(log['Type'], '443' if address.startswith('https') else '80')]
    return any(each.endswith(':%s/tcp' % ports[0]) for each in ports_of(request))
