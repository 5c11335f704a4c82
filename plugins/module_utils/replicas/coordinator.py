# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Places the replicas of one application, and gives up those of lost hosts."""

from __future__ import annotations

from dataclasses import replace

from ..cluster.config import ClusterConfig
from ..cluster.last_pass import LastPass
from ..cluster.load.controller import LoadMonitor
from ..cluster.locks.lock import released
from ..cluster.scheduler import select_host
from ..cluster.scheduler.constraints import parse_rules, unmet_requirements
from ..cluster.scheduler.host_view import Need
from ..cluster.scheduler.score import Weights
from ..cluster.spec_store import Spec, kept
from ..lib.clock import Clock
from ..lib.fingerprint import without_figures
from ..model import WorkloadRow
from ..moves.migration.cluster_snapshot import ClusterSnapshot
from ..names import application_of, replica_name
from ..notation import ALL
from ..store.interface import Store
from . import placement
from .placement import Hosts
from .replica_set import Replica, ReplicaSet
from .sets import Sets

# A host that has refused a replica is asked again after this time.
_AGAIN_S = 30.0


class Coordinator:
    """:param name: that of the application."""

    def __init__(self, sets: Sets, name: str, *, clock: Clock, config: ClusterConfig, host: str,
                 key: bytes, last_pass: LastPass, load: LoadMonitor, scheduler: ClusterSnapshot,
                 store: Store) -> None:
        self._clock = clock
        self._config = config
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._load = load
        self._scheduler = scheduler
        self._store = store
        self._sets = sets
        self._name = name
        # {host: since when this one knows of its refusal}
        self._refused: dict[str, float] = {}
        self._lost: frozenset[str] = frozenset()
        self._memory = 0

    def run(self, hosts: Hosts) -> None:
        """Does nothing unless this host coordinates. Raises as the store does."""
        found = self._sets.known[self._name]
        if placement.coordinator(found, hosts) != self._host:
            return
        self._release_lost(found, hosts)
        if not found.version:
            return
        after = self.placed(found, hosts)
        if _bare(after) != _bare(found):
            self._sets.change(self._name, lambda now: after if now == found else now)

    def placed(self, found: ReplicaSet, hosts: Hosts, spec: Spec | None = None) -> ReplicaSet:
        """A set with a version, after its replicas were placed. Raises as the store does.

        :param spec: that which new replicas get, if the caller has it.
        """
        pruned = placement.pruned(found, hosts)
        return placement.filled(pruned, hosts, self._candidates(pruned, hosts, spec, found))

    def _release_lost(self, found: ReplicaSet, hosts: Hosts) -> None:
        for seen in list(self._last_pass.view.rows.values()):
            if seen.owner not in hosts.lost or application_of(seen.name) != self._name:
                continue
            # The first replica may still have its former name.
            if seen.name == self._name and seen.instance[:12] not in found.replicas.get(
                    seen.owner, Replica()).containers:
                continue
            row = self._store.read(WorkloadRow, seen.name)
            if (row.owner, row.instance, row.move) == (seen.owner, seen.instance, ''):
                self._store.swap(row, released(replace(row, owner='', instance='')))
            self._last_pass.look_again()

    def _candidates(self, found: ReplicaSet, hosts: Hosts, spec: Spec | None,
                    before: ReplicaSet) -> dict[str, str]:
        """As placement.filled expects them. :param before: the set with its lost replicas."""
        now = self._clock.monotonic()
        if hosts.lost - self._lost:
            # An old refusal must not delay a failover.
            self._refused = dict.fromkeys(found.refused, now - 2 * _AGAIN_S)
        self._lost = hosts.lost
        self._refused = {host: self._refused.get(host, now) for host in found.refused
                         if host not in found.replicas and host in hosts.normal}
        missing, free = placement.missing(found, hosts), hosts.normal.difference(found.replicas)
        if not missing or not free:
            return {}
        spec = spec or kept(self._store, self._key, self._name, found.proven or found.version)
        need = Need(self._name, '', 0.0, self._memory_of(before), parse_rules(spec.labels))
        views = self._scheduler.views('')
        if found.wanted == ALL:
            views = [each for each in views
                     if not unmet_requirements(need.rules, each.facts or {}, each.workloads)]
        # If every free host gets a replica, their order is not worth a read.
        weights = self._config.weights() if missing < len(free) else Weights()
        choice = select_host.plan(need, views, weights)
        waiting = {host: found.refused[host] for host, since in self._refused.items()
                   if now - since < _AGAIN_S}
        self._refused = {host: self._refused[host] for host in waiting}
        return {each.host: ', '.join(each.excluded) or waiting.get(each.host, '')
                for each in sorted(choice.scores, key=lambda each: each.host in found.refused)}

    def _memory_of(self, found: ReplicaSet) -> int:
        """Bytes that a replica uses, 0 if no host has reported one."""
        report = self._load.report(replica_name(self._name, self._host)) or self._load.report(
            self._name)
        # The value is kept: while a workload becomes a replica, neither name may have a report.
        if report:
            self._memory = report.memory_used
        elif not self._memory:
            others = self._scheduler.reports_of(sorted(found.replicas.keys() - {self._host}))
            self._memory = max((each.memory_used for one in others.values() for each in one.values()
                                if application_of(each.name) == self._name), default=0)
        return self._memory


def _bare(found: ReplicaSet) -> ReplicaSet:
    """The set without free memory and other figures, which change all the time."""
    return replace(found, shortage=without_figures(found.shortage))
