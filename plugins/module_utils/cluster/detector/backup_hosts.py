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


def backups(host, places, token_of):
    """Names of the backups of ``host``: two, or fewer if there are not enough other living hosts.

    The first backup is the next host on the ring. The second is the next host on a rack that neither the host nor the first backup is on, or
    simply the next host if there is no such rack. Hosts with unknown tokens come last, by name.

    :param places: a Place for every host, including ``host``. :param token_of: function from a name to its token, as the ring's partitioner.
    """
    return _Walks(places, token_of).backups(host)


def all_backups(places, token_of):
    """{host: its backups} for every host. Hosts that are down are included, because their backups take over."""
    walks = _Walks(places, token_of)
    return {each.host: walks.backups(each.host) for each in places}


class _Walks:
    """The ring of these places, prepared once for many walks. A walk stops as soon as it has found the second backup."""

    def __init__(self, places, token_of):
        self._token_of = token_of
        self._ring = ring_of(places)
        self._places = {each.host: each for each in places}
        self._names = sorted(self._places)
        self._racks = {each.rack for each in places if each.living}

    def backups(self, host):
        others = self._others(host)
        first = next(others, None)
        if first is None:
            return ()
        other_racks = self._racks - {self._places[host].rack, self._places[first].rack}
        for name in others:
            if not other_racks or self._places[name].rack in other_racks:
                return (first, name)
        return (first,)

    def _others(self, host):
        """Yields the other living hosts in ring order, then those without tokens."""
        seen = {host}
        for name in chain(walk(self._token_of(host), self._ring), self._names):
            if name not in seen and self._places[name].living:
                seen.add(name)
                yield name


def observes(me, places, token_of):
    """Names of the hosts that ``me`` observes, sorted: every host that has ``me`` as a backup."""
    return tuple(sorted(host for host, found in all_backups(places, token_of).items() if me in found))
