# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries the newest restore point of each application every week: a point that was never started
is only a hope.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Generator
from dataclasses import replace

from ...cluster.last_pass import LastPass
from ...data.history.catalogue import FAILED, NOT_STARTED, PASSED, Catalogue, History, Trial
from ...data.history.points import OFFSITE, Point, new_id
from ...data.history.repository import Repository
from ...data.history.space import Space
from ...errors import EngineUnavailable, HistoryError, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.texts import listed
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from .cut_off import needs
from .operations import Operation, Operations
from .restorer import TRIAL, Restorer
from .sandbox import Sandbox

_DAY_MS = 86400_000
# Until the next trial; the first one is after a day too.
_AGAIN_MS = {PASSED: 7 * _DAY_MS, NOT_STARTED: 7 * _DAY_MS, FAILED: _DAY_MS}


def copy_name(name: str) -> str:
    """The name under which an application is tried."""
    return '%s%s-%s' % (TRIAL, re.sub('[^a-z0-9_-]', '-', name.lower())[:30], new_id(name)[:4])


class Trials:
    """The first host that has a point tries it from its own repository.

    :param free_memory: returns bytes.
    """

    def __init__(self, *, catalogue: Catalogue, clock: Clock, free_memory: Callable[[], int],
                 host: str, last_pass: LastPass, new_id_of: Callable[[], str],
                 operations: Operations, records: HostFiles, repository: Repository,
                 restorer: Restorer, sandbox: Sandbox, space: Space, store: Store) -> None:
        self._catalogue = catalogue
        self._clock = clock
        self._free_memory = free_memory
        self._host = host
        self._last_pass = last_pass
        self._new_id = new_id_of
        self._operations = operations
        self._files = records
        self._repository = repository
        self._restorer = restorer
        self._sandbox = sandbox
        self._space = space
        self._store = store
        self._record = Record(records, 'trials')

    def results(self) -> dict[str, Trial]:
        """The last Trial of each application on this host."""
        return {name: Trial.from_dict(each) for name, each in self._record.entries().items()}

    def problems(self) -> list[str]:
        """Sentences for "ringfleet status"."""
        return ['restore point %s of %s has failed its trial: %s. To try again: ringfleet restore '
                '%s --try' % (each.point, name, each.reason.rstrip('.')[:170], name)
                for name, each in sorted(self.results().items()) if each.outcome == FAILED]

    def run(self) -> None:
        """Begin the next trial that is due. Blocks while a host does not answer."""
        now, own, rows = self._clock.wall(), self.results(), self._last_pass.view.rows
        names = {each.name for each in self._repository.points()
                 if each.has_data and now - each.taken_at >= _DAY_MS}
        names = {name for name in names if _is_due(own.get(name), now)} | {
            name for name, each in own.items() if each.outcome == FAILED}
        if not names or self._operations.open() or self._last_pass.last_run_at is None:
            return
        history = self._catalogue.read()
        points = history.by_name()
        for name in sorted(names):
            last, is_gone = history.trials.get(name), name not in rows or not rows[name].owner
            if name in own and (is_gone or last != own[name]):
                self._record.drop(name)
            newest = next((each for each in reversed(points.get(name, ())) if each.has_data
                           if history.places[each.id] != (OFFSITE,)), None)
            if newest and history.places[newest.id][0] == self._host and (
                    not is_gone and _is_due(last, now)):
                only_here = replace(history, places={**history.places, newest.id: (self._host,)})
                self._operations.start(self._new_id(), copy_name(name),
                                       self._trial(newest, only_here))
                return

    def try_point(self, name: str, point_id: str) -> Operation:
        """Try a point now."""
        return (yield from self._trial(*self._restorer.find(name, point_id)))

    def _trial(self, point: Point, history: History) -> Operation:
        copy = copy_name(point.name)
        folder = self._restorer.copy_folder(copy)
        self._remove(copy, folder)
        try:
            outcome, reason = yield from self._outcome(point, history, copy, folder)
        except (StoreError, EngineUnavailable):
            # That says nothing about the point.
            raise
        except RingfleetError as exc:
            outcome, reason = FAILED, exc.message
        self._record.put(point.name, Trial(point.id, self._clock.wall(), outcome, reason).to_dict())
        self._remove(copy, folder)
        if outcome == FAILED:
            raise HistoryError('Point %s of %s has failed: %s' % (point.id, point.name, reason))
        return 'Point %s of %s: %s.' % (point.id, point.name,
                                        ': '.join(filter(None, (outcome, reason))))

    def _outcome(self, point: Point, history: History, copy: str,
                 folder: str) -> Generator[str, None, tuple[str, str]]:
        if self._space.spare() < point.size:
            return FAILED, '%s has no room to restore it' % self._host
        found = yield from self._restorer.fetch(point, history, folder)
        lacks = needs(found.spec.request)
        if self._memory_of(point.name) > self._free_memory():
            lacks.append('more memory than is free')
        if lacks:
            return NOT_STARTED, 'it needs %s' % listed(lacks)
        try:
            yield from self._sandbox.run(copy, found, folder)
        except HistoryError as exc:
            if not self._sandbox.may_need_others(copy, found):
                raise
            return NOT_STARTED, 'it may need another application, because %s' % exc
        return PASSED, ''

    def _memory_of(self, name: str) -> int:
        row = self._last_pass.view.rows.get(name)
        reports = self._store.loads(row.owner) if row is not None and row.owner else ()
        return next((each.memory_used for each in reports if each.name == name), 0)

    def _remove(self, copy: str, folder: str) -> None:
        self._sandbox.remove(copy)
        self._files.delete(posixpath.dirname(folder))


def _is_due(last: Trial | None, now: int) -> bool:
    return last is None or not 0 <= now - last.at < _AGAIN_MS.get(last.outcome, _DAY_MS)
