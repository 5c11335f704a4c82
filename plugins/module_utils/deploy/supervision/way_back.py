# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a project run one whole version after a deployment has gone wrong. Never changes data."""

from __future__ import annotations

import base64
import contextlib
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import partial

from ...cluster.last_pass import LastPass
from ...cluster.spec_store import Spec, kept, kept_if_any, new_spec
from ...data.history.recorder import VersionRecorder
from ...data.history.version_reader import VersionReader
from ...engine.create_request import labels_of, name_of, shared_with
from ...engine.interface import Engine, Inspected
from ...engine.layer import ns_of
from ...errors import HistoryError, NoSuchImage
from ...lib.clock import Clock
from ...model import WorkloadRow
from ...names import LABEL_MOVE, UP, is_compose_predecessor, is_compose_successor
from ...operations.steps import Ending, Progress, Steps
from ...operations.waiting import Waiting
from ...replicas.rollback import Rollback
from ...runner.reconcile.adoption import DesiredState
from ...runner.reconcile.controller import Reconciler
from ...runner.restore.first_start import FirstStart
from ...runner.restore.journal import Restore
from ...runner.restore.restorer import Restorer
from ...runner.stops import Stops
from ...store.interface import Store
from ...workloads.data import VOLUME, data_in
from ...workloads.file_versions import is_below
from ...workloads.host_files import HostFiles
from ...workloads.start_order import are_conditions_met, jobs_of, levels, waits_for
from ...workloads.workload import restarts_with
from ...workloads.workloads import KEEPS_TAGS, Workloads, stop_timeout_s
from .baseline import Baseline, service_of
from .lookout import Lookout

# Is called with services before their containers stop.
Stopping = Callable[[Collection[str]], Steps[None]]
_ADOPTION_S = 60.0
_DEPENDENCIES_S = 600.0
# For Docker to begin the last request of a Compose that has ended.
_LAST_REQUEST_S = 1.0
# Apart from stops, Compose replaces a container within seconds.
_ABANDONED_MS = 300_000


