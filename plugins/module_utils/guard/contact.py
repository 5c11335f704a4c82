# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second, short deadline for hosts with a fence agent. failover/power/silence.py has the proof.

The guard moves this deadline itself while it reaches the guards of a majority, so it needs neither
the watcher nor the ring. All times are seconds of CLOCK_BOOTTIME.
"""

from __future__ import annotations

import contextlib
import socket
from dataclasses import replace
from typing import Any

from .fence import GRACE_S
from .orders import ContactTerms, Orders, Receipt

# Seconds from SIGTERM to SIGKILL.
_GRACE_S = 1.0
_ASK_S, _TIMEOUT_S = 0.75, 2.0
_SILENT_S = 2.0
_MOST_CALLERS = 1024


class ContactFence:
    """Wraps a fence.Fence. :param dialer: as Dialer. :param last: the receipt of the last guard."""

    def __init__(self, boot_id: str, fence: Any, dialer: Any, last: Receipt) -> None:
        self._boot_id = boot_id
        self._fence = fence
        self._dialer = dialer
        self._until = last.contact_until if last.boot_id == boot_id else 0.0
        # {address: the start of the last connection that got an answer}
        self._reached: dict[str, float] = {}
        self._due = 0.0

    def step(self, orders: Orders | None, now: float) -> Any:
        """As Fence.step."""
        self._reached.update(self._dialer.answers(now))
        if orders is not None and orders.boot_id == self._boot_id and orders.contact is not None:
            self._until = max(self._until, orders.contact.until)
            # After the deadline the lease may have ended. Only a renewal shows that it has not.
            if now < self._until:
                self._keep_contact(orders.contact, now)
            else:
                latest = self._until + _GRACE_S - GRACE_S
                orders = replace(orders, deadlines={
                    ident: min(at, latest) for ident, at in orders.deadlines.items()})
        return replace(self._fence.step(orders, now), contact_until=self._until)

    def _keep_contact(self, terms: ContactTerms, now: float) -> None:
        times = sorted(self._reached[each] for each in terms.peers if each in self._reached)
        # Together with this host, so many are a majority.
        needed = (len(terms.peers) + 1) // 2
        if 0 < needed <= len(times):
            self._until = max(self._until, times[-needed] + terms.contact_s)
        if now >= self._due:
            self._due = now + _ASK_S
            for address in terms.peers:
                self._dialer.ask(address, now)


class Dialer:
    """Connects to other guards from the address of this host. Never blocks, and parses nothing."""

    def __init__(self, address: str, port: int) -> None:
        self._address = address
        self._port = port
        self._open: dict[socket.socket, tuple[str, float]] = {}

    def ask(self, address: str, now: float) -> None:
        """Start a connection. One that fails counts as unanswered."""
        with contextlib.suppress(OSError):
            conn = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
            self._open[conn] = (address, now)
            conn.bind((self._address, 0))
            conn.connect((address, self._port))

    def answers(self, now: float) -> dict[str, float]:
        """{address: the start of the connection} of the answers since the last call."""
        found = {}
        for conn, (address, began) in list(self._open.items()):
            try:
                if conn.recv(1):
                    found[address] = began
            except OSError as exc:
                if isinstance(exc, BlockingIOError) and now - began < _TIMEOUT_S:
                    continue
            conn.close()
            del self._open[conn]
        return found


class Callers:
    """When each address last connected to this guard. Dropping an address is always safe."""

    def __init__(self) -> None:
        self._last: dict[str, float] = {}

    def note(self, address: str, now: float) -> dict[str, float]:
        """Call before each answer. Returns {address: seconds of silence} for that answer."""
        if len(self._last) >= _MOST_CALLERS:
            self._last.clear()
        self._last[address] = now
        return {each: round(now - at, 2) for each, at in self._last.items()
                if now - at >= _SILENT_S}
