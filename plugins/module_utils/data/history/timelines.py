# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the timelines in the ring, and their steps on this host until they are stored as points."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cached_property

from ...cluster.standby_copies import copies_of, keep_newest
from ...errors import FilesError
from ...lib.clock import Clock
from ...lib.files.record import RecordFiles
from ...lib.notes import Notes
from ...lib.workers import Lock
from ...model import FleetRow
from ...store.interface import Store
from ...store.retry import tried
from ...store.values import value_at, value_in
from . import timeline
from .points import BEFORE_DEPLOYMENT, CONTINUED, FRESH, HEALTHY, VERSION, Point
from .timeline import SETTLED_MS, Timeline

_KEY, _RECORD = 'timeline of ', 'timelines'
# Of one application, while none can be stored.
_MOST_STEPS = 20


@dataclass(frozen=True)
class Step:
    """A point without data that waits for the repository. ``idle``: its stopped containers."""

    point: Point
    idle: tuple[str, ...] = ()

    @cached_property
    def plain(self) -> list[object]:
        """As the record has it."""
        return [self.point.to_dict(), self.idle]


class Timelines:
    """Any thread may call. Methods that name an application raise as the store does."""

    def __init__(self, *, clock: Clock, host: str, lock: Lock,
                 new_id: Callable[[], str], records: RecordFiles, store: Store) -> None:
        self._clock = clock
        self._host = host
        self._lock = lock
        self._new_id = new_id
        self._files = records
        self._store = store
        record = records.read_record(_RECORD)
        # Those of this host's applications, as last read. They outlive the loss of the ring.
        self.known: dict[str, Timeline] = {
            name: Timeline.from_dict(each) for name, each in record.get('known', {}).items()}
        # The same as the record has them. Each change writes all, but converts only one.
        self._plain = {name: each.to_dict() for name, each in self.known.items()}
        self._steps = [Step(Point.from_dict(point), tuple(idle))
                       for point, idle in record.get('steps', ())]
        # {application: the id of its step that a command waits for}
        self._hurried = Notes()
        self._is_saved = True

    def read(self, name: str) -> Timeline:
        """The Timeline in the ring. Without one, it has no step."""
        found: Timeline = value_at(self._store, _KEY + name, Timeline)
        return found

    def heads(self) -> dict[str, Point]:
        """The last step of each application that has one."""
        lines = [value_in(row, Timeline) for row in self._store.scan(FleetRow)
                 if row.key.startswith(_KEY)]
        return {each.point.name: each.head for each in lines if each.point.branch}

    def change(self, name: str, change: Callable[[Timeline], Timeline]) -> Timeline:
        """Replace a Timeline by ``change(timeline)``, and return it."""
        def attempt() -> Timeline:
            row = self._store.read(FleetRow, _KEY + name)
            before = value_in(row, Timeline) if row is not None else self.known.get(
                name, Timeline(Point('', name, VERSION)))
            line = self._on_a_branch(change(before))
            if before.is_recovered and not line.is_recovered:
                line = replace(line, was_recovered=True)
            if line != before or row is None and line.point.step:
                self._store.swap(row, FleetRow(_KEY + name, json.dumps(line.to_dict())))
            return line

        with self._lock:
            found: Timeline = tried(attempt)
            known = self.known.get(name, Timeline())
            if found.point.branch and found.point.active_since != known.point.active_since:
                self._outdate_copies(found.point)
            if found != known:
                self._note(found, known)
            return found

    def _on_a_branch(self, line: Timeline) -> Timeline:
        if line.point.branch or not line.point.step:
            return line
        # Copies without a timeline are from before the upgrade.
        origin = CONTINUED if copies_of(self._store, line.point.name).hosts else FRESH
        return timeline.branched(line, line.point.taken_at, self._new_id(), origin)

    def _outdate_copies(self, point: Point) -> None:
        keep_newest(self._store, point.name, BEFORE_DEPLOYMENT,
                    lambda copy: 0 < copy.position.get('step', 0) < point.active_since)

    def restored(self, point: Point, restore: str) -> None:
        """A point was restored. Can be repeated. :param restore: its id."""
        branch = self._new_id()
        self.change(point.name, lambda line: timeline.restored(
            line, self._clock.wall(), branch, point, restore))

    def accepted(self, name: str) -> None:
        """A person has accepted the present data of an application."""
        self.change(name, lambda line: timeline.accepted(
            line, self._clock.wall()) if line.point.step else line)

    def copied(self, name: str, identity: str) -> Timeline:
        """The Timeline for a copy of the data with an identity."""
        return self.change(name, lambda line: timeline.copied(
            line, self._clock.wall(), self._new_id(), identity) if line.point.step else line)

    # -- this host's record -----------------------------------------------------------------------

    def _note(self, line: Timeline, before: Timeline) -> None:
        point = line.head
        is_new = point.id != before.point.id and point.host == self._host and not line.is_restoring
        if is_new and point.release and point.policy != 'off':
            own = [each for each in self._steps if each.point.name == point.name]
            gone = own[:-_MOST_STEPS]
            if own and _replaces(line, before, own[-1].point):
                gone.append(own[-1])
                point = replace(point, taken_at=own[-1].point.taken_at)
            self._steps = [*(each for each in self._steps if each not in gone),
                           Step(point, line.idle)]
        self.known = {**self.known, point.name: line}
        self._plain[point.name] = line.to_dict()
        self._save()

    def save_again(self) -> None:
        """Write the record if that has failed."""
        if not self._is_saved:
            with self._lock:
                self._save()

    def _save(self) -> None:
        self._is_saved = False
        # A full disk must not cost a standby copy. The repository reports it.
        with contextlib.suppress(FilesError):
            self._files.write_record(_RECORD, {
                'known': self._plain, 'steps': [each.plain for each in self._steps]})
            self._is_saved = True

    def forget(self, name: str) -> None:
        """An application has left this host. Its Steps are still stored."""
        with self._lock:
            self.known = {key: each for key, each in self.known.items() if key != name}
            self._plain.pop(name, None)
            self._hurried.drop(name)
            self._save()

    def drop_steps(self, name: str) -> None:
        """An application is destroyed, so its Steps must not become points."""
        for each in self._steps:
            if each.point.name == name:
                self.done(each)

    def erase(self, name: str) -> None:
        """Give a later application of this name a Timeline of its own."""
        self.change(name, lambda _line: Timeline(Point('', name, VERSION)))
        self.forget(name)

    def hurry(self, name: str) -> None:
        """A command needs the last Step of an application now."""
        self._hurried.put(name, self.known.get(name, Timeline()).point.id)

    def waiting(self) -> list[Step]:
        """The Steps to store, oldest first. Not those of a deployment that may be under way."""
        def is_early(point: Point) -> bool:
            is_last = self.known.get(point.name, Timeline()).point.id == point.id
            return is_last and point.health != HEALTHY and self._hurried.get(
                point.name) != point.id and 0 <= self._clock.wall() - point.taken_at < SETTLED_MS

        return [each for each in self._steps if not is_early(each.point)]

    def done(self, step: Step) -> None:
        """A Step is stored."""
        with self._lock:
            self._steps = [each for each in self._steps if each != step]
            self._save()


def _replaces(line: Timeline, before: Timeline, waiting: Point) -> bool:
    """Whether the last step has all that is needed of the one before, which is not stored yet."""
    point = line.point
    if (waiting.id, waiting.why, before.point.deployment) != (
            before.point.id, point.why, point.deployment):
        return False
    is_same_data = waiting.branch in ('', point.branch) and (
        before.point.data_since == point.data_since)
    return is_same_data and point.spec_hash in (waiting.spec_hash, line.deployed)
