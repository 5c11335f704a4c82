# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits on automatic moves: each must improve the balance enough, must not fill the target, and starts a cooldown. Pure.

Without such limits a balancer moves workloads in circles, as Proxmox, DRS and the Kubernetes descheduler found out. Here every balancing move
lowers the higher utilisation of its two hosts, so moves stop by themselves under a steady load. Under a changing load the doubling cooldown
keeps a workload from being moved again and again.
"""
from __future__ import annotations

import hashlib
from dataclasses import dataclass

from .host_view import CALM_BELOW, utilisation

# What triggers a move: a person's request, an overloaded host, or a workload that cannot work on its host.
ASKED = 'asked'
CONTENTION = 'contention'
ANOMALY = 'anomaly'
# Failover. Needs neither a gain nor the end of a cooldown, because the workload cannot stay.
DOWN = 'down'
DRAIN = 'drain'
# Evens out the whole fleet, on a schedule.
REBALANCE = 'rebalance'
AUTOMATIC = (CONTENTION, ANOMALY, REBALANCE)
# The workload itself is fine, so it moves only for a sufficient gain, and is stopped for the move only if its labels allow that.
FOR_BALANCE = (CONTENTION, REBALANCE)

# With 10 points, large hosts with many small workloads stayed overloaded in a simulated day (docs/contributing/measured.md#a-simulated-day).
LEAST_GAIN = 0.05
COOLDOWN_S = 600.0
LONGEST_COOLDOWN_S = 4 * 3600.0
# The second-best host is eligible if its A is at least this share of the best one's.
NEARLY_AS_GOOD = 0.5


@dataclass(frozen=True)
class Cause:
    """Why a workload should move: the trigger, the resource that its host lacks (cpu, memory, io or ''), and reasons for people."""
    trigger: str = ASKED
    resource: str = ''
    reasons: tuple = ()

    @property
    def automatic(self):
        """Whether the move is automatic, so that the limits apply."""
        return self.trigger in AUTOMATIC


def reasons_to_stay(cause, need, source, view):
    """Why an automatic move from ``source`` to ``view`` (HostViews) is not worth it. Empty if it is."""
    found = []
    if view.load.overloaded:
        found.append('it is overloaded itself')
    if cause.resource != 'memory':
        # Otherwise a move that relieves one host's CPU could exhaust the other one's memory.
        full, most = utilisation(view, 'memory', memory=need.memory), max(utilisation(each, 'memory') for each in (source, view))
        if full >= CALM_BELOW and full > most:
            found.append('its memory utilisation would rise to %d %%, the limit is %d %%' % (round(full * 100), round(CALM_BELOW * 100)))
    if cause.resource == 'io':
        # A workload's share of the disk pressure is unknown, so the target's disk must be much less busy.
        if view.load.io_full60 > source.load.io_full60 / 2:
            found.append('its disk is nearly as busy')
        return tuple(found)
    resource = cause.resource or 'cpu'
    here, there = utilisation(source, resource), utilisation(view, resource)
    left = utilisation(source, resource, -need.cpu, -need.memory)
    after = utilisation(view, resource, need.cpu, need.memory)
    if resource == 'memory' and after >= CALM_BELOW:
        found.append('its memory utilisation would rise to %d %%, the limit is %d %%' % (round(after * 100), round(CALM_BELOW * 100)))
    gain = max(here, there) - max(left, after)
    if cause.trigger in FOR_BALANCE and gain < LEAST_GAIN:
        found.append('the higher utilisation of the two hosts would fall by %d points, at least %d are required' % (
            round(gain * 100), round(LEAST_GAIN * 100)))
    elif gain < 0 and cause.resource:
        # A workload that does not work here, although nothing is lacking, may go to a busier host that has room for it.
        found.append('its utilisation would rise to %d %%, more than that of %s now' % (round(after * 100), need.source))
    return tuple(found)


def one_of_best_two(scores, need):
    """The name of the best or second-best host, or '' if all are excluded. A hash of workload and source decides, so that overloaded hosts do
    not all pick the same target.

    The second-best host is eligible only if placement labels favour it as much and its A is at least half of the best one's.
    """
    fit = [each for each in scores if not each.excluded]
    if not fit:
        return ''
    if len(fit) == 1 or fit[1].leaning < fit[0].leaning or fit[1].a < fit[0].a * NEARLY_AS_GOOD:
        return fit[0].host
    return fit[hashlib.sha256(('%s %s' % (need.source, need.name)).encode()).digest()[0] % 2].host


def cooldown_s(automatic_moves):
    """Seconds for which a workload is not moved automatically after ``automatic_moves`` automatic moves in a row."""
    return min(COOLDOWN_S * 2 ** min(max(0, automatic_moves - 1), 16), LONGEST_COOLDOWN_S)


def cools_s(row, now):
    """Seconds that are left of a workload's cooldown at wall-clock millisecond ``now``, by its WorkloadRow; 0 if it has ended."""
    if not row.moved_at:
        return 0.0
    return max(0.0, cooldown_s(row.automatic_moves) - max(0, now - row.moved_at) / 1000.0)


def automatic_moves_after(row, trigger, now):
    """The new ``automatic_moves`` of a WorkloadRow after a move for ``trigger``. Starts again at 1 if the last move is longer ago than twice the
    longest cooldown, and is 0 after a move that was not automatic.
    """
    if trigger not in AUTOMATIC:
        return 0
    recent = row.moved_at and now - row.moved_at < LONGEST_COOLDOWN_S * 1000 * 2
    return (row.automatic_moves if recent else 0) + 1
