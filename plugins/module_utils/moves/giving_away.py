# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives an application of this living host to another one, because its data or Docker is gone.

Without Docker, the disks of this host still have the newest data. The target starts with its copy,
brought up to date from here. If no host has a copy, everything comes from here, as in a move.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from logging import Logger
from typing import Any

from ..cluster.leases.lease import Lease
from ..cluster.leases.start_gate import StartGate
from ..cluster.leases.without_docker import WithoutDocker
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.locks.lock import lock_of
from ..cluster.membership import Membership
from ..cluster.spec_store import kept, kept_if_any
from ..cluster.standby_copies import copies_of
from ..data import texts
from ..data.ledger import Ledger
from ..data.sender import Sender
from ..data.verdict import Kind, Verdict
from ..engine.interface import Engine
from ..errors import EngineError, EngineUnavailable, MoveRefused
from ..lib.clock import Clock
from ..model import MovePlan, WorkloadRow
from ..names import UP
from ..settings import Settings
from ..store.interface import Store
from ..workloads.data import bound_to_host, data_in, moved_with
from ..workloads.host_files import MISSING, HostFiles
from ..workloads.pinned import is_pinned
from ..workloads.workloads import Workloads

_BACK = 'Docker answers again'
_UNKNOWN = 'without Docker, its newest data cannot be found'


