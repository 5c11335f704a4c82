# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Devices that do the same on every host that has them. They do not keep a container on its host.

All other devices, such as /dev/ttyUSB0, stand for one thing that is plugged in somewhere.
The watcher sees no device files, so it looks at what the kernel says about them.
"""

from __future__ import annotations

import os
from typing import Any, Iterable

from ..interface import Engine

# {device: its name in /sys/class/misc}
_MISC = {'/dev/net/tun': 'tun', '/dev/fuse': 'fuse', '/dev/kvm': 'kvm'}
# Graphics cards. A program needs the driver that it was set up for.
_DRI = '/dev/dri'
_NVIDIA = 'nvidia'
# systemd creates these devices at boot. Their drivers are loaded at the first use.
_STATIC = 'run/tmpfiles.d/static-nodes.conf'


def _is_common(path: str) -> bool:
    return path in _MISC or path == _DRI or path.startswith(_DRI + '/')


def _gpus(request: dict[str, Any]) -> int:
    """How many GPUs of NVIDIA a device request needs, 0 if it needs anything else."""
    idents = request.get('DeviceIDs') or []
    driver = request.get('Driver') or _NVIDIA
    if driver == 'cdi':
        idents = [each.partition('=')[2] for each in idents if each.startswith('nvidia.com/gpu=')]
        if len(idents) != len(request['DeviceIDs']) or not idents:
            return 0
    elif driver != _NVIDIA or not any('gpu' in each for each in request.get('Capabilities') or ()):
        return 0
    if not all(each.isdigit() or each == 'all' for each in idents):
        # The serial number of a card.
        return 0
    numbers = [int(each) + 1 for each in idents if each.isdigit()]
    return max([1, request.get('Count') or 0, *numbers])


def pinning(host_config: dict[str, Any]) -> list[str]:
    """Why the devices of a container keep it on its host."""
    found = [
        'it uses the device %s' % each.get('PathOnHost')
        for each in host_config.get('Devices') or ()
        if not _is_common(each.get('PathOnHost') or '')
    ]
    if not all(map(_gpus, host_config.get('DeviceRequests') or ())):
        found.append('unsupported option HostConfig.DeviceRequests')
    return found


def wanted(host_configs: Iterable[dict[str, Any]]) -> tuple[str, ...]:
    """The devices that another host must have, such as '/dev/fuse' and 'nvidia/2'."""
    found: set[str] = set()
    for each in host_configs:
        found.update(
            device['PathOnHost']
            for device in each.get('Devices') or ()
            if _is_common(device['PathOnHost'])
        )
        found.update(
            '%s/%d' % (_NVIDIA, _gpus(request))
            for request in each.get('DeviceRequests') or ()
            if _gpus(request)
        )
    return tuple(sorted(found))


def present(root: str = '/') -> tuple[str, ...]:
    """The devices of this host, as ``wanted`` names them. Graphics cards also with their driver."""
    found = [
        path
        for path, name in _MISC.items()
        if os.path.exists(os.path.join(root, 'sys/class/misc', name)) or path in _static(root)
    ]
    cards = os.path.join(root, 'sys/class/drm')
    for name in _names(cards):
        driver = os.path.join(cards, name, 'device/driver')
        if name.startswith(('card', 'renderD')) and '-' not in name and os.path.exists(driver):
            kind = os.path.basename(os.path.realpath(driver))
            found.extend(
                [
                    _DRI,
                    '%s/%s' % (_DRI, name),
                    '%s:%s' % (_DRI, kind),
                    '%s/%s:%s' % (_DRI, name, kind),
                ]
            )
    count = len(_names(os.path.join(root, 'proc/driver/nvidia/gpus')))
    return tuple(sorted({*found, *('%s/%d' % (_NVIDIA, number + 1) for number in range(count))}))


def with_drivers(devices: Iterable[str], here: Iterable[str]) -> tuple[str, ...]:
    """The wanted devices, graphics cards with the drivers that they have on this host.

    :param here: as returned by ``present``.
    """
    found: set[str] = set()
    for each in devices:
        found.update([name for name in here if name.startswith(each + ':')] or [each])
    return tuple(sorted(found))


def needed(engine: Engine, containers: list[dict[str, Any]]) -> tuple[str, ...]:
    """The devices that another host must have for inspected containers of this one."""
    found = wanted(each['HostConfig'] for each in containers)
    return with_drivers(found, engine.about().get('devices', ())) if found else ()


def missing(engine: Engine, requests: list[dict[str, Any]]) -> list[str]:
    """The devices that containers need and the host of an engine lacks.

    :param requests: creation requests of the containers.
    """
    found = wanted(each['config']['HostConfig'] for each in requests)
    here = engine.about().get('devices', ()) if found else ()
    return [each for each in found if each not in here]


def _names(folder: str) -> list[str]:
    return os.listdir(folder) if os.path.isdir(folder) else []


def _static(root: str) -> list[str]:
    try:
        with open(os.path.join(root, _STATIC), encoding='utf-8') as stream:
            return stream.read().split()
    except OSError:
        return []
