# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers stay stopped after a restore, or the deployment of another service. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..engine.create_request import labels_of, name_of
from ..engine.interface import Inspected
from ..engine.layer import NEVER, ns_of
from ..names import LABEL_MOVE, LABEL_SERVICE, UP
from .start_order import jobs_of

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


def untouched_by(new: str, containers: Sequence[Inspected]) -> tuple[str, ...]:
    """The containers that were down before the one with the id ``new`` was created, and still are.

    Compose creates all containers before it starts any.
    """
    created = min((ns_of(each['Created']) for each in containers if each['Id'] == new), default=0)
    return tuple(name_of(each) for each in containers for state in [each['State']]
                 if (state['Status'] == 'created' and LABEL_MOVE in labels_of(each)) or (
                     state['Status'] == 'exited' and ns_of(state['FinishedAt']) < created))
