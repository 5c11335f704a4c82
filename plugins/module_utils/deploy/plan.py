# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which services of a deployment run twice, and whose connections wait. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ..from_dict import FromDict
from ..rpc.deployment import COMPLETED, Service, reachable
from .policy import policy_of


class Obstacle(Enum):
    """Why a service with ``order: start-first`` stops first, as a text for ``format``."""

    # Service.obstacle has the cause.
    NEW_VERSION = '{}'
    WRITES = 'it can write to {}'
    EXCLUSIVE = 'the application has the label ringfleet.exclusive'
    IS_JOB = 'other services wait for its end'
    DEPENDENCY_STOPS = 'it depends on {}, which is replaced too'


@dataclass(frozen=True)
class Running:
    """A service that has running containers before the deployment."""

    image: str = ''
    listens: bool = False
    # A writable mount, by its path in the container, or ''.
    writes_to: str = ''


@dataclass(frozen=True)
class Plan(FromDict):
    """All names are those of services."""

    # The running services that stop.
    stopping: Sequence[str] = ()
    # {service that listens: those without which it cannot answer}
    needs: Mapping[str, Sequence[str]] = field(default_factory=dict)
    twins: Sequence[str] = ()
    # What the twins need and does not run yet, such as a migration.
    prerequisites: Sequence[str] = ()


def plan(services: Mapping[str, Service], running: Mapping[str, Running],
         is_exclusive: bool) -> tuple[Plan, dict[str, tuple[Obstacle, str]]]:
    """The Plan, and {service that was to start first: (why not, the path or service concerned)}.

    :param is_exclusive: the user has labelled the application so.
    """
    edges = {name: each.depends_on for name, each in services.items()}
    stopping = {name for name, each in services.items() if each.changes and name in running}
    jobs = {name for each in edges.values() for name in each if each[name] == COMPLETED}
    twins, refused = [], {}
    for name in sorted(stopping):
        if not policy_of(services[name].update_config or {}).starts_first:
            continue
        if is_exclusive:
            refused[name] = Obstacle.EXCLUSIVE, ''
        elif running[name].writes_to:
            refused[name] = Obstacle.WRITES, running[name].writes_to
        elif services[name].obstacle:
            refused[name] = Obstacle.NEW_VERSION, services[name].obstacle
        elif name in jobs:
            refused[name] = Obstacle.IS_JOB, ''
        elif missing := reachable(edges, [name]) & stopping:
            refused[name] = Obstacle.DEPENDENCY_STOPS, min(missing)
        else:
            twins.append(name)
    prerequisites = [name for name in sorted(reachable(edges, twins) & services.keys())
                     if services[name].is_selected and (name not in running or name in jobs)]
    needs = _needs(services, running, jobs, twins)
    return Plan(sorted(stopping), needs, twins, prerequisites), refused


def _needs(services: Mapping[str, Service], running: Mapping[str, Running], jobs: set[str],
           twins: Collection[str]) -> dict[str, list[str]]:
    edges = {name: each.depends_on for name, each in services.items()}
    listening = [name for name in sorted(services) if name in running and running[name].listens]
    # Many files lack depends_on. A server that only the project can reach must have a client there.
    undeclared = {name for name in listening if not services[name].is_public}
    undeclared -= reachable(edges, listening)
    found = {}
    for name in listening:
        needed = reachable(edges, [name])
        if services[name].is_public and name not in twins:
            needed |= {each for each in undeclared if name not in reachable(edges, [each])}
        found[name] = sorted(needed - jobs)
    return found


def targets(needs: Mapping[str, Sequence[str]], absent: Collection[str],
            twins: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """{service: the containers that get its new connections; none if these wait}.

    :param needs: as in Plan. :param absent: the services that cannot answer now.
    :param twins: the ids of the running ones.
    """
    found: dict[str, Sequence[str]] = {}
    for name, needed in needs.items():
        if any(each in absent for each in needed):
            # The project's own connections neither wait nor reach a twin.
            found[name] = ()
        elif name in absent:
            found[name] = twins.get(name, ())
    return found
