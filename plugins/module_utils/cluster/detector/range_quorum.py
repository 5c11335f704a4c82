# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which data would have no quorum while certain ring nodes are down: the token ranges of the ring and the hosts with their copies. Pure.

The copies are found as Cassandra's NetworkTopologyStrategy places them within one datacenter: walk the tokens upwards, take each host once, and use
a rack again only if there are more copies than racks.
"""
from __future__ import annotations

from bisect import bisect_left
from dataclasses import dataclass

from .backup_hosts import ring_of, walk
from .fault_tolerance import no_quorum

_TOKENS = 2 ** 64


@dataclass(frozen=True)
class Range:
    """The rows whose tokens are greater than the end of the previous range and at most ``last``.

    ``share``: its part of all possible tokens. ``replicas``: names of the hosts that have a copy.
    """
    last: int
    share: float
    replicas: tuple


def ranges(places, copies):
    """The Ranges of the ring, ascending. Empty if no tokens are known.

    :param places: a backup_hosts.Place for every host whose ring node has tokens, up or down. :param copies: the number of copies of each row.
    """
    ring, racks = ring_of(places), {each.host: each.rack for each in places}
    repeats = copies - len(set(racks.values()))
    tokens = [token for token, _host in ring]
    return tuple(Range(token, _width(tokens, at) / _TOKENS, _replicas(walk(token, ring), racks, copies, repeats)) for at, token in enumerate(tokens))


def _width(tokens, at):
    # The first range starts after the last token and wraps around.
    return (tokens[at] - tokens[at - 1]) % _TOKENS or _TOKENS


def _replicas(order, racks, copies, repeats):
    """The hosts with the copies of a range. :param repeats: how many of them may be on the rack of another one."""
    found, seen = [], set()
    for host in order:
        if len(found) == copies:
            break
        if racks[host] in seen:
            if repeats <= 0:
                continue
            repeats -= 1
        seen.add(racks[host])
        found.append(host)
    return tuple(found)


def range_of(token, found):
    """The Range that contains ``token``. ``found`` must be all Ranges of the ring."""
    return found[bisect_left(found, token, key=lambda each: each.last) % len(found)]


class Quorums:
    """Which rows would have no quorum after the loss of one more host.

    :param places, copies: as for ``ranges``. :param down: names of the hosts whose ring nodes are down. :param keys: {kind of row: its keys, sorted}.
    :param token_of: function from a key to its token.
    """

    def __init__(self, places, copies, down, keys, token_of):
        self._copies, self._down = copies, down
        self._unknown = sorted(each.host for each in places if not each.tokens)
        self._ranges = () if self._unknown else ranges(places, copies)
        # The Ranges without a quorum now, and {host: those that would lose theirs with it}
        self._lost, self._more = [], {}
        for each in self._ranges:
            up, least = [host for host in each.replicas if host not in down], copies // 2 + 1
            if len(up) < least:
                self._lost.append(each)
            for host in up if len(up) == least else ():
                self._more.setdefault(host, []).append(each)
        # {kind of row: {the last token of a Range: its keys}}
        self._keys = {kind: {} for kind in keys}
        for kind, names in keys.items() if self._ranges else ():
            for name in names:
                self._keys[kind].setdefault(range_of(token_of(name), self._ranges).last, []).append(name)

    def without(self, host):
        """(the share of all rows that would have no quorum, {kind of row: keys}, why, names of the hosts with unknown tokens).

        While the tokens of a ring node are unknown, the share is None, and the reason only says whether there may be such rows.
        """
        down = self._down | {host}
        if not self._ranges:
            return None, {kind: [] for kind in self._keys}, no_quorum(len(down), self._copies), self._unknown
        lost = self._lost + self._more.get(host, [])
        share = round(sum(each.share for each in lost), 4)
        reason = '%d %% of all rows would have no quorum of their %d copies, with %s down' % (
            max(1, round(100 * share)), self._copies, ', '.join(sorted(down))) if lost else ''
        return share, {kind: sorted(name for each in lost for name in keys.get(each.last, ())) for kind, keys in self._keys.items()}, reason, []
