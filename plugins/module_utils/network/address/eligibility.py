# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the virtual address away from a host that cannot pass its clients on."""

from __future__ import annotations

from ...lib.clock import Clock
from ..tunnel.controller import Tunnel
from ..tunnel.fleet import KnownFleet
from .keepalived import Keepalived

# A change of the address ends all its connections, so a short failure must not cause one.
_PATIENCE_S = 15.0


class Eligibility:
    """A host gives way only to one that reaches more ports, so some host always has the address."""

    def __init__(self, keepalived: Keepalived, *, clock: Clock, fleet: KnownFleet,
                 tunnel: Tunnel) -> None:
        self._keepalived = keepalived
        self._clock = clock
        self._fleet = fleet
        self._tunnel = tunnel
        self._good_at = clock.monotonic()

    def unreached_ports(self) -> int:
        """As HostLoad.unreached_ports."""
        closed = self._tunnel.closed()
        return self._fleet.unreached_ports(closed) if closed or self._tunnel.is_known else -1

    def run(self) -> None:
        """Tell keepalived whether this host may have the address. Raises as Keepalived does."""
        own, now = self.unreached_ports(), self._clock.monotonic()
        best = self._fleet.fewest_unreached() if own > 0 else None
        if best is None or own <= best:
            self._good_at = now
        self._keepalived.set_eligible(now - self._good_at < _PATIENCE_S)
