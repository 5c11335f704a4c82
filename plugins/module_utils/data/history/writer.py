# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets several threads add to the repository of this host, or one thread remove from it."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Collection, Iterator

from ...errors import HistoryError
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.texts import size_text
from ...settings import Settings
from ...workloads.host_files import MISSING, HostFiles
from .access import Access
from .repository import Repository
from .restic import Restic
from .space import MORE_ROOM, Space


class Writer:
    """Methods raise HistoryError. ``is_compact``: nothing was added since a full prune."""

    def __init__(self, restic: Restic, *, access: Access, new_id: Callable[[], str],
                 records: HostFiles, settings: Settings, space: Space) -> None:
        self._settings = settings
        self._restic = restic
        self._access = access
        self._new_id = new_id
        self._files = records
        self._space = space
        # Its values are the attempts that have not succeeded.
        self._unfinished = Record(records, 'history')
        # {attempt that runs: the bytes that it may add}
        self._running = Notes()
        self._gate = threading.Lock()
        self.repository = Repository(restic, access.local, access.fleet,
                                     lambda: self._unfinished.entries().values())
        self.is_compact = False
        # Why restic cannot be used.
        self.lacks = ''

    def is_wanted(self, ident: str) -> bool:
        """Whether the point with this id can be stored here, and has not been."""
        return bool(self._settings.history_percent) and not self.lacks and (
            not self.repository.has(ident))

    def exists(self) -> bool:
        """Whether the repository has been created."""
        return bool(self._files.kind(self._access.local().repository + '/config') != MISSING)

    @contextlib.contextmanager
    def alone(self) -> Iterator[bool]:
        """Whether nothing is being added. No write begins while the context is open."""
        with self._gate:
            yield not self._running.all()

    def open(self) -> None:
        """List the repository, and remove what interrupted runs of restic have left."""
        with self.alone() as is_alone:
            interrupted = self._unfinished.entries() if is_alone else {}
            if not self.exists():
                self.repository.clear()
            elif interrupted or not self.repository.is_listed:
                self.repository.refresh()
                if interrupted and self.repository.incomplete:
                    self._restic.forget(self._access.local(), self.repository.incomplete)
                if interrupted:
                    self._restic.prune(self._access.local(), False)
            for each in interrupted:
                self._unfinished.drop(each)

    def write(self, size: int, add: Callable[[dict[str, str]], None]) -> None:
        """Call ``add`` with the tags for a new snapshot. :param size: bytes that it may add."""
        with self._gate:
            spare = self._space.spare() - sum(self._running.all().values())
            used, limit = self._space.used(), self._space.limit()
            if size > min(limit, spare) or self._space.is_full():
                raise HistoryError('the repository is full: it has %s, and may have %s' % (
                    size_text(used), size_text(max(0, min(limit, used + spare)))), MORE_ROOM + '.')
            if not self.exists():
                self._restic.init(self._access.local())
            attempt = self._new_id()
            self._running.put(attempt, size)
        try:
            # restic also stores a snapshot if it could not read all files. Until the record is
            # gone, nobody sees that one.
            self._unfinished.put(attempt, attempt)
            add({**self.repository.tags, 'attempt': attempt})
            self._unfinished.drop(attempt)
            self.relist()
        finally:
            self.is_compact = False
            self._running.drop(attempt)

    def renew(self, keys: Collection[str]) -> bool:
        """Make restic copy snapshots again that it has copied before. False if it is busy."""
        with self.alone() as is_alone:
            if is_alone and (idents := self.repository.ids(keys)):
                try:
                    self._restic.tag(self._access.local(), idents, {'again': self._new_id()})
                finally:
                    self.relist()
            return is_alone

    def relist(self) -> None:
        """List the repository after a change. If that fails, ``open`` tries again."""
        try:
            self.repository.refresh()
        except HistoryError:
            self.repository.is_listed = False
            raise
