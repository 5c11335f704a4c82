# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has become of the hosts of a run, and of its processes there."""

from __future__ import annotations

from typing import Any

from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.liveness import HEARTBEAT
from ..cluster.host_states import MEMBERS
from ..cluster.membership import Membership
from ..data.transfer.ssh import SshTransfer
from ..errors import EngineError
from ..lib import job_processes
from ..lib.clock import Clock
from ..model import HostRow
from ..rpc.registry import method
from ..store.interface import Store
from .job import OPEN, JobRun, RunEvidence, as_seen, hosts_with_remains


class RunHosts:
    """Methods that read rows raise as the store does."""

    def __init__(self, *, clock: Clock, me: HostRow, members: Membership, store: Store,
                 transfer: SshTransfer, detector: FailureDetector) -> None:
        self._detector = detector
        self._transfer = transfer
        self._clock = clock
        self._me = me
        self._members = members
        self._store = store
        self._down_since: dict[tuple[str, int, int], float] = {}

    def run(self) -> None:
        """Note since when hosts are marked down. Makes no request."""
        marks = [_mark(row) for row in self._members.hosts() if row.state not in MEMBERS]
        now = self._clock.monotonic()
        self._down_since = {each: self._down_since.get(each, now) for each in marks}

    def is_member(self) -> bool:
        """Whether this host is neither marked down nor has left, by a serial read."""
        row = self._store.read(HostRow, self._me.host)
        # With the boot id of the former boot, other hosts would take a new run for interrupted.
        return row is not None and row.state in MEMBERS and row.boot_id == self._me.boot_id

    def seen(self, run: JobRun) -> JobRun:
        """As job.as_seen, by a serial read."""
        now = self._clock.monotonic()
        row = self._store.read(HostRow, run.host) if run.state in OPEN else None
        if row is None:
            return run
        down_s = None if row.state in MEMBERS else now - self._down_since.get(_mark(row), now)
        judged = self._detector.judgement(row)
        is_silent = HEARTBEAT in judged.silent
        return as_seen(run, row.boot_id, down_s, (judged.since_s or 0.0) if is_silent else 0.0)

    def evidence(self, run: JobRun, asked: float) -> RunEvidence:
        """Ask the hosts of a run. :param asked: the monotonic second for which the age counts."""
        searched, age_s, alive_on, silent = hosts_with_remains(run), None, [], []
        for row in self._members.hosts():
            if row.state not in MEMBERS or row.host not in (run.host, *searched):
                continue
            ident = run.id if row.host in searched else ''
            try:
                found = (self.traces(ident) if row.host == self._me.host
                         else self._transfer.call(row, 'job.traces', ident=ident))
            except EngineError:
                if ident and row.host in run.entered:
                    silent.append(row.host)
                continue
            if found['is_alive']:
                alive_on.append(row.host)
            if (row.host, found['boot_id']) == (run.host, run.boot_id):
                age_s = found['boottime'] - run.began_boottime - (self._clock.monotonic() - asked)
        return RunEvidence(age_s, tuple(alive_on), tuple(silent))

    @method('job.traces')
    def traces(self, ident: str) -> dict[str, Any]:
        """This host's uptime, and whether it has processes of the run ``ident``, if not ''."""
        return {'is_alive': bool(ident and job_processes.of_run(ident)),
                'boot_id': self._me.boot_id, 'boottime': self._clock.boottime()}


def _mark(row: HostRow) -> tuple[str, int, int]:
    """Differs if a host has returned and was marked down again."""
    return row.host, row.generation, row.since_at
