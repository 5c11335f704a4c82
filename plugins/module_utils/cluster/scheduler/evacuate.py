# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates a drain of some hosts: the target of each workload, and the utilisation of every host before and after. Pure.

Each workload is placed by the same planner as a real move. Its resources are reserved on the target before the next one is placed.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from . import select_host
from .cooldown import DRAIN, Cause
from .host_view import Need, predicted, promised

_BY_HAND = 'its failover is manual (to start its copy: ringfleet use-copy)'


def pinned(row, report, copies, hosts):
    """Why a workload of a host that is down cannot run elsewhere, or ''.

    :param row: its WorkloadRow. :param report: its last LoadReport, or None. :param copies: cluster.standby_copies.StandbyCopies of its data.
    :param hosts: the HostRows of the fleet.
    """
    if copies.overrides(report) and copies.usable(row, hosts, report):
        # A person has decided that the copy starts, with its own spec.
        return ''
    if report is not None and report.pinned:
        remedy = ' (to start its copy anyway: ringfleet use-copy)' if copies.hosts and not copies.overrides(report) else ''
        return 'it cannot run elsewhere (%s)%s' % ('; '.join(report.pinned), remedy)
    reason = copies.why_unusable(row, hosts, report) if report is not None else ''
    if reason:
        return reason
    if copies.is_manual(row) and (copies.failover or report is not None and report.data):
        return _BY_HAND
    return '' if row.spec_hash else 'its spec is not stored yet'


@dataclass(frozen=True)
class Leaver:
    """A workload to be moved away. ``pinned``: why it cannot move, or ''."""
    need: Need
    priority: int = 0
    exclusive: bool = False
    pinned: str = ''


@dataclass(frozen=True)
class Departure:
    """Where a workload would go. ``target`` is '' if it stays: for the reason ``pinned``, or because ``choice``, a Choice, found no host.

    ``ends``: it has no target and does not stay, because it is one of several replicas.
    """
    name: str
    source: str
    target: str
    pinned: str = ''
    choice: object = None
    ends: bool = False

    @property
    def reason(self):
        """Why the workload goes to this target, or why it stays."""
        return 'this replica is removed, and the others serve' if self.ends else self.pinned or self.choice.reason


@dataclass(frozen=True)
class Evacuation:
    """``departures`` in the order in which they are planned; ``before`` and ``after``: {host: {cpu, memory}}, the utilisation of every host."""
    departures: tuple
    before: dict
    after: dict

    @property
    def without_room(self):
        """The Departures for which no host has room."""
        return tuple(each for each in self.departures if not (each.target or each.ends or each.pinned))


def order(leaver):
    """Sort key of a drain: highest priority first, then the largest workload. Exclusive workloads come last."""
    need = leaver.need
    return leaver.exclusive, -leaver.priority, -need.memory, -need.cpu, need.name


def evacuate(groups, weights):
    """The Evacuation of some hosts, one after the other. None of them is a target.

    :param groups: for each host (its name, its Leavers, HostViews of all hosts with the route times from it).
    """
    leaving, came, gone, departures = {host for host, _leavers, _views in groups}, {}, {}, []
    for host, leavers, views in groups:
        # By host, with the moves planned so far. Only the view of a target changes.
        current = {view.host: _updated(view, leaving - {host}, came) for view in views}
        for leaver in sorted(leavers, key=order):
            need = leaver.need
            if leaver.pinned:
                departures.append(Departure(need.name, host, '', leaver.pinned))
                continue
            choice = select_host.plan(need, tuple(current.values()), weights, Cause(DRAIN))
            departures.append(Departure(need.name, host, choice.host, '', choice))
            if choice.host:
                current[choice.host] = promised(current[choice.host], (need,))
                came.setdefault(choice.host, []).append(need)
                gone.setdefault(host, []).append(need)
    every = {view.host: view for _host, _leavers, views in groups for view in views}
    return Evacuation(tuple(departures), {name: predicted(view, 0.0, 0) for name, view in every.items()},
                      {name: predicted(view, *_change(came.get(name, ()), gone.get(name, ()))) for name, view in every.items()})


def _updated(view, leaving, came):
    """A HostView that includes the moves planned so far."""
    return promised(replace(view, wrong=view.wrong + (('it is being drained too',) if view.host in leaving else ())), came.get(view.host, ()))


def _change(came, gone):
    return (sum(need.cpu for need in came) - sum(need.cpu for need in gone), sum(need.memory for need in came) - sum(need.memory for need in gone))
