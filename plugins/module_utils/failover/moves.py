# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the moves of hundreds of failovers with few requests to the ring."""
from __future__ import annotations

from typing import Any

from ..moves.migration.request import last_of, readable_plan
from ..model import MoveRow
from ..cluster.scheduler.cooldown import DOWN


def _first(ident: str) -> str:
    """What a move and those that follow it to the next-best hosts have in common."""
    return '-'.join(ident.split('-')[:2])


class FailoverMoves:
    """The moves that this host coordinates. Reads a move only after the other host changed it."""

    def __init__(self, store: Any, host: str) -> None:
        self._store = store
        self._host = host
        self._listed: dict[str, Any] | None = None
        self._firsts: set[str] = set()
        # {id: (its entry in the list of open moves, the move)}
        self._read: dict[str, tuple[Any, MoveRow | None]] = {}
        # (id, lost host) of moves that are no failover of that host, in this pass and in the last
        self._others: set[tuple[str, str]] = set()
        self._others_before: set[tuple[str, str]] = set()
        # {id of the first move: the last move that followed it}, after their end
        self._ended: dict[str, MoveRow | None] = {}

    def begin(self) -> None:
        """Begin a pass: the list of open moves is read again when it is needed."""
        self._listed = None
        self._others_before, self._others = self._others, set()

    def retain(self, idents: set[str]) -> None:
        """Forget all ended moves except these."""
        self._ended = {ident: each for ident, each in self._ended.items() if ident in idents}

    def _open(self) -> dict[str, Any]:
        if self._listed is None:
            self._listed = self._store.open_moves(self._host)
            self._firsts = {_first(ident) for ident in self._listed}
            self._read = {ident: each for ident, each in self._read.items()
                          if ident in self._listed}
        return self._listed

    def failover(self, ident: str, lost: str) -> MoveRow | None:
        """The move with this id, or None if it does not take its workload away from a lost host.

        A move that brought the workload there failed together with the host.
        """
        if (ident, lost) in self._others_before:
            self._others.add((ident, lost))
            return None
        move = self._move(ident)
        plan = readable_plan(move)
        if plan is None:
            return None
        if (plan.trigger, plan.source) != (DOWN, lost):
            # A plan never changes, so this move need not be read again.
            self._others.add((ident, lost))
            return None
        return move

    def _move(self, ident: str) -> MoveRow | None:
        entry = self._open().get(ident)
        if entry is None:
            return self._store.move(ident)
        if ident not in self._read or self._read[ident][0] != entry:
            move = self._store.move(ident)
            if move is not None and entry.is_ahead_of(move):
                return move
            self._read[ident] = (entry, move)
        return self._read[ident][1]

    def is_read(self, ident: str, lost: str) -> bool:
        """Whether ``failover`` needs no request to the ring."""
        if (ident, lost) in self._others_before:
            return True
        entry = self._open().get(ident)
        return entry is not None and ident in self._read and self._read[ident][0] == entry

    def is_open(self, ident: str) -> bool:
        """Whether a move, or one that followed it, is still under way."""
        self._open()
        return bool(ident) and _first(ident) in self._firsts

    def is_known(self, ident: str) -> bool:
        """Whether ``last`` needs no request to the ring."""
        return not ident or ident in self._ended

    def is_new(self, ident: str) -> bool:
        """Whether the other host has not taken an important step of an open move yet."""
        entry = self._open().get(ident)
        return entry is not None and not entry.changed_at

    def last(self, ident: str) -> MoveRow | None:
        """As moves.migration.request.last_of, for a move that is not open."""
        if ident and ident not in self._ended:
            self._ended[ident] = last_of(self._store, ident, self._host)
        return self._ended.get(ident)
