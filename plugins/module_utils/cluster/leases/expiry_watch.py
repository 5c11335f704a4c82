# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watches the leases of the other hosts, and marks the ones that ran out as expired.

For exclusive workloads only the lease counts, not the failure detector: a host that is up loses them if its watcher is down. The host that sets the
mark also coordinates the failover (failover/controller.py). The mark is one conditional write. It needs no vote of the hosts, because it takes a quorum
and fails if the lease was renewed.
"""
from __future__ import annotations

import threading

from ...lib.clock import Clock
from ...lib.time_slice import TimeSlice
from ...model import HostRow
from ...settings import Settings
from ...store.interface import Store
from ..arming import Arming
from ..detector.detector import FailureDetector
from ..events import EXPIRED, ClusterEvents
from ..host_marks import HostMarks
from ..host_states import DOWN, LEFT
from ..membership import Membership
from . import lease_rules
from .lease import Lease

# Read a lease every second once its age has reached this share of its duration. Younger ones are read with the members.
_AGED = 0.5
# A host that is not responsible for a lease waits this much longer before it sets the mark itself.
_SWEEP_S = 30.0
# Try again after this time while no lease may be marked, because the fleet is paused or has too few hosts.
_CALM_S = 5.0


class ExpiryWatch:
    """Watches the leases of the other hosts."""

    def __init__(self, *, arming: Arming, clock: Clock, detector: FailureDetector, events: ClusterEvents, host: str, lease: Lease, members: Membership,
                 settings: Settings, store: Store):
        self._arming = arming
        self._clock = clock
        self._detector = detector
        self._events = events
        self._host = host
        self._lease = lease
        self._members = members
        self._settings = settings
        self._store = store
        # (host, its former coordinator) for each lease that this host has marked. The failover takes them, and their open moves.
        self.marked = []
        self._marks = HostMarks(store)
        self._seen = {}
        self._due = {}
        # By host: number of renewals of the lease that this host tried to mark. Failsafe mode must not promise anything about it any more.
        self._marked = {}
        self._lock = threading.Lock()
        self._time = TimeSlice(clock)

    def run(self):
        """Note renewals, and mark the expired leases for which this host is responsible. Raises as the store does."""
        now = self._clock.monotonic()
        rows = {row.host: row for row in self._members.hosts() if row.host != self._settings.host and row.state != LEFT}
        for host in set(self._seen) - set(rows):
            self._seen.pop(host, None)
        self._marks.announce(rows.values())
        self._time.begin()
        for row in rows.values():
            if not lease_rules.has_lease(row) or row.lease_expired:
                continue
            known = self._note(row, now)
            if self._is_excused(row, now):
                continue
            if lease_rules.age_s(known, now) < row.lease_ttl_s * _AGED or now < self._due.get(row.host, 0.0) or not self._time.take():
                continue
            # The members are read every 5 s and may be outdated. Decide by a serial read of the row.
            row = self._store.read(HostRow, row.host)
            if row is None or not lease_rules.has_lease(row) or row.lease_expired or self._is_excused(row, now):
                continue
            # Count a renewal from the end of the read. A slow read may have begun before the renewal, which would then seem older than it is.
            if not self.runs_out_s(row, self._note(row, self._clock.monotonic())):
                self._expire(row, now)

    def _is_excused(self, row, now):
        """Whether a host is in maintenance. It will return with its newest data, and in a shutdown its containers outlive its guard."""
        if not self._members.maintenance_left_s(row):
            return False
        # Its watcher may end the maintenance before it renews the lease.
        self._due[row.host] = now + row.lease_ttl_s
        return True

    def _note(self, row, now):
        with self._lock:
            self._seen[row.host] = known = lease_rules.seen(self._seen.get(row.host), row, now)
            return known

    def seen(self, row):
        """The cluster.leases.lease_rules.Seen of a host, or None."""
        return self._seen.get(row.host)

    def renewed(self, row, renewals):
        """Count the lease of a host as renewed now, because the host asked for that directly. Returns False if it is too late."""
        with self._lock:
            if row.lease_expired or renewals <= self._marked.get(row.host, -1):
                return False
            self._seen[row.host] = lease_rules.Seen(max(renewals, row.renewals), self._clock.monotonic())
            return True

    def age_s(self, row):
        """Seconds since this host saw the lease of a host renewed, or None."""
        if row.host == self._host:
            return self._lease.age_s()
        seen = self.seen(row)
        return None if seen is None else lease_rules.age_s(seen, self._clock.monotonic())

    def runs_out_s(self, row, known=None):
        """Seconds until this host may mark a lease as expired, 0 if it may now."""
        now = self._clock.monotonic()
        known = known or lease_rules.seen(self._seen.get(row.host), row, now)
        return lease_rules.runs_out_s(known, row, self._settings.lease_ttl_s, self._settings.lease_margin_s, now)

    def _expire(self, row, now):
        if self._arming.not_armed_reason():
            self._due[row.host] = now + _CALM_S
            return
        # A problem that suspended the detector here may have kept the other host from renewing. It gets time to renew first.
        if self._detector.detector_suspended() or not self._is_responsible(row, now):
            return
        with self._lock:
            if self.runs_out_s(row):
                # Failsafe mode promised this moment not to take over.
                return
            self._marked[row.host] = row.renewals
        self.mark_expired(row, 'its lease was not renewed for %d s' % lease_rules.age_s(self._seen[row.host], now))

    def mark_expired(self, row, reason):
        """End the lease of a host whose exclusive workloads have certainly stopped, unless its HostRow has changed."""

        def announce():
            self._events.send(EXPIRED, detail='%s: %s' % (row.host, reason))

        # The write fails if the lease was renewed after all, or another host has marked it.
        if self._marks.write(row, lease_rules.expired(row, self._settings.host), announce):
            self._members.refresh()
            self.marked.append((row.host, row.coordinator))

    def _is_responsible(self, row, now):
        """Whether this host has to mark a lease.

        That is the coordinator of a host that is down, otherwise the backups of the host. If none of them can, or has done it after a while,
        every host is responsible.
        """
        me = self._settings.host
        gone = self._arming.gone()
        late = lease_rules.age_s(self._seen[row.host], now) >= row.lease_ttl_s + self._settings.lease_margin_s + _SWEEP_S
        if row.state == DOWN and row.coordinator not in gone:
            return row.coordinator == me or late
        backups = self._detector.backups().get(row.host, ())
        return me in backups or all(each in gone for each in backups) or late
