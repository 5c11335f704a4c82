# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the applications with replicas, and runs the jobs of each when something has changed."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.detector.liveness import HEARTBEAT
from ..cluster.host_states import DOWN, LEFT, NORMAL, PARTING
from ..cluster.last_pass import LastPass
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.lookups import Lookups
from ..cluster.membership import Membership
from ..errors import EngineUnavailable, NoSuchContainer, RingfleetError, StoreError
from ..lib.clock import Clock
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.workers import Hurry, Lock, Workers
from ..moves.migration.controller import MigrationController
from ..names import (
    LABEL_HELPER,
    LABEL_REPLICAS,
    WITNESS,
    application_of,
    is_replica,
    replica_name,
    workload_of,
)
from ..network.mesh.controller import Mesh
from ..network.shared.controller import SharedNetworks
from ..settings import Settings
from ..workloads.workloads import Workloads
from . import progress
from .coordinator import Coordinator
from .local.agent import Agent
from .patience import Patience
from .placement import Hosts, coordinator
from .replica_set import HEALTHY, PLANNED, STARTING, ReplicaSet
from .rollout import first_to_deploy
from .sets import Sets

_BUSY_S, _IDLE_S, _CALM_S = 0.2, 1.0, 5.0
# Most problems of a set end by themselves within this time.
_GRACE_S = 15.0


@dataclass
class _Application:
    """``seen``: what its last pass has acted on. Times are monotonic seconds."""

    agent: Agent
    coordinator: Coordinator
    seen: object = None
    due: float = 0.0
    read_due: float = 0.0
    well_at: float = 0.0
    error: str = ''


