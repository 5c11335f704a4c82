# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the end of this host's runs into the ring, also after a restart or a loss of the ring."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from typing import Any

from ..errors import FilesError, StoreError
from ..lib.clock import Clock
from ..lib.files.record import Record, RecordFiles
from .job import INTERRUPTED, RUNNING, UNKNOWN
from .rows import JobRows

# "ringfleet once" renews its lease every 5 s.
_SILENT_S = 30.0


class OwnRuns:
    """The runs that a command on this host has asked for."""

    def __init__(self, rows: JobRows, records: RecordFiles, clock: Clock, host: str) -> None:
        self._host = host
        self._has_adopted = False
        self._rows = rows
        self._clock = clock
        # {id of a run: {'name': of its job, 'end': the fields of JobRun that its end has set}}
        self._record = Record(records, 'jobs')
        self._heard: dict[str, float] = {}

    def hear(self, name: str, ident: str) -> None:
        """Note that the command of a run is alive. :raises FilesError: only for a new run."""
        self._heard[ident] = self._clock.monotonic()
        if ident not in self._record.entries():
            self._record.put(ident, {'name': name, 'end': {}})

    def end(self, name: str, ident: str, state: str, exit_status: int | None) -> None:
        """Store the end of a run. :raises StoreError: neither the ring nor the disk takes it."""
        end = {'state': state, 'exit_status': exit_status, 'ended_at': self._clock.wall()}
        try:
            self._record.put(ident, {'name': name, 'end': end})
        except FilesError:
            # A dump may have filled the disk.
            self._write(name, ident, end)
            return
        with contextlib.suppress(StoreError):
            self._write(name, ident, end)

    def abandon(self, name: str, ident: str) -> None:
        """End a run whose command got no answer, in case its row was written."""
        if ident in self._record.entries():
            self.end(name, ident, INTERRUPTED, None)

    def drop(self, ident: str) -> None:
        """Forget a run that the ring does not show as running."""
        with contextlib.suppress(FilesError):
            self._record.drop(ident)
        self._heard.pop(ident, None)

    def run(self) -> None:
        """Write the ends that wait, and mark the runs whose command has vanished."""
        if not self._has_adopted:
            with contextlib.suppress(StoreError, FilesError):
                self._adopt()
        now = self._clock.monotonic()
        for ident, entry in sorted(self._record.entries().items()):
            if entry['end'] or now - self._heard.setdefault(ident, now) > _SILENT_S:
                # The next pass tries again, and other tasks report a ring that is out of reach.
                with contextlib.suppress(StoreError):
                    self._write(entry['name'], ident, entry['end'] or {'state': UNKNOWN})

    def _adopt(self) -> None:
        """A run that the record has lost would stay running, and silently skip all later ones."""
        for name, job in sorted(self._rows.all().items()):
            if (job.run.host, job.run.state) == (self._host, RUNNING):
                self.hear(name, job.run.id)
        self._has_adopted = True

    def _write(self, name: str, ident: str, fields: dict[str, Any]) -> None:
        if fields.get('exit_status') is None:
            # The write that begins the run may still be under way.
            self._rows.fence(name)
        self._rows.change_run(name, ident, lambda run: replace(run, **fields))
        self.drop(ident)
