# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates the failover of one host after the other, each as if it alone were lost. Pure."""
from __future__ import annotations

from collections.abc import Container, Iterable, Sequence
from dataclasses import replace
from typing import Any

from ...names import is_replica
from .evacuate import Departure, Leaver
from .host_view import HostView, Need, Origin, predicted, promised
from .ranking import Ranking
from .score import Weights
from .select_host import Choice, hosts_named, plan

# What a workload of a lost host waits for, shortest first.
_FOR_NOTHING, _FOR_LEASE, _FOR_NEWER_DATA, _FOR_EXCLUSIVE = range(4)


class Rehearsal:
    """The failovers of a fleet. Each workload gets the target that select_host.plan would choose.

    :param views: a HostView of each host, without route times.
    """

    def __init__(self, views: Iterable[HostView], weights: Weights) -> None:
        self._ranking = Ranking(views, weights)
        # {host: its utilisation now}
        self.before = {host: predicted(view, 0.0, 0) for host, view in self._ranking.views.items()}

    def of(self, origin: Origin,
           leavers: Sequence[Leaver]) -> tuple[tuple[Departure, ...], dict[str, dict[str, Any]]]:
        """(the Departures of a lost host, {target: its utilisation afterwards}).

        The resources of each workload are reserved on its target before the next one is placed.
        """
        return self._place(origin, leavers, self.held_back(origin, leavers))

    def held_back(self, origin: Origin, leavers: Sequence[Leaver]) -> frozenset[str]:
        """Names of the workloads that must not start first, because they would take the room of an
        exclusive one with a higher priority."""
        def unplaced(held: Container[str]) -> set[str]:
            return {each.name for each in self._place(origin, leavers, held)[0] if not each.target}

        lowest = min((each.priority for each in leavers), default=0)
        waiting = {each.need.name: each.priority for each in leavers
                   if each.exclusive and not each.pinned and each.priority > lowest}
        starved = unplaced(()).intersection(waiting) if waiting else set()
        for level in sorted({waiting[name] for name in starved}, reverse=True):
            # Replicas are replaced by their own controller, which does not wait.
            lower = frozenset(each.need.name for each in leavers
                              if each.priority < level and not is_replica(each.need.name))
            left_out = unplaced(lower)
            if starved - left_out:
                few = lower & left_out
                return few if unplaced(few) <= left_out else lower
        return frozenset()

    def _place(self, origin: Origin, leavers: Iterable[Leaver],
               held: Container[str]) -> tuple[tuple[Departure, ...], dict[str, dict[str, Any]]]:
        departures = []
        came: dict[str, list[Need]] = {}
        changed: dict[str, HostView] = {}
        for leaver in sorted(leavers, key=lambda each: _order(each, held)):
            need = leaver.need
            if leaver.pinned:
                departures.append(Departure(need.name, origin.host, '', leaver.pinned))
                continue
            choice = self._choose(need, origin, changed)
            departures.append(Departure(need.name, origin.host, choice.host, '', choice))
            if choice.host:
                before = changed.get(choice.host, self._ranking.views[choice.host])
                changed[choice.host] = promised(before, (need,))
                came.setdefault(choice.host, []).append(need)
        return tuple(departures), {
            host: predicted(self._ranking.views[host], sum(need.cpu for need in needs),
                            sum(need.memory for need in needs)) for host, needs in came.items()}

    def _choose(self, need: Need, origin: Origin, changed: dict[str, HostView]) -> Choice:
        ranking, idle = self._ranking, replace(need, cpu=0.0)
        # CPU is shared, unlike memory: a workload that is down runs slowly rather than not at all.
        for each in [need, idle] if need.cpu else [need]:
            views, others = ranking.shortlist(each, origin, changed)
            choice = plan(each, views, ranking.weights, others=others)
            if choice.host:
                return choice
        named = hosts_named(ranking.views, need)
        return plan(idle, [origin.seen(changed.get(host, ranking.views[host])) for host in named],
                    ranking.weights, others=len(ranking.views.keys() - {origin.host}) - len(named))


def _order(leaver: Leaver, held: Container[str]) -> tuple[int, int, str]:
    """By how long a workload waits, then highest priority first, then by name."""
    need = leaver.need
    if need.name in held:
        waits = _FOR_EXCLUSIVE
    elif leaver.exclusive:
        waits = _FOR_NEWER_DATA if need.hosts else _FOR_LEASE
    else:
        waits = _FOR_NOTHING
    return waits, -leaver.priority, need.name
