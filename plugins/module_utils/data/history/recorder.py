# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records in their timelines which versions of applications run on this host, and how well."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.spec_store import kept, kept_if_any
from ...cluster.standby_copies import keep_newest
from ...cluster.workload_status import OURS
from ...engine.create_request import labels_of, name_of
from ...engine.interface import Engine, Event, Inspected
from ...errors import EngineError, NoSuchContainer, SealError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from ...model import WorkloadRow
from ...names import LABEL_MOVE, UP, application_of, is_replica, selects
from ...settings import Settings
from ...store.interface import Store
from ...workloads.workload import Workload
from ..version import Version, absent_from, differences
from . import timeline
from .manifest import described
from .points import HEALTHY, LAST_COPY, NEVER_HEALTHY, REMOVAL, VERSION, Point
from .probation import LENGTH_S, Probation, starts_of
from .timeline import EDITS_MS, Change, Observation, Timeline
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


class VersionRecorder:
    """``run`` needs a thread of its own. Methods raise as store and engine do.

    :param replicated: returns {application: (the hash of its specification, Point.health)} for the
        replicas on this host that have the last deployment. With a name, it reads that set first.
    :param is_unproven: as deploy.supervision.standings.Standings.is_unproven.
    """

    def __init__(self, *, clock: Clock, engine: Engine, host: str, key: bytes, last_pass: LastPass,
                 lock: Lock, reader: VersionReader,
                 replicated: Callable[[str], Mapping[str, tuple[str, str]]], settings: Settings,
                 store: Store, timelines: Timelines,
                 is_unproven: Callable[[str, str], bool]) -> None:
        self._is_unproven = is_unproven
        self._clock = clock
        self._engine = engine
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
        # By application: the last _Inspection; its Probation; why it cannot be recorded.
        self._last, self._probations, self._problems = Notes(), Notes(), Notes()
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
        for each in self._probations.all().values():
            each.event(event)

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
        for name in sorted({*names, *self._probations.all()}):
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
                self._forget(name)
            else:
                self._note_removal(name)
        here = {each.name for each in view.managed}
        for key, each in self._queue.all().items():
            # The pass that lists its containers may not have ended yet.
            if key[0] not in here and each.began < self._last_pass.last_run_at - LENGTH_S:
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
        now, idents = self._clock.monotonic(), _short(found.containers)
        probation = Probation(now, idents)
        health = probation.judge(found.containers, row.stopped, '', now, self._settings.settle_s)
        seen = Observation(
            Point('', row.name, VERSION, found.at, self._host, spec_hash=found.spec_hash,
                  health=health if found.spec_hash else NEVER_HEALTHY,
                  failed='+'.join(row.failed)), idents,
            _short([each for each in found.containers if LABEL_MOVE in labels_of(each)]),
            starts_of(found.containers),
            tuple(name_of(each) for each in found.containers
                  if name_of(each) in row.stopped and each['State']['Status'] not in UP))
        before = self._timelines.known.get(row.name)
        point = self._timelines.change(row.name, partial(self._observed, seen)).point
        is_new = before is None or (before.point.active_since, before.point.digest) != (
            point.active_since, point.digest)
        known = self._probations.get(row.name)
        if not point.release:
            self._probations.drop(row.name)
        elif is_new and before is not None or point.health != HEALTHY and (
                known is None or known.containers != idents):
            self._probations.put(row.name, probation)

    def _observed(self, seen: Observation, line: Timeline) -> Timeline:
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
        line = timeline.observed(line, seen, change)
        if change in (Change.DEPLOYMENT, Change.AMENDMENT):
            former = self._version(name, line.former) if version.parts else None
            text = changes(former, version) if former else ''
            line = replace(line, point=replace(line.point, changes=text[:300]))
        return line

    def _version(self, name: str, spec_hash: str) -> Version | None:
        spec = kept_if_any(self._store, self._key, name, spec_hash)
        return None if spec is None else self._reader.of(spec)

    def _record_health(self, name: str) -> None:
        probation, now = self._probations.get(name), self._clock.monotonic()
        view, line = self._last_pass.view, self._timelines.known.get(name)
        if probation is None or line is None or view.statuses.get(name) != OURS:
            return
        is_over, known = now >= probation.began + LENGTH_S, line.point.health
        probation.set_unproven(self._is_unproven(name, line.deployed))
        if view.rows[name].move or not probation.is_due(now, (
                _CHECK_S if is_over or known == HEALTHY else 0.0)):
            return
        # The next inspection has those that have replaced them.
        with contextlib.suppress(NoSuchContainer):
            containers = [self._engine.inspect(each['Id'])
                          for each in self._last.get(name).containers]
            health = probation.judge(containers, view.rows[name].stopped, known, now,
                                     self._settings.settle_s)
            if health != known:
                self._set_health(line, health)
            if is_over and health == HEALTHY:
                self._probations.drop(name)

    def judge_again(self, name: str) -> None:
        """Begin another probation of the present version, which lasts until it is healthy."""
        with self._lock:
            if last := self._last.get(name):
                self._probations.put(
                    name, Probation(self._clock.monotonic(), _short(last.containers)))
                self._record_health(name)

    def reject(self, name: str, good: str, bad: str = '') -> None:
        """The present version has failed its deployment, although it may have looked healthy.

        :param good, bad: the hashes of a specification that is not meant, and of the one that is.
        """
        with self._lock:
            line = self._timelines.known.get(name)
            if line is not None and line.deployed != good and bad in ('', line.deployed):
                self._probations.drop(name)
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
            return line if line.containers == idents else self._observed(seen, line)

        line = self._timelines.change(name, change)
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
            self._forget(name)

    def _forget(self, name: str) -> None:
        with self._lock:
            self._timelines.forget(name)
            for notes in (self._last, self._probations, self._problems):
                notes.drop(name)
            self._replicas.pop(name, None)
            self._removed.pop(name, None)


def _short(containers: Sequence[Inspected]) -> tuple[str, ...]:
    return tuple(sorted(each['Id'][:12] for each in containers))


def _runs(containers: Sequence[Inspected]) -> tuple[str, ...]:
    return (*_short(containers), *starts_of(containers))
