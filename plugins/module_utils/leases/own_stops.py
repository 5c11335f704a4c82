# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers the containers that the watcher has stopped itself, also beyond its own restart.

A new watcher receives the latest events of Docker again. It must not take such a stop for that of
a user, or for the end of a job, because the container would then stay down after an aborted move.
"""

from __future__ import annotations

import threading
from collections.abc import Collection
from typing import Any

from ..errors import FilesError
from ..files.record import RecordFiles
from ..lib.timestamps import is_before

_RECORD = 'own-stops'


class OwnStops:
    """A set of ids of containers."""

    def __init__(self, files: RecordFiles, clock: Any, log: Any) -> None:
        self._files = files
        self._clock = clock
        self._log = log
        self._lock = threading.Lock()
        # {id: the wall-clock millisecond just before its stop}
        self._stops: dict[str, int] = dict(files.read_record(_RECORD))
        self._inherited = frozenset(self._stops)

    def __contains__(self, ident: object) -> bool:
        return ident in self._stops

    def add(self, idents: Collection[str]) -> None:
        """These containers are about to be stopped."""
        with self._lock:
            self._inherited = self._inherited.difference(idents)
            self._set({**self._stops, **dict.fromkeys(idents, self._clock.wall())})

    def remove(self, idents: Collection[str]) -> None:
        """These containers were started or removed."""
        with self._lock:
            self._drop(idents)

    def note_event(self, ident: str, at_ms: int) -> None:
        """Docker reports a start or removal. It may be older than the stop, because events wait
        in a queue and are repeated after each new connection."""
        with self._lock:
            if not is_before(at_ms, self._stops.get(ident, 0), self._clock.wall()):
                self._drop((ident,))

    def confirm(self, stopped: Collection[str]) -> None:
        """Forget the stops of an earlier watcher unless their containers are still stopped."""
        with self._lock:
            self._drop(self._inherited.difference(stopped))

    def _drop(self, idents: Collection[str]) -> None:
        self._inherited = self._inherited.difference(idents)
        self._set({ident: at for ident, at in self._stops.items() if ident not in idents})

    def _set(self, stops: dict[str, int]) -> None:
        if stops != self._stops:
            self._stops = stops
            try:
                self._files.write_record(_RECORD, stops)
            except FilesError as exc:
                # A workload must be able to leave a full disk.
                self._log.warning('the stops of containers are not recorded: %s', exc)
