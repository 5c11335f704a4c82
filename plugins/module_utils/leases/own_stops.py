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

_RECORD = 'own-stops'


class OwnStops:
    """A set of ids of containers."""

    def __init__(self, files: RecordFiles, log: Any) -> None:
        self._files = files
        self._log = log
        self._lock = threading.Lock()
        self._idents = frozenset(files.read_record(_RECORD))
        self._inherited = self._idents

    def __contains__(self, ident: object) -> bool:
        return ident in self._idents

    def add(self, idents: Collection[str]) -> None:
        """These containers are about to be stopped."""
        with self._lock:
            self._inherited = self._inherited.difference(idents)
            self._set(self._idents.union(idents))

    def remove(self, idents: Collection[str]) -> None:
        """These containers were started or removed."""
        with self._lock:
            self._set(self._idents.difference(idents))

    def note_event(self, ident: str) -> None:
        """Docker reports a start or removal. The stop of an earlier watcher may be newer than a
        repeated event, so it is left to ``confirm``."""
        if ident not in self._inherited:
            self.remove((ident,))

    def confirm(self, stopped: Collection[str]) -> None:
        """Forget the stops of an earlier watcher unless their containers are still stopped."""
        with self._lock:
            self._set(self._idents - self._inherited.difference(stopped))
            self._inherited &= self._idents

    def _set(self, idents: frozenset[str]) -> None:
        if idents != self._idents:
            self._idents = idents
            try:
                self._files.write_record(_RECORD, dict.fromkeys(sorted(idents), True))
            except FilesError as exc:
                # A workload must be able to leave a full disk.
                self._log.warning('the stops of containers are not recorded: %s', exc)