class Replicas:
    """The replicas as one host sees them."""

    def __init__(self, *, clock: Clock, detector: FailureDetector, engine_watch: EngineWatch,
                 heartbeats: Heartbeats, host: str, hurry: Hurry, last_pass: LastPass,
                 lookups: Lookups, members: Membership, mesh: Mesh, migrations: MigrationController,
                 new_agent: Callable[[str, Workers, Callable[[], None], Callable[[], None]], Agent],
                 new_coordinator: Callable[[str], Coordinator], new_lock: Callable[[], Lock],
                 new_pool: Callable[[str, int], Workers], sets: Sets, settings: Settings,
                 shared_networks: SharedNetworks, stands_by: Callable[[], bool],
                 patience: Patience, workloads: Workloads) -> None:
        self._patience = patience
        self._stands_by = stands_by
        self._clock = clock
        self._detector = detector
        self._engine_watch = engine_watch
        self._heartbeats = heartbeats
        self._host = host
        self._hurry = hurry
        self._last_pass = last_pass
        self._lookups = lookups
        self._members = members
        self._mesh = mesh
        self._migrations = migrations
        self._new_agent = new_agent
        self._new_coordinator = new_coordinator
        self._settings = settings
        self._shared_networks = shared_networks
        self._workloads = workloads
        self.sets = sets
        self._jobs, self._readers = new_pool('replicas', 16), new_pool('replica sets', 2)
        self._preparations = new_pool('preparations', 4)
        self._applications: dict[str, _Application] = {}
        self._routing = new_lock()
        self._view: Any = None
        self._in_view: set[str] = set()
        self._busy_until = 0.0

    def period_s(self) -> float:
        """Seconds until the next run."""
        return _BUSY_S if self._clock.monotonic() < self._busy_until else _IDLE_S

    def are_starting(self) -> bool:
        """Whether reconciler and rehearsal should wait, so that one pass covers new replicas.

        They never wait during a move or a failure, after an event of another workload, or for more
        than half of the time.
        """
        return self._clock.monotonic() < self._patience.starting_until and not (
            self._migrations.open or self.hosts().silent)

    def event(self, event: Any) -> None:
        """Note an event of the engine."""
        if (name := workload_of(event.name, event.labels)) in self._applications:
            self._wake(name)
        elif LABEL_HELPER not in event.labels:
            self._patience.starting_until = -math.inf

    def _wake(self, name: str) -> None:
        if (found := self._applications.get(name)) is not None:
            found.seen = None
        self._hurry('replicas')

    def hosts(self) -> Hosts:
        """The hosts, as this one sees them now."""
        states = {row.host: row.state for row in self._members.hosts() if WITNESS not in row.facts}
        lost = frozenset(host for host, state in states.items()
                         if state in (DOWN, LEFT) or self._lookups.is_docker_silent(host))
        silent = frozenset((
            *self._detector.suspects(), *(row.host for row in self._members.in_maintenance()),
            *(host for host in lost if states[host] != LEFT)))
        return Hosts(
            frozenset(host for host in states if states[host] == NORMAL) - lost,
            frozenset(host for host in states if states[host] in PARTING) - lost, lost,
            frozenset(host for host in states.keys() - lost - silent
                      if HEARTBEAT not in self._heartbeats.stalled(host)),
            silent | self._detector.not_back())

    def run(self) -> None:
        """Start the jobs that are due. Asks neither the ring nor Docker itself."""
        now = self._clock.monotonic()
        revisions = self._revisions()
        self._patience.note_plans()
        self._applications = {name: self._applications.get(name) or _Application(
            self._new_agent(name, self._preparations, self._route,
                            partial(self._wake, name)),
            self._new_coordinator(name), well_at=now) for name in sorted(revisions)}
        hosts = self.hosts() if revisions else Hosts()
        for name, each in self._applications.items():
            found = self.sets.known.get(name)
            if found is None or found.revision < revisions[name] or now >= each.read_due:
                self._readers.start('read ' + name, partial(self._try, each, self._read, name))
            if found is None or self._last_pass.last_run_at is None:
                continue
            if not progress.needs_person(name, found, hosts) and not found.refused:
                each.well_at = now
            if now >= each.due or each.seen != (found.revision, hosts, self._view):
                self._jobs.start('replica ' + name, partial(self._try, each, self._step, name))
        until = self._patience.starting_until
        if until > -math.inf and (now >= until or not any(
                one.state in (PLANNED, STARTING) for found in self.sets.known.values()
                for one in found.replicas.values())):
            self._patience.starting_until = -math.inf
            self._hurry('workloads')

    def _revisions(self) -> dict[str, int]:
        """{application that may have replicas: the newest revision that a host has announced}."""
        if self._last_pass.view is not self._view:
            view = self._view = self._last_pass.view
            scaled = {name for name, each in self.sets.known.items() if each.revision}
            self._in_view = {
                *(application_of(name) for name, row in view.rows.items() if is_replica(name)
                  if (row.owner or application_of(name) not in self.sets.known)),
                *(each.name for each in view.managed if each.name in view.rows
                  if not is_replica(each.name) and (
                      LABEL_REPLICAS in each.labels or each.name in scaled))}
        found = dict.fromkeys((*self._in_view, *self._workloads.replicated, *self.active()), 0)
        for row in self._members.hosts():
            heartbeat = self._heartbeats.heartbeat_of(row.host)
            for name, revision in heartbeat.load.replicas.items() if heartbeat else ():
                found[name] = max(revision, found.get(name, 0))
        return found

    def _try(self, each: _Application, call: Callable[[_Application, str], None],
             name: str) -> None:
        try:
            call(each, name)
        except (StoreError, EngineUnavailable):
            # Other tasks report this. Read the set again: a failed write may have been applied.
            each.read_due = each.due = self._clock.monotonic() + _IDLE_S
        except NoSuchContainer:
            # A user has removed it during this pass.
            each.seen = None
        except RingfleetError as exc:
            each.error = str(exc)

    def _read(self, each: _Application, name: str) -> None:
        before = self.sets.known.get(name)
        if self.sets.read(name) != before:
            self._route()
            self._hurry('replicas')
        each.read_due = self._clock.monotonic() + self._settings.reread_s

    def _step(self, each: _Application, name: str) -> None:
        hosts, before = self.hosts(), self.sets.known[name]
        each.seen, each.due = (before.revision, hosts,
                               self._view), self._clock.monotonic() + _CALM_S
        self._route()
        try:
            is_busy = not self._engine_watch.silent_s() and each.agent.run(
                hosts, lambda found, spec: each.coordinator.placed(found, hosts, spec))
        finally:
            if not self._stands_by():
                each.coordinator.run(hosts)
        each.error = ''
        if is_busy:
            each.due = 0.0
        if self.sets.known[name] is not before:
            self._route()
        if is_busy or self.sets.known[name] is not before:
            self._busy_until = self._clock.monotonic() + _CALM_S
        # An event or a preparation during this pass could not start the next one.
        if each.seen is None or self.sets.known[name] is not before:
            self._hurry('replicas')

    def _route(self) -> None:
        """Let ports and names lead to the replicas that serve now."""
        with self._routing:
            hosts, known = self.hosts(), frozenset(self.sets.known)
            traffic = {name: progress.traffic(self._as_seen_here(name, found), hosts)
                       for name, found in self.active().items() if found.version}
            before = self._shared_networks.traffic
            if traffic != before:
                self._mesh.spread(traffic)
                kept = {name: each for name, each in traffic.items()
                        if name in before or not _is_scaled_from_one(self.sets.known[name])}
                self._shared_networks.spread(
                    traffic, bool(kept != before or hosts.silent or self._migrations.open))
            self._patience.routed = known

    def _as_seen_here(self, name: str, found: ReplicaSet) -> ReplicaSet:
        own, each = found.replicas.get(self._host), self._applications.get(name)
        if own is None or each is None or own.state != HEALTHY or not each.agent.state:
            return found
        return found.changed(self._host, state=each.agent.state)

    def is_spare(self, workload: str, leaving: Container[str] = ()) -> bool:
        """Whether a workload is a replica, and another one is healthy on a host that stays."""
        name = application_of(workload)
        return is_replica(workload) and any(
            each.state == HEALTHY and host not in leaving and replica_name(name, host) != workload
            for host, each in self.sets.known.get(name, ReplicaSet()).replicas.items())

    def for_command(self, found: ReplicaSet, for_update: bool) -> list[str]:
        """The hosts with containers of a set, the best one for a command of Compose first.

        :param for_update: whether that is the host on which the next update begins.
        """
        here, alive = self._host, self.hosts().alive
        first = first_to_deploy(found, alive, here) if for_update else ''
        return [host for *_order, host in sorted(
            (host != first, host not in alive, each.state != HEALTHY, host != here, host)
            for host, each in found.replicas.items() if each.containers)]

    def blocker(self, workload: str) -> tuple[str, str]:
        """(reason, remedy) while the replica of this host delays its drain."""
        name = application_of(workload)
        own = self.sets.known.get(name, ReplicaSet()).replicas.get(self._host)
        return ('it %s' % (own and own.reason or 'leaves when other replicas can serve'),
                '"ringfleet why %s" shows them.' % name)

    def active(self) -> dict[str, ReplicaSet]:
        """The sets that have or want replicas, by application."""
        return {name: found for name, found in sorted(self.sets.known.items()) if found.is_active}

    def describe(self) -> dict[str, dict[str, Any]]:
        """{application: result of progress.describe} for all active sets."""
        active = self.active()
        hosts = self.hosts() if active else Hosts()
        return {name: progress.describe(name, each, hosts) for name, each in active.items()}

    def problems(self) -> Iterator[Problem]:
        """What is wrong on this host, and with the applications that it coordinates."""
        for name, each in self._applications.items():
            found = self.sets.known.get(name)
            if each.error:
                text = 'application %s%s %s' % (name, ':' * each.error[0].isupper(), each.error)
                yield Problem(kinds.REPLICA_FAILED, text, application=name)
            if found is not None and self._clock.monotonic() - each.well_at >= _GRACE_S:
                hosts = self.hosts()
                if coordinator(found, hosts) == self._host and progress.needs_person(
                        name, found, hosts):
                    text = 'application %s: %s' % (
                        name, progress.describe(name, found, hosts)['message'])
                    has_failed = progress.failure(name, found)
                    yield Problem(kinds.REPLICA_UNHEALTHY if has_failed else kinds.TOO_FEW_REPLICAS,
                                  text, application=name)


def _is_scaled_from_one(found: ReplicaSet) -> bool:
    """Whether all replicas but a healthy one have yet to start."""
    return [each.state for each in found.replicas.values() if each.state != PLANNED] == [HEALTHY]