class GivingAway:
    """The part of the source in the failover of a living host."""

    def __init__(self, without_docker: WithoutDocker, *, clock: Clock, engine: Engine,
                 engine_watch: EngineWatch, host: str, key: bytes, lease: Lease, ledger: Ledger,
                 log: Logger, members: Membership, records: HostFiles, sender: Sender,
                 settings: Settings, start_gate: StartGate, store: Store,
                 workloads: Workloads, flushed_before: Callable[[str, int], int]) -> None:
        self._flushed_before = flushed_before
        self._clock = clock
        self._engine = engine
        self._engine_watch = engine_watch
        self._host = host
        self._key = key
        self._lease = lease
        self._ledger = ledger
        self._log = log
        self._members = members
        self._records = records
        self._sender = sender
        self._settings = settings
        self._start_gate = start_gate
        self._store = store
        self._workloads = workloads
        self._without_docker = without_docker
        # {workload: (id of its move, when the copy of its data began, in nanoseconds)}
        self._copied: dict[str, tuple[str, int]] = {}

    def is_docker_dead(self) -> bool:
        """Whether Docker has been silent for so long that applications may leave."""
        return bool(self._engine_watch.is_dead(self._settings.docker_wait_s))

    def reason(self, row: WorkloadRow) -> str:
        """Why another host may start a workload of this host, or ''. Raises as the store does."""
        if lock_of(row, self._clock.wall()) is not None:
            return ''
        if self.is_docker_dead():
            runs = self._without_docker.running_reason(row.name, row.instance)
            return '' if runs else 'Docker does not answer'
        return self.lost_data(row) if self._may_have_copies(row) else ''

    def _may_have_copies(self, row: WorkloadRow) -> bool:
        return row.exclusive or bool(copies_of(self._store, row.name).hosts)

    def own_data(self, row: WorkloadRow) -> dict[str, Any]:
        """The fields of the MovePlan for a workload without a copy on its target: all of its data
        comes from here. Raises as the store does.

        :raises MoveRefused: its data must stay here, or cannot be found without Docker.
        """
        paths, verdict = self._find(row)
        return {'lineage': verdict.identity, 'data_size': self._size(paths),
                'seals': verdict.history}

    def why_data_stays(self, row: WorkloadRow) -> str:
        """Why this host cannot send the data of a workload, or ''. Raises as the store does."""
        try:
            self._find(row)
        except MoveRefused as exc:
            return str(exc.message)
        return ''

    def can_send_data(self, row: WorkloadRow) -> bool:
        """Whether Docker is dead, and all data of a workload is here. Raises as the store does."""
        return self.is_docker_dead() and not self.why_data_stays(row)

    def _size(self, paths: dict[Any, str]) -> int:
        records = self._records
        return sum(records.disk_usage(records.real(path)) for path in paths.values())

    def _find(self, row: WorkloadRow) -> tuple[dict[int, str], Verdict]:
        request = kept(self._store, self._key, row.name, row.spec_hash).request
        holding = self._ledger.holdings.of(row.name)
        if holding is None or holding.instance != row.instance:
            raise MoveRefused(_UNKNOWN)
        verdict = self._ledger.check_content(row.name, row.instance, None)
        reasons = [texts.reason(verdict)] if not verdict.is_right else bound_to_host(
            {**request, 'data': ()}, row.exclusive)
        if reasons:
            raise MoveRefused('; '.join(reasons))
        return self._paths(row.name, request), verdict

    def lost_data(self, row: WorkloadRow, is_forced: bool = False) -> str:
        """What is wrong with the data of a workload of this host that a copy may replace, or ''.
        Raises as store and engine do. :param is_forced: answer as after "ringfleet use-copy".
        """
        here = [each for each in self._workloads.list()
                if each.name == row.name or each.id == row.instance]
        if not row.instance or any(each.state in UP or each.id != row.instance for each in here):
            return ''
        if here:
            verdict = self._ledger.check(row.name, row.instance)
        elif row.spec_hash:
            request = kept(self._store, self._key, row.name, row.spec_hash).request
            verdict = self._ledger.check_remains(row.name, data_in(request))
        else:
            return ''
        # Other or older data may be what a person wants, such as a backup. They must say so.
        if verdict.may_start:
            return ''
        copies = copies_of(self._store, row.name)
        is_lost = is_forced or copies.is_forced or verdict.kind is Kind.MISSING and not (
            copies.is_manual(row) or self._is_pinned(row))
        return texts.reason(verdict) if is_lost else ''

    def _is_pinned(self, row: WorkloadRow) -> bool:
        spec = kept_if_any(self._store, self._key, row.name, row.spec_hash)
        return spec is not None and is_pinned(spec.request)

    def _paths(self, name: str, request: dict[str, Any]) -> dict[int, str]:
        """{number: path} of everything that moves with a workload.

        :raises MoveRefused: some data cannot be found without Docker.
        """
        holding = self._ledger.holdings.of(name)
        known = {part: each.path for part, each in holding.places.items()} if holding else {}
        found = {number: known.get(str(each), '') for number, each in enumerate(data_in(request))}
        if any(not path or self._records.kind(path) == MISSING for path in found.values()):
            # For example a volume that Docker mounts only while a container uses it.
            raise MoveRefused(_UNKNOWN)
        for number, each in list(enumerate(moved_with(request)))[len(found):]:
            path = self._without_docker.layer(name, each)
            if path and self._records.kind(path) != MISSING:
                found[number] = path
        return found

    def runs(self, plan: MovePlan) -> bool:
        """Whether the copy of this host may run, while Docker does not answer."""
        return bool(self._without_docker.running_reason(plan.name, plan.instance))

    def prepare(self, plan: MovePlan, row: WorkloadRow, is_there: bool) -> str:
        """Make sure that the copy of this host does not run any more. Returns what that waits for,
        or '' when the target may start its own.

        :param is_there: whether Docker has its containers.
        :raises MoveRefused: the workload stays here. Also raises as engine and store do.
        """
        if plan.source != self._host:
            # A coordinator can neither block the old copy nor send its data.
            raise MoveRefused('%s failed before it had handed the application over' % plan.source)
        if self.is_docker_dead():
            return self._without(plan, row)
        if not self._may_have_copies(row):
            raise MoveRefused(_BACK)
        waits = self._start_gate.ensure_stopped(plan.instance) if is_there else ''
        if not waits and not self.lost_data(row):
            raise MoveRefused('its host can run it again')
        return str(waits)

    def _without(self, plan: MovePlan, row: WorkloadRow) -> str:
        runs = self._without_docker.running_reason(plan.name, plan.instance)
        if runs:
            raise MoveRefused(runs)
        if self._lease.start_under_way():
            return 'a start that is under way'
        paths, since_ns = self._data(plan, row) if plan.data else ({}, 0)
        if self._copied.get(plan.name, ('', 0))[0] != plan.id:
            # A Docker that returns during a long copy must find its containers unblocked.
            began_ns = self._clock.wall() * 10 ** 6
            self._send(plan, paths, since_ns)
            self._copied[plan.name] = plan.id, began_ns
        waits = self._without_docker.block(plan.name)
        if waits:
            return waits
        self._send(plan, paths, self._copied[plan.name][1])
        with contextlib.suppress(EngineUnavailable):
            # The last pass of the reconciler may have been some seconds ago.
            self._engine.containers()
            raise MoveRefused(_BACK)
        return ''

    def _data(self, plan: MovePlan, row: WorkloadRow) -> tuple[dict[int, str], int]:
        """({number: path} of the data on this host, when the copy on the target was taken, in
        nanoseconds since the epoch). Without paths if the disk with the data is gone.

        :raises MoveRefused: it is not certain that this is the right data.
        """
        verdict = self._ledger.check_folders(plan.name, plan.instance)
        copies = copies_of(self._store, plan.name)
        may_use_copy = copies.is_forced or not copies.is_manual(row)
        if verdict.kind is Kind.MISSING and not plan.lineage and may_use_copy:
            self._log.warning('application %s: its copy starts as it is: %s', plan.name,
                              texts.reason(verdict))
            return {}, 0
        if not verdict.may_start:
            raise MoveRefused(texts.reason(verdict))
        request = kept(self._store, self._key, plan.name, plan.spec_hash).request
        found = self._paths(plan.name, request)
        copy = copies.hosts.get(plan.target)
        if copy is None and not plan.lineage:
            raise MoveRefused(_UNKNOWN)
        # On the target, wrong data would look right and replace the other copies.
        verdict = self._ledger.check_content(plan.name, plan.instance, None, self._size(found))
        if not verdict.is_right:
            raise MoveRefused(texts.reason(verdict) or _UNKNOWN)
        return found, 0 if plan.lineage else self._flushed_before(plan.name, copy.taken_at) * 10**6

    def _send(self, plan: MovePlan, paths: dict[int, str], since_ns: int) -> None:
        """Make the data of the target equal to that of this host.

        :param since_ns: compare the content of files that were modified after this time, in
            nanoseconds since the epoch. Others are compared by size and time.
        """

        note = self._sender.noting(plan)

        def check(done: int) -> None:
            if not self._engine_watch.silent_s():
                # The workload must not wait for the end of a long copy.
                raise MoveRefused(_BACK)
            note(done)

        if not paths:
            return
        self._workloads.data.flush()
        try:
            self._sender.send(self._members.row(plan.target), plan.id, paths, since_ns,
                              progress=check)
        except EngineError as exc:
            raise MoveRefused('its newest data cannot be copied: %s' % exc) from exc
