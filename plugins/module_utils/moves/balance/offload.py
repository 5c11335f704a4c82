# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the workload that should leave a host in trouble, and its target: one move at most, or the reason why there is none. Pure.

A workload that cannot serve here goes first. Otherwise an overloaded host gives up the cheapest workload whose move alone brings the host
below the threshold, or the largest one if no single move is enough.
"""
from __future__ import annotations

from dataclasses import dataclass

from ...cluster.scheduler.limits import limit
from ...model import START_FIRST
from ...cluster.scheduler import select_host
from ...cluster.scheduler.cooldown import ANOMALY, CONTENTION, FOR_BALANCE, LEAST_GAIN, Cause
from ...cluster.scheduler.decision_log import NONE_MOVED
from ...cluster.scheduler.host_view import CALM_BELOW, Need, utilisation


@dataclass(frozen=True)
class Tenant:
    """A workload that may have to leave its host.

    ``severe``: the reasons of a severe verdict. ``own_fault``: the workload causes its own problem. ``mode``, ``rebalance``: from its labels.
    ``cools_s``: seconds left of its cooldown. ``lock``: the lock with its owner and end, or ''. ``io_pressure``: its own, in percent.
    """
    need: Need
    severe: tuple = ()
    own_fault: bool = False
    mode: str = ''
    rebalance: bool = False
    pinned: tuple = ()
    cools_s: float = 0.0
    running: bool = True
    lock: str = ''
    io_pressure: float = 0.0


@dataclass(frozen=True)
class Relief:
    """The decision: workload ``name`` moves to ``choice.host`` for ``cause``. With ``name`` '' none moves, and ``reason`` says why.

    ``trouble``: what is wrong. ``limits``: why each workload that was considered before stays. ``choice``: that of the last workload tried.
    """
    name: str
    cause: Cause
    trouble: str
    reason: str
    limits: tuple = ()
    choice: object = None


def relieve(source, tenants, views, weights, lacking, reasons):
    """The Relief of a host, or None when nothing is wrong.

    :param source: HostView of the host. :param tenants: its Tenants. :param views: HostViews of all hosts.
    :param lacking: the resources in which the host is overloaded, in the order cpu, memory, io.
    :param reasons: the texts for ``lacking``.
    """
    severe = sorted((each for each in tenants if each.severe), key=lambda each: each.need.name)
    if not severe and not lacking:
        return None
    limits, last = [], None
    for tenant, cause in _in_order(source, tenants, severe, lacking, reasons):
        reason = reason_to_stay(source, tenant, cause)
        if reason:
            limits.append(limit(tenant.need.name, reason))
            continue
        choice = last = select_host.plan(tenant.need, views, weights, cause)
        if choice.host:
            trouble = _trouble(source, cause)
            return Relief(tenant.need.name, cause, trouble, '%s; %s' % (trouble, choice.reason), tuple(limits), choice)
        limits.append(limit(tenant.need.name, choice.detail))
    # Sorted by name: the order by load changes with each sample, and would look like a new decision (cluster/scheduler/decision_log.py).
    limits.sort()
    cause = Cause(ANOMALY, lacking[0] if lacking else '', severe[0].severe) if severe else Cause(CONTENTION, lacking[0], reasons)
    why, trouble = '; '.join(limits) or 'no managed application runs here', _trouble(source, cause)
    return Relief('', cause, trouble, '%s; %s' % (trouble, NONE_MOVED % why), tuple(limits), last)


def _trouble(source, cause):
    subject = 'host %s is overloaded' % source.host if cause.trigger == CONTENTION else 'it cannot serve on %s' % source.host
    return '%s (%s)' % (subject, '; '.join(cause.reasons))


def _in_order(source, tenants, severe, lacking, reasons):
    """(Tenant, Cause) in the order in which they are tried."""
    for tenant in severe:
        yield tenant, Cause(ANOMALY, lacking[0] if lacking else '', tenant.severe)
    if lacking:
        cause = Cause(CONTENTION, lacking[0], reasons)
        rest = [each for each in tenants if not each.severe]
        for tenant in sorted(rest, key=lambda each: _cost(source, each, cause.resource)):
            yield tenant, cause


def _cost(source, tenant, resource):
    """Sort key: first the workloads whose move is enough, by memory since that must be built up again elsewhere; then the others, largest first."""
    need = tenant.need
    if resource == 'io':
        return 1, -tenant.io_pressure, need.name
    if utilisation(source, resource, -need.cpu, -need.memory) < CALM_BELOW:
        return 0, need.memory, need.name
    return 1, -(need.memory if resource == 'memory' else need.cpu), need.name


def _share(source, need, resource):
    """The share of its host's resource that a workload uses. 1 for the disk, where it is unknown."""
    if resource == 'cpu':
        return need.cpu / (source.load.cpu_capacity or 1.0)
    return need.memory / (source.load.memory_capacity or 1) if resource == 'memory' else 1.0


def reason_to_stay(source, tenant, cause):
    """Why a workload stays whatever the other hosts are like, or ''."""
    if tenant.own_fault:
        return 'its problem is its own fault and would recur on any host'
    if tenant.pinned:
        return 'it cannot move (%s)' % '; '.join(tenant.pinned)
    if not tenant.running:
        return 'it is not running'
    if tenant.lock:
        return 'it is %s' % tenant.lock
    if cause.trigger in FOR_BALANCE and tenant.mode != START_FIRST and not tenant.rebalance:
        return 'it would have to stop for the move: only %s applications and those labelled ringfleet.rebalance=true move automatically' % START_FIRST
    share = _share(source, tenant.need, cause.resource)
    if cause.trigger in FOR_BALANCE and share < LEAST_GAIN:
        # No target can improve on this, so skip the search for one.
        return 'its move would lower the load by %d points at most, and %d are required' % (round(share * 100), round(LEAST_GAIN * 100))
    if tenant.cools_s > 0:
        return 'it is in cooldown for %d s more, after a move or a failed one' % round(tenant.cools_s)
    return ''
