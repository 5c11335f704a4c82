# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the copies of each host may have lacked writes. That marks their restore points for good."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..from_dict import FromDict
from ..store.interface import Store
from ..store.retry import tried
from ..store.values import change_value, value_at

_KEY = 'missed writes'


@dataclass(frozen=True)
class MissedWrites(FromDict):
    """``hosts``: {host: [[first, last wall-clock millisecond]]}."""

    hosts: dict[str, list[list[int]]] = field(default_factory=dict)

    def covers(self, host: str, at: int) -> bool:
        """Whether a copy that a host has made at a time may have lacked a write."""
        return any(first <= at <= last for first, last in self.hosts.get(host, ()))


def missed_writes(store: Store) -> MissedWrites:
    """Those of the fleet."""
    found: MissedWrites = value_at(store, _KEY, MissedWrites)
    return found


def note_missed_write(store: Store, host: str, first: int, last: int) -> None:
    """Can be repeated. :raises Conflict: other hosts keep changing the row."""
    def change(found: MissedWrites) -> MissedWrites:
        others = [each for each in found.hosts.get(host, ()) if each != [first, last]]
        return MissedWrites({**found.hosts, host: [*others, [first, last]]})

    tried(lambda: change_value(store, _KEY, MissedWrites, change))
