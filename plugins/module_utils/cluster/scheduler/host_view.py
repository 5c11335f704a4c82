# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of the planner, a workload's need and the hosts, and the predicted utilisation of a host. Pure.

All figures are shared by all hosts and recorded with each decision, so every decision can be recomputed.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from ...names import application_of

# A host is no target if a move would bring its utilisation to this share or more.
CALM_BELOW = 0.70


@dataclass(frozen=True)
class Need:
    """The resources that a workload uses now, ``cpu`` in cores and ``memory`` in bytes.

    ``source`` is the host that it leaves, '' for a new workload. ``rules`` are its placement labels (constraints.Rules), or None.
    ``hosts``: names of the only hosts that have its data, or None if every host can take it. ``refused``: {host: why it could not start the workload}.
    """
    name: str
    source: str
    cpu: float = 0.0
    memory: int = 0
    rules: object = None
    hosts: tuple = None
    refused: dict = None


@dataclass(frozen=True)
class HostView:
    """A host as the planner sees it.

    ``load`` is its last HostLoad, or None. ``promised_*`` is reserved for workloads that are moving there. ``route_ms`` is the route time from the
    source, None if unmeasured. ``wrong`` says why the host takes no workload at all (down, silent, draining ...). Placement labels are matched
    against its ``facts`` and the names of its ``workloads``, which include those that are moving there. ``arriving`` is their number.
    """
    host: str
    load: object
    promised_cpu: float = 0.0
    promised_memory: int = 0
    route_ms: float = None
    wrong: tuple = ()
    facts: dict = None
    workloads: frozenset = frozenset()
    arriving: int = 0


@dataclass(frozen=True)
class Origin:
    """The host that workloads leave, '' for new ones. ``routes``: {host: route time in milliseconds}.

    ``is_measured``: whether a host without a route time is no target. A host that is down measures no routes to those that joined since.
    """
    host: str
    routes: dict
    is_measured: bool = False

    def seen(self, view):
        """The HostView with its route time from here."""
        wrong = view.wrong
        if self.is_measured and view.host != self.host and view.host not in self.routes:
            wrong += ('the route from %s was never measured' % self.host,)
        return replace(view, route_ms=self.routes.get(view.host), wrong=wrong)


def promised(view, needs):
    """The HostView with resources reserved for these Needs too."""
    return replace(view, promised_cpu=view.promised_cpu + sum(need.cpu for need in needs),
                   promised_memory=view.promised_memory + sum(need.memory for need in needs),
                   workloads=view.workloads | {application_of(need.name) for need in needs}, arriving=view.arriving + len(needs))


def utilisation(view, resource, cpu=0.0, memory=0):
    """The share (0 to 1) of ``cpu`` or ``memory`` in use or reserved after adding this many cores or bytes; negative amounts leave the host."""
    if resource == 'memory':
        return max(0, view.load.memory_used + view.promised_memory + memory) / (view.load.memory_capacity or 1)
    return max(0.0, view.load.cpu_used + view.promised_cpu + cpu) / (view.load.cpu_capacity or 1.0)


def predicted(view, cpu, memory):
    """A host's ``{cpu, memory}`` utilisation (0 to 1) after adding ``cpu`` cores and ``memory`` bytes; None if its load is unknown."""
    if view.load is None:
        return {'cpu': None, 'memory': None}
    return {'cpu': round(utilisation(view, 'cpu', cpu=cpu), 3), 'memory': round(utilisation(view, 'memory', memory=memory), 3)}
