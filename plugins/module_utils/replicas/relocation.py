# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a replica: a new one starts on the target, and the old one leaves when that is healthy.

The planner chooses the target as for any other move. The hosts then follow the ReplicaSet.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ..cluster.scheduler.cooldown import automatic_moves_after
from ..lib.clock import Clock
from ..model import MovePlan, MoveRow, WorkloadRow
from ..moves.migration.context import Recorder
from ..moves.migration.state_machine import (
    ABORTED,
    CLAIMED,
    CLEANED,
    CLOSE,
    DONE,
    PLANNED,
    SOURCE_ENDS,
    WAIT,
    Action,
)
from ..names import application_of, replica_name
from ..store.recent_rows import RecentRows
from .replica_set import ReplicaSet
from .sets import Sets


class Relocation:
    """The moves of replicas that leave this host."""

    def __init__(self, *, clock: Clock, ended: Callable[[MovePlan, str], None], host: str,
                 sets: Sets, source_record: Recorder, store: RecentRows) -> None:
        self._clock = clock
        self._ended = ended
        self._host = host
        self._sets = sets
        self._source_record = source_record
        self._store = store

    def advance(self, move: MoveRow, plan: MovePlan) -> Action:
        """Take the next step on the source."""
        name, record = application_of(plan.name), self._source_record

        def begun(now: ReplicaSet) -> ReplicaSet:
            if plan.target in now.replicas or plan.source not in now.replicas:
                return now
            return now.planned(plan.target).changed(plan.source, leaves=True, successor=plan.target)

        if move.source_step in SOURCE_ENDS:
            self._store.unindex_move(self._host, move.id)
            return Action(CLOSE)
        if move.source_step == PLANNED:
            self._sets.change(name, begun)
            record.step(move, CLAIMED)
            return Action(CLAIMED)
        found = self._sets.read(name)
        own = found.replicas.get(plan.source)
        if own is not None and own.successor == plan.target:
            return Action(WAIT, own.reason or 'the replica on %s to become healthy' % plan.target)
        if own is None and plan.target in found.replicas:
            self._start_cooldown(plan)
            record.step(move, CLEANED, target_step=DONE)
            self._ended(plan, DONE)
            return Action(DONE)
        record.step(move, ABORTED,
                    found.refused.get(
                        plan.target) or 'no replica became healthy on %s' % plan.target)
        self._ended(plan, ABORTED)
        return Action(ABORTED)

    def _start_cooldown(self, plan: MovePlan) -> None:
        """Otherwise the new replica could be moved on at once."""
        old, now = self._store.read(WorkloadRow, plan.name), self._clock.wall()
        row = self._store.read(WorkloadRow, replica_name(application_of(plan.name), plan.target))
        if row is not None:
            self._store.swap(row, replace(
                row, previous=plan.source, moved_at=now, moved_for=plan.trigger,
                automatic_moves=automatic_moves_after(old, plan.trigger, now)))
