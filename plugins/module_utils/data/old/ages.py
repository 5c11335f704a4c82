# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts how long a host has had old data, without its wall clock.

A wall clock can be days off after a boot, and would then end the time in which a person can still
take the data back. Time in which the watcher does not run is not counted.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...lib.files.record import RecordFiles

_RECORD = 'ages-of-old-data'


class Ages:
    """:param step_s: the record is written only if an age has grown by so many seconds."""

    def __init__(self, files: RecordFiles, step_s: float) -> None:
        self._files = files
        self._step_s = step_s
        self._saved: dict[str, float] = files.read_record(_RECORD)
        self._ages = self._saved
        self._counted_at: float | None = None

    def count(self, copies: Iterable[str], now: float) -> dict[str, float]:
        """{copy: its age in seconds}. Forgets all other copies. :param now: monotonic second."""
        passed = 0.0 if self._counted_at is None else now - self._counted_at
        self._ages = {each: self._ages[each] + passed if each in self._ages else 0.0
                      for each in copies}
        self._counted_at = now
        return self._ages

    def save(self) -> None:
        """Keep the ages for the next watcher. :raises FilesError: the record cannot be written."""
        if self._ages.keys() != self._saved.keys() or any(
                age - self._saved[each] >= self._step_s for each, age in self._ages.items()):
            self._files.write_record(_RECORD, self._ages)
            self._saved = self._ages
