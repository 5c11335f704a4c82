# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a host may mark another one down: all observers must agree, and a strict majority of the hosts must be alive. Pure.

If the network splits the fleet, at most one part has a strict majority, so at most one part marks hosts of the other down. With exactly half of the
hosts alive, no host is marked down.
"""
from __future__ import annotations

from dataclasses import dataclass

from ..host_states import LEFT
from .liveness import DOWN

REFUSED = 'refused'
# Two of three ring nodes are a quorum. With fewer hosts a single loss stops the store, and no majority is left.
LEAST_HOSTS = 3
# Hosts that were marked down within this many seconds still count as members. Otherwise a fleet that fails step by step would lower the majority
# that it needs.
TOGETHER_S = 60.0


@dataclass(frozen=True)
class Member:
    """A host as this one counts it.

    ``alive``: some signal of the host advances; always true for this host itself. ``suspects``: the hosts that its heartbeat suspects, None if the
    heartbeat is silent or its failure detector is suspended. ``down_s``: seconds since this host first saw it marked down, None if it is not.
    """
    host: str
    alive: bool
    suspects: tuple = None
    down_s: float = None


@dataclass(frozen=True)
class Finding:
    """Whether a host may be marked down. ``status``: DOWN if so, otherwise REFUSED or the status of its Judgement. ``reason``: why."""
    status: str
    reason: str


def too_few(rows):
    """Why a fleet of these HostRows has neither failover nor leases, or ''."""
    members = [row for row in rows if row.state != LEFT]
    return '' if len(members) >= LEAST_HOSTS else 'failover needs at least %d hosts, and the fleet has %d' % (LEAST_HOSTS, len(members))


def may_mark_down(host, judgement, members, observers):
    """The Finding on ``host``. Its status is DOWN only if this host may mark ``host`` down.

    :param judgement: this host's Judgement on ``host``.
    :param members: a Member for every host that has not left, including this host, ``host`` and those marked down.
    :param observers: names of the other hosts that observe ``host``. Those that are not alive or have no opinion are ignored. If none is left, the
        majority alone decides.
    """
    by_name = {each.host: each for each in members}
    if by_name[host].down_s is not None:
        return Finding(REFUSED, '%s is already marked down' % host)
    if judgement.status != DOWN:
        return Finding(judgement.status, '%s: %s%s' % (host, judgement.status, _for(judgement.since_s)))
    counted = [each for each in members if each.down_s is None or each.down_s <= TOGETHER_S]
    alive = [each for each in counted if each.alive and each.down_s is None and each.host != host]
    if 2 * len(alive) <= len(counted):
        return Finding(REFUSED, '%s is suspected but not marked down: %d of %d hosts alive is not a majority' % (host, len(alive), len(counted)))
    asked = [each for each in alive if each.host in observers and each.suspects is not None]
    disagreeing = [each.host for each in asked if host not in each.suspects]
    if disagreeing:
        return Finding(REFUSED, '%s is suspected but not marked down: %s do%s not suspect it' % (
            host, ' and '.join(disagreeing), 'es' if len(disagreeing) == 1 else ''))
    second = 'also suspected by %s' % asked[0].host if asked else 'no other observer is available'
    return Finding(DOWN, '%s is down: no heartbeat, gossip or answer to probes%s; %s; %d of %d hosts are alive' % (
        host, _for(judgement.since_s), second, len(alive), len(counted)))


def _for(seconds):
    return '' if seconds is None else ' for %.0f s' % seconds
