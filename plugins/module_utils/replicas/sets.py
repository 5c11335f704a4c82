# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the ReplicaSets, each in a row of the table ``fleet``.

Heartbeats name the revisions that their hosts have just written, so nobody polls these rows.
"""

from __future__ import annotations

import contextlib
import json
import math
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ..errors import Conflict, ScaleRefused
from ..lib.notes import Notes
from ..model import FleetRow
from ..store.retry import tried
from ..store.values import value_in
from .replica_set import HEALTHY, PLANNED, STARTING, ReplicaSet

_KEY = 'replicas of %s'
# Announce a write for this long. By then, every host has reread the set anyway.
_ANNOUNCED_S = 120.0
# A row that was read or written within this time is probably still the same.
_RECENT_S = 0.5


class Sets:
    """``known``: {application: its ReplicaSet as last read}. Methods raise as the store does.

    :param clock: ``monotonic()`` seconds. :param announce: sends a heartbeat.
    :param is_here: whether this host owns the ordinary workload with a name.
    """

    def __init__(self, store: Any, clock: Any, lock: Any, announce: Callable[[], object],
                 is_here: Callable[[str], bool]) -> None:
        self._store = store
        self._clock = clock
        self._lock = lock
        self._announce = announce
        self._is_here = is_here
        self._written = Notes()
        # {application: (when its row was read or written, the row)}
        self._rows = Notes()
        self.known: dict[str, ReplicaSet] = {}

    def read(self, name: str) -> ReplicaSet:
        """The present set of an application. Its revision is 0 if it never had one."""
        return self._note(name, value_in(self._row(name), ReplicaSet))

    def _row(self, name: str) -> Any:
        row = self._store.read(FleetRow, _KEY % name)
        self._rows.put(name, (self._clock.monotonic(), row))
        return row

    def change(self, name: str, change: Callable[[ReplicaSet], ReplicaSet]) -> ReplicaSet:
        """Replace a set by ``change(set)``, and return it. :raises Conflict: others were faster."""
        def attempt() -> ReplicaSet:
            row = self._row(name)
            return self._write(name, row, change) or value_in(row, ReplicaSet)

        read_at, recent = self._rows.get(name, (-math.inf, None))
        if self._clock.monotonic() - read_at < _RECENT_S:
            # The write fails if the row is outdated. Only a read proves that none is needed,
            # or that a refusal is justified.
            with contextlib.suppress(Conflict, ScaleRefused):
                if (written := self._write(name, recent, change)) is not None:
                    return written
        return self._note(name, tried(attempt))

    def _write(self, name: str, row: Any,
               change: Callable[[ReplicaSet], ReplicaSet]) -> ReplicaSet | None:
        """Returns the new set, or None if the change leaves the set in this row as it is."""
        before = value_in(row, ReplicaSet)
        after = change(before)
        if after == before:
            return None
        after = replace(after, revision=before.revision + 1)
        self._rows.drop(name)
        row = self._store.swap(row, FleetRow(_KEY % name, json.dumps(after.to_dict())))
        self._rows.put(name, (self._clock.monotonic(), row))
        self._written.put(name, (after.revision, self._clock.monotonic()))
        self._note(name, after)
        # Until there are replicas, other hosts have nothing to do.
        concerns_others = before.replicas or after.replicas or not self._is_here(name)
        if concerns_others and not _can_wait(before, after):
            self._announce()
        return after

    def announced(self) -> dict[str, int]:
        """{application: revision} for the heartbeat of this host."""
        now = self._clock.monotonic()
        return {name: revision for name, (revision, at) in self._written.all().items()
                if now - at < _ANNOUNCED_S}

    def _note(self, name: str, found: ReplicaSet) -> ReplicaSet:
        with self._lock:
            if name not in self.known or self.known[name].revision < found.revision:
                self.known = {**self.known, name: found}
        return found


def _can_wait(before: ReplicaSet, after: ReplicaSet) -> bool:
    """Whether the next regular heartbeat is early enough for a change: new replicas have started,
    but get no connections yet. An announcement makes every host read the ring twice."""
    started = {host: each for host, each in after.replicas.items() if each.state == STARTING
               if host in before.replicas and before.replicas[host].state == PLANNED}
    return any(each.state == HEALTHY for each in after.replicas.values()) and after == replace(
        before, revision=after.revision, replicas={**before.replicas, **started})
