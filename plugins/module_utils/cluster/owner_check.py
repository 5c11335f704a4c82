# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the current copy of a workload exists before a leftover copy is removed. Otherwise the last copy could be lost.

The owner must be a member whose heartbeats advance, and its latest report must name the instance. The report must be as recent as the heartbeat,
by the owner's own clock: a host that is down, perhaps with its disks, still has old reports in the ring.
"""
from __future__ import annotations

from .host_states import MEMBERS
from ..errors import NoSuchContainer
from ..model import HostRow

# Heartbeats come every second, reports every 5 s.
_SILENT_S = 10.0
_OLD_MS = 20000


class ReplicaCheck:
    """Checks the copy that a row names.

    :param heartbeats: cluster.detector.heartbeats.Heartbeats.
    """

    def __init__(self, store, workloads, heartbeats, clock, host):
        self._store = store
        self._workloads = workloads
        self._heartbeats = heartbeats
        self._clock = clock
        self._host = host
        # {workload: (its copy and the start of its owner's watcher, the time in its last report, when that was read)}
        self._seen = {}

    def unverified_reason(self, row):
        """Why the copy that a WorkloadRow names may not exist, or ''. Raises as store and engine do."""
        if not row.owner or not row.instance:
            return 'no host owns the application, so this may be its only copy'
        if row.owner == self._host:
            try:
                self._workloads.find(row.instance)
            except NoSuchContainer:
                return 'the application is missing here, so this may be its only copy'
            return ''
        owner, heartbeat = self._store.read(HostRow, row.owner), self._heartbeats.heartbeat_of(row.owner)
        advanced = self._heartbeats.signals_of(row.owner).heartbeat.advanced
        if owner is None or owner.state not in MEMBERS:
            return 'its owner %s is %s, so this may be its only copy' % (row.owner, owner.state if owner else 'unknown')
        if heartbeat is None or advanced is None or self._clock.monotonic() - advanced > _SILENT_S:
            return 'its owner %s sends no heartbeats, so this may be its only copy' % row.owner
        since = max(heartbeat.started_at, heartbeat.heartbeat_at - _OLD_MS)
        report = next((each for each in self._store.loads(row.owner) if (each.name, each.instance) == (row.name, row.instance)), None)
        if report is None or report.sampled_at < since and not self._is_renewed(report, heartbeat):
            return 'its owner %s does not report it, so this may be its only copy' % row.owner
        return ''

    def _is_renewed(self, report, heartbeat):
        """Whether a report has just changed. After a clock was set back, the times in its host's heartbeats stay ahead of all its reports."""
        source, now = (report.instance, heartbeat.started_at), self._clock.monotonic()
        former, sampled_at, read_at = self._seen.get(report.name, (None, 0, 0.0))
        self._seen[report.name] = (source, report.sampled_at, now)
        return former == source and sampled_at != report.sampled_at and now - read_at <= _OLD_MS / 1000
