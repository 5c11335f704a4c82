# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the NotifyJournal in the ring, and on this host for times without the ring."""

from __future__ import annotations

import contextlib
from logging import Logger

from ...errors import FilesError, StoreError
from ...lib.clock import Clock
from ...lib.files.record import RecordFiles
from ...store.interface import Store
from ...store.values import change_value, value_at
from .journal import NotifyJournal

_KEY = 'notifications'


class SharedJournal:
    """``now``: the last known NotifyJournal. Only one thread at a time may call. No call fails."""

    def __init__(self, store: Store, records: RecordFiles, clock: Clock, log: Logger) -> None:
        self._store = store
        self._records = records
        self._clock = clock
        self._log = log
        self._saved = records.read_record(_KEY)
        self.now = NotifyJournal.from_dict(self._saved)
        # Only changes of this host go into the ring. A mere copy may be days old.
        self._is_ahead = bool(self._saved.get('is_ahead'))

    def sync(self) -> None:
        """Write the changes of this host to the ring, and read those of the others."""
        # The caller reports a ring that is out of reach, and calls again.
        with contextlib.suppress(StoreError):
            if self._is_ahead:
                change_value(self._store, _KEY, NotifyJournal,
                             lambda theirs: theirs.merged(self.now).pruned(self._clock.wall()))
                self._is_ahead = False
            self.now = value_at(self._store, _KEY, NotifyJournal)
        self._save()

    def put(self, journal: NotifyJournal) -> None:
        """Replace it."""
        if journal != self.now:
            self.now, self._is_ahead = journal.pruned(self._clock.wall()), True
            self._save()
            self.sync()

    def _save(self) -> None:
        content = dict(self.now.to_dict(), is_ahead=self._is_ahead)
        if content != self._saved:
            self._saved = content
            try:
                self._records.write_record(_KEY, content)
            except FilesError as exc:
                # A full disk must be told, too.
                self._log.warning('notifications: %s', exc)
