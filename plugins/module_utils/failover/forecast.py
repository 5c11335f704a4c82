# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forecasts the next losses: how many more hosts the fleet can lose, and what would happen to the workloads of each host."""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cached_property

from ..cluster.arming import Arming
from ..cluster.config import ClusterConfig
from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.fault_tolerance import no_majority
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.detector.liveness import HEARTBEAT
from ..cluster.detector.range_quorum import Quorums
from ..cluster.host_states import NORMAL
from ..cluster.leases import lease_rules
from ..cluster.membership import Membership
from ..cluster.scheduler.evacuate import Leaver, pinned
from ..cluster.scheduler.rehearse import Rehearsal
from ..cluster.standby_copies import StandbyCopies, all_copies
from ..data.ledger import names_with_data
from ..engine.failover_label import MANUAL, mode_in_force
from ..lib.clock import Clock
from ..model import RUNNING, HostLoad, HostRow, WorkloadRow
from ..moves.migration.cluster_snapshot import ClusterSnapshot, need_of
from ..names import DRILL
from ..settings import Settings
from ..store.interface import Store
from ..store.partitioner import token_of
from .cost import Exposure, cost_of
from .obstacles import NO_PLACE, UNDER_WAY, obstacle
from .pending import NO_LEASE, STOPPED_BY_USER
from .rehearsal.refusals import FleetRefusals
from .unreported import with_obstacles

# A plan for the loss of each host has the utilisation of all other hosts up to this number of figures.
_MOST_FIGURES = 200 ** 2


def _with_copies(row, host_rows, copies):
    """The HostRows of the other hosts that have a copy of a workload."""
    return [host_rows[host] for host in copies.hosts if host in host_rows and host != row.owner]


def leaver_of(row, report, host_rows, copies, refused):
    """The Leaver of a WorkloadRow whose host is lost. :param host_rows: HostRows by name. :param refused: as Need.refused."""
    others = _with_copies(row, host_rows, copies)
    reason = pinned(row, report, copies, others)
    if not reason and row.exclusive and not lease_rules.has_lease(host_rows[row.owner]):
        reason = NO_LEASE % row.owner
    need = need_of(report, row.name, row.owner, tuple(copies.usable(row, others, report)) or None)
    return Leaver(replace(need, refused=refused), row.priority, row.exclusive, reason)


