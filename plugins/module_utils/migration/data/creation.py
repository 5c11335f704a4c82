# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the containers of a move on its target, without harm to the data that is there."""

from __future__ import annotations

from typing import Any

from ...engine.images import ImageIdentity
from ...model import MovePlan, MoveRow, WorkloadRow
from ...workloads.data import data_in
from ..standby_data import history_of, is_copied
from ..state_machine import CREATED, committed
from .arriving import ArrivingData
from .project_folder import expect_project, replaceable_project


def create_copy(parts: Any, arriving: ArrivingData, plan: MovePlan, row: WorkloadRow,
                move: MoveRow) -> str:
    """Returns the id of the new workload. Can be repeated after a crash, or if the copy vanished.

    :param parts: migration.context.Context.
    :raises EngineError: it cannot be created, or other data is in its place.
    """
    workloads, local = parts.workloads, parts.workloads.data
    request = parts.request_of(plan)
    is_committed = committed(plan, row)
    if is_committed:
        arriving.prepare_recreation(plan, request)
    else:
        local.expect(plan.id, data_in(request))
        local.placeholders.remove(plan.name)
    project = replaceable_project(parts, request) if not plan.replacement else []
    if not is_committed:
        if is_copied(plan) and CREATED not in move.target_times:
            arriving.folders.check_unfilled(plan.id, request)
        workloads.files.create_parents(request)
        arriving.folders.reserve(plan.id, request)
    images = {name: ImageIdentity.from_dict(each) for name, each in plan.images.items()}
    instance: str = workloads.create(request, plan.id, images)
    local.storage.record(plan.name, [instance], request['host_paths'])
    expect_project(parts, plan.id, project)
    if is_committed:
        return instance
    if plan.data and not is_copied(plan):
        arriving.restore(plan, request, instance)
    lineage, seals = history_of(parts, plan)
    if data := data_in(request):
        local.record_places(plan.name, instance, data, workloads.inspect(instance), lineage)
    # From here on, the recorded places show a disk that is mounted.
    arriving.folders.check(plan.id)
    local.ancestry.record(plan.name, lineage or instance, seals)
    return instance
