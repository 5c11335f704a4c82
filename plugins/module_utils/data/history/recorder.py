# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records in their timelines which versions of applications run on this host, and how well."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Protocol

from ...cluster.events import DEPLOYED, ClusterEvents
from ...cluster.last_pass import LastPass
from ...cluster.signatures import Signature, signature_at
from ...cluster.spec_store import kept, kept_if_any
from ...cluster.standby_copies import keep_newest
from ...cluster.workload_status import OURS
from ...engine.create_request import labels_of, name_of
from ...engine.interface import Engine, Event, Inspected
from ...engine.layer import ns_of
from ...errors import EngineError, NoSuchContainer, SealError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from ...model import WorkloadRow
from ...names import LABEL_MOVE, UP, application_of, is_replica, selects, workload_of
from ...notation import signed
from ...settings import Settings
from ...store.interface import Store
from ...workloads.workload import Workload
from ..version import Version, absent_from, differences
from . import timeline
from .manifest import described
from .points import HEALTHY, LAST_COPY, NEVER_HEALTHY, REMOVAL, VERSION, Point
from .timeline import EDITS_MS, PROBATION_S, Change, Observation, Timeline
from .timelines import Timelines
from .version_reader import VersionReader, changes

# "docker compose down" is often followed by "up".
_REMOVED_S = 600.0
# It removes one service after the other.
_DOWN_S = 90.0
# Between two checks of a version whose health is not about to change.
_CHECK_S = 10.0
# Of one application, while the ring is out of reach.
_MOST_INSPECTIONS = 20


@dataclass(frozen=True)
class _Inspection:
    """``began``: monotonic second. ``at``: wall-clock millisecond."""

    spec_hash: str
    containers: Sequence[Inspected]
    began: float
    at: int


class Judge(Protocol):
    """As deploy.supervision.judge.Judge."""

    def is_unproven(self, name: str, spec_hash: str) -> bool:
        """Whether the deployment of a version is being watched, or has failed."""

    def health(self, row: WorkloadRow, containers: Sequence[Inspected], known: str = '') -> str:
        """Point.health, apart from any watch."""


