# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the ring and the hosts record about the data of an application. Pure.

Data has an *identity*, which it keeps for life, and a *generation*, which rises with every copy,
move, failover and restore. A host that was rolled back uses a number again, so each generation
also has a random id. A *part* is a volume, folder or file, named like ``volume shop_db``.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..from_dict import FromDict


@dataclass(frozen=True)
class Place(FromDict):
    """Where a part is on its host.

    ``folder`` tells its folder from a later one at the same path (lib/files/identity.py).
    ``is_lasting``: containers write to it, and a new deployment would find it by its name.
    ``is_used``: false if only an earlier deployment had it, for example before ``up web``, and
    for a volume without a container. A prune may remove those, which must not stop the others.
    """

    path: str
    folder: str = ''
    is_lasting: bool = True
    is_used: bool = True


@dataclass(frozen=True)
class Replay(FromDict):
    """What a failover has made of the streamed logs. Times are wall-clock milliseconds.

    ``reached_at``: the state of the databases, or 0 after a ``failure``. ``has_other_data``: the
    application also has files, which are as old as the copy.
    """

    copied_at: int = 0
    reached_at: int = 0
    has_other_data: bool = False
    failure: str = ''
    # The backup hosts that did not deliver their logs.
    silent: tuple[str, ...] = ()
    # As in the StandbyCopy.
    saved_at: Mapping[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class Holding:
    """The record of a host about the data that an application last used there.

    ``instance``: the id of that copy of the application. ``places``: by part. ``number``: None
    until the ledger has given the generation one; 0 if it never will. ``history``: the ids of the
    moves and failovers from which all parts descend, oldest first. ``forks`` and ``replays``: as
    in Entry, until the ledger has them.
    """

    identity: str
    instance: str
    places: Mapping[str, Place]
    generation: str = ''
    number: int | None = None
    history: tuple[str, ...] = ()
    forks: Mapping[str, int] = field(default_factory=dict)
    replays: Mapping[str, dict[str, Any]] = field(default_factory=dict)

    @property
    def lasting(self) -> tuple[str, ...]:
        """The parts whose Place is lasting, sorted."""
        return tuple(sorted(part for part, place in self.places.items() if place.is_lasting))


@dataclass(frozen=True)
class Entry(FromDict):
    """The entry of the ledger: the newest generation, and the ``parts`` that ``host`` has of it.

    It ends when ``parts`` is empty, and a person who releases the application also clears
    ``host``. The rest stays, so that numbers never begin again. ``forks``: {host that may have
    writes which a failover did not get: when its last copy was taken, in wall-clock milliseconds}.
    ``replays``: {such a host: the Replay of its last failover}.
    """

    identity: str = ''
    generation: str = ''
    number: int = 0
    host: str = ''
    parts: tuple[str, ...] = ()
    forks: Mapping[str, int] = field(default_factory=dict)
    replays: Mapping[str, dict[str, Any]] = field(default_factory=dict)

    def replay_of(self, host: str) -> Replay:
        """The Replay after the last failure of a host; an empty one if there was none."""
        return Replay.from_dict(self.replays.get(host, {}))

    def replayed_to(self, host: str) -> int:
        """Up to when the databases have all that they wrote on a host in ``forks``."""
        replay = self.replay_of(host)
        # The fork of an earlier failover from that host may still be open.
        return replay.copied_at == self.forks[host] and replay.reached_at or self.forks[host]
