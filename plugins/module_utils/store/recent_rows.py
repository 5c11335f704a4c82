# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a move take several steps with the rows that it has just read or written.

Any read may be outdated when a step acts on it, so this adds no new kind of race. Two rules of the
protocol are kept: a host sees its own writes, and reads the workload after the move. Workloads with
data or a lease always read both rows again.
"""

from __future__ import annotations

from collections.abc import Container
from dataclasses import dataclass, replace
from typing import Any

from ..lib.notes import Notes
from ..model import MovePlan, MoveRow, WorkloadRow

# A step of the other host ends this time at once. It is the delay for changes by third hosts.
_VALID_S = 6.0


@dataclass
class _Rows:
    until: float
    move: MoveRow
    workload: WorkloadRow | None = None
    is_listed: bool = True


class RecentRows:
    """Wraps an interface.Store. One job at a time may work on a move, and must call ``forget``
    after an error and after a step of the other host."""

    def __init__(self, store: Any, clock: Any) -> None:
        self._store = store
        self._clock = clock
        self._rows = Notes()
        # {id of a move: (hash of a specification, the sealed specification)}
        self._specs = Notes()
        self.forget = self._rows.drop

    def __getattr__(self, name: str) -> Any:
        return getattr(self._store, name)

    def retain(self, idents: Container[str]) -> None:
        """Forget all moves but these."""
        self._rows.retain(idents)
        self._specs.retain(idents)

    def recent_spec(self, plan: MovePlan) -> bytes | None:
        """The sealed specification of a move, or None. Its hash fixes its creation request."""
        digest, sealed = self._specs.get(plan.id, ('', None))
        if digest != plan.spec_hash or sealed is None:
            sealed = self._store.spec(plan.name, plan.spec_hash)
            self._specs.put(plan.id, (plan.spec_hash, sealed))
        return sealed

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
        self.remember(plan, row)
        return row

    def remember(self, plan: MovePlan, row: WorkloadRow | None) -> None:
        """Use the row of a workload that was just read or written for the next steps of a move."""
        known = self._rows.get(plan.id)
        if known and row and row.move == plan.id and not (plan.exclusive or plan.data):
            known.workload = row

    def unindex_move(self, host: str, ident: str) -> None:
        """As interface.Store.unindex_move, for this host. Not repeated for the same rows."""
        known = self._rows.get(ident)
        if known is None or known.is_listed:
            self._store.unindex_move(host, ident)
        if known is not None:
            known.is_listed = False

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
