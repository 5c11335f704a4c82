# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers repeated reads from memory, for decisions that are made at the same moment."""

from __future__ import annotations

from functools import cache
from typing import Any

_RECENT_S = 0.5


class SharedReads:
    """Some reads of an interface.Store. Callers must not change the results."""

    def __init__(self, store: Any, clock: Any) -> None:
        self._clock = clock
        self._began: float = clock.monotonic()
        self.scan, self.move = cache(store.scan), cache(store.move)
        self.loads, self.all_loads = cache(store.loads), cache(store.all_loads)

    def is_recent(self) -> bool:
        """Whether another decision may use the same results."""
        return bool(self._clock.monotonic() - self._began < _RECENT_S)
