# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads of failed hosts that still wait for their failover, with the reasons, as every member shows them.

Which workloads wait follows from their rows. The coordinator of each failover shares its reasons in the table ``fleet``, one row for each
failed host.
"""
from __future__ import annotations

from dataclasses import dataclass

from ..cluster.arming import Arming
from ..cluster.config import ClusterConfig, Waits
from ..cluster.detector.detector import FailureDetector
from ..cluster.host_states import DOWN, MEMBERS
from ..cluster.membership import Membership
from ..cluster.takeover import is_replacing
from ..errors import Conflict
from ..lib.fingerprint import without_figures
from ..model import FAILOVER, RUNNING, WorkloadRow
from ..moves.migration.request import readable_plan
from ..names import is_replica, selects
from ..settings import Settings
from ..store.interface import Store

# Shown while a failover is in progress; neither is a reason to wait.
BEING_PLACED, MOVING = 'it is being placed', 'it is moving to %s'
STOPPED_BY_USER = 'its user stopped it'
NO_LEASE = 'it is exclusive and %s has no lease, so no other host may start it'
NEWER_DATA = 'its host has newer data than the copies. Unless the host returns, a copy starts by itself within %d s'
ROOM_IS_SHORT, PRIORITY_FIRST = 'room is short, and %s has a higher priority', 'applications of priority %d come first'
# Kinds of waiting, as the metrics show them. Alerts depend on them: a workload without a place needs a person, a stopped one does not.
UNDER_WAY, NO_PLACE, ITS_HOST, STOPPED, ITS_LEASE, OTHERS, NOT_ARMED = (
    'under way', 'no place', 'its host', 'stopped', 'its lease', 'others', 'not armed')


@dataclass(frozen=True)
class Wait:
    """Why a workload of the failed ``host`` waits. ``kind``: one of the constants above. ``placing``: a host with room is still being searched.

    ``is_timed``: it will be placed after a known time.
    """
    host: str
    reason: str
    kind: str
    placing: bool = False
    is_timed: bool = False

    @property
    def lasting_reason(self):
        """The reason, or '' while the failover is in progress."""
        return '' if self.kind == UNDER_WAY else self.reason


class PendingWorkloads:
    """Shares the reasons of the failovers that this host coordinates, and reads those of the other coordinators.

    The failover sets ``own_reasons``: {workload: reason} of the former, and ``own_timed``: the names of those that go on by themselves.
    """

    def __init__(self, *, arming: Arming, config: ClusterConfig, detector: FailureDetector, members: Membership, settings: Settings, store: Store):
        self._arming = arming
        self._config = config
        self._detector = detector
        self._members = members
        self.own_reasons, self.own_timed = {}, set()
        self._settings = settings
        self._store = store
        self._published = {}
        self._timed = set()

    def publish(self, waits):
        """Write the reasons that changed. Different numbers in the same text are no change, unless they count down a wait. Raises as the store does.

        :param waits: {failed host: {workload: reason}} of all failovers that this host coordinates. The reason '' stands for a failover in
            progress and keeps the reason that was published before.
        """
        in_progress = {name for its in waits.values() for name, text in its.items() if not text}
        self._timed = timed = self.own_timed | self._timed & in_progress
        for host in sorted(set(waits) | set(self._published)):
            before = self._published.get(host, {})
            reasons = {name: text or before.get(name, '') for name, text in waits.get(host, {}).items() if text or name in before}
            if _bare(reasons, timed) == _bare(before, timed):
                continue
            try:
                self._config.set_waits(host, Waits(self._settings.host, reasons, tuple(sorted(reasons.keys() & timed))))
            except Conflict:
                # Another host took over this failover just now. The next pass sees whose reasons count.
                continue
            self._published[host] = reasons
        self._published = {host: reasons for host, reasons in self._published.items() if reasons}

    def known(self):
        """[{name, host, coordinator, reason, under_way}] of the workloads of all failed hosts, sorted by name."""
        not_armed, suspects = self._arming.not_armed_reason(), set(self._detector.suspects())
        down = {row.host for row in self._members.hosts() if row.state == DOWN or (not_armed and row.state in MEMBERS and row.host in suspects)}
        # Without a lease, the exclusive workloads are stopped even if their host lives.
        failed = {row.host: row for row in self._members.hosts() if row.host in down or row.lease_expired and row.state in MEMBERS}
        if not failed:
            return []
        reasons = {host: self._reasons(row) for host, row in failed.items()}
        found = [(row, not_armed or reasons[row.owner].get(row.name)) for row in sorted(self._store.scan(WorkloadRow), key=lambda each: each.name)
                 if row.owner in failed and (row.exclusive or row.owner in down) and not is_replica(row.name) and selects('', row.name)]
        return [_describe(row, failed[row.owner], reason, self._moves(row, reason)) for row, reason in found]

    def _moves(self, row, reason):
        """Whether a workload of a failed host is on its way to another one. A move that was open when the host failed does not go on."""
        if not row.move or is_replacing(row):
            return False
        plan = readable_plan(self._store.move(row.move)) if reason else None
        return plan is None or (plan.mode, plan.source) == (FAILOVER, row.owner)

    def going_on(self, pending):
        """The names of the workloads whose failover goes on by itself. :param pending: as returned by ``known``."""
        timed = set()
        for host, coordinator in {(each['host'], each['coordinator']) for each in pending}:
            timed.update(self.own_timed if coordinator == self._settings.host else _timed_in(self._config.waits(host), coordinator))
        return {each['name'] for each in pending if each['under_way'] or each['name'] in timed}

    def _reasons(self, row):
        """{workload: reason} of a failed host, from its coordinator. Workloads whose failover is in progress have '' or are missing."""
        if row.coordinator == self._settings.host:
            return self.own_reasons
        waits = self._config.waits(row.host)
        # The reasons of a previous coordinator are outdated.
        return waits.reasons if waits.by == row.coordinator else {}


def _describe(row, host, reason, moves):
    """One workload of a failed host. The state in its own row takes precedence over the coordinator's reason."""
    stopped = row.desired_state != RUNNING
    shown = STOPPED_BY_USER if stopped else MOVING % row.move_to if moves else reason or BEING_PLACED
    return {'name': row.name, 'host': row.owner, 'coordinator': host.coordinator if host.state == DOWN or host.lease_expired else '', 'reason': shown,
            'under_way': not stopped and (moves or not reason)}


def _timed_in(waits, coordinator):
    return waits.timed if waits.by == coordinator else ()


def _bare(reasons, timed):
    return {name: text if name in timed else without_figures(text) for name, text in reasons.items()}
