# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches off a host that is down, so that its exclusive workloads need not wait for its lease.

    marked down -> entry in the ledger -> off -> status -> probe -> lease expired -> on

The coordinator of the host takes these steps. If one fails, the lease runs out as usual.
"""

from __future__ import annotations

import contextlib
import json
import math
from collections.abc import Container, Iterator
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ..cluster.host_states import DOWN, LEFT
from ..cluster.standby_copies import copies_of
from ..errors import FenceError, StoreError
from ..leases.lease_rules import has_lease
from ..migration.planner import need_of
from ..model import RUNNING, FleetRow, HostRow, WorkloadRow
from ..scheduler.evacuate import Leaver, pinned
from ..scheduler.rehearse import Rehearsal
from ..store.values import change_value, value_at, value_in
from .agents import Agents
from .isolation import STOPPED_S
from .ledger import KEY, Ledger

_BUSY_S, _IDLE_S = 0.1, 1.0
_AGAIN_S = 15.0
# A command without a clear answer may take effect for so long. Switch the host on until then.
_LATE_S = 120.0
# After this time, somebody may be repairing the machine.
_GIVE_UP_S = 600.0


@dataclass
class _Attempt:
    """``sent``: since when a command may be under way. ``row``: the HostRow before the host was
    switched off, until its lease is dealt with. ``is_certain``: no command is under way. Times are
    monotonic seconds."""

    began: float
    sent: float
    row: HostRow | None = None
    is_certain: bool = False
    due: float = 0.0


class PowerFencing:
    """:param core: watcher.core.Core."""

    def __init__(self, core: Any, agents: Agents) -> None:
        self._core = core
        self._agents = agents
        self._jobs = core.pool('power fencing', 4)
        self._attempts: dict[str, _Attempt] = {}
        self._has_resumed = False
        # {host: when to consider it again}
        self._due: dict[str, float] = {}
        # {host that is down: when to check whether a failed coordinator has left it off}
        self._rescue_due: dict[str, float] = {}
        self._failures: dict[str, str] = {}

    def period_s(self) -> float:
        """Seconds until the next run."""
        return _BUSY_S if any(each.row for each in list(self._attempts.values())) else _IDLE_S

    def problems(self) -> Iterator[str]:
        """What has gone wrong with hosts that are still down."""
        return (text for _host, text in sorted(self._failures.copy().items()))

    def run(self) -> None:
        """Start the steps that are due. Raises as the store does."""
        core, now = self._core, self._core.clock.monotonic()
        if not self._has_resumed:
            # The last watcher may have left a host switched off.
            ledger = value_at(core.store, KEY, Ledger)
            self._attempts = {host: _Attempt(now - ledger.age_s(host, core.clock.wall()), now)
                              for host, by in ledger.open.items() if by == core.host}
            self._has_resumed = True
        down = {row.host for row in core.members.hosts() if row.state == DOWN}
        self._rescue_due = {host: due for host, due in self._rescue_due.items() if host in down}
        for row in core.members.hosts():
            if row.state != DOWN:
                self._failures.pop(row.host, None)
            attempt = self._attempts.get(row.host)
            if now >= attempt.due if attempt else self._is_due(row, now):
                self._jobs.start('fence ' + row.host, partial(self._step, row.host))
            is_mine = (row.state, row.coordinator) == (DOWN, core.host)
            may_be_off = is_mine and len(down) > 1 and self._agents.has(row.host)
            if may_be_off and now >= self._rescue_due.get(row.host, 0.0):
                self._rescue_due[row.host] = now + _AGAIN_S
                self._jobs.start('rescue ' + row.host, partial(self._rescue, row.host, down))

    def _rescue(self, host: str, down: Container[str]) -> None:
        """Switch a host on for a coordinator that has failed after switching it off.

        The entry in the ledger stays open: that coordinator may only be frozen.
        """
        core = self._core
        try:
            ledger = value_at(core.store, KEY, Ledger)
            is_recent = ledger.age_s(host, core.clock.wall()) < _GIVE_UP_S
            if ledger.open.get(host, '') in down and is_recent:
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
        core = self._core
        if (row.state, row.coordinator) != (DOWN, core.host) or row.lease_expired:
            return False
        return has_lease(row) and self._agents.works(row.host) and not (
            core.detector.detector_suspended() or core.detector.judgement(row).alive)

    def _step(self, host: str) -> None:
        attempt = self._attempts.get(host)
        # Other tasks report that the ring is out of reach. The next run tries again.
        with contextlib.suppress(StoreError):
            if attempt is None:
                self._begin(host)
            elif self._core.clock.monotonic() >= attempt.due:
                self._finish(host, attempt)

    def _begin(self, host: str) -> None:
        core = self._core
        row, began = core.store.read(HostRow, host), core.clock.monotonic()
        before = core.store.read(FleetRow, KEY)
        after = value_in(before, Ledger).opened(host, row.generation, core.host, {
            each.host for each in core.members.hosts() if each.state != LEFT})
        if after is None or core.failover.not_armed_reason() or not self._would_help(host):
            self._due[host] = began + _AGAIN_S
            return
        # Before the write: if its answer is lost, the entry must be closed all the same.
        attempt = self._attempts[host] = _Attempt(began, began, is_certain=True)
        after = replace(after, began_at={**after.began_at, host: core.clock.wall()})
        core.store.swap(before, FleetRow(KEY, json.dumps(after.to_dict())))
        try:
            agent = self._agents.of(host)
            # The host may have returned while this one waited for the ring, or was frozen.
            if core.store.read(HostRow, host) != row or not self._is_candidate(row):
                return
            core.log.warning('switching %s off with %s', host, agent.name)
            attempt.is_certain = False
            agent.switch_off()
            if core.routes.ask(row).boot_id == row.boot_id:
                raise FenceError('%s reports that it is off, but it answers' % agent.name,
                                 'The agent may control another machine.')
            attempt.due, attempt.is_certain, attempt.row = began + STOPPED_S, True, row
            core.hurry('power fencing')
        except FenceError as exc:
            attempt.began = attempt.sent = core.clock.monotonic()
            self._fail(host, 'was not switched off, so its lease has to run out', exc)

    def _would_help(self, host: str) -> bool:
        """Whether an exclusive workload of a host can start elsewhere. A power cut only harms
        those that have to wait for their host."""
        core, reports = self._core, self._core.scheduler.reports(host)
        others, leavers = [each for each in core.members.hosts() if each.host != host], []
        for row in core.store.scan(WorkloadRow):
            if row.owner == host and row.exclusive and row.desired_state == RUNNING:
                report, copies = reports.get(row.name), copies_of(core.store, row.name)
                need = need_of(report, row.name, host, tuple(copies.usable(others, report)) or None)
                leavers.append(
                    Leaver(need, row.priority, True, pinned(row, report, copies, others)))
        rehearsal = Rehearsal(core.scheduler.views(''), core.config.weights())
        departures, _load = rehearsal.of(core.scheduler.origin(host), leavers)
        return any(each.target for each in departures)

    def _finish(self, host: str, attempt: _Attempt) -> None:
        """End the lease of a host that is off, and switch the host on."""
        core, row = self._core, attempt.row
        attempt.row = None
        if row is not None:
            # The ring may need that host for its quorum, so go on without an answer.
            with contextlib.suppress(StoreError):
                core.lease_watch.mark_expired(row, 'it was switched off by %s' % core.host)
                core.hurry('failover')
        age_s = core.clock.monotonic() - attempt.began
        attempt.due = core.clock.monotonic() + _AGAIN_S
        if age_s < _GIVE_UP_S and core.members.of(host).state != LEFT:
            try:
                self._agents.of(host).switch_on()
            except FenceError as exc:
                self._fail(host, 'could not be switched on', exc)
                return
            if not attempt.is_certain and core.clock.monotonic() - attempt.sent < _LATE_S:
                return
        change_value(core.store, KEY, Ledger, lambda now: now.closed(host, core.host))
        del self._attempts[host]

    def _fail(self, host: str, what: str, error: FenceError) -> None:
        self._failures[host] = text = 'host %s %s: %s' % (host, what, error)
        self._core.log.warning('%s', text)
