# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the containers of an application on this host by those of a restore point.

The former containers and their data are only renamed. So until the new containers are healthy,
everything can be undone. Each stage can be repeated after a crash. The reconciler leaves the
application alone meanwhile, and a lock keeps it from moving.
"""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from logging import Logger
from urllib.parse import unquote

from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import Lock, lock_of, shared, unshared
from ...cluster.record import closed, revised
from ...cluster.scheduler.placement_labels import priority
from ...cluster.spec_store import Spec, keep, kept, kept_if_any
from ...data.history.manifest import Manifest
from ...data.ledger import Ledger
from ...data.standby.folders import name_of as name_in_copy
from ...engine import images
from ...engine.create_request import name_of
from ...engine.failover_label import has_lease
from ...engine.interface import Engine
from ...errors import (
    EngineError,
    EngineUnavailable,
    FilesError,
    HistoryError,
    NoSuchContainer,
    RingfleetError,
    StoreError,
)
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.timestamps import time_of
from ...model import RUNNING, Placement, WorkloadRow
from ...names import LABEL_MOVE, UP, leftover_name
from ...operations.runner import OperationRunner
from ...operations.steps import Ending, Progress, Steps, Wait
from ...rpc.operation_record import FAILED
from ...store.interface import Store
from ...store.retry import tried
from ...workloads.data import LAYER, Data, data_in, layer_of, written_in
from ...workloads.host_files import FILE, FOLDER, HostFiles
from ...workloads.host_names import present_host_names
from ...workloads.workloads import NO_RESTART, Workloads, stop_timeout_s
from ..starter import Starter
from ..stops import Stops
from .first_start import FirstStart
from .former_files import FilePlan
from .journal import FINISHING, PLACING, PREPARING, STARTING, STOPPING, UNDOING, Journal, Restore
from .lost_owner import is_lost
from .places import Places

_STUCK_S = 20.0
_BY, _LOCK_S = 'ringfleet restore', 1800
# Without the ring or Docker for so long, the former application is brought back.
_PATIENCE_S = 60.0
# What a restore changes in a row.
_DEPLOYED = ('owner', 'instance', 'spec_hash', 'image', 'desired_state', 'stopped', 'failed',
             'finished', 'exclusive', 'priority', 'moved_for', 'previous', 'data_since')


class Switch:
    """:param accepted: is called with each Restore that has succeeded.
    :param folder_of: returns the folder with the point of a restore, by its id.
    """

    def __init__(self, *, accepted: Callable[[Restore], None], clock: Clock, engine: Engine,
                 is_starting: Callable[[str], bool],
                 first_start: FirstStart, folder_of: Callable[[str], str], host: str,
                 journal: Journal, key: bytes, last_pass: LastPass, ledger: Ledger, log: Logger,
                 places: Places, records: HostFiles, starter: Starter, stops: Stops, store: Store,
                 workloads: Workloads, operations: OperationRunner) -> None:
        self._operations = operations
        # {application: why its restore does not end}
        self._stuck = Notes()
        self._accepted = accepted
        self._clock = clock
        self._is_starting = is_starting
        self._engine = engine
        self._first_start = first_start
        self._folder_of = folder_of
        self._host = host
        self._journal = journal
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._places = places
        self._files = records
        self._starter = starter
        self._stops = stops
        self._store = store
        self._workloads = workloads

    def begin(self, entry: Restore, manifest: Manifest, files: FilePlan) -> Steps[Ending]:
        """Run a new restore."""
        spec, before = manifest.spec, self._row(entry.name)
        last = kept_if_any(self._store, self._key, entry.name,
                           entry.present_hash if entry.is_partial else before.spec_hash)
        present = last if before.owner == self._host else None
        reasons = self._workloads.conflicts(dict(spec.request, data=[], files=''))
        if reasons:
            raise HistoryError('Application %s cannot be restored: %s' % (entry.name,
                                                                          '; '.join(reasons)))
        # Both may have the same digest, and the restore may yet be undone.
        keep(self._store, self._key, entry.name,
             replace(spec, host_names=(present or spec).host_names))
        entry = self._journal.put(replace(entry, spec_hash=spec.digest, idle=manifest.idle,
                                          host_names=spec.host_names if entry.with_data else {}))
        try:
            self._workloads.data.placeholders.remove(entry.name)
            self._workloads.files.create_parents(spec.request)
            entry = self._places.prepare(
                replace(entry, former=self._places.remains(last) if last else {}), spec,
                self._folder_of(entry.id), present, files)
            tried(lambda: self._lock(entry, before, last or spec))
        except RingfleetError as exc:
            self._journal.put(replace(self._journal.of(entry.name), failure=str(exc)))
        return (yield from self.resume(entry.name))

    def resume(self, name: str) -> Steps[Ending]:
        """Bring a restore in the journal to its end."""
        failing_since = None
        while (entry := self._journal.of(name)).stage not in (PREPARING, FINISHING, UNDOING):
            try:
                yield from self._advance(entry)
                failing_since = None
            except RingfleetError as exc:
                failing_since = failing_since or self._clock.monotonic()
                if isinstance(exc, (StoreError, EngineUnavailable)) and (
                        self._clock.monotonic() < failing_since + _PATIENCE_S):
                    yield Wait('the ring and Docker')
                    continue
                entry = self._journal.of(name)
                # After the loss of all hosts, it may only wait for another application.
                # A lost host cannot take it back.
                owner = entry.before['owner']
                stays = entry.stage == STARTING and owner != self._host and (
                    owner or isinstance(exc, HistoryError)) and (
                        self._row(name).instance == entry.instance)
                self._journal.put(replace(self._journal.settle(entry), failure=str(exc),
                                          stage=FINISHING if stays else UNDOING))
        yield Progress('cleaning up' if entry.stage == FINISHING else 'undoing the restore')
        try:
            while True:
                try:
                    return self._end(self._journal.of(name))
                except HistoryError:
                    raise
                except RingfleetError as exc:
                    self._stuck.put(name, str(exc))
                    yield Wait('another try (%s)' % exc)
        finally:
            self._stuck.drop(name)

    def problems(self) -> Iterator[Problem]:
        """The restores that are replacing containers, or can be neither completed nor undone."""
        stuck = self._stuck.all()
        for name, why in stuck.items():
            text = 'the restore of %s cannot end, so it gets no copies: %s' % (name, why)
            yield Problem(kinds.RESTORE_STUCK, text, application=name, grace_s=_STUCK_S)
        for name in self._journal.switching().difference(stuck):
            yield Problem(kinds.RESTORE_UNDER_WAY, 'application %s is being restored' % name,
                          application=name)

    def _end(self, entry: Restore) -> Ending:
        readers = []
        if entry.stage == FINISHING:
            self._finish(entry)
            readers = self._places.readers(entry)
        elif entry.stage == UNDOING:
            self._undo(entry)
        for path in entry.near:
            self._files.delete(path)
        row = self._row(entry.name)
        if (free := unshared(row, _BY)) != row:
            self._store.swap(row, free)
        ending = _ending(entry, self._host, row.owner, readers)
        if entry.is_partial:
            ending = replace(ending, result={'kept': list(entry.kept), 'untouched': entry.untouched,
                                             'failure': entry.failure or ending.message})
        # Without the entry, a new watcher could not tell this restore from one that never began.
        # The runner writes it later if the disk is full.
        with contextlib.suppress(FilesError):
            self._operations.remember(entry.id, ending=ending.to_dict())
        self._journal.drop(entry)
        self._last_pass.look_again()
        return ending

    # -- forward ----------------------------------------------------------------------------------

    def _row(self, name: str) -> WorkloadRow:
        return self._store.read(WorkloadRow, name) or WorkloadRow(name)

    def _lock(self, entry: Restore, before: WorkloadRow, present: Spec) -> None:
        row, now = self._row(entry.name), self._clock.wall()
        here = [each for each in self._workloads.list() if each.name == entry.name]
        if (row.owner, row.epoch, row.instance) != (before.owner, before.epoch, before.instance):
            raise HistoryError('it has moved or was deployed meanwhile', 'Try again.')
        self._check_owner(row)
        if others := [container.name for each in here for container in each.containers
                      if each.id != row.instance or row.owner != self._host]:
            raise HistoryError('%s has containers of that name which the fleet does not own: %s'
                               % (self._host, ', '.join(others)),
                               'Remove them, or wait until they are adopted.')
        # The claim of this operation has decided between it and a deployment.
        if row.owner == self._host:
            if (lock := lock_of(row, now, but=row.deployer)) and not entry.is_partial:
                raise HistoryError('it is %s' % lock, 'Try again.')
            self._store.swap(row, shared(row, Lock(_BY, 'a restore', now + _LOCK_S * 1000), now))
        old = self._workloads.inspect(row.instance) if here else []
        if any(each['HostConfig'].get('AutoRemove') for each in old):
            raise HistoryError('it was started with --rm, so Docker would delete it at its stop',
                               'Deploy it without that option, or use --into.')
        self._journal.put(replace(
            entry, stage=STOPPING, before=row.to_dict(), stopped_at=now,
            old={each['Id']: name_of(each) for each in old if name_of(each) not in entry.staying},
            # After "docker compose down", only the specification has the names.
            old_host_names={**present.host_names, **present_host_names(present.request, old)},
            down=tuple(name_of(each) for each in old if each['State']['Status'] not in UP),
            policies={name_of(each): each['HostConfig'].get('RestartPolicy') or NO_RESTART
                      for each in old}))

    def _check_owner(self, row: WorkloadRow) -> None:
        if row.owner not in ('', self._host) and not is_lost(self._store, self._key, row):
            raise HistoryError('it may still run on %s' % row.owner, 'Try again.')

    def _advance(self, entry: Restore) -> Steps[None]:
        """Take the next stage."""
        spec = kept(self._store, self._key, entry.name, entry.spec_hash)
        row, before = self._row(entry.name), WorkloadRow.from_dict(dict(entry.before))
        is_named = row.owner == self._host and row.instance == entry.instance
        if row.move or not is_named and (row.owner, row.epoch, row.instance) != (
                before.owner, before.epoch, before.instance):
            raise HistoryError('another host has taken it over')
        if entry.stage == STOPPING and self._is_starting(entry.name):
            # Otherwise a crashed container could run again beside its successor.
            yield Wait('a start that is under way')
        elif entry.stage == STOPPING:
            yield Progress('replacing its containers')
            self._create(entry, spec)
        elif entry.stage == PLACING:
            entry = self._journal.rename_all(entry)
            if entry.parts:
                self._ledger.detach(entry.name)
            if not is_named or entry.staying:
                self._name(row, entry, spec)
            self._journal.put(replace(entry, stage=STARTING, has_run=True))
        else:
            if entry.is_partial:
                yield from self._first_start.resume(entry.name, entry.instance, entry.idle,
                                                    has_lease(spec.labels, row), entry.running)
            # The trouble of a service that was not deployed must not bring the bad version back.
            idle = (*entry.idle, *entry.staying)
            if not entry.is_partial or set(entry.running).difference(idle):
                yield from self._first_start.run(entry.name, entry.instance, spec, idle,
                                                 has_lease(spec.labels, row))
            self._journal.put(replace(entry, stage=FINISHING))

    def _create(self, entry: Restore, spec: Spec) -> None:
        old, first = list(map(self._engine.inspect, entry.old)), entry.before['instance']
        if first not in entry.old:
            first = min(entry.old, default='')
        for each in old:
            # Docker would start them at a boot, with data that is not theirs.
            self._engine.set_restart(each['Id'], NO_RESTART)
        if any(each['State']['Status'] in UP for each in old):
            self._stops.announce(list(entry.old))
            self._workloads.stop_containers(old)
        for each in old:
            if name_of(each) == entry.old[each['Id']]:
                self._engine.rename(each['Id'], leftover_name(name_of(each), first))
        entry = self._journal.rename_all(entry)
        instance = self._workloads.create(dict(spec.request, files=''), entry.id,
                                          spec.images_without(entry.staying),
                                          {**entry.old_host_names, **entry.host_names},
                                          entry.staying)
        new = self._workloads.inspect(instance)
        former = [dict(each, Name='/' + entry.old[each['Id']]) for each in old]
        if entry.parts:
            self._places.carry_layers(former, new)
        elif entry.with_data:
            self._places.fill_layers(spec, self._folder_of(entry.id), new)
        former += [each for each in new if name_of(each) in entry.staying]
        entry = self._places.plan_data(entry, spec, new, former)
        self._journal.put(replace(entry, stage=PLACING, instance=instance))

    def _name(self, row: WorkloadRow, entry: Restore, spec: Spec) -> None:
        """Let the row name the new containers. Only then may exclusive ones start."""
        self._check_owner(row)
        # The row of a removed application does not know why a container of the point was down.
        failed = (*row.failed, *(() if row.owner else entry.restored.get('failed', '').split('+')))
        # Before the containers start: from then on, no failover may bring back what is rejected.
        after = revised(closed(self._store, self._key, row, spec.digest),
                        entry.with_data or row.owner != self._host)
        after = replace(
            after, owner=self._host, epoch=row.epoch + (row.owner != self._host),
            instance=entry.instance,
            previous=row.previous if row.owner in ('', self._host) else row.owner,
            finished=tuple(each for each in row.finished if each in entry.idle),
            image=self._workloads.find(entry.instance).image, moved_for='',
            desired_state=RUNNING, stopped=entry.idle, exclusive=has_lease(spec.labels, row),
            failed=tuple(each for each in failed if each in entry.idle),
            priority=priority(spec.labels))
        self._store.put_placement(Placement(self._host, entry.name, entry.instance, after.epoch))
        self._store.swap(self._store.read(WorkloadRow, entry.name) and row, after)

    # -- the end ----------------------------------------------------------------------------------

    def _finish(self, entry: Restore) -> None:
        spec = kept(self._store, self._key, entry.name, entry.spec_hash)
        local = self._workloads.data
        self._register(entry, entry.aside, entry.volumes)
        if data_in(spec.request):
            entry = self._keep_layers(entry)
        self._remove(entry.old)
        for path in entry.vacated:
            # Compose may name an anonymous volume in a request, and Docker needs its folder then.
            self._files.create_empty(path, FOLDER)
        local.written.record(written_in(spec.request))
        if self._row(entry.name).instance != entry.instance:
            # This host has failed meanwhile, and another one runs the former data.
            return
        # A person may have removed it.
        with contextlib.suppress(NoSuchContainer):
            local.storage.record(entry.name, [entry.instance], spec.request['host_paths'])
            if not has_lease(spec.labels, self._row(entry.name)):
                self._starter.hand_to_docker(entry.name, entry.instance,
                                             self._workloads.restart_policies(spec.request))
                if entry.failure:
                    self._start_waiting(entry)
            if entry.with_data:
                self._ledger.accept(entry.name, entry.instance,
                                    self._workloads.inspect(entry.instance))
            self._accepted(entry)

    def _start_waiting(self, entry: Restore) -> None:
        """Docker never starts the containers that have waited in vain for an unhealthy one."""
        ran = [name_of(each) for each in self._workloads.inspect(entry.instance)
               if each['State']['Status'] != 'created']
        try:
            self._starter.start_at_once(entry.name, entry.instance, (*entry.idle, *ran))
        except EngineError as exc:
            self._log.warning('application %s: %s', entry.name, exc)

    def _keep_layers(self, entry: Restore) -> Restore:
        """The former containers may have files that are in no volume. They join Restore.former."""
        layers = {}
        for ident, name in entry.old.items():
            with contextlib.suppress(NoSuchContainer):
                layers[name] = layer_of(self._engine.inspect(ident))
        try:
            self._workloads.data.aside.keep_layers(
                entry.name, entry.id, {name: path for name, path in layers.items() if path})
        except FilesError as exc:
            self._log.warning('application %s: only its last standby copy has the files inside its '
                              'former containers: %s', entry.name, exc)
        found = self._workloads.data.aside.listed().get(entry.id, {}).get('layers', {})
        parts = {name_in_copy(Data(LAYER, '', name)): path for name, path in found.items()}
        return replace(entry, former={**entry.former, **parts}) if entry.former else entry

    def _undo(self, entry: Restore) -> None:
        new = [each.id for each in self._engine.matching(LABEL_MOVE, entry.id)]
        self._stops.announce(new)
        for ident in new:
            self._engine.stop(ident, stop_timeout_s(self._engine.inspect(ident)))
        entry = self._journal.undo_renames(entry)
        self._remove(new)
        if entry.has_run and entry.with_data:
            self._keep_restored(entry)
        before = WorkloadRow.from_dict(dict(entry.before))
        for ident, name in entry.old.items():
            with contextlib.suppress(NoSuchContainer):
                if name_of(self._engine.inspect(ident)) != name:
                    self._engine.rename(ident, name)
                self._engine.set_restart(ident, entry.policies[name])
        try:
            is_ours = self._unname(entry, before)
        except StoreError:
            self._start_former(entry, before)
            raise
        if is_ours:
            self._start_former(entry, before)

    def _keep_restored(self, entry: Restore) -> None:
        """Clients may have written to the restored data while it was unhealthy."""
        places = {path: place for path, place in entry.renames if path in entry.sources.values()}
        kept_at = {place: path.replace('new' + entry.id[:12], entry.id[:12])
                   if path in entry.near else self._workloads.data.aside.new_path(
                       place, {'Name': posixpath.basename(path)}, entry.id)
                   for path, place in places.items()}
        for path, place in places.items():
            if self._files.kind(path):
                self._files.rename(path, kept_at[place])
        self._register(entry, kept_at, entry.volumes)

    def _register(self, entry: Restore, paths: Mapping[str, str],
                  volumes: Mapping[str, Mapping[str, object]]) -> None:
        """Let "ringfleet data" show what was put aside."""
        files = self._files
        found = {path: new for path, new in paths.items()
                 if files.children(new) or files.kind(new) == FILE and files.size(new)}
        for path in paths.keys() - found.keys():
            if paths[path] not in entry.former.values():
                files.delete(paths[path])
        self._workloads.data.aside.add(entry.name, entry.id, found,
                                       {path: volumes[path] for path in found if path in volumes})

    def _remove(self, idents: Iterable[str]) -> None:
        for ident in idents:
            with contextlib.suppress(NoSuchContainer):
                self._engine.remove(ident)

    def _unname(self, entry: Restore, before: WorkloadRow) -> bool:
        """Let the row name the former containers again. Returns whether they may run."""
        row = self._row(entry.name)
        if before.owner == self._host:
            self._store.put_placement(Placement(self._host, entry.name, before.instance,
                                                before.epoch))
        if entry.instance and (row.owner, row.instance, row.move) == (self._host, entry.instance,
                                                                      ''):
            undone = replace(row, **{key: getattr(before, key) for key in _DEPLOYED})
            # Without its own data, the restored version may have migrated the present one.
            is_touched = entry.has_run and not entry.with_data and (
                row.data_since > before.data_since)
            row = self._store.swap(row, revised(undone, is_touched))
        if before.owner != self._host:
            self._store.drop_placement(self._host, entry.name)
        elif before.spec_hash:
            # The former image has got the name of the present one.
            for name, image in kept(self._store, self._key, entry.name,
                                    before.spec_hash).images.items():
                try:
                    images.for_creation(self._engine, name, image, entry.name)
                except EngineError as exc:
                    # The former containers must start all the same.
                    self._log.warning('application %s: its image has not got the name %s back: %s',
                                      entry.name, name, exc)
        return (row.owner, row.instance, row.move) == (self._host, before.instance, '')

    def _start_former(self, entry: Restore, before: WorkloadRow) -> None:
        """runner/controller.py starts exclusive ones, and those whose start fails here."""
        if entry.old and not before.exclusive:
            try:
                self._starter.start_at_once(entry.name, before.instance, entry.down)
            except EngineUnavailable:
                raise
            except EngineError as exc:
                self._journal.put(replace(entry, failure='%s; and %s' % (entry.failure, exc)))


def _ending(entry: Restore, host: str, owner: str, readers: Iterable[str]) -> Ending:
    failure = entry.failure.rstrip('.') or 'the watcher was restarted'
    if entry.stage != FINISHING:
        state = '. It has its former version and data.' if entry.old else ''
        return Ending('Application %s was not restored: %s%s' % (entry.name, failure, state),
                      FAILED)
    if owner not in ('', host):
        return Ending('Application %s was restored on %s, but %s has taken it over, and may have '
                      'its former data.' % (entry.name, host, owner), FAILED)
    if entry.failure:
        return Ending('Application %s is back on %s, but %s. It may need another application.' % (
            entry.name, host, failure), FAILED)
    lines = ['%s runs on %s as in point %s.' % (entry.name, host, entry.point)]
    if entry.parts:
        lines = ['%s runs on %s with this data of point %s: %s.' % (
            entry.name, host, entry.point, ', '.join(map(unquote, entry.parts))),
            'What it has replaced is put aside there ("ringfleet data").']
    if entry.until:
        lines[0] += ' Its database is as it was at %s.' % time_of(entry.until)
    if entry.with_data and entry.former:
        lines.append('Its former data is put aside there ("ringfleet data"), and becomes a point.')
    if ended := [each for each in entry.idle if each in entry.before.get('finished', ())]:
        lines.append('Not started, because it had ended by itself: %s. "docker start" runs it.'
                     % ', '.join(ended))
    if entry.kept:
        lines.append('The replaced files are kept as %s.' % ', '.join(entry.kept))
    if entry.untouched:
        lines.append('Not taken back: %s. "ringfleet restore %s --to %s --into FOLDER" writes what '
                     'the point has.' % (', '.join(entry.untouched), entry.name, entry.point))
    lines += ['Container %s may still read the former data. Restart it.' % each for each in readers]
    return Ending('\n'.join(lines))
