# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The orders for the guard about this host's exclusive workloads, and its receipts.

A container that may run is **armed**: the guard stops it at the fence deadline of the lease. A container that must not run is **blocked**: its deadline
is always past, so the guard stops it whenever it runs. These are copies of a move before its commit, old copies after it, leftover copies, and all
exclusive workloads while the lease is expired. The orders are in a file, from which a restarted watcher learns what is armed. Any thread may call.
"""
from __future__ import annotations

import threading

from ...errors import EngineError
from ...guard.orders import NEVER, Orders

_LOOK = 'Look at: systemctl status ringfleet-guard; journalctl -u ringfleet-guard.'
# Report the guard as a problem if it has not acknowledged its orders after this time.
_SILENT_S = 5.0


class Fencing:
    """Writes the orders. An order has taken effect once the guard acknowledged its sequence number.

    :param post: as guard.orders.Post. :param boot_id: of the running kernel. :param clock: ``monotonic()`` seconds.
    """

    def __init__(self, post, boot_id, clock):
        self._post = post
        self._boot_id = boot_id
        self._clock = clock
        self._lock = threading.RLock()
        # By container id: sequence number of the order that armed or blocked it.
        self._armed = {}
        self._blocked = {}
        self._row_written = set()
        self._deadline = NEVER
        self._contact = None
        self._sequence = 0
        self._unacknowledged_since = None
        self._expired_at = clock.monotonic()
        # What the last pass of the reconciler found: when it began, and the exclusive workloads that ran.
        self._seen_at = None
        self._running = frozenset()
        # Counts how often the lease expired. What was allowed in an earlier term is not allowed any more.
        self.term = 0
        self._load()

    def _load(self):
        try:
            orders = self._post.orders()
        except (OSError, ValueError):
            # The file is damaged. The next order replaces it, and running containers are armed after the first pass of the reconciler.
            orders = None
        if orders is None:
            return
        self._sequence = orders.sequence
        if orders.boot_id != self._boot_id:
            return
        self._contact = orders.contact
        for ident, at in orders.deadlines.items():
            (self._armed if at > NEVER else self._blocked)[ident] = orders.sequence
            self._deadline = max(self._deadline, at)

    def _give(self):
        deadlines = dict({ident: self._deadline for ident in self._armed}, **{ident: NEVER for ident in self._blocked})
        try:
            self._post.give(Orders(self._boot_id, self._sequence + 1, deadlines, self._contact))
        except OSError as exc:
            raise EngineError("The guard's orders cannot be written: %s" % exc, _LOOK) from exc
        self._sequence += 1
        if self._unacknowledged_since is None:
            self._unacknowledged_since = self._clock.monotonic()

    def _receipt(self):
        """The guard's Receipt. One from before the last boot does not count, see ``_acknowledged``."""
        receipt = self._post.receipt()
        if receipt.boot_id == self._boot_id and receipt.sequence >= self._sequence:
            self._unacknowledged_since = None
        return receipt

    def _acknowledged(self, receipt, sequence):
        return receipt.boot_id == self._boot_id and receipt.sequence >= sequence

    # -- armed ------------------------------------------------------------------------------------------------------

    def extend(self, deadline):
        """Move the deadline of all armed containers, after a renewal."""
        with self._lock:
            before, self._deadline = self._deadline, deadline
            try:
                if self._armed:
                    self._give()
            except EngineError:
                self._deadline = before
                raise

    def require_contact(self, terms):
        """Give the guard new guard.orders.ContactTerms, or None. :raises EngineError: they cannot be written."""
        with self._lock:
            before, self._contact = self._contact, terms
            try:
                if terms != before:
                    self._give()
            except EngineError:
                self._contact = before
                raise

    def depends_on_contact(self):
        """Whether the last renewal is so old that the ContactTerms may have ended the lease."""
        terms = self._contact
        return terms is not None and self._clock.boottime() >= terms.until

    def resend(self):
        """Write the current orders again. :raises EngineError: they cannot be written."""
        with self._lock:
            self._give()

    def arm(self, ident, term):
        """Arm a container, unless the lease expired since ``term``. Returns True once the guard acknowledged it."""
        with self._lock:
            if term != self.term:
                return False
            if ident not in self._armed:
                before = self._blocked.pop(ident, None)
                self._armed[ident] = self._sequence + 1
                try:
                    self._give()
                except EngineError:
                    del self._armed[ident]
                    if before is not None:
                        self._blocked[ident] = before
                    raise
            return self._acknowledged(self._receipt(), self._armed[ident])

    def prepare(self, idents, deadline):
        """Arm all running containers before the first lease is acquired. Returns True once the guard acknowledged it."""
        with self._lock:
            fresh = [ident for ident in idents if ident not in self._armed and ident not in self._blocked]
            if fresh or self._deadline != deadline:
                self._deadline = deadline
                self._armed.update((ident, self._sequence + 1) for ident in fresh)
                if self._armed:
                    self._give()
            return not self._armed or self._acknowledged(self._receipt(), self._sequence)

    def disarm(self):
        """Remove the deadlines, because there is no lease."""
        with self._lock:
            if self._armed or self._contact:
                self._armed, self._contact = {}, None
                self._give()

    def any_armed(self):
        """Whether any container is armed."""
        return bool(self._armed)

    def is_armed(self, ident):
        """Whether a container is armed."""
        return ident in self._armed

    def is_blocked(self, ident):
        """Whether a container is blocked."""
        return ident in self._blocked

    def set_row_written(self, ident, term):
        """This host changed the container's row while it had the lease of ``term``."""
        with self._lock:
            if term == self.term:
                self._row_written.add(ident)

    def is_row_written(self, ident):
        """Whether this host changed the container's row since the lease was last acquired, and since this watcher started."""
        return ident in self._row_written

    # -- blocked ----------------------------------------------------------------------------------------------------

    def block(self, ident):
        """Block a container. Returns True once the guard has found that it does not run."""
        with self._lock:
            if ident not in self._blocked:
                self._armed.pop(ident, None)
                self._row_written.discard(ident)
                self._blocked[ident] = self._sequence + 1
                self._give()
            receipt = self._receipt()
            return self._acknowledged(receipt, self._blocked[ident]) and ident in receipt.down

    def release(self, ident):
        """Remove all orders about a container that needs no lease. Returns True once the guard acknowledged it."""
        with self._lock:
            if self._blocked.pop(ident, None) is not None or self._armed.pop(ident, None) is not None:
                self._give()
            return not self.known() or self._acknowledged(self._receipt(), self._sequence)

    def is_followed(self):
        """Whether the guard follows the last orders. A container that was released and starts earlier may still be stopped."""
        with self._lock:
            return self._acknowledged(self._receipt(), self._sequence)

    def expire(self):
        """The lease expired: begin a new term, and block all armed containers."""
        with self._lock:
            self.term += 1
            self._blocked.update((ident, self._sequence + 1) for ident in self._armed)
            self._armed, self._row_written = {}, set()
            self._expired_at = self._clock.monotonic()
            if self._blocked:
                self._give()

    def all_stopped(self):
        """Whether both guard and engine have found no blocked container running since the lease expired."""
        with self._lock:
            receipt = self._receipt()
            verified = all(self._acknowledged(receipt, sequence) and ident in receipt.down for ident, sequence in self._blocked.items())
            seen = self._seen_at is not None and self._seen_at > self._expired_at
            return verified and seen and not self._armed and not self._running & set(self._blocked)

    # -- containers of this host ------------------------------------------------------------------------------------

    def sync(self, foreign, running, seen_at):
        """Use the results of a pass of the reconciler.

        :param foreign: ids of copies that must not run. They are blocked, except armed ones: the pass may be outdated, so the caller checks their rows.
        :param running: ids of the exclusive workloads that run. :param seen_at: monotonic second at which the pass began.
        """
        with self._lock:
            self._running, self._seen_at = frozenset(running), seen_at
            fresh = [ident for ident in foreign if ident not in self._blocked and ident not in self._armed]
            if fresh:
                self._blocked.update((ident, self._sequence + 1) for ident in fresh)
                self._give()

    def forget(self, ident):
        """The engine does not have this container any more."""
        with self._lock:
            self._row_written.discard(ident)
            if self._armed.pop(ident, None) is not None or self._blocked.pop(ident, None) is not None:
                self._give()

    def known(self):
        """Ids of all armed and blocked containers."""
        with self._lock:
            return set(self._armed) | set(self._blocked)

    def fenced(self):
        """{id: second of CLOCK_BOOTTIME at which the guard last sent a signal to the container}."""
        receipt = self._receipt()
        return receipt.fenced if receipt.boot_id == self._boot_id else {}

    def problem(self):
        """What is wrong with the guard, or ''."""
        self._receipt()
        if self._unacknowledged_since is None or self._clock.monotonic() - self._unacknowledged_since <= _SILENT_S:
            return ''
        return 'the guard has not acknowledged its orders for %d s. %s' % (_SILENT_S, _LOOK)
