# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many more hosts the fleet can lose, whichever they are, and still recover by itself. Pure.

After the last loss, three conditions must hold. Every row has a quorum of its copies. A strict majority of the hosts is alive and can mark the lost
host down (loss_vote.py). Failover is possible at all. With vnodes any few ring nodes share some row, so the number of ring nodes that are down is
compared with the number of copies. The copies on a lost ring node count as missing until it returns, or is replaced and repaired. All losses
are assumed to happen within one minute, in which they count together.
"""
from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Node:
    """A host that has not left.

    ``alive``: it counts towards the majority. ``serves``: its ring node is up. ``counted``: it belongs to the hosts of which a majority is needed;
    false for a host that was marked down a while ago.
    """
    host: str
    alive: bool
    serves: bool
    counted: bool


@dataclass(frozen=True)
class Tolerance:
    """``hosts``: how many more hosts can be lost in the worst case. ``reasons``: why one more loss would be too many."""
    hosts: int
    reasons: tuple


def tolerance(nodes, copies, blocked):
    """The Tolerance of a fleet.

    :param nodes: a Node for every host that has not left. :param copies: the number of copies that the ring keeps of each row.
    :param blocked: why failover is not possible now, or ''.
    """
    if blocked:
        return Tolerance(0, (blocked,))
    alive, lost = sum(each.alive for each in nodes), 0
    while not _problems(nodes, copies, alive, lost + 1):
        lost += 1
    return Tolerance(lost, _problems(nodes, copies, alive, lost + 1))


def _problems(nodes, copies, alive, lost):
    """Why the fleet could not recover after the loss of ``lost`` more hosts; empty if it could."""
    down, counted = sum(not each.serves for each in nodes) + lost, sum(each.counted for each in nodes)
    return tuple(filter(None, (no_quorum(down, copies), no_majority(max(0, alive - lost), counted))))


def no_quorum(down, copies):
    """Why some rows may have no quorum while this many ring nodes are down, whichever they are, or ''."""
    if down <= copies - (copies // 2 + 1):
        return ''
    return 'with %d ring node%s down, some data may have no quorum (%s)' % (
        down, '' if down == 1 else 's', '1 copy' if copies == 1 else '%d copies' % copies)


def no_majority(alive, counted):
    """Why ``alive`` hosts out of ``counted`` cannot mark another host down, or ''."""
    return 'a majority needs %d hosts, and %d would be alive' % (counted // 2 + 1, alive) if 2 * alive <= counted else ''
