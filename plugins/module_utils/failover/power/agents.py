# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishes the fence agent of this host, and tests those of the hosts that it is a backup of.

Each host stores its own agent in the ring, encrypted. A file on the other hosts would be outdated
after a playbook with --limit, and could then switch off the wrong machine.
"""

from __future__ import annotations

import math
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple

from ...cluster.detector.detector import FailureDetector
from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.detector.probes import Routes
from ...cluster.host_states import MEMBERS
from ...cluster.leases.lease_rules import short_terms
from ...cluster.membership import Membership
from ...errors import FenceError, RingfleetError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.workers import Workers
from ...settings import Settings
from ...store.encryption import seal, spec_hash, unseal
from ...store.host_values import HostValues
from ...store.interface import Store
from .agent import Agent

AGENT_KEY = 'fence agent of %s'
# Seconds between two tests of an agent that works, and of one that does not.
_TEST_S, _RETRY_S = 300.0, 30.0


@dataclass(frozen=True)
class SealedAgent(FromDict):
    """The variable ringfleet_fence of a host. ``number``: its hash. ``text``: in base64.
    ``contact_s``, ``renewal_s``: its lease_rules.short_terms, because settings may differ."""

    number: int = 0
    text: str = ''
    contact_s: float = math.inf
    renewal_s: float = math.inf


class _Test(NamedTuple):
    number: int = 0
    failure: str = ''
    due: float = 0.0


class Agents:
    """``number``: SealedAgent.number of this host, or 0."""

    def __init__(self, *, clock: Clock, detector: FailureDetector,
                 execute: Callable[[Sequence[str], str, Mapping[str, str], float],
                                   tuple[int | None, str]],
                 fence: Mapping[str, object] | None, heartbeats: Heartbeats, host: str, key: bytes,
                 members: Membership, new_pool: Callable[[str, int], Workers], routes: Routes,
                 settings: Settings, store: Store) -> None:
        self._clock = clock
        self._detector = detector
        self._execute = execute
        self._fence = fence
        self._heartbeats = heartbeats
        self._host = host
        self._key = key
        self._members = members
        self._routes = routes
        self._terms = short_terms(settings)
        content = {'agent': fence, 'terms': self._terms}
        self.number = int(spec_hash(key, content)[:12], 16) if fence else 0
        self._is_published = not self.number
        self._values = HostValues(store, AGENT_KEY, SealedAgent, lambda: [
            row.host for row in members.hosts() if row.host != host], self._number_of)
        self._tests = Notes()
        self._jobs = new_pool('tests of fence agents', 1)

    def run(self) -> None:
        """Start the tests that are due. Raises as the store does."""
        if not self._is_published:
            text = seal(self._key, AGENT_KEY % self._host, str(self.number), self._fence)
            self._values.write(
                self._host, SealedAgent(self.number, b64encode(text).decode(), *self._terms))
            self._is_published = True
        for host, sealed in self._values.all().items():
            last, row = self._tests.get(host, _Test()), self._members.of(host)
            is_due = last.number != sealed.number or self._clock.monotonic() >= last.due
            if is_due and self._is_tested_here(host) and sealed.number == self._number_of(host):
                self._jobs.start('test ' + host, partial(self._test, row, sealed))

    def has(self, host: str) -> bool:
        """Whether a host has an agent, tested or not."""
        return bool(self._number_of(host))

    def works(self, host: str) -> bool:
        """Whether the present agent of a host has passed its last test on this host."""
        last = self._tests.get(host)
        return last is not None and last.number == self._number_of(host) and not last.failure

    def of(self, host: str) -> Agent:
        """The agent of a host. :raises FenceError: it has none. Also raises as the store does."""
        return self._opened(host, self.published(host))

    def published(self, host: str) -> SealedAgent:
        """The same, still encrypted."""
        sealed: SealedAgent | None = self._values.all().get(host)
        if sealed is None or sealed.number != self._number_of(host):
            raise FenceError('%s has no fence agent' % host)
        return sealed

    def results(self) -> Iterator[tuple[str, str]]:
        """(host, why the last test of its agent has failed or '')."""
        return ((host, last.failure) for host, last in sorted(self._tests.all().items())
                if last.number == self._number_of(host) and self._is_tested_here(host))

    def _is_tested_here(self, host: str) -> bool:
        row = self._members.of(host)
        return row is not None and row.state in MEMBERS and self._detector.observes(host)

    def _number_of(self, host: str) -> int:
        heartbeat = self._heartbeats.heartbeat_of(host)
        return int(heartbeat.load.fence_agent) if heartbeat is not None else 0

    def _opened(self, host: str, sealed: SealedAgent) -> Agent:
        return Agent(unseal(self._key, AGENT_KEY % host, str(sealed.number),
                            b64decode(sealed.text)), self._execute)

    def _test(self, row: Any, sealed: SealedAgent) -> None:
        failure = ''
        try:
            self._opened(row.host, sealed).test()
        except RingfleetError as exc:
            failure = str(exc)
        due = self._clock.monotonic() + (_RETRY_S if failure else _TEST_S)
        last = self._tests.get(row.host, _Test())
        if failure and last.number == sealed.number and self._routes.ask(row).error:
            # The host may really be off.
            failure = last.failure
        self._tests.put(row.host, _Test(sealed.number, failure, due))
