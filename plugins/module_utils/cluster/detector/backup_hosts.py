# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the two backups of each host: the hosts that observe it and are asked first to take over its workloads. Pure.

The backups are the next two living hosts on the ring, starting at the token of the host's name. Cassandra's NetworkTopologyStrategy places the
replicas of a row in the same way: it walks the tokens upwards and spreads over racks. All hosts that know the same members find the same backups.
"""
from __future__ import annotations

from bisect import bisect_left
from dataclasses import dataclass
from itertools import chain


@dataclass(frozen=True)
class Place:
    """The place of a host on the ring: the tokens of its ring node (integers) and its rack. Only a ``living`` host can be a backup."""
    host: str
    tokens: tuple = ()
    rack: str = ''
    living: bool = True


def ring_of(places):
    """The ring as ``walk`` needs it: (token, host) for every token, ascending."""
    return sorted((token, each.host) for each in places for token in each.tokens)


def walk(start, ring):
    """Yields the name of each host once, in ring order: from the token ``start`` upwards and around."""
    first, seen = bisect_left(ring, (start, '')), set()
    for index in chain(range(first, len(ring)), range(first)):
        host = ring[index][1]
        if host not in seen:
            seen.add(host)
            yield host


def all_backups(places, token_of):
    """{host: names of its backups} for every host: two, or fewer if there are not enough other living hosts.

    The first backup is the next host on the ring. The second is the next host on a rack that neither the host nor the first backup is on, or
    simply the next host if there is no such rack. Hosts with unknown tokens come last, by name. Hosts that are down are included, because their
    backups take over.

    :param places: a Place for every host. :param token_of: function from a name to its token, as the ring's partitioner.
    """
    ring, living = ring_of(places), {each.host: each.rack for each in places if each.living}
    racks, without_tokens = set(living.values()), sorted(each.host for each in places if not each.tokens)

    def backups(place):
        # A walk stops as soon as it has found the second backup.
        others = (name for name in chain(walk(token_of(place.host), ring), without_tokens) if name != place.host and name in living)
        first = next(others, None)
        if first is None:
            return ()
        other_racks = racks - {place.rack, living[first]}
        for name in others:
            if not other_racks or living[name] in other_racks:
                return (first, name)
        return (first,)

    return {each.host: backups(each) for each in places}


def observes(me, backups):
    """Names of the hosts that ``me`` observes, sorted: every host that has ``me`` as a backup. :param backups: the result of ``all_backups``."""
    return tuple(sorted(host for host, found in backups.items() if me in found))
