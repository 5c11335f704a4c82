# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records how long other hosts have run in failsafe mode since they last renewed their lease.

Their databases write on meanwhile, but no report shows that the copies grow older. Every member has
to promise, so whichever host coordinates a failover has this record, also after a restart.
"""

from __future__ import annotations

from typing import Any

from ...errors import FilesError
from ...lib.files.record import RecordFiles
from ...model import HostRow

_RECORD = 'failsafe-time'
# A restart of the watcher forgets so many seconds at most.
_SAVE_S = 10.0


class FailsafeTime:
    """:param jobs: as lib.workers.Workers, because a slow disk must not delay a promise."""

    def __init__(self, files: RecordFiles, jobs: Any, log: Any) -> None:
        self._files = files
        self._jobs = jobs
        self._log = log
        # {host: [number of renewals of its lease, seconds]}
        self._known = dict(files.read_record(_RECORD))

    def add(self, host: str, renewals: int, seconds: float) -> None:
        """A host whose lease has this number of renewals has run so much longer on promises."""
        before = self._since(host, renewals)
        self._known[host] = [renewals, before + seconds]
        if (before + seconds) // _SAVE_S > before // _SAVE_S:
            self._jobs.start('record failsafe time', self._save)

    def of(self, row: HostRow | None) -> float:
        """Seconds; 0 if the host has renewed its lease again, or is unknown."""
        return self._since(row.host, row.renewals) if row is not None else 0.0

    def _since(self, host: str, renewals: int) -> float:
        known, seconds = self._known.get(host, (0, 0.0))
        # The ring may have applied one renewal without answering it.
        return float(seconds) if renewals - known in (0, 1) else 0.0

    def _save(self) -> None:
        try:
            self._files.write_record(_RECORD, dict(self._known))
        except FilesError as exc:
            self._log.warning('the time in failsafe mode is not recorded: %s', exc)
