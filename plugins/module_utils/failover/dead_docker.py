# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves workloads away from this host after Docker has been silent for some minutes.

This host is up, so it plans the failover itself. A workload that still has a process stays and
keeps running. The wait leaves time for an upgrade of Docker, or for a person to start it again.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..cluster.arming import Arming
from ..cluster.host_states import NORMAL
from ..cluster.leases.without_docker import RUNS, WithoutDocker
from ..cluster.load.condition import GRACE_S
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.locks.lock import lock_of
from ..cluster.membership import Membership
from ..cluster.scheduler.evacuate import pinned
from ..lib.clock import Clock
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.texts import age, listed
from ..model import RUNNING, HostRow, WorkloadRow
from ..moves.giving_away import GivingAway
from ..names import is_replica
from ..settings import Settings
from ..store.interface import Store
from .pending import UNDER_WAY
from .reschedule import Rescheduler


class DeadDocker:
    """The workloads of one host while Docker does not answer there."""

    def __init__(self, *, arming: Arming, clock: Clock, engine_watch: EngineWatch,
                 giving_away: GivingAway, host: str,
                 members: Membership, placing: Rescheduler, settings: Settings, store: Store,
                 without_docker: WithoutDocker) -> None:
        self._arming = arming
        self._clock = clock
        self._engine_watch = engine_watch
        self._giving_away = giving_away
        self._host = host
        self._members = members
        self._settings = settings
        self._store = store
        self._without_docker = without_docker
        self._placing = placing
        # Names of the workloads that leave, and {workload: why it stays}.
        self._leave: tuple[str, ...] = ()
        self._stay: dict[str, str] = {}

    def run(self) -> None:
        """Request the failovers that are due. Raises as the store does."""
        if self._engine_watch.silent_s() < GRACE_S:
            self._leave, self._stay, self._engine_watch.running = (), {}, frozenset()
            return
        mine = sorted((row for row in self._store.scan(WorkloadRow)
                       if row.owner == self._host and row.desired_state == RUNNING
                       if not is_replica(row.name)),
                      key=lambda row: (-row.priority, row.name))
        for row in mine:
            if not row.move:
                self._without_docker.release_staying(row.name, row.instance)
        running = {row.name: self._without_docker.running_reason(row.name, row.instance)
                   for row in mine}
        self._engine_watch.running = frozenset(name for name, why in running.items() if why == RUNS)
        reason, stay = self._reason(), {}
        self._placing.begin()
        for row in mine:
            why = '' if row.move else (
                running[row.name] or self._why_it_stays(row) or reason or self._place(row))
            if why:
                stay[row.name] = why
        self._leave = tuple(sorted(row.name for row in mine if row.name not in stay))
        self._stay = stay

    def _reason(self) -> str:
        """Why no workload may leave this host now, or ''."""
        own = self._store.read(HostRow, self._host)
        if own is None or own.state != NORMAL:
            return '%s is %s' % (self._host, own.state if own is not None else 'no member')
        away_s = self._members.maintenance_left_s(own)
        if away_s:
            return '%s is away for %s more' % (self._host, age(away_s))
        return str(self._arming.not_armed_reason())

    def _why_it_stays(self, row: WorkloadRow) -> str:
        lock = lock_of(row, self._clock.wall())
        if lock is not None:
            return 'it is %s' % lock
        report, copies = self._placing.report(row), self._placing.copies(row)
        hosts = self._members.hosts()
        if report is not None and not report.pinned and copies.is_manual(row):
            # With its newest data it loses nothing, so that needs no person.
            return '' if copies.is_forced else str(self._giving_away.why_data_stays(row))
        if report is None or not report.data or report.pinned or copies.usable(
                row, hosts, report):
            return str(pinned(row, report, copies, hosts))
        return str(self._giving_away.why_data_stays(row))

    def _place(self, row: WorkloadRow) -> str:
        """Request the failover of a workload if it is due. Returns why it has to wait, or ''."""
        silent_s = self._engine_watch.silent_s()
        if silent_s < self._settings.docker_wait_s:
            return ''
        wait = self._placing.standing(row) or self._placing.ask(
            row, 'Docker on %s has not answered for %s' % (row.owner, age(silent_s)),
            'a dead Docker')
        return '' if wait.kind == UNDER_WAY else str(wait.reason)

    def problems(self) -> Iterator[Problem]:
        """What happens to the workloads of this host, and how a person prevents it."""
        left_s = self._settings.docker_wait_s - self._engine_watch.silent_s()
        leave, stay = self._leave, self._stay
        if leave:
            when, remedy = 'now', ''
            if left_s > 0:
                when = 'in about %d min' % max(1, round(left_s / 60))
                remedy = ('To keep them here, start Docker, or run on %s: ringfleet away --for 1h'
                          % self._host)
            text = 'Without Docker, these applications start on other hosts %s: %s' % (
                when, listed(leave))
            yield Problem(kinds.WITHOUT_DOCKER, text, remedy, subject='leaving')
        for reason in sorted(set(stay.values())):
            names = listed(sorted(name for name in stay if stay[name] == reason))
            if reason == RUNS:
                text = 'These applications run without Docker and stay on their host: %s' % names
            else:
                text = 'These applications wait for Docker: %s (%s)' % (names, reason)
            yield Problem(kinds.WITHOUT_DOCKER, text, subject='staying')
