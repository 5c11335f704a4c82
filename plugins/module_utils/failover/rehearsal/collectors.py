# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the log collectors without which Docker does not start a workload. Pure.

The watcher connects to them itself. Docker would wait for a silent collector without a timeout, and
keep the container locked. Cloud drivers and plugins are not tried, because that has side effects.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any
from urllib.parse import urlsplit

from ...engine.create_request import ports_of
from ...network.surroundings.host import Endpoint
from ...workloads.file_versions import is_below
from ...workloads.mounts import mount_sources

_PORTS = {'fluentd': 24224, 'syslog': 514, 'http': 80, 'https': 443}
_TRANSPORTS = {'tcp': 'tcp', 'http': 'tcp', 'tcp+tls': 'tls', 'tls': 'tls', 'https': 'tls'}
_TRUE = ('1', 't', 'true')
_LOOPBACK = re.compile(r'localhost|127(\.\d+){3}|::1')
_ON_EACH_HOST = ('0.0.0.0', '172.17.0.1')


def collectors_of(requests: Sequence[dict[str, Any]]) -> list[Endpoint]:
    """The collectors outside a workload, by the creation requests of all its containers."""
    used = [collector_of(each['config']['HostConfig'].get('LogConfig') or {}) for each in requests]
    return [collector for collector in dict.fromkeys(used) if collector and not any(
        _may_collect(each, collector) for each, own in zip(requests, used) if own != collector)]


def collector_of(log: dict[str, Any]) -> Endpoint | None:
    """Where the driver of a LogConfig must connect at the start, if the watcher can try that."""
    driver = log.get('Type', '')
    try:
        url = urlsplit(_address(driver, log.get('Config') or {}))
        port = url.port or _PORTS.get(driver) or _PORTS.get(url.scheme)
    except ValueError:
        return None  # Docker judges the address when it creates the container.
    if url.scheme in ('unix', 'unixgram'):
        # The watcher does not see the devices of its host.
        return None if is_below(url.path, ('/dev',)) else Endpoint(url.scheme, url.path)
    host = url.hostname or '127.0.0.1'
    if driver == 'splunk' and not _LOOPBACK.fullmatch(host):
        return None  # Docker may use a proxy.
    transport = _TRANSPORTS.get(url.scheme)
    return Endpoint(transport, host, port) if transport and port else None


def _address(driver: str, options: dict[str, str]) -> str:
    def is_set(key: str, default: str = '') -> bool:
        return options.get(key, default).lower() in _TRUE

    address = options.get('%s-address' % driver, '')
    if driver == 'fluentd' and not is_set('fluentd-async') and not is_set('fluentd-async-connect'):
        return address if '://' in address else 'tcp://' + address
    if driver == 'splunk' and is_set('splunk-verify-connection', 'true'):
        return options.get('splunk-url', '')
    return address if driver in ('gelf', 'syslog') else ''


def _may_collect(request: dict[str, Any], collector: Endpoint) -> bool:
    """Whether a container may be the collector, which then moves with its workload."""
    address, config = collector.address, request['config']
    if not collector.port:
        return '/volumes/' in address or is_below(address, mount_sources([config]))
    if _LOOPBACK.fullmatch(address) or address in _ON_EACH_HOST:
        return config['HostConfig'].get('NetworkMode') == 'host' or any(
            each.endswith(':%d/tcp' % collector.port) for each in ports_of(request))
    return any(address in (each.get('IPAMConfig') or {}).values()
               for each in (request.get('networks') or {}).values())
