# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default host names that the containers of an application with data keep. Pure.

Docker's default is the short id of a container. RabbitMQ and others name their database after it,
and open an empty one under another name. So the names go with the data: in the plan of a move, a
standby copy and a restore point. They are no part of a creation request, and so of no digest.
"""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..engine.create_request import default_host_name, name_of
from ..names import DRILL, LABEL_HOST_NAME

# A creation request or an inspected container, in the format of Docker's API.
Document = Mapping[str, Any]


def host_names(request: Document, containers: Iterable[Document]) -> dict[str, str]:
    """{container: the host name to keep}, from the request and the inspects of a workload."""
    # A drill tells its containers apart by their host names.
    if not (request['data'] or request['shared']) or request['name'] == DRILL:
        return {}
    keeping = {each['name'] for each in request['containers'] if _keeps_name(each['config'])}
    return {name_of(each): default_host_name(each) for each in containers
            if name_of(each) in keeping}


def present_host_names(request: Document, containers: Collection[Document]) -> dict[str, str]:
    """The same with the names that are set, for another version that may set none. Watchtower sets
    the name of the container that it replaces.
    """
    chosen = {each['name']: each['config']['Hostname'] for each in request['containers']
              if each['config'].get('Hostname') and (request['data'] or request['shared'])}
    # The request may be that of another version, so the containers may have set other names.
    actual = {name_of(each): each['Config'].get('Hostname') for each in containers}
    return {container: actual.get(container) or name
            for container, name in {**chosen, **host_names(request, containers)}.items()}


def with_host_name(request: Document, name: str) -> Document:
    """The creation request of one container with a kept host name, unless that is ''."""
    config = request['config']
    # The name may come from another version of the container.
    if not name or not _keeps_name(config):
        return request
    labels = {**config['Labels'], LABEL_HOST_NAME: name}
    return {**request, 'config': {**config, 'Hostname': name, 'Labels': labels}}


def _keeps_name(config: Document) -> bool:
    host = config['HostConfig']
    network = host.get('NetworkMode') or ''
    is_borrowed = 'host' in (network, host.get('UTSMode')) or network.startswith('container:')
    return not (config.get('Hostname') or is_borrowed or _uses_docker(config))


def _uses_docker(config: Document) -> bool:
    """Such programs take their host name for their id, and ask Docker about it."""
    host = config['HostConfig']
    sources = [each.partition(':')[0] for each in host.get('Binds') or ()]
    sources += [each.get('Source') or '' for each in host.get('Mounts') or ()]
    has_socket = any(path.endswith('/docker.sock') or path in ('/run', '/var/run')
                     for path in map(posixpath.normpath, sources))
    return has_socket or any(each.startswith('DOCKER_HOST=tcp') for each in config.get('Env') or ())
