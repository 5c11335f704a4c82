# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a move take several steps with the rows that it has just read or written.

Any read may be outdated when a step acts on it, so this adds no new kind of race. Two rules of the
protocol are kept: a host sees its own writes, and reads the workload after the move. Workloads with
data or a lease always read both rows again.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from ..lib.notes import Notes
from ..model import MovePlan, MoveRow, WorkloadRow

_VALID_S = 1.5


@dataclass
class _Rows:
    until: float
    move: MoveRow
    workload: WorkloadRow | None = None


class RecentRows:
    """Wraps an interface.Store. One job at a time may work on a move, and must call ``forget``
    after an error and after a step of the other host."""

    def __init__(self, store: Any, clock: Any) -> None:
        self._store = store
        self._clock = clock
        self._rows = Notes()
        self.forget, self.retain = self._rows.drop, self._rows.retain

    def __getattr__(self, name: str) -> Any:
        return getattr(self._store, name)

    def recent_move(self, ident: str) -> MoveRow | None:
        """The row of a move, or None."""
        now, known = self._clock.monotonic(), self._rows.get(ident)
        if known is not None and known.workload is not None and now < known.until:
            return known.move
        self.forget(ident)
        move = self._store.move(ident)
        if move is not None:
            self._rows.put(ident, _Rows(now + _VALID_S, move))
        return move

    def recent_workload(self, plan: MovePlan) -> WorkloadRow | None:
        """The row of the workload in a move, not older than the last result of ``recent_move``."""
        known = self._rows.get(plan.id)
        row = known and known.workload or self._store.read(WorkloadRow, plan.name)
        if known and row and row.move == plan.id and not (plan.exclusive or plan.data):
            known.workload = row
        return row

    def put_move(self, ident: str, to: str = '', changed_at: int = 0, **columns: Any) -> None:
        """As interface.Store.put_move."""
        self._store.put_move(ident, to, changed_at, **columns)
        known = self._rows.get(ident)
        if known is not None:
            known.move = replace(known.move, **columns)

    def swap(self, before: Any, after: Any) -> Any:
        """As interface.Store.swap."""
        known = self._rows.get(getattr(before, 'move', ''))
        if known is None or known.workload is not before:
            return self._store.swap(before, after)
        # After a conflict, the row is read again.
        known.workload = None
        known.workload = self._store.swap(before, after)
        return known.workload
