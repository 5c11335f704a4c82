# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what starts before a deployment stops anything, and whose connections wait. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ..engine.labels import is_true
from ..from_dict import FromDict
from ..rpc.deployment import COMPLETED, Service, reachable
from ..workloads.local_data import overlap
from .policy import policy_of


class Obstacle(Enum):
    """Why a service with ``order: start-first`` stops first, as a text for ``format``."""

    # Service.obstacle has the cause.
    NEW_VERSION = '{}'
    WRITES = ('it can write to {}. If two versions may do so at once, add the label '
              'ringfleet.share_volumes=true')
    HAS_DATABASE = 'it has a database in {}, which two containers must not share'
    EXCLUSIVE = 'the application has the label ringfleet.exclusive'
    IS_JOB = 'other services wait for its end'
    DEPENDENCY_STOPS = 'it depends on {}, which is replaced too'
    JOB_WAITS = '{} cannot run beside the old version'


@dataclass(frozen=True)
class Running:
    """A service that has running containers before the deployment."""

    image: str = ''
    listens: bool = False
    # A writable mount, by its path in the container, or ''.
    writes_to: str = ''
    # The same for one that has a database.
    database: str = ''
    # As Service.mounts.
    mounts: Mapping[str, bool] = field(default_factory=dict)


@dataclass(frozen=True)
class Plan(FromDict):
    """All names are those of services."""

    # The running services that stop.
    stopping: Sequence[str] = ()
    # {service that listens: those without which it cannot answer}
    needs: Mapping[str, Sequence[str]] = field(default_factory=dict)
    twins: Sequence[str] = ()
    # What starts before anything stops, such as a migration.
    prerequisites: Sequence[str] = ()
    # The services without twins that need a migration among these.
    migrated: Sequence[str] = ()


def plan(services: Mapping[str, Service], running: Mapping[str, Running],
         is_exclusive: bool) -> tuple[Plan, dict[str, tuple[Obstacle, str]]]:
    """The Plan, and {service that was to start first: (why not, the path or service concerned)}.

    :param is_exclusive: the user has labelled the application so.
    """
    edges = {name: each.depends_on for name, each in services.items()}
    stopping = {name for name, each in services.items() if each.changes and name in running}
    jobs = {name for each in edges.values() for name in each if each[name] == COMPLETED}
    twins, migrated, refused, early = [], [], {}, set[str]()
    for name in sorted(stopping):
        if not policy_of(services[name].update_config or {}).starts_first:
            continue
        needed = {each for each in reachable(edges, [name]) & services.keys()
                  if services[each].is_selected and (each in jobs or each not in running)}
        waiting = {each for each in needed if _must_wait(
            {each, *reachable(edges, [each])}, services, running, stopping)}
        writes_to = running[name].writes_to or min(
            (source for source, writes in services[name].mounts.items() if writes), default='')
        if is_exclusive:
            refused[name] = Obstacle.EXCLUSIVE, ''
        elif running[name].database:
            refused[name] = Obstacle.HAS_DATABASE, running[name].database
        elif services[name].obstacle:
            refused[name] = Obstacle.NEW_VERSION, services[name].obstacle
        elif writes_to and not is_true(services[name].share_volumes):
            refused[name] = Obstacle.WRITES, writes_to
        elif name in jobs:
            refused[name] = Obstacle.IS_JOB, ''
        elif missing := reachable(edges, [name]) & stopping:
            refused[name] = Obstacle.DEPENDENCY_STOPS, min(missing)
        elif waiting:
            refused[name] = Obstacle.JOB_WAITS, min(waiting)
        else:
            twins.append(name)
        if name in refused and not is_exclusive and needed & jobs - waiting:
            migrated.append(name)
            early |= needed & jobs - waiting
    early |= reachable(edges, [*twins, *early])
    prerequisites = [name for name in sorted(early & services.keys())
                     if services[name].is_selected and (name not in running or name in jobs)]
    needs = _needs(services, running, jobs, twins)
    return Plan(sorted(stopping), needs, twins, prerequisites, migrated), refused


def _must_wait(names: set[str], services: Mapping[str, Service], running: Mapping[str, Running],
               stopping: set[str]) -> bool:
    """Whether a service must wait for the stop of the old version. :param names: with its needs."""
    # A database that was renamed still runs under its former name.
    guarded = [each.mounts for name, each in running.items() if name not in services or (
        name in stopping and (each.database or not is_true(services[name].share_volumes)))]
    starting = [services[name] for name in names & services.keys() - running.keys()]
    return bool(names & stopping) or any(each.obstacle for each in starting) or any(
        (writes or other_writes) and overlap(source, other)
        for each in starting for source, writes in each.mounts.items()
        for mounts in guarded for other, other_writes in mounts.items())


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
