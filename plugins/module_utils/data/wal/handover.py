# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps logs on two hosts that stay: before a drained host leaves, and after a dead one has."""

from __future__ import annotations

from collections.abc import Callable
from logging import Logger
from typing import Any

from ...cluster.host_states import DRAINED, LEFT, NORMAL
from ...cluster.membership import Membership
from ...cluster.standby_copies import all_copies, copies_of
from ...cluster.streams import Span, covered_from
from ...errors import RingfleetError
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...model import HostRow
from ...names import WITNESS, check_workload_name
from ...rpc.registry import method
from ...store.interface import Store
from ..transfer.ssh import SshTransfer
from .logs import FleetLogs
from .retention import LogRetention
from .streamer import LANES

_PROMISED = 'logs.promised'
_IDLE_S = 600.0


class LogHandover:
    """``run`` must share its thread with LogRetention.run. :param owner_of: as for StoredLogs."""

    def __init__(self, logs: FleetLogs, retention: LogRetention, *, clock: Clock, host: str,
                 log: Logger, members: Membership, owner_of: Callable[[str], str], store: Store,
                 transfer: SshTransfer) -> None:
        self._logs = logs
        self._retention = retention
        self._clock = clock
        self._host = host
        self._log = log
        self._members = members
        self._owner_of = owner_of
        self._store = store
        self._transfer = transfer
        self._seen: object = None
        self._due = 0.0
        self._is_complete = True
        self._problems: list[Problem] = []

    @method(_PROMISED)
    def promised(self) -> dict[str, Any]:
        """LogRetention.promised, for another host."""
        return {name: [each.to_dict() for each in spans]
                for name, spans in self._retention.promised().items()}

    def lost_with(self, host: str, must_answer: bool) -> str:
        """What the exit of a living host would cost, or ''. Asks all hosts."""
        try:
            promised = self._promised_on(self._members.of(host))
        except RingfleetError as exc:
            has_logs = must_answer and self._has_logs()
            return 'database logs that are not listed (%s)' % exc.message if has_logs else ''
        leaving = tuple(row.host for row in self._members.hosts() if row.state != NORMAL)
        names = []
        for name, spans in sorted(promised.items()):
            others = self._logs.spans(name, (host, *leaving))
            if any(covered_from(each, others) > each.first for each in spans):
                names.append(name)
        return 'the only copy of the database log of %s' % listed(names) if names else ''

    def problems(self) -> list[Problem]:
        """Why logs that this host should take over are missing here."""
        return list(self._problems)

    def run(self) -> None:
        """Slow while it copies. Raises as the store does."""
        rows, now = self._members.hosts(), self._clock.monotonic()
        seen = [(row.host, row.state) for row in rows]
        if seen == self._seen and now < self._due:
            return
        problems, is_complete = [], True
        staying = [row.host for row in rows if row.state == NORMAL and WITNESS not in row.facts]
        # What a dead host had is now on one other host only.
        is_due = seen != self._seen or not self._is_complete
        states = (DRAINED, NORMAL) if is_due and any(
            row.state == LEFT for row in rows) and self._has_logs() else (DRAINED,)
        for row in (each for each in rows if each.state in states and self._host in staying
                    if each.host != self._host):
            try:
                promised = self._promised_on(row)
            except RingfleetError as exc:
                # A drained host may be off. Its exit reports that.
                self._log.info('the database logs on %s are unknown: %s', row.host, exc)
                promised, is_complete = {}, False
            for name, spans in promised.items():
                if failure := self._take_over(name, spans, staying, row.state == NORMAL):
                    problems.append(Problem(
                        kinds.TOO_FEW_PLACES, 'the log of %s cannot be copied from '
                        'host %s: %s' % (name, row.host, failure), application=name,
                        subject='log on %s' % row.host, peers=(row.host,)))
        self._seen, self._problems = seen, problems
        self._is_complete = is_complete and not problems
        self._due = now + _IDLE_S if self._is_complete else now

    def _has_logs(self) -> bool:
        return any(each.newest.streams for each in all_copies(self._store).values())

    def _take_over(self, name: str, spans: list[Span], staying: list[str], may_grow: bool) -> str:
        """Copy the spans for which this host is one of the best two. Returns why that failed."""
        backups, stored = copies_of(self._store, name).hosts, self._logs.spans(name)
        hosts = [each for each in staying if each != self._owner_of(name)] or staying
        streaming = {(host, each.id) for host, copy in backups.items() for each in copy.streams}
        # The newest log is the most useful one.
        for span in sorted(spans, key=lambda each: -each.complete_at):
            has = {host: covered_from(span, [each for each in stored if each.host == host],
                                      may_grow and (host, span.stream) in streaming)
                   for host in hosts}
            heirs = sorted((has[host] > span.first, host not in backups, host) for host in hosts)
            if any(lacks and host == self._host for lacks, _is_other, host in heirs[:LANES]):
                try:
                    self._logs.inherit(name, span, has[self._host], self._retention.room_left())
                except RingfleetError as exc:
                    return str(exc.message)
        return ''

    def _promised_on(self, row: HostRow) -> dict[str, list[Span]]:
        if WITNESS in row.facts:
            return {}
        found = self.promised() if row.host == self._host else self._transfer.call(row, _PROMISED)
        return {check_workload_name(name): [Span.from_dict(each) for each in spans]
                for name, spans in found.items()}
