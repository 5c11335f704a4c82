# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives an application of this living host to another one, because its data or Docker is gone.

Without Docker, the disks of this host still have the newest data. The target starts with its copy,
brought up to date from here. If no host has a copy, everything comes from here, as in a move.
"""

from __future__ import annotations

import contextlib
from typing import Any

from ..cluster.spec_store import kept
from ..cluster.standby_copies import copies_of
from ..errors import EngineError, EngineUnavailable, MoveRefused, StoreError
from ..locks.lock import lock_of
from ..lib.texts import size_text
from ..migration.copy_data import PROGRESS
from ..migration.standby_data import vanished
from ..model import MovePlan, WorkloadRow
from ..workloads.data import bound_to_host, data_in, moved_with
from ..workloads.host_files import MISSING
from .without_docker import WithoutDocker

# Time between two notes about the progress of a copy.
_NOTED_S = 5.0
_BACK = 'Docker answers again'
_UNKNOWN = 'without Docker, its newest data cannot be found'


class GivingAway:
    """The part of the source in the failover of a living host.

    :param core: watcher.core.Core.
    """

    def __init__(self, core: Any, without_docker: WithoutDocker) -> None:
        self._core = core
        self._without_docker = without_docker
        # {workload: (id of its move, when the copy of its data began, in nanoseconds)}
        self._copied: dict[str, tuple[str, int]] = {}

    def is_docker_dead(self) -> bool:
        """Whether Docker has been silent for so long that applications may leave."""
        return bool(self._core.engine_watch.is_dead(self._core.settings.docker_wait_s))

    def reason(self, row: WorkloadRow) -> str:
        """Why another host may start a workload of this host, or ''. Raises as the store does."""
        if lock_of(row, self._core.clock.wall()) is not None:
            return ''
        if self.is_docker_dead():
            runs = self._without_docker.running_reason(row.name, row.instance)
            return '' if runs else 'Docker does not answer'
        return str(vanished(self._core, row)) if row.exclusive else ''

    def own_data(self, row: WorkloadRow) -> dict[str, Any]:
        """The fields of the MovePlan for a workload without a copy on its target: all of its data
        comes from here. Raises as the store does.

        :raises MoveRefused: its data must stay here, or cannot be found without Docker.
        """
        paths, lineage = self._find(row)
        size = self._size(paths)
        seals = self._core.workloads.data.seals(row.name, lineage)
        return {'lineage': lineage, 'data_size': size, 'seals': seals}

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
        records = self._core.records
        return sum(records.disk_usage(records.real(path)) for path in paths.values())

    def _find(self, row: WorkloadRow) -> tuple[dict[int, str], str]:
        core, places = self._core, self._core.workloads.data.places
        request = kept(core.store, core.key, row.name, row.spec_hash).request
        lineage = places.lineage_of(row.name, row.instance)
        reasons = places.damaged(row.name, row.instance) or (
            bound_to_host({**request, 'data': ()}, row.exclusive) if lineage else [_UNKNOWN])
        if reasons:
            raise MoveRefused('; '.join(reasons))
        return self._paths(row.name, request), lineage

    def _paths(self, name: str, request: dict[str, Any]) -> dict[int, str]:
        """{number: path} of everything that moves with a workload.

        :raises MoveRefused: some data cannot be found without Docker.
        """
        known = self._core.workloads.data.places.paths_of(name)
        found = {number: known.get(str(each), '') for number, each in enumerate(data_in(request))}
        if any(not path or self._core.records.kind(path) == MISSING for path in found.values()):
            # For example a volume that Docker mounts only while a container uses it.
            raise MoveRefused(_UNKNOWN)
        for number, each in list(enumerate(moved_with(request)))[len(found):]:
            path = self._without_docker.layer(name, each)
            if path and self._core.records.kind(path) != MISSING:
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
        if plan.source != self._core.host:
            # A coordinator can neither block the old copy nor send its data.
            raise MoveRefused('%s failed before it had handed the application over' % plan.source)
        if self.is_docker_dead():
            return self._without(plan)
        if not row.exclusive:
            raise MoveRefused(_BACK)
        waits = self._core.start_gate.ensure_stopped(plan.instance) if is_there else ''
        if not waits and not vanished(self._core, row):
            raise MoveRefused('its host can run it again')
        return str(waits)

    def _without(self, plan: MovePlan) -> str:
        runs = self._without_docker.running_reason(plan.name, plan.instance)
        if runs:
            raise MoveRefused(runs)
        if self._core.lease.start_under_way():
            return 'a start that is under way'
        paths, since_ns = self._data(plan) if plan.data else ({}, 0)
        if self._copied.get(plan.name, ('', 0))[0] != plan.id:
            # A Docker that returns during a long copy must find its containers unblocked.
            began_ns = self._core.clock.wall() * 10 ** 6
            self._send(plan, paths, since_ns)
            self._copied[plan.name] = plan.id, began_ns
        waits = self._without_docker.block(plan.name)
        if waits:
            return waits
        self._send(plan, paths, self._copied[plan.name][1])
        with contextlib.suppress(EngineUnavailable):
            # The last pass of the reconciler may have been some seconds ago.
            self._core.engine.containers()
            raise MoveRefused(_BACK)
        return ''

    def _data(self, plan: MovePlan) -> tuple[dict[int, str], int]:
        """({number: path} of the data on this host, when the copy on the target was taken, in
        nanoseconds since the epoch). Without paths if the disk with the data is gone.

        :raises MoveRefused: it is not certain that this is the right data.
        """
        core, places = self._core, self._core.workloads.data.places
        damaged = places.damaged(plan.name, plan.instance)
        request = kept(core.store, core.key, plan.name, plan.spec_hash).request
        if damaged and (
                plan.lineage or any(map(core.records.children, places.replaced(plan.name)))):
            # If a person has put other data there, they must say what is right.
            raise MoveRefused('; '.join(damaged))
        if damaged:
            core.log.warning('application %s: its copy starts as it is: %s', plan.name, damaged)
            return {}, 0
        copies, found = copies_of(core.store, plan.name), self._paths(plan.name, request)
        copy = copies.newest if plan.lineage else copies.hosts.get(plan.target)
        if copy is None and not plan.lineage:
            raise MoveRefused(_UNKNOWN)
        # On the target, emptied or restored data would look right and replace the other copies.
        data = core.workloads.data
        lost = copy and (data.restores.found(plan.name) or data.contents.loss(
            plan.name, found.values(), self._size(found), copy.good_size))
        if lost:
            raise MoveRefused(lost)
        return found, 0 if plan.lineage else copy.taken_at * 10 ** 6

    def _send(self, plan: MovePlan, paths: dict[int, str], since_ns: int) -> None:
        """Make the data of the target equal to that of this host.

        :param since_ns: compare the content of files that were modified after this time, in
            nanoseconds since the epoch. Others are compared by size and time.
        """
        core = self._core

        done, noted = 0, core.clock.monotonic()

        def check(sent: int) -> None:
            nonlocal noted
            if not core.engine_watch.silent_s():
                # The workload must not wait for the end of a long copy.
                raise MoveRefused(_BACK)
            now = core.clock.monotonic()
            if now - noted >= _NOTED_S:
                noted = now
                with contextlib.suppress(StoreError):
                    core.store.put_move(plan.id, source_note='%s%s of %s' % (
                        PROGRESS, size_text(done + sent), size_text(plan.data_size)))

        if paths:
            core.workloads.data.flush()
        for number, path in paths.items():
            target = core.move_context.host_row(plan.target)
            try:
                core.transfer.copy(target, plan.id, number, path, since_ns, check)
                done += core.records.disk_usage(path)
            except EngineError as exc:
                raise MoveRefused('its newest data cannot be copied: %s' % exc) from exc