class VersionRecorder:
    """``run`` needs a thread of its own. Methods raise as store and engine do.

    :param replicated: returns {application: (the hash of its specification, Point.health)} for the
        replicas on this host that have the last deployment. With a name, it reads that set first.
    """

    def __init__(self, *, clock: Clock, engine: Engine, events: ClusterEvents, host: str,
                 key: bytes, last_pass: LastPass, lock: Lock, reader: VersionReader,
                 replicated: Callable[[str], Mapping[str, tuple[str, str]]], settings: Settings,
                 store: Store, timelines: Timelines, judge: Judge) -> None:
        self._judge = judge
        self._clock = clock
        self._engine = engine
        self._events = events
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._lock = lock
        self._reader = reader
        self._replicated = replicated
        self._settings = settings
        self._store = store
        self._timelines = timelines
        # {(application, a number): an _Inspection that is not recorded yet}
        self._queue = Notes()
        # By application: the last _Inspection; (Judge.is_unproven, the monotonic second) when its
        # health was last asked for; why it cannot be recorded.
        self._last, self._asked, self._problems = Notes(), Notes(), Notes()
        # {application: the wall-clock millisecond at which it became healthy}
        self._healthy_at = Notes()
        self._replicas: dict[str, tuple[str, str]] = {}
        # {application without an owner: since which monotonic second}
        self._removed: dict[str, float] = {}
        # The same for one that lacks containers.
        self._shrunk: dict[str, float] = {}

    def problems(self) -> list[Problem]:
        """The applications whose last version is not recorded."""
        return [Problem(kinds.VERSION_NOT_RECORDED,
                        'the version of %s cannot be recorded: %s' % (name, why), application=name)
                for name, why in sorted(self._problems.all().items())]

    def _is_recorded(self, name: str) -> bool:
        return bool(self._settings.history_percent and selects('', name) and not is_replica(name))

    def inspected(self, name: str, spec_hash: str, containers: Sequence[Inspected],
                  began: float) -> None:
        """An inspection has ended. Needs neither the ring nor Docker.

        :param spec_hash: '' if no specification could be stored. :param began: monotonic second.
        """
        if self._is_recorded(name):
            found = _Inspection(spec_hash, containers, began, self._clock.wall())
            self._queue.put((name, id(found)), found)
            for key, _each in self._queued(name)[:-_MOST_INSPECTIONS]:
                self._queue.drop(key)

    def _queued(self, name: str) -> list[tuple[object, _Inspection]]:
        return sorted((item for item in self._queue.all().items() if item[0][0] == name),
                      key=lambda item: item[1].began)

    def event(self, event: Event) -> None:
        """Take note of an engine's event."""
        if event.action in ('start', 'die'):
            self._asked.drop(workload_of(event.name, event.labels))

    def knows(self, workload: Workload) -> bool:
        """Whether the timeline has the containers of a workload, if it needs them."""
        known = self._timelines.known.get(workload.name)
        return known is None or not self._is_recorded(workload.name) or all(
            each.id[:12] in known.containers for each in workload.containers)

    def is_shrinking(self, workload: Workload) -> bool:
        """Whether a workload has just lost containers, as during "docker compose down"."""
        known, now = self._timelines.known.get(workload.name), self._clock.monotonic()
        idents = {each.id[:12] for each in workload.containers}
        if known is None or not idents < set(known.containers):
            self._shrunk.pop(workload.name, None)
            return False
        return now < self._shrunk.setdefault(workload.name, now) + _DOWN_S

    def last_inspected(self, name: str, containers: Sequence[Inspected]) -> str:
        """The hash of the specification of inspected containers; '' if they have started since."""
        last = self._last.get(name)
        return str(last.spec_hash) if last and _runs(last.containers) == _runs(containers) else ''

    def position(self, name: str, identity: str) -> dict[str, Any]:
        """Point.position for a copy that is taken now of the data with an identity."""
        if not self._is_recorded(name):
            return {}
        self.record(name)
        return self._timelines.copied(name, identity).point.position

    def run(self) -> None:
        """Record all that has happened."""
        view, timelines = self._last_pass.view, self._timelines
        if self._last_pass.last_run_at is None:
            return
        timelines.save_again()
        replicas = self._replicated('')
        names = {name for name, each in replicas.items() if self._replicas.get(name) != each}
        names.update(name for name, _number in self._queue.all() if view.statuses.get(name) == OURS)
        for name in sorted({*names, *filter(self._is_due, self._last.all())}):
            self.record(name)
        owners = {(application_of(row.name), row.owner) for row in view.rows.values() if row.owner}
        owned = {name for name, _owner in owners}
        for name, line in timelines.known.items():
            if (name, self._host) in owners:
                self._removed.pop(name, None)
                self._repeat_if_due(line)
                if line.point.step and not line.point.branch:
                    timelines.change(name, lambda same: same)
            elif name in owned:
                self.forget(name)
            else:
                self._note_removal(name)
        here = {each.name for each in view.managed}
        for key, each in self._queue.all().items():
            # The pass that lists its containers may not have ended yet.
            if key[0] not in here and each.began < self._last_pass.last_run_at - PROBATION_S:
                self._queue.drop(key)

    def _repeat_if_due(self, line: Timeline) -> None:
        """An inspection may have found new files too soon after the last ones."""
        name, now = line.point.name, self._clock.wall()
        last = self._last.get(name)
        if last is not None and last.spec_hash not in ('', line.point.spec_hash) and (
                last.at < line.files_at + EDITS_MS <= now) and not self._queued(name):
            self.inspected(name, last.spec_hash, last.containers, last.began)

    def record(self, name: str) -> None:
        """Bring the timeline of an application up to date with its inspections."""
        with self._lock:
            try:
                self._record_inspections(name)
                self._record_health(name)
                if name in self._replicated(''):
                    self._record_replicas(name)
            except (EngineError, SealError) as exc:
                # One application must not keep the others from being recorded, or copied.
                self._problems.put(name, exc.message)
            else:
                self._problems.drop(name)

    def _record_inspections(self, name: str) -> None:
        queued = self._queued(name)
        row = self._store.read(WorkloadRow, name) if queued else None
        if row is None or row.owner != self._host or row.move:
            return
        for key, found in queued:
            last, idents = self._last.get(name), _short(found.containers)
            # Other containers of this name may have been here before the application came.
            is_own = name in self._timelines.known or row.instance[:12] in idents
            if is_own and (last is None or found.began >= last.began):
                self._record_inspection(row, found)
                self._last.put(name, found)
            self._queue.drop(key)

    def _record_inspection(self, row: WorkloadRow, found: _Inspection) -> None:
        health = self._judge.health(row, found.containers)
        seen = Observation(
            Point('', row.name, VERSION, found.at, self._host, spec_hash=found.spec_hash,
                  health=health if found.spec_hash else NEVER_HEALTHY,
                  failed='+'.join(row.failed)), _short(found.containers),
            _short([each for each in found.containers if LABEL_MOVE in labels_of(each)]),
            _starts(found.containers),
            tuple(name_of(each) for each in found.containers
                  if name_of(each) in row.stopped and each['State']['Status'] not in UP))
        created_at = max((ns_of(each['Created']) // 10**6 for each in found.containers), default=0)
        self._change(row.name, partial(self._observed, seen, created_at))

    def _change(self, name: str, change: Callable[[Timeline], Timeline]) -> Timeline:
        """As Timelines.change. Announces a deployment, and again if its author is known later."""
        def noting(line: Timeline) -> Timeline:
            before[:] = line.point.deployment, line.point.author, line.is_restoring
            return change(line)

        before: list[object] = []
        line = self._timelines.change(name, noting)
        point = line.point
        # A restore has an event of its own.
        is_new = bool(before[0]) and before[0] != point.deployment and not before[2]
        if is_new or point.author and before[:2] != [point.deployment, point.author]:
            self._events.send(DEPLOYED, name, detail='%s: %s' % (
                signed(point.author, point.commit) or 'by an unknown author',
                point.changes or point.version))
        return line

    def _observed(self, seen: Observation, created_at: int, line: Timeline) -> Timeline:
        """:param created_at: the wall-clock millisecond of its newest container."""
        name, version = seen.point.name, Version({})
        if seen.point.spec_hash:
            spec = kept(self._store, self._key, name, seen.point.spec_hash)
            version = self._reader.of(spec)
            seen = replace(seen, point=replace(described(seen.point, self._key, spec),
                                               digest=version.digest(self._key)))
            seen = replace(seen, absent=frozenset(line.absent).difference(version.services))
            if seen.point.digest != line.point.digest:
                # The specification is gone after the loss of the ring.
                deployed = self._version(name, line.deployed) or version
                seen = replace(
                    seen, absent=seen.absent | absent_from(deployed, version),
                    differ=frozenset(part.kind for part in differences(deployed, version)))
        change = timeline.change_of(line, seen)
        is_created = bool(timeline.by_a_person(line, seen))
        line = timeline.observed(line, seen, change)
        if change in (Change.DEPLOYMENT, Change.AMENDMENT):
            former = self._version(name, line.former) if version.parts else None
            text = changes(former, version) if former else ''
            line = replace(line, point=replace(line.point, changes=text[:300]))
            if is_created or change is Change.DEPLOYMENT:
                by = signature_at(self._store, name, created_at) if is_created else Signature()
                line = replace(line, point=replace(line.point, author=by.author, commit=by.commit))
        return line

    def _version(self, name: str, spec_hash: str) -> Version | None:
        spec = kept_if_any(self._store, self._key, name, spec_hash)
        return None if spec is None else self._reader.of(spec)

    def _is_due(self, name: str) -> bool:
        line = self._timelines.known.get(name)
        if line is None or not self._is_open(line):
            return False
        was_unproven, at = self._asked.get(name) or (None, 0.0)
        return was_unproven != self._judge.is_unproven(name, line.deployed) or (
            line.point.health != HEALTHY and self._is_young(line)) or (
                self._clock.monotonic() >= at + _CHECK_S)

    def _is_young(self, line: Timeline) -> bool:
        # After a move, the new containers of a version that keeps crashing look healthy at first.
        since = max(line.began_at, self._healthy_at.get(line.point.name, 0))
        return bool(0 <= self._clock.wall() - since < PROBATION_S * 1000)

    def _is_open(self, line: Timeline) -> bool:
        """Whether the health of a version may still change."""
        return bool(line.point.release) and (
            line.point.health != HEALTHY or self._is_young(line) or self._judge.is_unproven(
                line.point.name, line.deployed))

    def _record_health(self, name: str) -> None:
        view, last = self._last_pass.view, self._last.get(name)
        line = self._timelines.known.get(name)
        if last is None or line is None or view.statuses.get(name) != OURS or (
                view.rows[name].move or not self._is_open(line)):
            return
        is_unproven = self._judge.is_unproven(name, line.deployed)
        self._asked.put(name, (is_unproven, self._clock.monotonic()))
        # The next inspection has those that have replaced them.
        with contextlib.suppress(NoSuchContainer):
            containers = [self._engine.inspect(each['Id']) for each in last.containers]
            health = NEVER_HEALTHY if is_unproven else self._judge.health(
                view.rows[name], containers, line.point.health)
            if health != line.point.health:
                self._healthy_at.put(name, self._clock.wall() if health == HEALTHY else 0)
                self._set_health(line, health)

    def reject(self, name: str, spec_hash: str) -> None:
        """A version of replicas has failed its deployment, although their set had it as healthy."""
        with self._lock:
            line = self._timelines.known.get(name)
            if line is not None and line.deployed == spec_hash:
                self._set_health(line, NEVER_HEALTHY)

    def _set_health(self, known: Timeline, health: str) -> None:
        def change(line: Timeline) -> Timeline:
            if line.deployed != known.deployed or line.point.health == health or line.is_restoring:
                return line
            return timeline.stepped(line, self._clock.wall(), health=health, host=self._host)

        self._timelines.change(known.point.name, change)

    def _record_replicas(self, name: str) -> None:
        """Their set has the version, because each host gets it at another time."""
        found = self._replicated(name).get(name)
        if found is None or self._replicas.get(name) == found:
            return
        spec_hash, health = found
        idents = (spec_hash[:12],)
        point = Point('', name, VERSION, self._clock.wall(), self._host, spec_hash=spec_hash,
                      health=health)

        def change(line: Timeline) -> Timeline:
            seen = Observation(point, idents, idents if line.is_restoring else ())
            return line if line.containers == idents else self._observed(seen, point.taken_at, line)

        line = self._change(name, change)
        if line.point.health not in (HEALTHY, health):
            self._set_health(line, health)
        self._replicas[name] = found

    def _note_removal(self, name: str) -> None:
        now = self._clock.monotonic()
        if name not in self._removed:
            if not (self._store.read(WorkloadRow, name) or WorkloadRow(name)).owner:
                keep_newest(self._store, name, LAST_COPY)
                self._removed[name] = now
        elif now >= self._removed[name] + _REMOVED_S:
            self._timelines.change(name, lambda line: line if line.point.why == REMOVAL else (
                timeline.stepped(replace(line, is_restoring=False), self._clock.wall(),
                                 why=REMOVAL, host=self._host)))
            self.forget(name)

    def forget(self, name: str) -> None:
        """Drop what this host knows of the versions of an application."""
        with self._lock:
            self._timelines.forget(name)
            for notes in (self._last, self._asked, self._healthy_at, self._problems):
                notes.drop(name)
            self._replicas.pop(name, None)
            self._removed.pop(name, None)


def _short(containers: Sequence[Inspected]) -> tuple[str, ...]:
    return tuple(sorted(each['Id'][:12] for each in containers))


def _starts(containers: Sequence[Inspected]) -> tuple[str, ...]:
    return tuple(sorted(each['State']['StartedAt'] for each in containers))


def _runs(containers: Sequence[Inspected]) -> tuple[str, ...]:
    return (*_short(containers), *_starts(containers))
