# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects an application's load of the last hour from its hosts, while the page shows it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from ...cluster.load.last_hour import LastHour
from ...cluster.membership import Membership
from ...data.transfer.ssh import SshTransfer
from ...errors import RingfleetError
from ...lib.clock import Clock
from ...lib.workers import Lock, Workers
from ...names import application_of
from ...rpc.operation_record import MOVE

_REUSED_S, _MOST_ANSWERS, _HOUR_MS = 30.0, 256, 3600000


class _Answer(NamedTuple):
    minutes: Sequence[dict[str, float]] = ()
    error: str = 'it has not answered yet'
    due: float = float('-inf')


def recent_hosts(data: Mapping[str, Any]) -> dict[str, dict[str, bool]]:
    """{application: {host that may have run it in the last hour: whether that host reports}}.

    :param data: that of the page.
    """
    since, rows = data['at'] - _HOUR_MS, data['workloads']['workloads']
    places = [(each['name'], each['owner']) for each in rows]
    places += [(each['name'], each['previous']) for each in rows if each['moved_at'] > since]
    places += [(each['subject'], each['host']) for each in data['operations']
               if each['kind'] == MOVE and each['ended_at'] > since]
    # Only events name a replica that is gone.
    places += [(each['name'], each['name'].partition('@')[2]) for each in data['events']['events']]
    reports = {each['host']: not each['not_reporting'] for each in data['load']['hosts']}
    found: dict[str, dict[str, bool]] = {}
    for name, host in places:
        if host in reports:
            found.setdefault(application_of(name), {})[host] = reports[host]
    return found


class LoadCharts:
    """Workers ask the other hosts, so that a host that hangs does not delay the page."""

    def __init__(self, own: LastHour, jobs: Workers, *, clock: Clock, host: str, lock: Lock,
                 members: Membership, transfer: SshTransfer) -> None:
        self._own = own
        self._jobs = jobs
        self._clock = clock
        self._host = host
        self._lock = lock
        self._members = members
        self._transfer = transfer
        # By application and host, oldest first.
        self._answers: dict[tuple[str, str], _Answer] = {}

    def of(self, name: str, hosts: Mapping[str, bool]) -> list[dict[str, Any]]:
        """The known ``minutes`` of each ``host``, and as ``error`` why some may be missing."""
        found = {host: self._on(name, host, reports) for host, reports in sorted(hosts.items())}
        return [{'host': host, 'minutes': each.minutes, 'error': each.error}
                for host, each in found.items()]

    def _on(self, name: str, host: str, reports: bool) -> _Answer:
        if host == self._host:
            return _Answer(self._own.of(name), '')
        if not reports:
            return self._last(name, host)._replace(error='it does not report')
        if self._clock.monotonic() >= self._last(name, host).due:
            self._jobs.start(host, partial(self._ask, name, host))
        return self._last(name, host)

    def _last(self, name: str, host: str) -> _Answer:
        with self._lock:
            return self._answers.get((name, host), _Answer())

    def _ask(self, name: str, host: str) -> None:
        minutes, error = self._last(name, host).minutes, ''
        try:
            minutes = self._transfer.call(self._members.row(host), 'load.last_hour', name=name)
        except RingfleetError as exc:
            error = exc.message
        with self._lock:
            self._answers.pop((name, host), None)
            self._answers[name, host] = _Answer(minutes, error, self._clock.monotonic() + _REUSED_S)
            if len(self._answers) > _MOST_ANSWERS:
                del self._answers[next(iter(self._answers))]
