# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the few hosts that decide the choice of a target. Pure.

A plan for the loss of every host chooses targets for thousands of workloads. It would take minutes
to score a thousand hosts for each of them.
"""
from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterable, Mapping, Set
from typing import Any, NamedTuple

from ...names import application_of
from .constraints import Rules, leaning, unmet_requirements
from .host_view import CALM_BELOW, HostView, Need, Origin, utilisation
from .score import NEARLY, Candidate, Score, Weights, a_of, rated, t_of
from .select_host import candidate_of

# Near the limit of the CPU utilisation, the rule itself decides: the order of the hosts by free
# cores is rounded in another way.
_ROUNDING = 1e-6


class _Orders(NamedTuple):
    """The hosts with their greatest possible A: by that, and by the number of their workloads."""

    by_score: list[Score]
    by_workloads: list[Score]


class Ranking:
    """The hosts of a fleet in the orders in which the best targets come first.

    :param views: a HostView of each host, without route times.
    """

    def __init__(self, views: Iterable[HostView], weights: Weights) -> None:
        self.views = {view.host: view for view in views}
        self.weights = weights
        found = [candidate_of(view, Need('', '')) for view in self.views.values()]
        self._able = {each.host: each for each in found if not each.excluded}
        self._by_cpu = sorted(self._able.values(), key=lambda each: -each.cpu_free)
        self._by_memory = sorted(self._able.values(), key=lambda each: each.memory_free)
        self._by_room = sorted((_room(self.views[host]), host) for host in self._able)
        # {(greatest free cores, greatest free memory) of the hosts that fit: their orders}
        self._orders: dict[tuple[float, int], _Orders] = {}
        # {placement labels: ({hosts that do not meet them}, {host: how much they favour it})}
        self._labels: dict[Rules, tuple[set[str], dict[str, int]]] = {}
        # {workload: the hosts that have it, or will have it soon}
        self._places: dict[str, list[str]] = {}
        for host, view in self.views.items():
            for name in view.workloads:
                self._places.setdefault(name, []).append(host)

    def shortlist(self, need: Need, origin: Origin,
                  changed: Mapping[str, HostView]) -> tuple[list[HostView], int]:
        """The HostViews that decide the choice, and how many other hosts fit.

        :param changed: {host: its HostView} of the hosts that have changed since.
        """
        if need.hosts is not None:
            views = [changed.get(host, self.views[host])
                     for host in need.hosts if host in self.views]
            return [origin.seen(view) for view in views], 0
        apart = {host: self.views[host] for host in self._places.get(application_of(need.name), ())}
        apart.update(changed)
        apart.pop(origin.host, None)
        others = [origin.seen(view) for view in apart.values()]
        rivals = [each for each in (candidate_of(view, need) for view in others)
                  if not each.excluded]
        unmet, favour = self._labelled(need.rules)
        out = {origin.host, *apart, *unmet, *self._without_room(need),
               *(host for host, why in (need.refused or {}).items() if why)}
        if origin.is_measured:
            out |= self._able.keys() - origin.routes.keys()
        fit = self._able.keys() - out
        if not fit:
            return others, 0
        names = self._deciding(origin, rivals, fit, favour)
        return others + [origin.seen(self.views[name]) for name in names], len(fit) - len(names)

    def _without_room(self, need: Need) -> Iterable[str]:
        """Names of the hosts that lack the memory or the CPU for a workload."""
        short = bisect_left(self._by_memory, need.memory, key=lambda each: each.memory_free)
        found = [each.host for each in self._by_memory[:short]]
        if need.cpu:
            first = bisect_left(self._by_room, (need.cpu - _ROUNDING, ''))
            last = bisect_left(self._by_room, (need.cpu + _ROUNDING, ''))
            found.extend(host for _room, host in self._by_room[:first])
            found.extend(host for _room, host in self._by_room[first:last]
                         if utilisation(self.views[host], 'cpu', cpu=need.cpu) >= CALM_BELOW)
        return found

    def _labelled(self, rules: Rules | None) -> tuple[set[str], dict[str, int]]:
        if rules is None:
            return set(), {}
        if rules not in self._labels:
            unmet, favour = set(), {}
            for host in self._able:
                view = self.views[host]
                if unmet_requirements(rules, view.facts or {}, view.workloads):
                    unmet.add(host)
                elif rules.prefer or rules.avoid:
                    favour[host] = leaning(rules, view.facts or {}, view.workloads)
            self._labels[rules] = unmet, favour
        return self._labels[rules]

    def _deciding(self, origin: Origin, rivals: list[Candidate], fit: Set[str],
                  favour: Mapping[str, int]) -> set[str]:
        """Names of the hosts that decide: those with the most free cores, the most free memory and
        the greatest A, and the one that would be chosen.

        :param rivals: hosts that are compared anyway. :param fit: names of all others that fit.
        """
        cpu = next(each for each in self._by_cpu if each.host in fit)
        memory = next(each for each in reversed(self._by_memory) if each.host in fit)
        best = (max(each.cpu_free for each in [cpu, *rivals]),
                max(each.memory_free for each in [memory, *rivals]))
        orders, found = self._ordered(*best), {cpu.host, memory.host}

        def a(each: Score) -> float:
            return a_of(each.c, each.m, t_of(origin.routes.get(each.host)), self.weights)

        found.update(_best(orders, fit, a, [rated(each, *best, self.weights) for each in rivals]))
        if favour:
            most = max([favour[host] for host in fit] + [each.leaning for each in rivals])
            found.update(_best(orders, {host for host in fit if favour[host] == most}, a,
                               [rated(each, *best, self.weights) for each in rivals
                                if each.leaning == most]))
        return found

    def _ordered(self, cpu: float, memory: int) -> _Orders:
        if (cpu, memory) not in self._orders:
            scores = [rated(each, cpu, memory, self.weights) for each in self._able.values()]
            self._orders[cpu, memory] = _Orders(
                sorted(scores, key=lambda each: -each.a),
                sorted(scores, key=lambda each: (each.workloads, -each.a, each.host)))
        return self._orders[cpu, memory]


def _room(view: HostView) -> float:
    """The cores that a workload may need so that the host can take it."""
    load: Any = view.load
    if not load.cpu_capacity:
        return float('inf')
    return CALM_BELOW * load.cpu_capacity - load.cpu_used - view.promised_cpu


def _best(orders: _Orders, fit: Set[str], a: Callable[[Score], float],
          rivals: list[Score]) -> set[str]:
    """Names of the host with the greatest A and of the one that would be chosen. Stops where no
    later host can be better, because a longer route only lowers A.
    """
    found, greatest = set(), max((each.a for each in rivals), default=0.0)
    for each in orders.by_score:
        if each.a <= greatest:
            break
        if each.host in fit and a(each) > greatest:
            found, greatest = {each.host}, a(each)
    chosen = None
    for each in orders.by_workloads:
        if chosen is not None and (each.workloads, -each.a, each.host) >= chosen:
            break
        if each.host in fit and each.a >= NEARLY * greatest and a(each) >= NEARLY * greatest:
            rank = each.workloads, -a(each), each.host
            chosen = rank if chosen is None else min(rank, chosen)
    return found | ({chosen[2]} if chosen is not None else set())
