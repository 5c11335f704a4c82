# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each job has a row in the table ``fleet``."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable
from dataclasses import asdict, replace

from ..errors import Conflict, InvalidName
from ..model import FleetRow
from ..store.interface import Store
from ..store.values import value_in
from .job import OPEN, Job, JobRun

_KEY = 'job:'
_NAME = re.compile(r'[a-zA-Z0-9][a-zA-Z0-9_.-]{0,99}')
_TRIES = 5


def key_of(name: str) -> str:
    """The key of a job's row. :raises InvalidName: with the rule."""
    if not _NAME.fullmatch(name):
        raise InvalidName('The name of the job is not valid', 'Use up to 100 letters, digits, '
                          '"_", "." and "-", and begin with a letter or digit.')
    return _KEY + name


class JobRows:
    """All methods raise as the store does."""

    def __init__(self, store: Store) -> None:
        self._store = store

    def all(self) -> dict[str, Job]:
        """The jobs by name, with one request."""
        return {row.key[len(_KEY):]: value_in(row, Job) for row in self._store.scan(FleetRow)
                if row.key.startswith(_KEY) and row.value}

    def change(self, name: str, change: Callable[[Job], Job]) -> Job:
        """Replace a job by ``change(job)`` if that differs, and return the result."""
        key = key_of(name)
        for _try in range(_TRIES):
            row = self._store.read(FleetRow, key)
            before = value_in(row, Job)
            after = change(before)
            with contextlib.suppress(Conflict):
                if after != before:
                    value = json.dumps(asdict(after), sort_keys=True) if after.run.id else ''
                    self._store.swap(row, FleetRow(key, value))
                return after
        raise Conflict('Other hosts keep changing job %s' % name, 'Try again.')

    def change_run(self, name: str, ident: str, change: Callable[[JobRun], JobRun]) -> bool:
        """Change a run if it is the open one of its job. Returns whether it is that afterwards."""
        def is_open(job: Job) -> bool:
            return job.run.id == ident and job.run.state in OPEN

        return is_open(self.change(
            name, lambda job: replace(job, run=change(job.run)) if is_open(job) else job))

    def fence(self, name: str) -> None:
        """Keep writes whose outcome is unknown from being applied later."""
        self._store.fence(FleetRow, key_of(name))
