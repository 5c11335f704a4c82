# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation requests of gateways and ambassadors. Pure."""

from __future__ import annotations

import hashlib
import json
import re
from typing import Any

from ...names import LABEL_HELPER
from . import image
from .endpoints import Endpoint
from .plan import Ambassador
from .way import AMBASSADOR_TTL

_PREFIX = 'ringfleet'


def gateway(network: str) -> dict[str, Any]:
    """The gateway of a shared network."""
    return _request(gateway_name(network), network, (), proxies=True)


def gateway_name(network: str) -> str:
    """The name of the gateway of a shared network."""
    return '%s-gateway.%s' % (_PREFIX, network)


def stands_for(name: str, endpoint: Endpoint) -> bool:
    """Whether this is the name of the first ambassador of an endpoint, or of one of its keepers."""
    subject = re.escape('.%s.%s' % (endpoint.container, endpoint.network))
    return bool(re.fullmatch(r'%s(-address)?%s(\.\d+)*' % (_PREFIX, subject), name))


def ambassador(wanted: Ambassador, number: int) -> dict[str, Any]:
    """An ambassador of a container on another host. :param number: 0 for the first one."""
    each = wanted.endpoint
    return _request(ambassador_name(each, number), each.network, wanted.names, each)


def ambassador_name(endpoint: Endpoint, number: int = 0) -> str:
    """The name of an ambassador."""
    prefix = '%s-%d' % (_PREFIX, number) if number else _PREFIX
    return '%s.%s.%s' % (prefix, endpoint.container, endpoint.network)


def keeper(wanted: Ambassador, suffix: str) -> dict[str, Any]:
    """Keeps an address that a container had here. :param suffix: of its name, or ''."""
    each = wanted.endpoint
    name = '.'.join(filter(None, ('%s-address' % _PREFIX, each.container, each.network, suffix)))
    return _request(name, each.network, ())


def _request(name: str, network: str, names: tuple[str, ...],
             endpoint: Endpoint | None = None, proxies: bool = False) -> dict[str, Any]:
    """As engine.interface.Engine.create expects it. Its label shows whether one is up to date.

    :param proxies: whether it answers for addresses behind it.
    """
    config: dict[str, Any] = {
        'Image': image.NAME, 'StopSignal': 'SIGKILL',
        'Labels': dict(endpoint.labels) if endpoint else {},
        'Env': list(endpoint.variables) if endpoint else [],
        'ExposedPorts': {port: {} for port in endpoint.ports} if endpoint else {},
        'HostConfig': {
            'NetworkMode': network, 'CapDrop': ['ALL'], 'ReadonlyRootfs': True,
            'LogConfig': {'Type': 'none', 'Config': {}},
            'Sysctls': {'net.ipv4.ip_forward': '1',
                        'net.ipv4.ip_default_ttl': '64' if proxies else str(AMBASSADOR_TTL),
                        'net.ipv4.conf.all.proxy_arp': '1' if proxies else '0'}},
    }
    request = {'name': name, 'config': config, 'networks': {network: {'Aliases': list(names)}}}
    text = json.dumps(request, sort_keys=True)
    config['Labels'][LABEL_HELPER] = hashlib.sha256(text.encode('utf-8')).hexdigest()[:16]
    return request
