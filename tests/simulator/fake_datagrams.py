# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""UDP between simulated hosts."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any


class FakeDatagrams:
    """Like hints.udp.Datagrams. A datagram arrives at once, or never."""

    def __init__(self, host: Any) -> None:
        self._host = host
        self.receive: Callable[[bytes, str], None] | None = None

    def listen(self, receive: Callable[[bytes, str], None]) -> None:
        self.receive = receive

    def send(self, data: bytes, address: str) -> None:
        here = self._host
        there = next((each for each in here.fleet.hosts.values() if each.address == address), None)
        if self.receive and there and there.alive and there.up and there.datagrams.receive and here.delivers_to(there):
            there.datagrams.receive(data, here.address)
