# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out what Docker refuses only at the start of a container, without running a program. Pure.

The runtime applies limits, sysctls, devices and profiles before it looks for the program. A probe
is a container with these options whose program cannot exist. If its start fails for that reason,
all earlier steps have worked. For log drivers, see collectors.py.
"""

from __future__ import annotations

import re
from typing import Any

# No image can have it, because the kernel's files hide that folder.
NO_PROGRAM = '/proc/ringfleet-probe'
# "Init" must stay off: it would run, so that the start would succeed.
_OPTIONS = ('CapAdd', 'DeviceRequests', 'Devices', 'SecurityOpt', 'Ulimits')
# A probe has no network interfaces.
_OF_INTERFACE = re.compile(r'net[./]\w+[./](conf|neigh)[./](?!(all|default|lo)[./])')


def probe_of(stand_in: dict[str, Any], name: str) -> dict[str, Any] | None:
    """The creation request of a probe. None if no option of the container needs one.

    :param stand_in: see creation.py. :param name: of the probe.
    """
    config, host = stand_in['config'], stand_in['config']['HostConfig']
    options = {key: host.get(key) for key in _OPTIONS}
    options['Sysctls'] = {key: value for key, value in (host.get('Sysctls') or {}).items()
                          if not _OF_INTERFACE.match(key)}
    if (host.get('LogConfig') or {}).get('Type') == 'journald':
        options['LogConfig'] = {'Type': 'journald', 'Config': {}}
    if not any(options.values()) and host.get('Runtime') in (None, '', 'runc'):
        return None
    options.update((key, host.get(key)) for key in ('Runtime', 'Tmpfs', 'UsernsMode'))
    return dict(stand_in, name=name, config={
        'Image': config['Image'], 'Labels': config['Labels'], 'Env': config.get('Env') or [],
        'Entrypoint': [NO_PROGRAM], 'Healthcheck': {'Test': ['NONE']}, 'User': '0:0',
        'WorkingDir': '/', 'HostConfig': {
            'NetworkMode': 'none', 'Init': False, 'LogConfig': {'Type': 'none', 'Config': {}},
            **{key: value for key, value in options.items() if value}}})


def is_refusal(error: str) -> bool:
    """Whether the error of a probe leaves in doubt that the real container would start.

    A probe has other mounts. Older versions of crun do not name the missing program.
    """
    is_missing = NO_PROGRAM in error or 'executable file not found' in error and (
        # This is how Go names another missing program, such as the runtime or a hook.
        'exec: ' not in error)
    return not is_missing and 'error mounting' not in error
