# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Aborts a move that would undo what a person has done since it was planned.

Minutes may pass until the source stops a workload: it sends data, or waits for its turn. A start
counts until the commit, other changes only until that stop. Otherwise the move's own work could be
taken for a person's, and the workload would stay down.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ....cluster.host_states import LEAVING, NORMAL
from ....cluster.membership import Membership
from ....cluster.scheduler.cooldown import ASKED, DRAIN
from ....engine.create_request import name_of
from ....lib.notes import Notes
from ....model import FAILOVER, START_FIRST, MovePlan, MoveRow, WorkloadRow
from ....names import UP
from ....workloads.workloads import Workloads
from ...needs import KnownStops
from ..cluster_snapshot import ClusterSnapshot
from ..context import Requests, unrecorded_ends
from ..state_machine import (
    ABORT,
    COPYING,
    CREATED,
    RECORD_STOPPED,
    STOP,
    STOPPED,
    WAIT,
    Action,
    Copy,
    claimed,
    committed,
)

# Marks these aborts in MoveRow.source_times.
OUTDATED = 'outdated'
_REASON = 'its plan is outdated: '
_UNSETTLED = 'the confirmation that a container was stopped'


def is_outdated(move: MoveRow) -> bool:
    """Whether a move was aborted because of a change since its plan."""
    return OUTDATED in move.source_times


class LateChanges:
    """``untouched``: ids of the moves that have not begun to stop their workloads."""

    def __init__(self, *, members: Membership, requests: Requests, scheduler: ClusterSnapshot,
                 stops: KnownStops, workloads: Workloads) -> None:
        self._members = members
        self._requests = requests
        self._scheduler = scheduler
        self._stops = stops
        self._workloads = workloads
        self.untouched = Notes()

    def resume(self, plan: MovePlan, move: MoveRow, is_noted: bool) -> None:
        """Check a move that a former watcher has planned, unless its stop may have begun.

        :param is_noted: whether unreported_stops.py has the move. It has no exclusive ones.
        """
        is_due = plan.mode != START_FIRST and CREATED in move.target_times and (
            move.source_step != COPYING)
        may_have_begun = is_noted or plan.exclusive or move.source_step == STOPPED or any(
            self._stops.is_announced(ident) for name, ident in plan.containers.items()
            if name not in plan.idle)
        if plan.mode != FAILOVER and not (is_due and may_have_begun):
            self.untouched.put(plan.id, True)

    def stop_of(self, plan: MovePlan, copy: Copy) -> str:
        """A sentence about the containers that a person has stopped or is stopping, or ''."""
        if not self.untouched.get(plan.id):
            return ''
        stops = self._stops
        names = ', '.join(
            name for name, ident in sorted(plan.containers.items())
            if stops.is_being_stopped(ident) or not copy.complete and stops.is_stopping(name))
        return names and _REASON + '%s was stopped during the move' % names

    def must_stay(self, plan: MovePlan, move: MoveRow, copy: Copy) -> bool:
        """Whether an aborted move must leave the containers as they are."""
        return bool(self.untouched.get(plan.id) and is_outdated(move) or self.stop_of(plan, copy))

    def checked(self, plan: MovePlan, row: WorkloadRow, copy: Copy, action: Action) -> Action:
        """The source's next Action, or the one in its place. Raises as engine and store do."""
        if action.name == ABORT and self.stop_of(plan, copy):
            return Action(ABORT, action.reason, is_outdated=True)
        is_open = action.name != ABORT and claimed(plan, row) and not committed(plan, row)
        if is_open and (names := self._started(plan, row, copy)):
            return Action(ABORT, _REASON + '%s was started during the move' % names,
                          is_outdated=True)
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

    def _started(self, plan: MovePlan, row: WorkloadRow, copy: Copy) -> str:
        """The names of the containers that run here, and would stay stopped on the target."""
        # Other idle containers are jobs. One that runs often must not prevent every move.
        down = set(plan.idle).intersection(row.stopped) if plan.running else set(plan.containers)
        if not down or copy.state != 'running' or plan.mode == FAILOVER:
            return ''
        return ', '.join(name_of(each) for each in self._workloads.inspect(plan.instance)
                         if name_of(each) in down and each['State']['Status'] in UP)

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
            if not plan.exclusive and _kind(policy) != _kind(policies.get(name)):
                yield 'the restart policy of %s was changed during the move' % name


def _kind(policy: dict[str, Any] | None) -> str:
    return (policy or {}).get('Name') or 'no'
