# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the SSH sessions that a host still has here after it has left the fleet."""

from __future__ import annotations

from collections.abc import Callable, Collection

from ..cluster.host_states import LEFT
from ..model import HostRow
from .tunnel.fleet import KnownFleet


class RemovedHosts:
    """:param end_sessions: as in network/kernel/sessions.py."""

    def __init__(self, end_sessions: Callable[[Collection[str]], None], fleet: KnownFleet) -> None:
        self._end_sessions = end_sessions
        self._fleet = fleet
        self._ended: set[str] = set()

    def follow(self, rows: Collection[HostRow]) -> None:
        """Call this once sshd refuses the keys of the hosts that have left. Raises NetworkError."""
        left = {row.host for row in rows if row.state == LEFT}
        if left - self._ended:
            sources = self._fleet.sources()
            self._end_sessions({each for row in rows if row.state != LEFT for each in (
                row.address, *row.more_addresses, *sources.get(row.host, ())) if each})
        self._ended = left
