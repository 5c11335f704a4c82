# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a hint after each write to the ring that another host waits for."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...lib.notes import Notes
from .exchange import Hints
from .message import MOVES, subject_of


class HintingStore:
    """Wraps a store.interface.Store, which describes the methods."""

    def __init__(self, store: Any, hints: Hints, unlisted: Notes,
                 hurry: Callable[[], None]) -> None:
        self._store = store
        self._hints = hints
        # Gets the id of each move that this host has removed from its own list.
        self._unlisted, self._hurry = unlisted, hurry

    def __getattr__(self, name: str) -> Any:
        return getattr(self._store, name)

    def put_move(self, ident: str, to: str = '', changed_at: int = 0, **columns: Any) -> None:
        """Write a step of a move."""
        self._store.put_move(ident, to, changed_at, **columns)
        self._hints.send(to, MOVES, subject_of(ident))

    def index_move(self, host: str, ident: str, name: str = '', notifies: bool = True) -> None:
        """Add an open move. A hint to this host itself is never lost."""
        self._store.index_move(host, ident, name, notifies and host != self._hints.host)
        if notifies:
            self._hints.send(host, MOVES)

    def unindex_move(self, host: str, ident: str) -> None:
        """Remove an open move."""
        self._store.unindex_move(host, ident)
        if host == self._hints.host:
            self._unlisted.put(ident, True)
            self._hurry()

    def notify(self, host: str) -> None:
        """Reach a host that gets no hints. This one gets its own."""
        if host != self._hints.host:
            self._store.notify(host)
