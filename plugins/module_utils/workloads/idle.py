# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers stay stopped after a failover, a restore or a deployment of others. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..engine.create_request import labels_of, name_of, ports_of
from ..engine.interface import Inspected
from ..engine.layer import NEVER, ns_of
from ..model import WorkloadRow
from ..names import LABEL_MOVE, LABEL_SERVICE, LABEL_VOLUMES, UP
from ..notation import word
from .data import data_in
from .mounts import EMPTY, mount_sources
from .start_order import conditions, jobs_of

# "docker compose stop" waits for one service after the other.
_ONE_STOP_NS = 300 * 10 ** 9


def idle_at_copy(containers: Sequence[Inspected], stopped: Collection[str]) -> tuple[str, ...]:
    """The containers that their user has stopped, except along with the whole application.

    :param stopped: as WorkloadRow.stopped.
    """
    ended = {name_of(each): 0 if at == NEVER else ns_of(at) for each in containers
             if each['State']['Status'] not in UP
             for at in [each['State'].get('FinishedAt', NEVER)]}
    runs = len(ended) < len(containers)
    return tuple(name for name, at in sorted(ended.items())
                 if name in stopped and (runs or at < max(ended.values()) - _ONE_STOP_NS))


def idle_at_start(request: Mapping[str, Any], idle: Collection[str]) -> tuple[str, ...]:
    """The idle containers of a point; none if no service would be left to run."""
    jobs = jobs_of({'Config': each['config']} for each in request['containers'])
    services = {each['name'] for each in request['containers']
                if (each['config'].get('Labels') or {}).get(LABEL_SERVICE) not in jobs}
    return tuple(idle) if services.difference(idle) else ()


def staying_down(request: Mapping[str, Any], row: WorkloadRow,
                 done: Collection[str] | None = None) -> tuple[str, ...]:
    """The containers that the fleet creates and does not start: those that a person or a policy
    has stopped, and finished jobs. One that has succeeded runs again where its work is missing.

    :param done: those that had finished when the data was copied; None for the present data.
    """
    awaited = jobs_of({'Config': each['config']} for each in request['containers'])
    finished = finished_jobs(request, row)
    again = {each['name'] for each in request['containers']
             if each['name'] in finished and each['name'] not in row.failed
             if _has_only_scratch(each, request) or (
                 _service(each) in awaited and done is not None and each['name'] not in done)}
    return tuple(sorted({*row.stopped, *finished} - again))


def finished_jobs(request: Mapping[str, Any], row: WorkloadRow) -> set[str]:
    """The containers of a request whose present ones have ended by themselves. One that has a
    port, or on whose run others depend, is a service that should not have ended.
    """
    configs = [{'Config': each['config']} for each in request['containers']]
    needed = {service for each in configs for service in conditions(each)} - jobs_of(configs)
    return {each['name'] for each in request['containers'] if each['name'] in row.finished
            if not ports_of(each) and _service(each) not in needed}


def _service(container: Mapping[str, Any]) -> str:
    return str((container['config'].get('Labels') or {}).get(LABEL_SERVICE, ''))


def _has_only_scratch(container: Mapping[str, Any], request: Mapping[str, Any]) -> bool:
    """Whether a container has a volume that starts empty on another host, and no other data."""
    config = container['config']
    sources = set(mount_sources([config]))
    types = {(each['DriverOpts'] or {}).get('type', '') for each in request['volumes']
             if each['Name'] in sources}
    is_labelled = word((config.get('Labels') or {}).get(LABEL_VOLUMES, '')) == EMPTY
    has_data = types - {'', 'tmpfs'} or any(map(request['host_paths'].get, sources)) or any(
        each.container == container['name'] or (each.volume or each.path) in sources
        for each in data_in(request) if not each.read_only)
    return not has_data and ('tmpfs' in types or is_labelled and bool(
        types or config.get('Volumes')))


def untouched_by(new: str, containers: Sequence[Inspected]) -> tuple[str, ...]:
    """The containers that were down before the one with the id ``new`` was created, and still are.

    Compose creates all containers before it starts any.
    """
    created = min((ns_of(each['Created']) for each in containers if each['Id'] == new), default=0)
    return tuple(name_of(each) for each in containers for state in [each['State']]
                 if (state['Status'] == 'created' and LABEL_MOVE in labels_of(each)) or (
                     state['Status'] == 'exited' and ns_of(state['FinishedAt']) < created))
