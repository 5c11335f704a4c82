# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the planner's view of the hosts from shared data: heartbeats, route times and open moves.

Every member sees nearly the same data, so any of them can show which host would be chosen, and why.
"""
from __future__ import annotations

from collections import Counter
from dataclasses import replace
from functools import cache
from types import SimpleNamespace

from ...cluster.detector.liveness import GOSSIP, HEARTBEAT
from ...cluster.host_states import DOWN, NORMAL
from ...cluster.lookups import reports_silent_docker
from ...cluster.scheduler.constraints import Rules
from ...cluster.scheduler.host_view import HostView, Need, Origin
from ...cluster.takeover import is_replacing
from ...lib.notes import Notes
from ...lib.timestamps import time_of
from ...model import WorkloadRow
from ...names import WITNESS, application_of
from .request import readable_plan

# Number of remembered plans of moves.
_PLANS = 1000
# For ``moving`` in the watcher's loop, which only finds out whether some host has room. The planner of each move reads the reports of all hosts.
FEW_REPORTS = 3
# The reports of more hosts are read together with those of all others.
_ONE_BY_ONE = 10
# For so long, choices may use the same reads.
_SHARED_S = 0.5
# Why a host is no target while one of its signals has stopped.
_STALLED = {HEARTBEAT: 'its watcher sends no heartbeat', GOSSIP: 'its ring node does not gossip'}


class ClusterSnapshot:
    """The hosts as targets for a workload that leaves a given source. ``chosen``: targets that this host has chosen but not yet written into the rows.

    :param weights: cluster.config.ClusterConfig.weights. :param clock: ``monotonic()`` seconds.
    """

    def __init__(self, store, membership, gossip, weights, clock):
        self.weights = weights
        self._store = store
        self._membership = membership
        self._gossip = gossip
        self._clock = clock
        self.chosen = Notes()
        # How many snapshots ``for_choice`` has made, the last one, and until when it is recent.
        self.choices, self._shared, self._shared_until = 0, None, 0.0
        # {id of a move: (cores, bytes)}; a plan does not change.
        self._planned = {}

    def for_choice(self, began):
        """A ClusterSnapshot for the choice of a target. Moves that are planned together share its reads. Only one thread may use it at a time.

        :param began: the value of ``choices`` when the planning began. The reads are newer than that.
        """
        now = self._clock.monotonic()
        if self.choices <= began or now >= self._shared_until:
            reads = SimpleNamespace(**{name: cache(getattr(self._store, name)) for name in ('scan', 'loads', 'all_loads')}, move=self._store.move)
            made = ClusterSnapshot(reads, self._membership, self._gossip, cache(self.weights), self._clock)
            made._planned = (self._shared or self)._planned
            self.choices, self._shared, self._shared_until = self.choices + 1, made, now + _SHARED_S
        for name, target in self.chosen.all().items():
            self._shared.chosen.put(name, target)
        return self._shared

    def cores(self, host):
        """Number of cores of a host, 0 if unknown."""
        heartbeat = self._gossip.heartbeat_of(host)
        return heartbeat.load.cpu_capacity if heartbeat else 0

    def in_maintenance(self):
        """Names of the hosts in maintenance."""
        return {row.host for row in self._membership.in_maintenance()}

    def need(self, name, source):
        """The Need of a workload by its owner's last report; zero without a report."""
        return need_of(self.reports(source).get(name), name, source)

    def report(self, name, host):
        """The last LoadReport of a workload from a host, or None."""
        return self.reports(host).get(name)

    def views(self, source, moving=None):
        """A HostView of every host, with the route times that ``source`` measured; without route times if ``source`` is ''.

        If the source is silent or down, its last route times are used, and hosts without one are not excluded: they may have joined since.

        :param moving: the result of ``moving``, or None to read it now.
        """
        origin = self.origin(source)
        return [origin.seen(view) for view in self._views(*(moving or self.moving()))]

    def views_from(self, sources, rows=None):
        """{source: views(source)} for several sources. Reads the workloads' rows only once. :param rows: as for ``moving``."""
        views = self._views(*self.moving(rows=rows))
        return {source: [origin.seen(view) for view in views] for source, origin in ((each, self.origin(each)) for each in sources)}

    def origin(self, source):
        """The cluster.scheduler.host_view.Origin of workloads that leave this host."""
        heartbeat, row = self._gossip.heartbeat_of(source), self._membership.of(source)
        return Origin(source, heartbeat.routes if heartbeat else {}, not self._gossip.stalled(source) and (row is None or row.state != DOWN))

    def _views(self, promised, names, arriving):
        """A HostView of every host, without route times."""
        found, maintained = [], self.in_maintenance()
        for row in self._membership.hosts():
            wrong = ['its state is %s' % row.state] if row.state != NORMAL else []
            wrong.extend(_STALLED[signal] for signal in self._gossip.stalled(row.host))
            if row.host in maintained:
                wrong.append('it is in maintenance until %s' % time_of(row.maintenance_until))
            own = self._gossip.heartbeat_of(row.host)
            if WITNESS in row.facts:
                wrong.append('it is a witness, which runs no applications')
            if reports_silent_docker(own):
                wrong.append('Docker does not answer there')
            cpu, memory = promised.get(row.host, (0.0, 0))
            found.append(HostView(row.host, own.load if own else None, cpu, memory, None, tuple(wrong),
                                  dict(row.facts, host=row.host), frozenset(names.get(row.host, ())), arriving[row.host]))
        return found

    def moving(self, source='', most=None, rows=None):
        """({host: (cores, bytes)} reserved for workloads that are moving there and do not show in the host's load yet,
        {host: names of the workloads that it owns or that are moving there}, {host: how many are moving there}).

        :param most: read the reports of so many hosts at most, first those of ``source``. Nothing is reserved for workloads that move from others, or
            have just arrived somewhere. None for all hosts.
        :param rows: all WorkloadRows, if the caller has just read them. Only for forecasts: a move that was claimed since is missing.
        """
        promised, names, arriving = {}, {}, Counter()
        # Before the rows, because a choice is dropped when its row is written.
        chosen, rows = self.chosen.all(), self._store.scan(WorkloadRow) if rows is None else rows
        owners = dict.fromkeys(row.owner for row in rows if row.owner and (row.move_to or row.name in chosen))
        reports = self.reports_of(sorted(owners, key=lambda owner: owner != source)[:most])
        for row in rows:
            if row.name in chosen and not row.move_to:
                row = replace(row, move_to=chosen[row.name])
            if row.owner:
                names.setdefault(row.owner, set()).add(application_of(row.name))
            if row.move_to and row.owner:
                names.setdefault(row.move_to, set()).add(row.name)
                arriving[row.move_to] += 1
                if row.owner not in reports:
                    continue
                more_cpu, more_memory = self._reserved(row, reports[row.owner].get(row.name), most is None)
                cpu, memory = promised.get(row.move_to, (0.0, 0))
                promised[row.move_to] = (cpu + more_cpu, memory + more_memory)
        return promised, names, arriving

    def _reserved(self, row, report, reads_plans):
        """(cores, bytes) to reserve on the target for a workload that is moving.

        :param report: the owner's LoadReport of the workload, or None. :param reads_plans: false for known plans only: there may be hundreds.
        """
        if row.owner != row.move_to:
            need = need_of(report, row.name, row.owner)
            return need.cpu, need.memory
        if report is not None or is_replacing(row) or not reads_plans and row.move not in self._planned:
            return 0.0, 0
        # The move is committed, but the new owner has not reported the workload yet. Its plan has the figures.
        if row.move not in self._planned:
            plan = readable_plan(self._store.move(row.move))
            # Replaced as a whole, because several threads choose targets.
            self._planned = dict(list(self._planned.items())[-_PLANS:], **{row.move: (plan.cpu, plan.memory) if plan is not None else (0.0, 0)})
        return self._planned[row.move]

    def reports(self, host):
        """{workload: LoadReport}, the last reports of a host."""
        return {report.name: report for report in self._store.loads(host)} if host else {}

    def reports_of(self, hosts):
        """{host: reports(host)} for these hosts, with few requests."""
        if len(hosts) <= _ONE_BY_ONE:
            return {host: self.reports(host) for host in hosts}
        found = {host: {} for host in hosts}
        for report in self._store.all_loads():
            if report.host in found:
                found[report.host][report.name] = report
        return found


def need_of(report, name, source, hosts=None):
    """The Need of a workload by its last LoadReport; zero without a report.

    :param hosts: the only hosts that have its data, or None if it needs none.
    """
    if report is None:
        return Need(name, source, hosts=hosts)
    return Need(name, source, report.cpu_used, report.memory_used, Rules.from_texts(report.rules) if report.rules else None, hosts)
