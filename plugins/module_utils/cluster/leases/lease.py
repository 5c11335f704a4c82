# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""This host's lease: acquired before its first exclusive workload starts, renewed, and regained after it expired.

    none --acquired after the guard armed all that runs--> held --renewals fail--> past its fence deadline --renewed--> held
                                                            |                              |
                                                            |                              another host marks the lease as expired
                                                            |                              |
                                                            +--- regained <--- all exclusive workloads stopped <--- expired

``run`` is called several times a second on a thread of its own, and does what is due. On the loop's thread a slow task could cost the lease.
"""
from __future__ import annotations

import threading
from contextlib import contextmanager

from ...errors import Conflict, OutcomeUnknown, RingfleetError
from ...model import HostRow
from . import lease_rules

_TRIES = 3
# Pause while the guard has not answered yet, or while containers are stopping.
_SOON_S = 0.5
# Give up the lease this long after the last exclusive workload has left.
_IDLE_S = 60.0


class Lease:
    """One host's lease.

    :param settings: Settings. :param fencing: cluster.leases.fencing.Fencing.
    :param too_few: () to why this fleet has too few hosts for leases, '' if it has enough, None while that is unknown.
    :param look_again: () starts another pass of the reconciler.
    :param contact_terms: from the begin of a renewal to its guard.orders.ContactTerms, or to None on a host without a fence agent.
    """

    def __init__(self, store, clock, settings, fencing, too_few, look_again, log, contact_terms=lambda start: None):
        self._contact_terms = contact_terms
        self._store = store
        self._clock = clock
        self._settings = settings
        self._fencing = fencing
        self._too_few = too_few
        self._look_again = look_again
        self._log = log
        self._row = None
        self._held = False
        # Both in seconds of CLOCK_BOOTTIME: the fence deadline, and the begin of the last renewal.
        self._deadline = 0.0
        self._renewed_at = None
        # Begin of the current try to acquire the first lease.
        self._acquiring_since = None
        # Number of renewals of the lease whose end was handled last.
        self._expired = None
        self._due = 0.0
        self._required_until = clock.monotonic() - 1.0
        self._exclusive = ()
        self._owns_exclusive = None
        self._outcome_unknown = False
        self._starting = 0
        # The lease was renewed, but the guard could not be given the new deadline.
        self._guard_outdated = False
        self._lock = threading.Lock()
        # Why the last try to acquire or renew the lease failed, or ''.
        self.problem = ''

    # -- for other parts of the watcher -----------------------------------------------------------------------------

    def require(self):
        """An exclusive workload is here or about to come: acquire the lease, and keep it for a while."""
        fresh = self._clock.monotonic() >= self._required_until
        self._required_until = self._clock.monotonic() + _IDLE_S
        if fresh:
            self._due = 0.0

    def set_containers(self, idents, names):
        """The exclusive workloads that this host owns. The lease is kept as long as there is one.

        :param idents: ids of those that are here. :param names: names of all, including missing ones.
        """
        self._exclusive, self._owns_exclusive = tuple(idents), bool(names)
        if names:
            self.require()

    def needed(self):
        """Whether exclusive workloads on this host need a lease, None while that is unknown."""
        row, few = self._row, self._too_few()
        if row is None or few is None:
            return None
        return lease_rules.has_lease(row) or row.lease_expired or not few

    def valid(self):
        """Whether this host has the lease and its fence deadline is still to come."""
        return self._held and self._clock.boottime() < self._deadline and not self._fencing.depends_on_contact()

    def blocking_reason(self):
        """Why no exclusive workload can start on this host now, or ''."""
        needed = self.needed()
        if needed is None:
            return "this host's row was not read yet"
        if not needed or self.valid():
            return ''
        if self._row.lease_expired:
            return "this host's lease ran out; it gets a new one after all its exclusive applications have stopped"
        return "this host's lease was not renewed in time" if self._held else 'this host has no lease yet'

    def fence_in_s(self):
        """Seconds until the guard stops the exclusive workloads, negative after that, None without a lease."""
        return self._deadline - self._clock.boottime() if self._held else None

    def age_s(self):
        """Seconds since the begin of the last renewal, None without a lease."""
        return self._clock.boottime() - self._renewed_at if self._held else None

    @contextmanager
    def starting(self):
        """Wrap the start of a container. Meanwhile an expired lease is not regained: the start was allowed under the old one."""
        with self._lock:
            self._starting += 1
        try:
            yield
        finally:
            with self._lock:
                self._starting -= 1

    def start_under_way(self):
        """Whether a container is being started under the lease."""
        return self._starting > 0

    def overdue(self):
        """Number of renewals so far if the last tries to renew failed. None if there is no lease, or if it was renewed in time."""
        row, renewed_at = self._row, self._renewed_at
        if not self._held or row is None or row.lease_expired or self._clock.boottime() - renewed_at <= 2 * self._settings.lease_renew_s:
            return None
        if self._guard_outdated:
            # No promise can help: without new orders the guard stops the containers, and other hosts must be able to take them over.
            return None
        return row.renewals

    def extend(self, start):
        """Move the fence deadline: all other members promised at ``start`` (CLOCK_BOOTTIME) or later not to take over the containers."""
        if self._held:
            self._move_deadline(lease_rules.fence_at(start, self._settings.lease_ttl_s))

    def _move_deadline(self, deadline):
        with self._lock:
            if deadline > self._deadline:
                self._fencing.extend(deadline)
                self._deadline = deadline

    # -- the task ---------------------------------------------------------------------------------------------------

    def run(self):
        """Do what is due. Errors of store, engine and the guard's files are kept in ``problem``, and the next call tries again."""
        if self._clock.monotonic() < self._due:
            return
        self._due = self._clock.monotonic() + self._settings.lease_renew_s
        try:
            self._run()
            self.problem = ''
        except RingfleetError as exc:
            self.problem = str(exc)

    def _run(self):
        row = self._row or self._read()
        if row is None:
            self._due = self._clock.monotonic() + _SOON_S
        elif row.lease_expired:
            self._regain(row)
        elif lease_rules.has_lease(row) and self._too_few():
            # Hosts left the fleet. With so few, no host takes anything over, so the loss of another host must not stop containers here.
            self._give_up(row, 'the fleet has too few hosts')
        elif lease_rules.has_lease(row):
            self._renew(row)
        elif self._required() and self._too_few() == '':
            self._acquire(row)
        elif self._acquiring_since is None:
            self._fencing.disarm()

    def _required(self):
        return bool(self._owns_exclusive) or self._clock.monotonic() < self._required_until

    def _read(self):
        self._row = self._store.read(HostRow, self._settings.host)
        return self._row

    def _renew(self, row):
        """Renew the lease, or give it up if this host has no exclusive workloads any more."""
        self._acquiring_since = None
        if self._guard_outdated or (self._owns_exclusive and not self._fencing.any_armed()):
            # Raises if the guard cannot be given orders, and then the lease runs out. If it were renewed, this host could start no container,
            # but no other host would take them over.
            self._guard_outdated = True
            self._fencing.resend()
            self._guard_outdated = False
        if self._owns_exclusive is False and not self._required() and not self._fencing.any_armed():
            self._give_up(row, 'this host has no exclusive applications')
            return
        for _try in range(_TRIES):
            start = self._clock.boottime()
            try:
                made = self._store.swap(row, lease_rules.renewed(row, self._settings.lease_ttl_s))
            except Conflict:
                # Another host changed the row. Try again, unless it marked the lease as expired: such a lease must not be renewed.
                row = self._read()
                if row is None or row.lease_expired or not lease_rules.has_lease(row):
                    self._due = 0.0
                    return
                continue
            self._hold(made, start)
            return

    def _hold(self, made, start, written_at=None):
        """The renewal that began at ``start`` was applied as the row ``made``. ``written_at``: the begin of its write, if that was later."""
        deadline = lease_rules.fence_at(start, made.lease_ttl_s)
        self._row, self._guard_outdated = made, True
        # Raises if the guard cannot be given the new deadline. Then the old one stays valid, also for this host.
        self._fencing.require_contact(self._contact_terms(written_at or start))
        self._move_deadline(deadline)
        self._guard_outdated = False
        self._renewed_at, self._held = start, True

    def _give_up(self, row, reason):
        self._held = False
        try:
            self._row = self._store.swap(row, lease_rules.given_up(row))
            self._fencing.require_contact(None)
            self._log.info('gave up the lease: %s', reason)
        except Conflict:
            self._read()

    def _acquire(self, row):
        """Acquire the first lease. Before that the guard must have armed all running containers, because other hosts may take them over from then on."""
        start = self._clock.boottime()
        if self._acquiring_since is None or start - self._acquiring_since > self._settings.lease_ttl_s / 3.0:
            self._acquiring_since = start
        self._due = self._clock.monotonic() + _SOON_S
        if not self._fencing.prepare(self._exclusive, lease_rules.fence_at(self._acquiring_since, self._settings.lease_ttl_s)):
            return
        if not self._outcome_unknown:
            # The write may be applied without an answer. A second try must not move the deadline of the first.
            self._fencing.require_contact(self._contact_terms(start))
        try:
            made = self._store.swap(row, lease_rules.renewed(row, self._settings.lease_ttl_s))
        except (Conflict, OutcomeUnknown) as exc:
            # The lease may have been written. Then its deadline counts, so the containers must stay armed.
            self._outcome_unknown, self._row = isinstance(exc, OutcomeUnknown), None
            return
        except RingfleetError:
            if not self._outcome_unknown:
                self._acquiring_since = None
                self._fencing.disarm()
            raise
        self._outcome_unknown = False
        self._hold(made, self._acquiring_since, start)
        self._acquiring_since = None
        self._due = self._clock.monotonic() + self._settings.lease_renew_s
        self._look_again()
        self._log.info('acquired the lease: the guard stops exclusive applications if it is not renewed')

    def _regain(self, row):
        """Another host marked the lease as expired. Stop all exclusive workloads, then acquire a new one."""
        if self._expired != row.renewals:
            self._held, self._acquiring_since = False, None
            self._log.warning('the lease ran out: all exclusive applications on this host are stopped')
            self._fencing.expire()
            self._expired = row.renewals
        self._due = self._clock.monotonic() + _SOON_S
        if self._starting or not self._fencing.all_stopped():
            self._look_again()
            return
        # Raises if the guard cannot be given orders. With a lease, this host could then start no container, and no other host would either.
        self._fencing.resend()
        start = self._clock.boottime()
        try:
            made = self._store.swap(row, lease_rules.renewed(row, self._settings.lease_ttl_s))
        except Conflict:
            self._read()
            return
        self._hold(made, start)
        self._due = self._clock.monotonic() + self._settings.lease_renew_s
        self._look_again()
        self._log.warning('acquired the lease again')
