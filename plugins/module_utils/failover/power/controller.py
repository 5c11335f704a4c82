# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches off a host that is down, so that its exclusive workloads need not wait for its lease.

    marked down -> entry in the ledger -> off -> status -> silence -> lease expired -> on

The coordinator of the host takes these steps. It repeats a step that the ring did not answer. If
another one fails, it reports that, and the lease runs out as usual.
"""

from __future__ import annotations

import contextlib
import json
import math
from collections.abc import Callable, Container, Iterator
from dataclasses import dataclass, replace
from functools import partial
from logging import Logger

from ...cluster.arming import Arming
from ...cluster.config import ClusterConfig
from ...cluster.detector import liveness, outage
from ...cluster.detector.detector import FailureDetector
from ...cluster.detector.probes import Routes
from ...cluster.host_states import DOWN, LEFT
from ...cluster.leases.expiry_watch import ExpiryWatch
from ...cluster.leases.lease_rules import has_lease
from ...cluster.membership import Membership
from ...errors import FenceError, StoreError
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Hurry, Workers
from ...model import FleetRow, HostRow
from ...store.interface import Store
from ...store.values import change_value, value_at, value_in
from ..controller import FailoverController
from ..room import Room
from .agents import Agents
from .ledger import KEY, Fencings
from .silence import Silence

_BUSY_S, _RETRY_S, _IDLE_S = 0.1, 0.5, 1.0
_AGAIN_S = 15.0
# How long an attempt waits for the ring and the guards. By then the lease has almost run out.
_PATIENCE_S = 20.0
# A command without a clear answer may take effect for so long. Switch the host on until then.
_LATE_S = 120.0
# After this time, somebody may be repairing the machine.
_GIVE_UP_S = 600.0


@dataclass
class _Attempt:
    """``sent``: since when a command may be under way. ``row``: the HostRow before the host was
    switched off, until its lease is dealt with. ``is_certain``: no command is under way.
    ``is_sent``: the agent may have been called. Times are monotonic seconds."""

    began: float
    sent: float
    row: HostRow | None = None
    is_certain: bool = False
    is_sent: bool = True
    due: float = 0.0


def _is_same(current: HostRow, row: HostRow) -> bool:
    # After a write without an answer, the store changes only the nonce.
    return replace(current, nonce=row.nonce) == row


class PowerFencing:
    """Switches lost hosts off, and on again."""

    def __init__(self, agents: Agents, *, arming: Arming, clock: Clock, config: ClusterConfig,
                 detector: FailureDetector, failover: FailoverController, host: str, hurry: Hurry,
                 lease_watch: ExpiryWatch, log: Logger, members: Membership,
                 new_pool: Callable[[str, int], Workers], room: Room, routes: Routes,
                 silence: Silence, store: Store) -> None:
        self._arming = arming
        self._clock = clock
        self._config = config
        self._detector = detector
        self._failover = failover
        self._host = host
        self._hurry = hurry
        self._lease_watch = lease_watch
        self._log = log
        self._members = members
        self._room = room
        self._routes = routes
        self._store = store
        self._agents = agents
        self._jobs = new_pool('power fencing', 4)
        self._attempts: dict[str, _Attempt] = {}
        self._has_resumed = False
        self._silence = silence
        # Hosts that fell silent during a pause or their maintenance, probably on purpose.
        self._spared: set[str] = set()
        # {host: when to consider it again}
        self._due: dict[str, float] = {}
        # {host that is down: when to check whether a failed coordinator has left it off}
        self._rescue_due: dict[str, float] = {}
        self._failures: dict[str, str] = {}

    def period_s(self) -> float:
        """Seconds until the next run."""
        return _BUSY_S if any(each.row for each in list(self._attempts.values())) else _IDLE_S

    def problems(self) -> Iterator[Problem]:
        """What has gone wrong with hosts that are still down, and the agents that fail."""
        for host, text in sorted(self._failures.copy().items()):
            yield Problem(kinds.FENCING_FAILED, text, subject=host, peers=(host,))
        for host, error in self._agents.results():
            if error:
                text = 'cannot switch %s off, so check its ringfleet_fence: %s' % (host, error)
                yield Problem(kinds.FENCE_AGENT_FAILING, text, subject=host, peers=(host,))

    def run(self) -> None:
        """Start the steps that are due. Raises as the store does."""
        now = self._clock.monotonic()
        if not self._has_resumed:
            # The last watcher may have left a host switched off.
            ledger = value_at(self._store, KEY, Fencings)
            self._attempts = {host: _Attempt(now - ledger.age_s(host, self._clock.wall()), now)
                              for host, by in ledger.open.items() if by == self._host}
            self._has_resumed = True
        down = {row.host for row in self._members.hosts() if row.state == DOWN}
        self._rescue_due = {host: due for host, due in self._rescue_due.items() if host in down}
        for row in self._members.hosts():
            if row.state != DOWN:
                self._failures.pop(row.host, None)
            if row.host != self._host and self._agents.has(row.host):
                # Without the ring, hosts must still be switched on.
                with contextlib.suppress(StoreError):
                    self._watch(row)
            attempt = self._attempts.get(row.host)
            if now >= attempt.due if attempt else self._is_due(row, now):
                self._jobs.start('fence ' + row.host, partial(self._step, row.host))
            is_mine = (row.state, row.coordinator) == (DOWN, self._host) and (
                row.host not in self._spared)
            may_be_off = is_mine and self._agents.has(row.host)
            if not may_be_off or now < self._rescue_due.get(row.host, 0.0):
                continue
            gone = self._arming.gone()
            if len(gone) > 1:
                self._rescue_due[row.host] = now + _AGAIN_S
                self._jobs.start('rescue ' + row.host, partial(self._rescue, row.host, gone))

    def _watch(self, row: HostRow) -> None:
        judged = self._detector.judgement(row)
        self._silence.watch(row)
        if judged.alive:
            self._spared.discard(row.host)
        elif row.host not in self._spared and row.state != DOWN:
            # The known pause may be outdated, but it saves a read in the usual case.
            is_paused = judged.status == liveness.DOWN and self._config.known_pause.reason and (
                self._config.pause().reason)
            if is_paused or judged.status == liveness.IN_MAINTENANCE:
                self._spared.add(row.host)

    def _rescue(self, host: str, gone: Container[str]) -> None:
        """Switch a host on for a coordinator that has failed after switching it off.

        The entry in the ledger stays open: that coordinator may only be frozen.
        """
        try:
            ledger = value_at(self._store, KEY, Fencings)
            is_recent = ledger.age_s(host, self._clock.wall()) < _GIVE_UP_S
            if ledger.open.get(host, '') in gone and is_recent:
                self._agents.of(host).switch_on()
            elif host in ledger.open and is_recent:
                return
            self._rescue_due[host] = math.inf
        except StoreError:
            # Other tasks report that the ring is out of reach. A later run tries again.
            return
        except FenceError as exc:
            self._fail(host, 'could not be switched on', exc)

    def _is_due(self, row: HostRow, now: float) -> bool:
        return self._is_candidate(row) and now >= self._due.get(row.host, 0.0)

    def _is_candidate(self, row: HostRow) -> bool:
        is_mine = (row.state, row.coordinator) == (DOWN, self._host)
        if not is_mine or row.lease_expired or row.host in self._spared:
            return False
        if self._detector.awaited_s(row.host) < outage.WAIT_S:
            return False
        return has_lease(row) and self._agents.works(row.host) and not (
            self._detector.detector_suspended() or self._detector.judgement(row).alive)

    def _step(self, host: str) -> None:
        # Other tasks report that the ring is out of reach. The next run tries again.
        with contextlib.suppress(StoreError):
            attempt = self._attempts.get(host) or self._begin(host)
            if attempt is None or self._clock.monotonic() < attempt.due:
                return
            if attempt.row is None:
                self._finish(host, attempt)
                return
            try:
                (self._end_lease if attempt.is_sent else self._switch_off)(attempt.row, attempt)
            except StoreError:
                attempt.due = self._clock.monotonic() + _RETRY_S
            except FenceError as exc:
                attempt.row = None
                self._fail(host, 'keeps its lease until that runs out', exc)

    def _begin(self, host: str) -> _Attempt | None:
        """Open the entry in the ledger. Returns None if the host stays on."""
        row, began = self._store.read(HostRow, host), self._clock.monotonic()
        self._silence.note(row)
        before = self._store.read(FleetRow, KEY)
        members = {each.host: each for each in self._members.hosts() if each.state != LEFT}
        ledger = value_in(before, Fencings).pruned(members, {
            name for name, each in members.items()
            if self._detector.judgement(each).not_reporting}, self._clock.wall())
        # Once for each failure, so that a broken cable causes no boot loop.
        is_first = ledger.generations.get(host) != row.generation
        # A power cut only harms workloads that have to wait for their host.
        is_wanted = is_first and not self._arming.not_armed_reason() and (
            self._room.has_place_for_exclusive(host))
        reason = ledger.blocking_reason(host, self._host)
        if is_wanted and reason:
            self._fail(host, 'is not switched off', FenceError(reason))
        if reason or not is_wanted:
            self._due[host] = began + _AGAIN_S
            return None
        self._failures.pop(host, None)
        # Before the write: if its answer is lost, the entry must be closed all the same.
        attempt = self._attempts[host] = _Attempt(began, began, row, is_certain=True, is_sent=False)
        after = ledger.opened(host, row.generation, self._host, self._clock.wall())
        self._store.swap(before, FleetRow(KEY, json.dumps(after.to_dict())))
        return attempt

    def _switch_off(self, row: HostRow, attempt: _Attempt) -> None:
        host = row.host
        before = self._store.read(FleetRow, KEY)
        if value_in(before, Fencings).open.get(host) != self._host:
            # Begin again. This write keeps the one without an answer from being applied later.
            self._store.swap(before, before or FleetRow(KEY))
            del self._attempts[host]
            return
        agent = self._agents.of(host)
        # The host may have returned while this one waited for the ring, or was frozen.
        if not _is_same(self._store.read(HostRow, host), row):
            attempt.row = None
            return
        if self._clock.monotonic() - attempt.began >= _PATIENCE_S:
            raise FenceError('its failure could not be confirmed in time')
        if not self._is_candidate(row):
            # A timeout of the ring suspends the failure detector for some seconds.
            attempt.due = self._clock.monotonic() + _RETRY_S
            return
        self._log.warning('switching %s off with %s', host, agent.name)
        attempt.is_sent, attempt.is_certain = True, False
        try:
            agent.switch_off()
        finally:
            attempt.began = attempt.sent = self._clock.monotonic()
        attempt.is_certain = True
        self._hurry('power fencing')

    def _end_lease(self, row: HostRow, attempt: _Attempt) -> None:
        # The ring may need that host for its quorum, so it must not stay off.
        if self._clock.monotonic() - attempt.sent >= _PATIENCE_S:
            if self._routes.ask(row).boot_id == row.boot_id:
                raise FenceError('its agent reports that it is off, but it answers',
                                 'The agent may control another machine.')
            raise FenceError('the ring or a majority of the guards did not confirm its silence')
        if not self._silence.has_stopped(row):
            return
        current = self._store.read(HostRow, row.host)
        if _is_same(current, row):
            # A write that timed out looks like a conflict, so the next step checks the result.
            self._lease_watch.mark_expired(current, 'it was switched off by %s' % self._host)
        else:
            self._members.refresh()
            self._failover.look_again()
            attempt.row = None
        self._hurry('failover', 'power fencing')

    def _finish(self, host: str, attempt: _Attempt) -> None:
        """Switch a host on, and close its entry."""
        age_s, state = self._clock.monotonic() - attempt.began, self._members.of(host).state
        attempt.due = self._clock.monotonic() + _AGAIN_S
        if attempt.is_sent and age_s < _GIVE_UP_S and state != LEFT:
            try:
                self._agents.of(host).switch_on()
            except FenceError as exc:
                self._fail(host, 'could not be switched on', exc)
                return
            if not attempt.is_certain and self._clock.monotonic() - attempt.sent < _LATE_S:
                return
        elif attempt.is_sent and state == DOWN and host not in self._failures:
            self._fail(host, 'may still be switched off', FenceError(
                '%s was interrupted while it restarted that host' % self._host,
                'Switch it on by hand.'))
        change_value(self._store, KEY, Fencings, lambda now: now.closed(host, self._host))
        del self._attempts[host]

    def _fail(self, host: str, what: str, error: FenceError) -> None:
        self._failures[host] = text = 'host %s %s: %s' % (host, what, error)
        self._log.warning('%s', text)
