# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives each replay that goes into service a timeline of PostgreSQL that is new to its database.

A copy knows only the timelines before it. With a number that was used since, the user's archive
would refuse the new segments, and pg_wal would fill the disk.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ....cluster.streams import Stream
from ....from_dict import FromDict
from ....store.interface import Store
from ....store.retry import tried
from ....store.values import change_value, value_at

_KEY = 'last timeline of database '


@dataclass(frozen=True)
class _Last(FromDict):
    number: int = 0


def next_timeline(store: Store, stream: Stream, known: Iterable[Stream]) -> int:
    """:param known: streams of other copies and points, which have a user's own promotions too."""
    last: _Last = value_at(store, _KEY + stream.system_id, _Last)
    return 1 + max(last.number, stream.timeline,
                   *(each.timeline for each in known if each.system_id == stream.system_id))


def note_timeline(store: Store, stream: Stream, number: int) -> None:
    """Call it only after a replay has succeeded: PostgreSQL's search of an archive for the latest
    timeline ends at the first number that is missing."""
    tried(lambda: change_value(store, _KEY + stream.system_id, _Last,
                               lambda last: _Last(max(last.number, number))))
