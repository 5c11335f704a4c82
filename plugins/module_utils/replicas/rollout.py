# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a replica may stop, and what a deployment changes. Pure.

A host calls these inside a conditional write, so no two hosts act on the same state.
"""

from __future__ import annotations

from collections.abc import Container
from dataclasses import replace

from ..notation import ALL
from .placement import Hosts
from .replica_set import (
    HEALTHY,
    OUT_OF_SERVICE,
    SETTLED,
    STOPPED,
    UNHEALTHY,
    WITHDRAWN,
    Replica,
    ReplicaSet,
)


def is_spare(found: ReplicaSet, host: str, alive: Container[str]) -> bool:
    """Whether the replica of a host is not the last healthy one, and no other is out of service."""
    others = {other: each for other, each in found.replicas.items() if other != host}
    if found.held or any(each.state in OUT_OF_SERVICE for each in others.values()):
        return False
    return found.replicas[host].state != HEALTHY or any(
        each.state == HEALTHY and other in alive for other, each in others.items())


def is_last_of_several(found: ReplicaSet, hosts: Hosts) -> bool:
    """Whether a single healthy replica serves, because the other wanted ones have no host.

    :param found: a set whose replicas have just been placed.
    """
    lacks_hosts = found.wanted > 1 if found.wanted != ALL else (
        hosts.parting or hosts.silent or found.shortage)
    return bool(lacks_hosts) and [each.state for each in found.replicas.values()] == [HEALTHY]


def is_going_well(found: ReplicaSet) -> bool:
    """Whether the last deployment is healthy wherever it runs."""
    return found.proven == found.version and all(
        each.state in (HEALTHY, STOPPED) for each in found.replicas.values()
        if each.version == found.version)


def is_replaced(found: ReplicaSet) -> bool:
    """Whether replicas stay, and all of them have finished their start."""
    states = [each.state for each in found.replicas.values() if not each.leaves]
    return found.is_placed and bool(states) and all(each in SETTLED for each in states)


def withdrawn(found: ReplicaSet, host: str, alive: Container[str]) -> ReplicaSet:
    """The set in which a replica is WITHDRAWN, if it is its turn to leave or to be updated."""
    own = found.replicas.get(host)
    if own is None or own.state in OUT_OF_SERVICE:
        return found
    if own.leaves:
        successor = found.replicas.get(own.successor)
        has_arrived = not own.successor or successor is not None and successor.state == HEALTHY
        is_unused = not found.wanted or found.is_stopped and not own.successor
        if is_unused or has_arrived and is_replaced(found) and is_spare(found, host, alive):
            return found.changed(host, state=WITHDRAWN, reason='')
    elif own.version != found.version and is_going_well(found) and is_spare(found, host, alive):
        return found.changed(host, state=WITHDRAWN, version=found.version,
                             revision=found.revision, reason='')
    return found


def observed(found: ReplicaSet, host: str, state: str) -> ReplicaSet:
    """The set after a host has seen this state of its replica."""
    if state == HEALTHY and found.replicas[host].version == found.version:
        found = replace(found, proven=found.version)
    refused = {other: why for other, why in found.refused.items() if other != host}
    after = found.changed(host, state=state)
    # If the last running replica is lost, the stopped ones do not make the application stopped.
    is_stopped = (found.is_stopped or after != found) and all(
        each.state in (STOPPED, WITHDRAWN) for each in after.replicas.values())
    # A replica that was to make room for this one may have to stay.
    has_failed = state == UNHEALTHY and after != found and any(
        each.leaves for each in after.replicas.values())
    return replace(after, refused=refused, is_stopped=is_stopped,
                   is_placed=after.is_placed and not has_failed)


def wanted_after(found: ReplicaSet, label: int) -> int:
    """The number of replicas after a deployment. "ringfleet scale" counts until the label changes,
    or the application is removed."""
    return found.wanted if label == found.label and found.wanted else label


def deployed(found: ReplicaSet, host: str, replica: Replica, label: int) -> ReplicaSet:
    """The set after a user has created the containers of a replica. Others that do not work are
    replaced even if the version is the same."""
    for other, each in found.replicas.items():
        if each.state in (STOPPED, UNHEALTHY):
            found = found.changed(other, version='', reason='')
    return observed(replace(
        found, version=replica.version, proven=found.proven if found.replicas else '',
        wanted=wanted_after(found, label), label=label, is_placed=False, refused={},
        is_stopped=False, replicas={**found.replicas, host: replica}), host, replica.state)


def first_to_deploy(found: ReplicaSet, alive: Container[str], near: str) -> str:
    """The host on which a deployment begins, or ''. After a failed one it is the same host, so
    that no further replica is lost. :param near: the host that is preferred."""
    return min(((each.leaves, each.state == HEALTHY, each.version != found.version, host != near,
                 host) for host, each in found.replicas.items()
                if host in alive and each.state != WITHDRAWN
                if (each.containers or each.state in SETTLED)), default=('',))[-1]
