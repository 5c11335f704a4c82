# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Marks another host as down, or its lease as expired, and announces that.

For some 20 s after a host has failed, the ring still asks it and times out. So these writes are
the likeliest to be applied without an answer. The announcement then follows when the row shows it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ..errors import Conflict
from ..model import HostRow
from ..store.interface import Store


def _mark_of(row: HostRow) -> tuple[int, str, str, bool]:
    return row.failover_epoch, row.coordinator, row.state, row.lease_expired


class HostMarks:
    """Writes that raise the failover epoch of a host. Each is announced at most once."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._unannounced: dict[str, tuple[HostRow, Callable[[], None]]] = {}

    def write(self, before: HostRow, after: HostRow, announce: Callable[[], None]) -> bool:
        """Returns whether the write is known to be applied. Raises as the store does."""
        self._unannounced[after.host] = after, announce
        try:
            self._store.swap(before, after)
        except Conflict:
            # This may also mean that an earlier try of the same write was applied.
            return False
        self.announce([after])
        return True

    def announce(self, rows: Iterable[HostRow]) -> None:
        """Announce the writes that these rows show as applied. Raises as the announcements do."""
        for row in rows:
            sent = self._unannounced.get(row.host)
            if sent is None or row.failover_epoch < sent[0].failover_epoch:
                continue
            after, announce = sent
            # Of two threads, only one gets the entry.
            if self._unannounced.pop(row.host, None) and _mark_of(row) == _mark_of(after):
                announce()
