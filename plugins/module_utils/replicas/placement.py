# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which hosts get a replica, and which replicas are no longer wanted. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

from ..notation import ALL
from .replica_set import HEALTHY, REFUSED, STARTING, UNHEALTHY, WITHDRAWN, Replica, ReplicaSet

_SHOWN = 5


@dataclass(frozen=True)
class Hosts:
    """The hosts with Docker. ``normal`` ones may get replicas, ``parting`` ones are drained, and
    ``lost`` ones are down or have no working Docker. The watchers of ``alive`` ones have just
    reported, so the states of their replicas are true. ``silent`` ones may be without power.
    """

    normal: frozenset[str] = frozenset()
    parting: frozenset[str] = frozenset()
    lost: frozenset[str] = frozenset()
    alive: frozenset[str] = frozenset()
    silent: frozenset[str] = frozenset()


def coordinator(found: ReplicaSet, hosts: Hosts) -> str:
    """The host that places the replicas. If two hosts try at once, one write fails."""
    return min(hosts.alive.intersection(found.replicas) or hosts.alive, default='')


def pruned(found: ReplicaSet, hosts: Hosts) -> ReplicaSet:
    """The set without lost and refused replicas. Surplus replicas are marked as leaving."""
    for host, each in found.replicas.items():
        if each.state == REFUSED:
            found = replace(found, refused={**found.refused, host: each.reason})
        if each.state == REFUSED or host in hosts.lost:
            found = found.without(host)
    for host, each in found.replicas.items():
        successor = found.replicas.get(each.successor)
        if each.state != WITHDRAWN and (successor is None or successor.state == UNHEALTHY):
            found = found.changed(host, successor='')
    staying = sorted(
        (*_rank(found, each), host) for host, each in found.replicas.items()
        if host not in hosts.parting and not each.successor
        if not (each.leaves and each.state == WITHDRAWN))
    kept = {host for *_order, host in (staying if found.wanted == ALL else staying[:found.wanted])}
    return replace(found, replicas={host: replace(each, leaves=host not in kept)
                                    for host, each in found.replicas.items()})


def _rank(found: ReplicaSet, replica: Replica) -> tuple[bool, bool, int]:
    """Replicas with a lower rank stay. The first one of a deployment gets time for its start."""
    is_newest = replica.version == found.version
    is_on_trial = is_newest and replica.state == STARTING and found.version != found.proven
    return replica.state != HEALTHY and not is_on_trial, not is_newest, replica.revision


def missing(found: ReplicaSet, hosts: Hosts) -> int:
    """How many more replicas a pruned set wants."""
    if found.is_stopped:
        return 0
    if found.wanted == ALL:
        return len(hosts.normal.difference(found.replicas))
    return found.wanted - sum(not each.leaves for each in found.replicas.values())


def filled(found: ReplicaSet, hosts: Hosts, candidates: Mapping[str, str]) -> ReplicaSet:
    """A pruned set with new replicas.

    :param candidates: {host: why it cannot have one now, or ''}, the best host first. With
        "all", without the hosts that placement labels exclude.
    """
    free = {host: why for host, why in candidates.items()
            if host in hosts.normal and host not in found.replicas}
    for host in [host for host, why in free.items() if not why][:missing(found, hosts)]:
        found = found.planned(host)
    reasons = ['%s: %s' % (host, why) for host, why in sorted(free.items()) if why]
    if not reasons and found.wanted != ALL:
        reasons = ['every available host has one. Add a host, or ask for fewer']
    shortage = '; '.join(reasons[:_SHOWN]) if missing(found, hosts) else ''
    return replace(found, shortage=shortage, is_placed=True)
