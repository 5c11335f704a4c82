# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets threads that ask the same question at the same time share one answer."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Generic, TypeVar

Answer = TypeVar('Answer')


class SharedCall(Generic[Answer]):
    """Each caller gets the answer of a call that began after it asked, so no answer is outdated.
    Callers must not change it. An exception goes only to the thread that made the call.

    :param patience_s: after this time, a thread stops waiting for others and calls by itself.
    """

    def __init__(self, call: Callable[[], Answer], patience_s: float = 1.0) -> None:
        self._call = call
        self._patience_s = patience_s
        self._lock = threading.Lock()
        self._begun = 0
        # (number of the last call that succeeded, its answer)
        self._last: tuple[int, Answer] | None = None

    def __call__(self) -> Answer:
        asked = self._begun
        if not self._lock.acquire(timeout=self._patience_s):
            return self._call()
        try:
            if self._last is None or self._last[0] <= asked:
                self._begun += 1
                self._last = (self._begun, self._call())
            return self._last[1]
        finally:
            self._lock.release()