class Forecast:
    """What the loss of a host would do, one host at a time. Reads the tables once, when it is created. Raises as the store does.

    :param accept: globs of names of workloads that may wait for their host.
    """

    def __init__(self, accept, *, arming: Arming, config: ClusterConfig, detector: FailureDetector, is_spare_replica: Callable[..., bool], members: Membership,
                 refusals: FleetRefusals, scheduler: ClusterSnapshot, settings: Settings, store: Store, clock: Clock, heartbeats: Heartbeats, key: bytes):
        self._key = key
        self._clock = clock
        self._heartbeats = heartbeats
        self._members = members
        self._config = config
        self._is_spare_replica = is_spare_replica
        self._refusals = refusals
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._accept = accept
        self._rows = {row.name: row for row in sorted(store.scan(WorkloadRow), key=lambda each: each.name) if row.name != DRILL}
        # {host: its WorkloadRows}
        self._owned = {}
        for row in self._rows.values():
            self._owned.setdefault(row.owner, []).append(row)
        self._hosts = {row.host: row for row in members.hosts()}
        self._nodes = detector.nodes()
        self._backups = detector.backups()
        self._quorums = Quorums(detector.places(), store.copies(), {each.host for each in self._nodes if not each.serves},
                                {WorkloadRow: list(self._rows), HostRow: sorted(self._hosts)}, token_of)
        self._alive, self._counted = {each.host for each in self._nodes if each.alive}, sum(each.counted for each in self._nodes)
        self.reason = arming.suspended_reason() or arming.not_armed_reason()

    def describe(self, hosts):
        """The forecast as plain objects, one for each of these members."""
        rehearsal = Rehearsal(self._scheduler.views('', self._scheduler.moving(rows=self._rows.values())), self._config.weights())
        copies, refusals, reports = all_copies(self._store), self._refusals.all(), self._scheduler.reports_of(hosts)
        found = []
        for host in dict.fromkeys(hosts):
            running = [row for row in self._owned.get(host, ()) if row.desired_state == RUNNING]
            reports[host] = {row.name: with_obstacles(self._store, self._key, row, reports[host].get(row.name), copies.get(row.name, StandbyCopies()),
                                                      self._heartbeats.heard_at(host)) for row in running}
            leavers = [leaver_of(row, reports[host].get(row.name), self._hosts, copies.get(row.name, StandbyCopies()),
                                 refusals.for_forecast(row, self._backups.get(host, ()), copies.get(row.name, StandbyCopies()).hosts)) for row in running]
            departures, after = rehearsal.of(self._scheduler.origin(host), leavers)
            # For every host of a large fleet the utilisation of all others would be millions of figures.
            shown = rehearsal.before if len(hosts) * len(rehearsal.before) <= _MOST_FIGURES else after
            before = {name: rehearsal.before[name] for name in shown if name != host}
            waits = [self._wait(each, reports[host].get(each.name), copies.get(each.name, StandbyCopies()), refusals) for each in departures
                     if not each.target and not self._is_spare_replica(each.name)]
            plan = self._of(host, departures, waits)
            is_possible = not (self.reason or self._majority_without(host) or plan['rows']['reason'])
            costs = [self._cost(self._rows[each.name], reports[host].get(each.name), copies.get(each.name, StandbyCopies()), each.choice,
                                is_possible and bool(each.target)) for each in sorted(departures, key=lambda each: each.name)]
            found.append(dict(plan, costs=costs, before=before, after=dict(before, **after)))
        return found

    def _cost(self, row, report, copies, choice, can_start):
        """The Cost of a workload as a plain object. :param choice: as in its Departure."""
        able = {each.host for each in choice.scores if not each.excluded} if choice else ()
        others = _with_copies(row, self._hosts, copies)
        # A failover takes the first usable copy, and "ringfleet use-copy" the newest of all.
        hosts = [host for host in copies.usable(row, others, report) if host in able] or sorted(
            (each.host for each in others), key=lambda host: -copies.hosts[host].number)
        copy = copies.hosts[hosts[0]] if hosts else None
        load, silent_s = self._last_load(row.owner)
        # The log of any host serves, if it continues the same copy.
        lags = [lag_ms / 1000.0 + silent_s for host, lag_ms in load.log_lag_ms.get(row.name, {}).items()
                if host in hosts and copies.hosts[host].generation == copy.generation]
        # The inspection of a pinned workload may have ended before it came to the data.
        has_data = bool(report.data) or bool(report.pinned or not report.inspected) and row.name in self._with_data
        exposure = Exposure(
            mode=mode_in_force(row, copies.failover) if copy else '', has_lease=row.exclusive, has_data=has_data, copy=copy, stretched_s=copies.stretched_s,
            log_lag_s=min(lags, default=None), is_ahead_of_files=row.name in load.ahead_of_files, can_start=can_start and (bool(copy) or not has_data),
            is_spare=self._is_spare_replica(row.name), maintenance_s=self._members.maintenance_left_s(self._hosts[row.owner]),
            boot_wait_until=max((self._last_load(host)[0].boot_wait_until for host in self._backups.get(row.owner, ()) if copy), default=0))
        cost = cost_of(exposure, self._settings, self._clock.wall())
        return dict(cost.to_dict(), name=row.name, host=row.owner, text=str(cost))

    @cached_property
    def _with_data(self):
        return names_with_data(self._store)

    def _last_load(self, host):
        """(the HostLoad of a host, its age in seconds if the heartbeats have stopped). A watcher that is down streams no log."""
        heartbeat = self._heartbeats.heartbeat_of(host)
        if heartbeat is None:
            return HostLoad(), 0.0
        return heartbeat.load, (self._heartbeats.ages_of(host)[0] or 0.0) if HEARTBEAT in self._heartbeats.stalled(host) else 0.0

    def _of(self, host, departures, waits):
        (share, keys, no_quorum, unknown), waits = self._quorums.without(host), self._waits(host, waits)
        reasons = list(filter(None, (self.reason, self._majority_without(host), no_quorum)))
        reasons.extend('application %(name)s would stay down: %(reason)s' % each for each in waits if not each['stopped'] and not each['accepted'])
        return {'host': host, 'can_be_lost': not reasons, 'reasons': reasons, 'backups': list(self._backups.get(host, ())),
                'takes': [{'name': each.name, 'target': each.target, 'priority': self._rows[each.name].priority, 'after': self._after(host, each.name),
                           'reason': each.reason} for each in departures if each.target],
                'waits': waits,
                'rows': {'share': share, 'workloads': keys[WorkloadRow], 'hosts': keys[HostRow], 'reason': no_quorum, 'unknown': unknown}}

    def _wait(self, departure, report, copies, refusals):
        """A workload that would stay down."""
        row, reason = self._rows[departure.name], departure.reason
        has_usable_copy = bool(copies.usable(row, _with_copies(row, self._hosts, copies), report))
        kind = obstacle(row, report, copies, has_usable_copy, refusals.is_awaited(row, self._backups.get(row.owner, ()), copies.hosts))
        backups = [self._hosts[host] for host in self._backups.get(row.owner, ()) if host in self._hosts]
        if kind == UNDER_WAY and not row.change and not any(each.state == NORMAL for each in backups):
            kind = NO_PLACE
        if report.standby and report.data and not report.pinned and not copies.hosts:
            reason = 'no other host has a copy of its data yet'
        is_chosen = copies.failover == MANUAL and has_usable_copy
        return {'name': row.name, 'reason': reason, 'stopped': False, 'obstacle': kind, 'accepted': is_chosen}

    def _waits(self, host, running):
        found = running + [{'name': row.name, 'reason': STOPPED_BY_USER, 'stopped': True, 'obstacle': ''}
                           for row in self._owned.get(host, ()) if row.desired_state != RUNNING]
        return [dict(each, accepted=each.get('accepted') or any(fnmatchcase(each['name'], glob) for glob in self._accept))
                for each in sorted(found, key=lambda each: each['name'])]

    def _after(self, host, name):
        """What delays the start of a workload on another host, or ''."""
        row, settings = self._hosts[host], self._settings
        if not self._rows[name].exclusive:
            return ''
        return lease_rules.in_words(lease_rules.runs_out_s(lease_rules.Seen(row.renewals, 0.0), row, settings.lease_ttl_s, settings.lease_margin_s, 0.0))

    def _majority_without(self, host):
        return no_majority(len(self._alive) - (host in self._alive), self._counted)
