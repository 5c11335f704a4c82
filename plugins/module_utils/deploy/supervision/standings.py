# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What this host remembers about the last deployment of each of its projects."""

from __future__ import annotations

import contextlib
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Any

from ...errors import FilesError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.files.record import RecordFiles
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from .baseline import Baseline
from .failure import Failure

_RECORD = 'deployments'


@dataclass(frozen=True)
class Standing(FromDict):
    """Of one project. Times are wall-clock milliseconds."""

    # The version to go back to.
    good: Baseline = Baseline()
    # What needs no further supervision: the ids of containers, or the version of a replica.
    seen: tuple[str, ...] = ()
    seen_at: int = 0
    # The labels ringfleet.move of those containers. Watchtower copies them to their successors.
    moves: tuple[str, ...] = ()
    # The present containers have failed, or were not watched to the end.
    is_unproven: bool = False
    # The last operation that has found a failure, and whether it has begun to go back.
    operation: str = ''
    failure: Failure | None = None
    is_returning: bool = False
    # What "ringfleet status" shows, and when that ends, or 0.
    report: str = ''
    reported_until: int = 0
    # Why the key update_config could not be read.
    unread: str = ''

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Standing:
        failure = data['failure'] and Failure.from_dict(data['failure'])
        return super().from_dict(dict(data, good=Baseline.from_dict(data['good']), failure=failure))


class Standings:
    """Any thread may call. Only root can read the record, which has lines of logs."""

    def __init__(self, records: RecordFiles, clock: Clock, lock: Lock) -> None:
        self._clock = clock
        self._files = records
        self._lock = lock
        self.known = {name: Standing.from_dict(each)
                      for name, each in records.read_record(_RECORD).items()}

    def of(self, name: str) -> Standing:
        """The Standing of a project, or an empty one."""
        return self.known.get(name, Standing())

    def change(self, name: str, **fields: Any) -> None:
        """Set fields of a Standing."""
        with self._lock:
            if 'seen' in fields and fields['seen'] != self.of(name).seen:
                fields['seen_at'] = self._clock.wall()
            self._save({**self.known, name: replace(self.of(name), **fields)})

    def retain(self, names: Collection[str]) -> None:
        """Forget all other projects."""
        with self._lock:
            self._save({name: each for name, each in self.known.items() if name in names})

    def _save(self, known: dict[str, Standing]) -> None:
        if known != self.known:
            self.known = known
            # A full disk must not prevent a deployment.
            with contextlib.suppress(FilesError):
                self._files.write_record(
                    _RECORD, {name: each.to_dict() for name, each in known.items()})

    def problems(self) -> list[Problem]:
        """The deployments that have failed, or could not be watched."""
        found = []
        for name, each in sorted(self.known.items()):
            if each.report:
                report = '. '.join(line.rstrip('.') for line in each.report.splitlines())
                text = 'the deployment of %s has failed: %s' % (name, report)
                found.append(Problem(kinds.DEPLOYMENT_FAILED, text, application=name))
            if each.unread:
                text = 'the deployment of %s was not watched, because its update_config cannot ' \
                    'be read: %s' % (name, each.unread)
                found.append(Problem(kinds.DEPLOYMENT_UNWATCHED, text, application=name))
        return found
