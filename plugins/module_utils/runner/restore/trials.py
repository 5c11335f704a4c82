# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries the newest restore point of each application every week: a point that was never started
is only a hope.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Sequence
from dataclasses import replace

from ...cluster.last_pass import LastPass
from ...data.history.catalogue import FAILED, NOT_STARTED, PASSED, Catalogue, History, Trial
from ...data.history.fetch import Fetcher
from ...data.history.manifest import Manifest
from ...data.history.placement import is_outside
from ...data.history.points import OFFSITE, Point, image_key, new_id
from ...data.history.repository import Repository
from ...data.history.restic import IMAGE_FILE
from ...data.history.saved_image import missing_parts
from ...data.history.space import Space
from ...data.history.timelines import Timelines
from ...errors import EngineUnavailable, HistoryError, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...lib.timestamps import time_of
from ...operations.runner import OperationRunner
from ...operations.steps import Steps
from ...rpc import operation_record
from ...rpc.operation_record import READING_POINTS, Operation
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from .cut_off import needs
from .restorer import TRIAL, Restorer
from .sandbox import Sandbox

_DAY_MS = 86400_000
# Until the next trial; the first one is after a day too.
_AGAIN_MS = {PASSED: 7 * _DAY_MS, NOT_STARTED: 7 * _DAY_MS, FAILED: _DAY_MS}


def copy_name(name: str, *more: str) -> str:
    """The name under which an application is tried. :param more: tells its copies apart."""
    return '%s%s-%s' % (TRIAL, re.sub('[^a-z0-9_-]', '-', name.lower())[:20],
                        new_id(name, *more)[:4])