class WayBack:
    """Methods raise HistoryError if they cannot do their work, and as store and engine do."""

    def __init__(self, *, engine: Engine, host: str, key: bytes, lookout: Lookout,
                 reader: VersionReader, reconciler: Reconciler, recorder: VersionRecorder,
                 restorer: Restorer, rollback: Rollback, first_start: FirstStart, stops: Stops,
                 store: Store, waiting: Waiting, workloads: Workloads, files: HostFiles,
                 clock: Clock, last_pass: LastPass, desired_state: DesiredState) -> None:
        self._desired_state = desired_state
        self._clock = clock
        self._last_pass = last_pass
        self._files = files
        self._engine = engine
        self._host = host
        self._key = key
        self._lookout = lookout
        self._reader = reader
        self._reconciler = reconciler
        self._recorder = recorder
        self._restorer = restorer
        self._rollback = rollback
        self._first_start = first_start
        self._stops = stops
        self._store = store
        self._waiting = waiting
        self._workloads = workloads

    def tidy(self, name: str) -> Steps[None]:
        """Leave one container for each name, if Compose has ended while it replaced one."""
        yield from self._let_docker_finish(name)
        self._tidy(self._lookout.containers(name))

    def tidy_if_abandoned(self, name: str) -> None:
        """The same for plain Compose, whose end nobody reports."""
        containers = self._lookout.containers(name)
        since = max(self._stops.booted_at(), self._clock.wall() - _ABANDONED_MS) * 10 ** 6
        if not any(self._is_leaving(each) or _has_temporary_name(each) and since <= max(
                ns_of(each['Created']), ns_of(each['State']['FinishedAt'])) for each in containers):
            self._tidy(containers)

    def _tidy(self, containers: Sequence[Inspected]) -> None:
        for each in filter(_has_temporary_name, containers):
            final = name_of(each).partition('_')[2]
            if final in map(name_of, containers):
                self._engine.remove(each['Id'])
            else:
                self._engine.rename(each['Id'], final)

    def _is_leaving(self, container: Inspected) -> bool:
        return container['State']['Status'] == 'removing' or self._stops.may_be_stopping(
            container['Id'], _grace_s(container))

    def _let_docker_finish(self, name: str) -> Steps[None]:
        """Docker completes a stop or a removal although its client is gone."""
        # Only an event shows a stop that is under way, and events are read before each pass.
        yield from self._waiting.pause(_LAST_REQUEST_S)
        began = self._clock.monotonic()
        self._last_pass.look_again()
        yield from self._waiting.until(lambda: (self._last_pass.last_run_at or 0.0) >= began, bool,
                                       _ADOPTION_S, 'Docker')
        yield from self._waiting.until(
            partial(self._lookout.containers, name),
            lambda found: not any(map(self._is_leaving, found)),
            _ADOPTION_S + max(map(_grace_s, self._lookout.containers(name)), default=0.0),
            'containers to stop')

    def _adopted(self, name: str) -> Steps[WorkloadRow]:
        """The row, as soon as it names the present containers."""
        def look() -> WorkloadRow | None:
            row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
            if row.move or row.owner not in ('', self._host):
                raise HistoryError('%s has taken it over' % (row.move_to or row.owner))
            here = self._lookout.containers(name)
            return row if row.owner and (not here or here[0]['Id'] == row.instance) else None

        found = yield from self._waiting.until(look, bool, _ADOPTION_S, 'its adoption')
        if found is None:
            raise HistoryError('the fleet has not adopted its containers')
        return found

    def has_data(self, name: str, target: Baseline, containers: Sequence[Inspected]) -> bool:
        """Whether the present or the former version writes data."""
        mounts = self._workloads.mounts(containers)
        data, shared = list(mounts.data), list(mounts.shared)
        if spec := kept_if_any(self._store, self._key, name, target.spec_hash):
            data += data_in(spec.request)
            shared += spec.request['shared']
        return bool(shared) or any(not each.read_only for each in data)

    def differing(self, name: str, target: Baseline, before: Baseline,
                  with_files: bool) -> list[str]:
        """The names of the containers that are not those of a version, or that are missing."""
        containers = self._lookout.containers(name)
        spec = kept_if_any(self._store, self._key, name, target.spec_hash)
        edited = [*self._reader.edited(spec), *self._workloads.files.code.changed(spec.request)
                  ] if spec and with_files else []

        def has_read_edits(container: Inspected) -> bool:
            mounted = [each['Source'] for each in container['Mounts'] if each.get('Source')]
            return not before.is_untouched(container) and any(
                is_below(path, mounted) for path in edited)

        same = [each for each in containers if target.has(each) and not has_read_edits(each)]
        leaving = {each['Id'] for each in containers if each not in same}
        staying = {name_of(each) for each in same if not shared_with(each) & leaving}
        return sorted({*target.images, *map(name_of, containers)} - staying)

    def start(self, name: str, before: Baseline) -> Steps[None]:
        """Start the containers that Compose has created or stopped."""
        yield Progress('starting its containers')
        row = yield from self._adopted(name)
        yield from self._first_start.resume(name, row.instance, before.idle, row.exclusive,
                                            before.running)

    def complete(self, name: str, before: Baseline) -> Steps[bool]:
        """Like ``start``, but only as far as Compose would. Returns whether all have started."""
        yield Progress('starting its containers')
        containers, held = self._lookout.containers(name), set[str]()
        idle = set(before.idle).difference(
            name_of(each) for each in containers
            if service_of(each) in jobs_of(containers) and not before.is_untouched(each))
        for level in levels(containers):
            found = yield from self._waiting.until(
                partial(self._lookout.containers, name), partial(_has_turn, level),
                _DEPENDENCIES_S, 'the conditions of depends_on')
            held = {name_of(each) for each in found if each['State']['Status'] == 'created'
                    if not are_conditions_met(each, found)}
            yield from self.start(name, replace(before, idle=tuple(sorted(idle | held))))
        return held <= idle

    def tags(self, names: Collection[str]) -> dict[str, str]:
        """{name of an image: its id} of those that exist."""
        found = {}
        for name in names:
            with contextlib.suppress(NoSuchImage):
                found[name] = self._engine.image(name)['Id']
        return found

    def restore_tags(self, tags: dict[str, str]) -> None:
        """:param tags: an earlier result of ``tags``."""
        for name, ident in self.tags(tags).items():
            if ident != tags[name]:
                with contextlib.suppress(NoSuchImage):
                    self._engine.tag(tags[name], name)

    def keep_down(self, name: str) -> Steps[None]:
        """Let no host start the containers that Compose has only created."""
        unstarted = [name_of(each) for each in self._lookout.containers(name)
                     if each['State']['Status'] == 'created' and not each['State'].get('Error')
                     if LABEL_MOVE not in labels_of(each)]
        if unstarted:
            row = yield from self._adopted(name)
            for each in unstarted:
                self._desired_state.record_stop(self._workloads.find(row.instance), each, True,
                                                False)

    def _spec(self, name: str, target: Baseline, keeps_tags: bool) -> Spec:
        spec: Spec = kept(self._store, self._key, name, target.spec_hash)
        if keeps_tags:
            spec = new_spec(self._key, {**spec.request, KEEPS_TAGS: True}, spec.images)
        return spec

    def replace_containers(self, ident: str, name: str, target: Baseline,
                           differing: Collection[str], stopping: Stopping, *, with_files: bool,
                           keeps_tags: bool) -> Steps[Ending]:
        """Give the containers with some names a former version. The others keep running."""
        yield Progress('going back to the former version')
        containers = self._lookout.containers(name)
        row = yield from self._adopted(name)
        spec = self._spec(name, target, keeps_tags)
        for data in data_in(spec.request):
            if data.kind == VOLUME and not data.volume and (
                    data.container not in map(name_of, containers)):
                raise HistoryError('the container that had %s is gone' % data)
        present = self._record(row) if containers else ''
        # Compose has had no reason to stop these, so a person did.
        alone = {name_of(each) for each in containers if not restarts_with(labels_of(each))}
        stopped = alone.intersection(row.stopped).difference(differing, row.failed)
        entry = Restore(
            ident, name, is_partial=True, present_hash=present,
            running=tuple(each for each in target.running if each not in stopped),
            idle=tuple(sorted(stopped.union(target.idle))),
            staying={name_of(each): each['Id'] for each in containers
                     if name_of(each) not in differing})

        def announce() -> Steps[None]:
            yield from stopping(sorted({service_of(each) for each in containers
                                        if name_of(each) in differing}))
            yield Progress('going back to the former version')
            if [each['Id'] for each in self._lookout.containers(name)] != [
                    each['Id'] for each in containers]:
                raise HistoryError('it was deployed again meanwhile')

        return (yield from self._restorer.take_back(entry, spec, with_files, announce()))

    def _record(self, row: WorkloadRow) -> str:
        found = self._reconciler.inspected(self._workloads.find(row.instance), row)
        self._recorder.record(row.name)
        return str(found.spec_hash)

    def record(self, name: str) -> Steps[str]:
        """Record the present version, before the next deployment can pass for it. Returns what
        Waiting.recording does.
        """
        def attempt() -> None:
            row = self._store.read(WorkloadRow, name)
            if row is not None and row.owner == self._host:
                self._record(row)

        return self._waiting.recording(attempt)

    def differing_files(self, name: str, target: Baseline) -> dict[str, list[str]]:
        """{file that a version has otherwise: its digests now, and in that version}."""
        return {path: [now, digest] for path, digest in self._packed(name, target.spec_hash).items()
                if (now := self._files.digest(path)) != digest}

    def resume(self, ident: str, name: str) -> Steps[Ending | None]:
        """Go on with ``replace_containers`` after a restart. None if nothing is under way."""
        return self._restorer.resume_taking_back(ident, name)

    def replace_replicas(self, ident: str, name: str, target: Baseline, bad: str,
                         keeps_tags: bool) -> Steps[Ending]:
        """Give all replicas a former version. :param bad: the version of the set that failed."""
        yield Progress('going back to the former version')
        spec = self._spec(name, target, keeps_tags)
        yield from self._restorer.bring_images(ident, name, spec)
        yield Progress('replacing its replicas one after the other')
        self._recorder.record(name)
        self._recorder.reject(name, bad)
        failed, former = self._packed(name, bad), self._packed(name, target.spec_hash)
        files = {path: [failed[path], digest] for path, digest in former.items()
                 if failed.get(path, digest) != digest}
        return (yield from self._rollback.take_back(name, spec, bad, files))

    def _packed(self, name: str, spec_hash: str) -> dict[str, str]:
        """{path: digest} of the files of a version."""
        spec = kept_if_any(self._store, self._key, name, spec_hash)
        if spec is None or not spec.request['files']:
            return {}
        return self._files.packed_digests(base64.b64decode(spec.request['files']))


def _has_temporary_name(container: Inspected) -> bool:
    name, state = name_of(container), container['State']['Status']
    return bool(is_compose_successor(name, labels_of(container), state) or (
        is_compose_predecessor(name, container['Id'], state)))


def _grace_s(container: Inspected) -> float:
    return max(0.0, float(stop_timeout_s(container))) if container['State']['Status'] in UP else 0.0


def _has_turn(level: Sequence[Inspected], containers: Sequence[Inspected]) -> bool:
    return not any(waits_for(each, containers) for each in level
                   if each['State']['Status'] == 'created')
