# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a failover wait a little for a backup host, whose log may be the longer one."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ...errors import EngineError
from ...lib.clock import Clock
from ..transfer.channel import Message

_PATIENCE_S, _PAUSE_S = 20.0, 2.0


class Patience:
    """For one failover. ``silent``: those of ``hosts`` that did not answer the last request."""

    def __init__(self, hosts: Iterable[str], clock: Clock, sleep: Callable[[float], None]) -> None:
        self._left_s = dict.fromkeys(hosts, _PATIENCE_S)
        self._clock = clock
        self._sleep = sleep
        self.silent = set(self._left_s)

    def ask(self, host: str, request: Callable[[], Message]) -> Message:
        """Repeat a request while the host has time left. :raises EngineError: the last failure."""
        while True:
            began = self._clock.monotonic()
            try:
                answer = request()
                self.silent.discard(host)
                return answer
            except EngineError:
                if host not in self._left_s:
                    raise
                self.silent.add(host)
                self._left_s[host] -= self._clock.monotonic() - began + _PAUSE_S
                if self._left_s[host] <= 0:
                    raise
            self._sleep(_PAUSE_S)
