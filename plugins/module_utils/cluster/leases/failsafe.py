# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failsafe mode: a host that cannot renew its lease in the ring keeps its exclusive workloads running while every other member promises
directly not to take them over. Patroni has the same mode under the same name.

    h1, cannot renew its lease   notice: claim, turn 7 ----------------> read by h2 and h3, whose probes reach the guard of h1
    h2 and h3                    count the lease as renewed at this moment; notice: promise to h1 for turn 7
    h1                           reads both promises: its fence deadline counts from the begin of turn 7

A promise is as good as a renewal in the ring: the promising host waits for the whole lease after it, and h1 counts from an earlier moment. If one
member is silent, the deadline stays, and the guard stops the containers in time. No host takes a command from the network: each one publishes a
notice, and the others read it.
"""
from __future__ import annotations

from ..host_states import LEFT
from ...errors import EngineError
from ..hints.notice import verified
from . import lease_rules

_POLL_S = 1.0
# Read the notice of a host directly once this share of its lease has passed without a renewal. The rows of the hosts are read every 5 s.
_LATE = 0.25


class Failsafe:
    """One host's part, as a host with a lease and as a member that promises.

    :param lease: cluster.leases.lease.Lease. :param watch: cluster.leases.expiry_watch.ExpiryWatch.
    :param routes: cluster.detector.probes.Routes, for the notices of the others. :param notice: cluster.hints.notice.Notice. :param jobs: as
        lib.workers.Workers.
    :param count: as cluster.leases.failsafe_time.FailsafeTime.add.
    """

    def __init__(self, settings, clock, key, membership, lease, watch, routes, notice, jobs, count):
        self._settings = settings
        self._clock = clock
        self._key = key
        self._membership = membership
        self._lease = lease
        self._watch = watch
        self._routes = routes
        self._notice = notice
        self._jobs = jobs
        self._count = count
        # By host: boot id and turn of the last claim that got a promise, and the monotonic second of the promise.
        self._promised = {}

    def run(self):
        """Claim, promise and extend what is due. Returns the seconds until the next call. Raises EngineError if the notice cannot be written."""
        others = {row.host: row for row in self._membership.hosts() if row.host != self._settings.host and row.state != LEFT}
        now, claim = self._clock.monotonic(), self._claim()
        self._promised = {name: each for name, each in self._promised.items() if name in others}
        for row in others.values():
            if claim or row.host in self._promises(now) or self._is_late(row, now):
                self._jobs.start('ask %s' % row.host, lambda row=row: self._routes.ask(row))
                self._promise(row, now)
        self._publish(claim, self._promises(now), sorted(others))
        if claim:
            self._extend(others)
        return _POLL_S

    def _promises(self, now):
        """{host: turn} of the promises that their hosts may still need to read."""
        return {name: turn for name, (_boot_id, turn, at) in self._promised.items() if now - at < self._settings.lease_ttl_s}

    def _publish(self, claim, promises, others):
        content = dict(claim, promises=promises, members=others) if claim or promises else {}
        try:
            self._notice.publish('failsafe', content)
        except OSError as exc:
            raise EngineError('The notice of this host cannot be written: %s' % exc) from exc

    # -- a host with a lease ----------------------------------------------------------------------------------------

    def _claim(self):
        """The claim of this host while it cannot renew its lease, otherwise {}."""
        renewals = self._lease.overdue()
        # The turn is the time of its begin, in milliseconds of CLOCK_BOOTTIME: the deadline counts from there.
        return {'renewals': renewals, 'turn': int(self._clock.boottime() * 1000)} if renewals is not None else {}

    def _extend(self, others):
        """Move the fence deadline if all other members promised a turn."""
        turns = []
        for name in others:
            notice = verified(self._key, name, self._routes.answers_of(name).notice)
            if self._settings.host not in notice.get('promises', {}) or set(notice['members']) - {self._settings.host, *others}:
                # The member is silent, or it knows another member, which this host did not ask.
                return
            turns.append(notice['promises'][self._settings.host])
        if turns:
            self._lease.extend(min(turns) / 1000.0)

    # -- a member that promises -------------------------------------------------------------------------------------

    def _is_late(self, row, now):
        known = self._watch.seen(row)
        return known is not None and lease_rules.has_lease(row) and lease_rules.age_s(known, now) >= _LATE * row.lease_ttl_s

    def _promise(self, row, now):
        """Count the lease of a host as renewed if its notice has a new claim."""
        answers = self._routes.answers_of(row.host)
        claim = verified(self._key, row.host, answers.notice)
        boot_id, turn, at = self._promised.get(row.host, ('', 0, now))
        # Without its watcher, a guard keeps publishing the last claim. It must not count again.
        fresh = 'turn' in claim and (answers.boot_id != boot_id or claim['turn'] > turn)
        if fresh and self._watch.renewed(row, claim['renewals']):
            self._promised[row.host] = (answers.boot_id, claim['turn'], now)
            # After a longer gap the last promise had run out.
            self._count(row.host, claim['renewals'], now - at if now - at < row.lease_ttl_s else 0.0)
