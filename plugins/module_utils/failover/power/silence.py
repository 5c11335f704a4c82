# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves that a host has stopped its exclusive workloads, whatever its fence agent reports.

Its guard (guard/contact.py) stops them once its last renewal is ``renewal_s`` old and its last
contact with a majority is ``contact_s`` old. After that, only a renewal lets them run again.

1. The guards of a majority report that the host has not connected for ``contact_s``, up to the same
   moment. Two majorities share a host, so it has had no contact with any majority.
2. This host read its last renewal at least ``renewal_s`` before that moment.
3. So its deadline has passed. The lease ends by a conditional write, which fails after a renewal.
"""

from __future__ import annotations

import contextlib
import math
from collections.abc import Callable
from functools import partial

from ...cluster.detector.probes import Probe
from ...cluster.hints.exchange import Hints
from ...cluster.host_states import LEFT
from ...cluster.leases.lease_rules import Seen, has_lease, seen
from ...cluster.membership import Membership
from ...errors import StoreError
from ...lib.clock import Clock
from ...lib.workers import Workers
from ...model import HostRow
from ...settings import Settings
from ...store.interface import Store
from .agents import Agents

# So long after its deadline, a guard has sent SIGTERM, waited 1 s, and sent SIGKILL.
STOPPED_S = 1.5
# After so long without a direct heartbeat, read the last renewal of a host.
_QUIET_S = 0.75


class Silence:
    """Checks that a host that was switched off really is silent."""

    def __init__(self, agents: Agents, *, clock: Clock, hints: Hints, members: Membership,
                 new_pool: Callable[[str, int], Workers], probe: Callable[[str, int], Probe],
                 settings: Settings, store: Store) -> None:
        self._clock = clock
        self._hints = hints
        self._members = members
        self._probe = probe
        self._settings = settings
        self._store = store
        self._agents = agents
        self._jobs = new_pool('silence', 8)
        self._renewals: dict[str, Seen] = {}
        # {host: its last direct heartbeat before its row was read}
        self._read_after: dict[str, float] = {}
        # {(address, reporting host): (from, to) without a connection, in monotonic seconds}
        self._reports: dict[tuple[str, str], tuple[float, float]] = {}

    def watch(self, row: HostRow) -> None:
        """Start the wait for ``renewal_s`` before a host is marked down."""
        heard_at = self._hints.heard_at(row.host)
        if heard_at is None or self._clock.monotonic() - heard_at < _QUIET_S:
            return
        if has_lease(row) and self._read_after.get(row.host) != heard_at:
            self._jobs.start('renewal of ' + row.host, partial(self._read, row.host, heard_at))

    def note(self, row: HostRow) -> float:
        """Returns the monotonic second at which this host first read the renewal in a row."""
        known = seen(self._renewals.get(row.host), row, self._clock.monotonic())
        self._renewals[row.host] = known
        return float(known.since)

    def has_stopped(self, row: HostRow) -> bool:
        """Whether the lease in this row may end. Asks the guards in the background, so repeat it.

        Raises as Agents.published.
        """
        terms, now = self._agents.published(row.host), self._clock.monotonic()
        earliest = self.note(row) + terms.renewal_s + STOPPED_S
        members = [each for each in self._members.hosts() if each.state != LEFT]
        spans = []
        for each in members:
            since, until = self._reports.get((row.address, each.host), (-math.inf, -math.inf))
            start = max(earliest, since + terms.contact_s + STOPPED_S)
            spans.append((start, until))
            if each.host != row.host and now >= start:
                self._jobs.start('ask %s about %s' % (each.host, row.host),
                                 partial(self._ask, each, row.address))
        return any(2 * sum(start <= moment <= end for start, end in spans) > len(members)
                   for moment, _end in spans)

    def _read(self, host: str, heard_at: float) -> None:
        # The next call of watch tries again.
        with contextlib.suppress(StoreError):
            row = self._store.read(HostRow, host)
            self._read_after[host] = heard_at
            if row is not None:
                self.note(row)

    def _ask(self, member: HostRow, address: str) -> None:
        began = self._clock.monotonic()
        answer = self._probe(member.address, self._settings.guard_port)
        if answer.host == member.host and address in answer.silent:
            since = self._clock.monotonic() - answer.silent[address]
            self._reports[address, member.host] = (since, began)
