# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the containers of a move on its target, without harm to the data that is there."""

from __future__ import annotations

from dataclasses import replace

from ....cluster.standby_copies import StandbyCopy, copies_of
from ....data.entries import Holding, Place, Replay
from ....data.ledger import Ledger
from ....data.standby.received import is_copied
from ....engine.images import ImageIdentity
from ....model import FAILOVER, MovePlan, MoveRow, WorkloadRow
from ....store.recent_rows import RecentRows
from ....workloads.data import Data, data_in, written_in
from ....workloads.workloads import Workloads
from ..context import Requests
from ..state_machine import CREATED, committed
from .arriving import ArrivingData
from .project_folder import ProjectFolders
from .replay import FailoverData


class Creation:
    """The target's step from an image to containers with their data."""

    def __init__(self, *, arriving: ArrivingData, host: str, ledger: Ledger,
                 projects: ProjectFolders, requests: Requests, store: RecentRows,
                 workloads: Workloads, failover_data: FailoverData) -> None:
        self._failover_data = failover_data
        self._arriving = arriving
        self._host = host
        self._ledger = ledger
        self._projects = projects
        self._requests = requests
        self._store = store
        self._workloads = workloads

    def create_copy(self, plan: MovePlan, row: WorkloadRow,
                    move: MoveRow) -> str:
        """Returns the id of the new workload. Can be repeated after a crash, or if the copy
        vanished.

        :raises EngineError: it cannot be created, or other data is in its place.
        """
        workloads, local = self._workloads, self._workloads.data
        request = self._requests.of(plan)
        is_committed = committed(plan, row)

        def make_way(data: Data) -> None:
            if plan.mode == FAILOVER and data.path in workloads.files.checkouts(request):
                workloads.files.put_aside(data.path, (), plan.id[:12])

        if is_committed:
            self._arriving.prepare_recreation(plan, request)
        else:
            local.expect(plan.id, data_in(request), make_way)
            local.placeholders.remove(plan.name)
        project = self._projects.replaceable(request) if not plan.replacement else []
        if not is_committed:
            if is_copied(plan) and CREATED not in move.target_times:
                self._arriving.folders.check_unfilled(plan.id, request)
            workloads.files.create_parents(request)
            self._arriving.folders.reserve(plan.id, request)
            workloads.files.make_way(request, plan.id[:12])
        images = {name: ImageIdentity.from_dict(each) for name, each in plan.images.items()}
        instance: str = workloads.create(request, plan.id, images, plan.host_names)
        local.storage.record(plan.name, [instance], request['host_paths'])
        self._projects.expect(plan.id, project)
        if is_committed:
            return instance
        copy, replay = StandbyCopy(), None
        if plan.data and not is_copied(plan):
            copy = copies_of(self._store, plan.name).hosts.get(
                self._host, self._arriving.loans.copy(plan) or copy)
            replay = self._failover_data.fill(plan, request, instance, copy)
        if data := data_in(request):
            local.written.record(written_in(request))
            places = self._ledger.observer.places(data, workloads.inspect(instance))
            self._ledger.arrive(plan.name, self._arrived(plan, instance, places, copy, replay))
        # From here on, the recorded places show a disk that is mounted.
        self._arriving.folders.check(plan.id)
        return instance

    def is_replaying(self, ident: str) -> bool:
        """Whether a failover is fetching or replaying a log."""
        return bool(self._failover_data.replaying.get(ident))

    def _arrived(self, plan: MovePlan, instance: str, places: dict[str, Place],
                 copy: StandbyCopy, replay: Replay | None) -> Holding:
        """The Holding of the data that a move brings. Data without an identity gets a new one."""
        if is_copied(plan):
            return Holding(plan.lineage or instance, instance, places, plan.id,
                           history=(*plan.seals, plan.id))
        if copy.saved_at:
            replay = replace(replay or Replay(copy.taken_at), saved_at=copy.saved_at)
        identity = copy.lineage or self._ledger.entry(plan.name).identity or instance
        return Holding(identity, instance, places, plan.id, history=(*copy.seals, plan.id),
                       forks={plan.source: copy.taken_at},
                       replays={plan.source: replay.to_dict()} if replay else {})