def next_turn(points: Sequence[Point], history: History,
              turn: int) -> tuple[Point, str, str] | None:
    """The point to try, the host that does it, and the place to read. Pure.

    :param points: of one application, oldest first. :param turn: as in Trial.
    """
    kept = [each for each in reversed(points)
            if each.has_data and history.places[each.id] != (OFFSITE,)]
    if not kept:
        return None
    hosts = [each for each in history.places[kept[0].id] if each != OFFSITE]
    host = hosts[turn // 2 % len(hosts)]
    # The images of the newest one may still be on their way.
    outside = sorted((each for each in kept if OFFSITE in history.places[each.id]),
                     key=lambda each: not is_outside(each, history))
    return (outside[0], host, OFFSITE) if outside and turn % 2 else (kept[0], host, host)


class Trials:
    """The hosts that have a point take turns. Every second trial reads the repository outside."""

    def __init__(self, *, catalogue: Catalogue, clock: Clock, fetcher: Fetcher,
                 host: str, last_pass: LastPass, new_id_of: Callable[[], str],
                 operations: OperationRunner, records: HostFiles, repository: Repository,
                 restorer: Restorer, sandbox: Sandbox, space: Space, store: Store,
                 timelines: Timelines) -> None:
        self._catalogue = catalogue
        self._clock = clock
        self._fetcher = fetcher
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
        self._timelines = timelines
        self._record = Record(records, 'trials')

    def results(self) -> dict[str, Trial]:
        """The last Trial of each application on this host."""
        return {name: Trial.from_dict(each) for name, each in self._record.entries().items()}

    def problems(self) -> list[Problem]:
        """The applications whose last trial has failed."""
        return [Problem(kinds.TRIAL_FAILED,
                        'restore point %s of %s has failed its trial: %s' % (
                            each.point, name, each.reason[:170]),
                        'To try again: ringfleet restore %s --try' % name, name)
                for name, each in sorted(self.results().items()) if each.outcome == FAILED]

    def run(self) -> None:
        """Begin the next trial that is due. Blocks while a host does not answer."""
        now, own, rows = self._clock.wall(), self.results(), self._last_pass.view.rows
        names = {each.name for each in self._repository.points()
                 if each.has_data and now - each.taken_at >= _DAY_MS}
        names = {name for name in names if _is_due(own.get(name), now)} | {
            name for name, each in own.items() if each.outcome == FAILED}
        is_busy = self._operations.claims(READING_POINTS)
        if not names or is_busy or self._last_pass.last_run_at is None:
            return
        history = self._catalogue.read()
        points = history.pasts(self._timelines.heads())
        for name in sorted(names):
            last, is_gone = history.trials.get(name), name not in rows or not rows[name].owner
            if name in own and (is_gone or last != own[name]):
                self._record.drop(name)
            number = last.turn if last else 0
            turn = next_turn(points.get(name, ()), history, number)
            if turn and turn[1] == self._host and not is_gone and _is_due(last, now):
                self._operations.start(Operation(self._new_id(), operation_record.TRIAL, name),
                                       self._trial(turn[0], history, turn[2]), copy_name(name))
                return

    def try_point(self, name: str, point_id: str) -> Steps[str]:
        """Try a point now. Only the repository outside can disprove a failure there."""
        point, history = yield from self._restorer.find(name, point_id)
        last = history.trials.get(name, Trial())
        is_again = (last.outcome, last.place) == (FAILED, OFFSITE) and history.has_offsite
        return (yield from self._trial(point, history, OFFSITE if is_again else ''))

    def _trial(self, point: Point, history: History, place: str) -> Steps[str]:
        """:param place: the only one to read, or '' for any."""
        copy, was_read = copy_name(point.name), True
        folder = self._restorer.copy_folder(copy)
        history = replace(history, places={**history.places, **{
            key: (place,) for key in (point.id, *point.images)
            if place == OFFSITE or place in history.places.get(key, ())}})
        self._restorer.remove_copy(copy)
        try:
            if self._space.spare() < point.size + max(
                    (history.image_sizes.get(key, 0) for key in point.images), default=0):
                raise HistoryError('%s has no room to restore it' % self._host)
            was_read = False
            found = yield from self._restorer.fetch(point, history, folder)
            yield from self._read_images(found, history, posixpath.dirname(folder) + '/image')
            was_read = True
            reached_at = yield from self._restorer.replay(point, found.spec, folder)
            outcome, reason = yield from self._outcome(point, found, copy, folder)
            if point.streams and not reason:
                reason = ('its log was replayed up to %s' % time_of(reached_at) if reached_at else
                          'no stored log continues it, so none was replayed')
        except (StoreError, EngineUnavailable):
            # That says nothing about the point.
            raise
        except RingfleetError as exc:
            outcome, reason = FAILED, exc.message
        turn = history.trials.get(point.name, Trial()).turn + bool(place and outcome != FAILED)
        self._record.put(point.name, Trial(point.id, self._clock.wall(), outcome, reason, place,
                                           turn, was_read).to_dict())
        self._restorer.remove_copy(copy)
        if outcome == FAILED:
            raise HistoryError('Point %s of %s has failed: %s' % (point.id, point.name, reason))
        return 'Point %s of %s: %s.' % (point.id, point.name,
                                        ': '.join(filter(None, (outcome, reason))))

    def _read_images(self, found: Manifest, history: History, folder: str) -> Steps[None]:
        """Docker has them now, but would not have them after a fire."""
        for name, image in found.spec.images.items():
            key = image_key(name, image.layers)
            if key not in history.places and any(key in each for each in history.coming.values()):
                continue
            try:
                yield from self._fetcher.bring(key, image.size, history.places.get(key, ()), folder,
                                               'the image %s' % name)
            except HistoryError as exc:
                raise HistoryError('its image %s: %s' % (name, exc.message)) from exc
            with self._files.opened(posixpath.join(folder, IMAGE_FILE)) as stream:
                if missing := missing_parts(stream):
                    raise HistoryError('its stored image %s lacks %s' % (name, listed(missing, 1)))
            self._files.delete(folder)

    def _outcome(self, point: Point, found: Manifest, copy: str,
                 folder: str) -> Steps[tuple[str, str]]:
        lacks = needs(found.spec.request)
        if not self._sandbox.has_memory(self._memory_of(point.name)):
            lacks.append('more memory than is free')
        if lacks:
            return NOT_STARTED, 'it needs %s' % listed(lacks)
        try:
            yield from self._sandbox.run(copy, found, folder)
        except HistoryError as exc:
            if why := self._sandbox.stopped.get(copy):
                return NOT_STARTED, why
            if not self._sandbox.may_need_others(copy, found):
                raise
            return NOT_STARTED, 'it may need another application, because %s' % exc
        return PASSED, ''

    def _memory_of(self, name: str) -> int:
        row = self._last_pass.view.rows.get(name)
        reports = self._store.loads(row.owner) if row is not None and row.owner else ()
        return next((each.memory_used for each in reports if each.name == name), 0)


def _is_due(last: Trial | None, now: int) -> bool:
    return last is None or not 0 <= now - last.at < _AGAIN_MS.get(last.outcome, _DAY_MS)
