# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples the load of this host and its containers, and judges it every 10 s by the last three rounds."""
from __future__ import annotations

from collections import deque
from dataclasses import replace

from ...engine.labels import standby_s
from ...lib.notes import Notes
from ...model import STOPPED, HostLoad, LoadReport
from ...names import is_replica
from ..scheduler.cooldown import ANOMALY
from ..scheduler.placement_labels import move_options
from .anomaly import ROUND_S, Trend, Verdict, judge, next_trend
from .history import GONE, Record, next_record
from .load_report import combine, completed


def _ids(workload):
    return tuple(each.id for each in workload.containers)


def _is_inspected(view, name):
    """The target of a move inspects a workload only after that move has ended."""
    return name not in view.uninspected and view.rows[name].move_to != view.rows[name].owner


class LoadMonitor:
    """Measures with ``sample`` and answers from the last sample.

    :param view: () to the cluster.snapshot.Snapshot of this host's containers.
    :param quiet: cluster.load.inhibition.Inhibition.
    """

    def __init__(self, host_sampler, sampler, view, clock, quiet):
        self._host_sampler = host_sampler
        self._sampler = sampler
        self._view = view
        self._clock = clock
        self._quiet = quiet
        self._host = HostLoad()
        self._reports = ()
        self._incomplete = frozenset()
        # {ids of the containers of a workload: monotonic second of their first sample}
        self._since = {}
        self._trend = Trend()
        self._records = {}
        self._verdicts = {}
        self._round_due = 0.0
        # The keys are the containers that were restarted lately because they were unhealthy. If one is unhealthy again, that did not help.
        self.restarted = Notes()
        # Events arrive on the loop's thread, but only the sampling thread may use the sampler.
        self._events = deque()

    def sample(self):
        """Take one sample, and every 10 s judge it."""
        while self._events:
            self._sampler.event(self._events.popleft())
        view, now = self._view(), self._clock.monotonic()
        own = [each for each in view.managed if view.statuses.get(each.name) == 'ours']
        containers = {each.name: (each, workload) for workload in own for each in workload.containers}
        host, reports = self._host_sampler.sample(now, len(containers)), self._sampler.round([each for each, _workload in containers.values()])
        due = now >= self._round_due
        if due:
            self._round_due = now + ROUND_S
            self._quiet.note_ring()
        unjudged = self._quiet.message()
        if unjudged:
            self._trend, self._records, self._verdicts = Trend(), {}, {}
        elif due:
            self._judge(host, [(report, containers[report.name][1], view.rows.get(containers[report.name][1].name)) for report in reports])
        self._host = replace(host, overloaded=self._trend.reasons, unjudged=unjudged)
        judged = {report.name: self._with_verdict(report) for report in reports}
        found = [(workload, [judged[each.name] for each in workload.containers if each.name in judged]) for workload in own]
        # A container without a start time was locked.
        self._incomplete = view.uninspected | {workload.name for workload, parts in found if not all(each.started for each in parts)}
        self._since = {ids: self._since.get(ids, now) for ids in map(_ids, own)}
        self._reports = tuple(replace(combine(workload, parts), pinned=view.pinned.get(workload.name, ()), data=view.data.get(workload.name, ()),
                                      deployed_s=self._deployed_s(workload, now), standby=bool(standby_s(workload.labels)),
                                      inspected=_is_inspected(view, workload.name),
                                      **move_options(workload.labels, view.devices.get(workload.name, ()), is_replica(workload.name)))
                              for workload, parts in found if parts)

    def _deployed_s(self, workload, now):
        """Neither a restart of the watcher nor a clock that is set back makes a workload new."""
        return int(max(now - self._since[_ids(workload)], self._clock.wall() / 1000 - max(each.created for each in workload.containers)))

    def _judge(self, host, found):
        """Judge the host and its containers. :param found: (LoadReport, Workload, WorkloadRow or None) of each container."""
        self._trend = next_trend(self._trend, host)
        self._records = {report.name: next_record(self._records.get(report.name, Record()), report) for report, workload, row in found
                         if report.status not in GONE or not self._may_be_gone(report, workload, row)}
        # The hosts that containers left because of an anomaly.
        tried = {report.name: row.previous for report, _workload, row in found if row is not None and row.moved_for == ANOMALY}
        self._verdicts = {name: judge(record, self._trend.overloaded, tried.get(name, ''), bool(self.restarted.get(record.last.instance)))
                          for name, record in self._records.items()}

    @staticmethod
    def _may_be_gone(report, workload, row):
        """Whether the end of a container is no anomaly: its user stopped it, or it has done its work for the others of its project."""
        stopped = row is not None and (row.desired_state == STOPPED or report.name in row.stopped)
        return stopped or len(workload.containers) > 1 and report.exit_code == 0

    def _with_verdict(self, report):
        verdict = self._verdicts.get(report.name, Verdict())
        return replace(report, anomaly=verdict.level, reasons=verdict.reasons, own_fault=verdict.own_fault)

    def note_work(self):
        """Note the current work of the watcher. A move may be shorter than the time between two samples."""
        self._quiet.note()

    def event(self, event):
        """Note an event of the engine."""
        self._events.append(event)

    def host(self):
        """HostLoad of the last sample."""
        return self._host

    def report(self, name):
        """The last LoadReport of a container on this host, or None."""
        return next((each for each in self._reports if each.name == name), None)

    def reports(self):
        """LoadReports of the last sample."""
        return list(self._reports)

    def reports_to_share(self, last):
        """The same for other hosts, whose failovers must not take "not inspected" for "no obstacle". :param last: {name: LoadReport} shared before."""
        found = {each.name: completed(each, last.get(each.name)) if each.name in self._incomplete else each for each in self._reports}
        view = self._view()
        # A workload with an invalid label has no status, and is not sampled.
        found.update({name: LoadReport(name, view.rows[name].owner, view.rows[name].instance, pinned=reasons, sampled_at=self._clock.wall())
                      for name, reasons in view.pinned.items() if name not in view.statuses})
        return list(found.values())
