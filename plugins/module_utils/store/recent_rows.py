# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a move take several steps with the rows that it has just read or written.

Any read may be outdated when a step acts on it, so this adds no new kind of race. Two rules of the
protocol are kept: a host sees its own writes, and reads the workload after each step that may have
changed it. Workloads with data or a lease always read both rows again.
"""

from __future__ import annotations

from collections.abc import Container
from dataclasses import dataclass, replace
from typing import Any

from ..lib.notes import Notes
from ..model import MovePlan, MoveRow, WorkloadRow

# The longest delay for changes by third hosts.
_VALID_S = 6.0


@dataclass
class _Rows:
    until: float
    move: MoveRow
    workload: WorkloadRow | None = None
    is_listed: bool = True
    # Not None if the move must be read again: the argument of ``expect_step``.
    expected: Container[tuple[str, str]] | None = None


class RecentRows:
    """Wraps an interface.Store. One job at a time may work on a move, and must call ``forget``
    after an error and ``expect_step`` after a step of the other host."""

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

    def expect_step(self, ident: str, same_row: Container[tuple[str, str]]) -> None:
        """Read a move again. :param same_row: the steps of source and target that follow no change
        of the workload's row. After all others, that row is read again too."""
        known = self._rows.get(ident)
        if known is not None:
            known.expected = same_row

    def recent_spec(self, plan: MovePlan, is_fresh: bool = False) -> bytes | None:
        """The sealed specification of a move, or None. Its hash fixes its creation request."""
        digest, sealed = self._specs.get(plan.id, ('', None))
        if is_fresh or digest != plan.spec_hash or sealed is None:
            sealed = self._store.spec(plan.name, plan.spec_hash)
            self._specs.put(plan.id, (plan.spec_hash, sealed))
        return sealed

    def remember_spec(self, plan: MovePlan, sealed: bytes) -> None:
        """Use the specification that was just written for a move."""
        self._specs.put(plan.id, (plan.spec_hash, sealed))

    def recent_move(self, ident: str) -> MoveRow | None:
        """The row of a move, or None."""
        now, known = self._clock.monotonic(), self._rows.get(ident)
        is_valid = known is not None and known.workload is not None and now < known.until
        if is_valid and known.expected is None:
            return known.move
        self.forget(ident)
        move = self._store.move(ident)
        if move is None:
            return None
        rows = _Rows(now + _VALID_S, move)
        if is_valid and move != known.move and (
                move.source_step, move.target_step) in known.expected:
            rows = _Rows(known.until, move, known.workload)
        self._rows.put(ident, rows)
        return move

    def recent_workload(self, plan: MovePlan) -> WorkloadRow | None:
        """The row of the workload in a move. It matches the last result of ``recent_move``."""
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
        known.until = self._clock.monotonic() + _VALID_S
        known.workload = self._store.swap(before, after)
        return known.workload
