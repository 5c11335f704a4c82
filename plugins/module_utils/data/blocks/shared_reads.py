# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the transfers to both backup hosts, which run at the same time, share what they read."""

from __future__ import annotations

import threading
import time
from collections import OrderedDict
from collections.abc import Callable
from concurrent.futures import Future

from .chunks import CHUNK
from .tracker import Look

# One transfer may be so far ahead. Beyond that, the other reads for itself and holds nobody up.
_MOST_BYTES = 8 << 20


class SharedReads:
    """Any thread may call."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        # {(stream, start, length): (the monotonic second before it began, its data)}
        self._reads: OrderedDict[tuple[str, int, int], tuple[float, Future[bytes]]] = OrderedDict()
        self._bytes = 0

    def read(self, look: Look, read: Callable[[int, int], bytes], start: int, length: int) -> bytes:
        """The result of ``read``, or of another transfer's that has begun after the Look."""
        key, mine = (look.stream, start, length), Future[bytes]()
        with self._lock:
            began, data = self._take(key) if key in self._reads else (look.at, mine)
            if began <= look.at:
                data, self._reads[key] = mine, (time.monotonic(), mine)
                self._bytes += max(length, CHUNK)
            while self._bytes > _MOST_BYTES:
                self._take(next(iter(self._reads)))
        if data is mine:
            try:
                mine.set_result(read(start, length))
            except BaseException as exc:
                mine.set_exception(exc)
                raise
        return data.result()

    def _take(self, key: tuple[str, int, int]) -> tuple[float, Future[bytes]]:
        self._bytes -= max(key[2], CHUNK)
        return self._reads.pop(key)
