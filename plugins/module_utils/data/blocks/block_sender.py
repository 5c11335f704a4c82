# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the Patches of all transfers of this host, and ends them for good if a write was missed."""

from __future__ import annotations

import os
import threading
import time
from logging import Logger
from typing import NamedTuple

from ...errors import FilesError
from ...lib.files.record import Record, RecordFiles
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.timestamps import time_of
from .patches import Patches
from .shared_reads import SharedReads
from .tracker import Tracker

_RECORD = 'missed-write'
_MISSED = 'a write was missed on this host'
# Only the rounds of one copy or move need the same Patches.
_UNUSED_S = 6 * 3600.0


def is_move(ident: str) -> bool:
    """Whether it is not the id of an application, as for a standby copy. That has no hyphen."""
    return '-' in ident


class MissedWrite(NamedTuple):
    """A copy of a file has lacked a write from between two wall-clock milliseconds."""

    path: str
    after: int
    found_at: int

    def problem(self, state_dir: str) -> Problem:
        """It lasts until a person ends it, because restore points cannot be mended."""
        return Problem(
            kinds.WRITE_MISSED,
            # Other hosts show only the start and the end of a long problem.
            'restore points from %s to %s may be damaged: a copy of %s has lacked a write' % (
                time_of(self.after), time_of(self.found_at), self.path),
            'To follow writes again, delete %s/%s.json and restart ringfleet-watcher' % (
                state_dir, _RECORD))


class BlockSender:
    """Any thread may call. ``ident`` and ``number``: as for data.sender.Sender."""

    def __init__(self, tracker: Tracker, records: RecordFiles, log: Logger) -> None:
        self._tracker, self._reads = tracker, SharedReads()
        self._record = Record(records, _RECORD)
        self._log = log
        self._lock = threading.Lock()
        # By (host, ident, number).
        self._patches: dict[tuple[str, str, int], Patches] = {}
        known = self._record.entries().get('last')
        self.missed = MissedWrite(*known) if known else None

    def patches(self, host: str, ident: str, number: int, folder: str) -> Patches | None:
        """None if nothing may be patched any more. :raises FilesError: a move has been."""
        with self._lock:
            if self.missed and is_move(ident) and (host, ident, number) in self._patches:
                raise FilesError(_MISSED)
            if self.missed:
                return None
            for key, each in list(self._patches.items()):
                if time.monotonic() > each.used_at + _UNUSED_S:
                    self._patches.pop(key).discard()
            known = self._patches.get((host, ident, number))
            if known is None or known.folder != folder:
                known = self._patches[host, ident, number] = Patches(
                    self._tracker, self._reads, folder, self._note_missed)
            known.used_at = time.monotonic()
            return known

    def spooled(self, host: str, ident: str) -> dict[int, Patches]:
        """Those that still have to send the changes of a pause, by their numbers."""
        with self._lock:
            return {key[2]: each for key, each in self._patches.items()
                    if key[:2] == (host, ident) and (each.has_spool or each.staged)}

    def way(self, folder: str) -> tuple[bool, str]:
        """(whether files of a folder are followed, why a large one is not or '')."""
        folder = os.path.realpath(folder)
        if self.missed:
            return False, _MISSED
        return self._tracker.way(folder)

    def _note_missed(self, path: str, sure_at: float) -> None:
        self.missed = MissedWrite(path, int(sure_at * 1000), int(time.time() * 1000))
        self._tracker.close()
        self._log.error('a copy of %s has lacked a write. This host compares whole files now', path)
        try:
            self._record.put('last', list(self.missed))
        except FilesError as exc:
            self._log.error('a restart of the watcher will forget that: %s', exc)
