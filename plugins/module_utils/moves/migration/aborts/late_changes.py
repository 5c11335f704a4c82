# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Aborts a move that would undo what a person has done since it was planned.

Minutes may pass until the source stops a workload: it sends data, or waits for its turn. Only moves
that this watcher has planned are checked, and only until that stop. Otherwise the move's own work
could be taken for a person's, and the workload would stay down.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ....cluster.host_states import LEAVING, NORMAL
from ....cluster.membership import Membership
from ....cluster.scheduler.cooldown import ASKED, DRAIN
from ....engine.create_request import name_of
from ....lib.notes import Notes
from ....model import MovePlan, MoveRow, WorkloadRow
from ....names import UP
from ....workloads.workloads import Workloads
from ...needs import KnownStops
from ..cluster_snapshot import ClusterSnapshot
from ..context import Requests, unrecorded_ends
from ..state_machine import ABORT, RECORD_STOPPED, STOP, WAIT, Action, Copy

# Marks these aborts in MoveRow.source_times.
OUTDATED = 'outdated'
_REASON = 'its plan is outdated: '
_UNSETTLED = 'the confirmation that a container was stopped'


def is_outdated(move: MoveRow) -> bool:
    """Whether a move was aborted because of a change since its plan."""
    return OUTDATED in move.source_times


class LateChanges:
    """``untouched``: ids of the moves to check."""

    def __init__(self, *, members: Membership, requests: Requests, scheduler: ClusterSnapshot,
                 stops: KnownStops, workloads: Workloads) -> None:
        self._members = members
        self._requests = requests
        self._scheduler = scheduler
        self._stops = stops
        self._workloads = workloads
        self.untouched = Notes()

    def stop_of(self, plan: MovePlan, copy: Copy) -> str:
        """A sentence about the containers that a person has stopped, or ''."""
        if not self.untouched.get(plan.id) or copy.complete:
            return ''
        names = ', '.join(sorted(filter(self._stops.is_stopping, plan.containers)))
        return names and _REASON + '%s was stopped during the move' % names

    def must_stay(self, plan: MovePlan, move: MoveRow, copy: Copy) -> bool:
        """Whether an aborted move must leave the containers as they are."""
        return bool(self.untouched.get(plan.id) and is_outdated(move) or self.stop_of(plan, copy))

    def checked(self, plan: MovePlan, row: WorkloadRow, copy: Copy, action: Action) -> Action:
        """The source's next Action, or the one in its place. Raises as engine and store do."""
        if action.name == ABORT and self.stop_of(plan, copy):
            return Action(ABORT, action.reason, is_outdated=True)
        if action.name not in (STOP, RECORD_STOPPED) or not self.untouched.get(plan.id):
            return action
        containers = self._workloads.inspect(plan.instance)
        reasons = [*self._of_hosts(plan), *self._of_containers(plan, row, containers)]
        if reasons:
            return Action(ABORT, _REASON + '; '.join(reasons), is_outdated=True)
        if any(map(self._stops.has_just_ended, containers)):
            return Action(WAIT, _UNSETTLED)
        self.untouched.drop(plan.id)
        return action

    def _of_hosts(self, plan: MovePlan) -> Iterator[str]:
        states = {each.host: each.state for each in self._members.hosts()}
        if plan.trigger == DRAIN and states.get(plan.source) == NORMAL:
            yield '%s is no longer being drained' % plan.source
        # A person may have a reason to choose such a target.
        if plan.trigger != ASKED and states.get(plan.target) == LEAVING:
            yield '%s is being drained' % plan.target
        if plan.trigger != ASKED and plan.target in self._scheduler.in_maintenance():
            yield '%s is in maintenance' % plan.target

    def _of_containers(self, plan: MovePlan, row: WorkloadRow,
                       containers: list[dict[str, Any]]) -> Iterator[str]:
        for name in unrecorded_ends(self._stops, self._workloads, row, containers):
            yield '%s has ended during the move' % name
        policies = self._workloads.restart_policies(self._requests.of(plan))
        for each in containers:
            name, policy = name_of(each), each['HostConfig'].get('RestartPolicy')
            # Other idle containers are jobs. One that runs often must not prevent every move.
            stays_down = not plan.running or (name in plan.idle and name in row.stopped)
            if stays_down and each['State']['Status'] in UP:
                yield '%s was started during the move' % name
            if not plan.exclusive and _kind(policy) != _kind(policies.get(name)):
                yield 'the restart policy of %s was changed during the move' % name


def _kind(policy: dict[str, Any] | None) -> str:
    return (policy or {}).get('Name') or 'no'
