# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the rebalancing of the whole fleet: repeatedly the one move that lowers the spread of the hosts' loads most. Pure.

The load of a host is the larger of its CPU and memory utilisation. The spread is the standard deviation of all loads, as in VMware's DRS. Each
move also lowers the larger load of its two hosts by the least gain, so the highest load in the fleet never rises.
"""
from __future__ import annotations

from dataclasses import dataclass, replace
from statistics import pstdev

from ...names import application_of
from ...cluster.scheduler.cooldown import LEAST_GAIN, REBALANCE, Cause
from ...cluster.scheduler.host_view import CALM_BELOW, predicted, promised, utilisation
from ...cluster.scheduler.select_host import candidate_of
from .offload import reason_to_stay


@dataclass(frozen=True)
class PlannedMove:
    """One move. ``resource``: what the source lacks. ``gain``: by how much the larger load of both hosts falls. ``spread``: the one after the move."""
    name: str
    source: str
    target: str
    resource: str
    gain: float
    spread: float


@dataclass(frozen=True)
class RebalancePlan:
    """``moves`` in their order. ``stays``: {workload: reason} of those that cannot move. ``spreads``: the first one and that after each move.
    ``before``, ``after``: {host: {cpu, memory}} utilisation.
    """
    moves: tuple
    stays: dict
    spreads: tuple
    before: dict
    after: dict


@dataclass(frozen=True)
class _Option:
    """A Tenant that might move to a host. ``spread``: the one after the move."""
    spread: float
    gain: float
    tenant: object
    target: str


def load_of(view, cpu=0.0, memory=0):
    """The load of a host after ``cpu`` cores and ``memory`` bytes are added, or with negative values removed."""
    return max(utilisation(view, 'cpu', cpu=cpu), utilisation(view, 'memory', memory=memory))


def plan_rebalance(seen, tenants, most):
    """The RebalancePlan of a fleet.

    :param seen: {host: HostViews of all hosts with the route times from it}. Hosts that are unfit by their own view, or have an unknown load,
        are left out as source, as target and in the spread.
    :param tenants: the Tenants of all hosts. :param most: the maximum number of moves.
    """
    views = {host: next(each for each in found if each.host == host) for host, found in seen.items()}
    views = {host: view for host, view in views.items() if view.load is not None and not view.wrong}
    routes = {host: {each.host: each for each in seen[host]} for host in views}
    before, spreads, moves, left = views, [_spread(views)], [], [each for each in tenants if each.need.source in views]
    while True:
        # Repeated for each move: afterwards the source may lack the other resource, so that another workload becomes worth a move.
        stays = {each.need.name: reason_to_stay(views[each.need.source], each, _cause(views[each.need.source])) for each in left}
        free = [each for each in left if not stays[each.need.name]]
        if len(moves) >= most:
            break
        option = next((each for each in _options(views, free, spreads[-1]) if _fits(each, views, routes)), None)
        if option is None:
            break
        need = option.tenant.need
        moves.append(PlannedMove(
            need.name, need.source, option.target, _cause(views[need.source]).resource, round(option.gain, 4), round(option.spread, 4)))
        spreads.append(option.spread)
        left = [each for each in left if each is not option.tenant]
        views = dict(views, **{need.source: _without(views[need.source], need), option.target: promised(views[option.target], (need,))})
    stays = {name: reason for name, reason in stays.items() if reason}
    return RebalancePlan(tuple(moves), stays, tuple(round(each, 4) for each in spreads), _predicted(before), _predicted(views))


def _predicted(views):
    return {host: predicted(view, 0.0, 0) for host, view in sorted(views.items())}


def _spread(views):
    return pstdev([load_of(view) for view in views.values()]) if views else 0.0


def _cause(view):
    return Cause(REBALANCE, 'memory' if utilisation(view, 'memory') > utilisation(view, 'cpu') else 'cpu')


def _options(views, free, spread):
    """Every _Option that is worth its move, the lowest resulting spread first. Whether the target can take the workload is checked later."""
    loads = {host: load_of(view) for host, view in views.items()}
    count, total, squares = len(loads), sum(loads.values()), sum(load * load for load in loads.values())
    found = []
    for tenant in free:
        need = tenant.need
        here, left = loads[need.source], load_of(views[need.source], -need.cpu, -need.memory)
        for target, view in views.items():
            there = loads[target]
            if target == need.source or there >= here:
                continue
            after = load_of(view, need.cpu, need.memory)
            gain = here - max(left, after)
            if gain < LEAST_GAIN or after >= CALM_BELOW:
                continue
            mean = (total - here - there + left + after) / count
            variance = (squares - here * here - there * there + left * left + after * after) / count - mean * mean
            then = max(0.0, variance) ** 0.5
            if then < spread:
                found.append(_Option(then, gain, tenant, target))
    return sorted(found, key=lambda each: (round(each.spread, 6), each.tenant.need.name, each.target))


def _fits(option, views, routes):
    """Whether the scheduler allows the move (room, labels, limits of automatic moves) and the workload's labels do not prefer its source."""
    need, source = option.tenant.need, views[option.tenant.need.source]
    there = routes[need.source][option.target]
    target = replace(views[option.target], route_ms=there.route_ms, wrong=there.wrong)
    found = candidate_of(target, need, _cause(source), source)
    return not found.excluded and found.leaning >= candidate_of(source, need).leaning


def _without(view, need):
    return replace(view, promised_cpu=view.promised_cpu - need.cpu, promised_memory=view.promised_memory - need.memory,
                   workloads=view.workloads - {application_of(need.name)})
