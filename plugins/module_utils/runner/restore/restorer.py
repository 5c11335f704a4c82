# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What "ringfleet restore" and "ringfleet rollback" do on the host that carries them out."""

from __future__ import annotations

import contextlib
import posixpath
import re
from collections.abc import Callable, Collection
from dataclasses import replace
from typing import Protocol

from ...cluster.spec_store import Spec, kept, kept_if_any, new_spec
from ...cluster.standby_copies import keep_newest
from ...data.history import manifest
from ...data.history.branches import with_compose_files
from ...data.history.catalogue import Catalogue, History
from ...data.history.fetch import Fetcher
from ...data.history.manifest import Manifest
from ...data.history.points import BEFORE_RESTORE, PART_OF, VERSION, Point, streams_of
from ...data.history.timelines import Timelines
from ...data.history.version_reader import VersionReader
from ...data.standby.folders import name_of
from ...data.wal.replay.replayer import Duplicate, Replayer
from ...data.wal.replay.timeline import next_timeline, note_timeline
from ...engine import images
from ...engine.interface import Engine
from ...errors import HistoryError, OperationRefused, RingfleetError
from ...lib.texts import listed
from ...lib.timestamps import time_of
from ...model import WorkloadRow
from ...names import LABEL_CONFIG_HASH, LABEL_PROJECT, LABEL_SERVICE
from ...operations.runner import OperationRunner, State, interrupted
from ...operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ...rpc.operation_record import (
    DEPLOYMENT,
    DONE,
    READING_POINTS,
    RESTORE,
    RESTORE_AS,
    RESTORE_INTO,
    SUPERVISION,
    Operation,
)
from ...store.interface import Store
from ...workloads.data import with_unmounted
from ...workloads.host_files import FILE, FOLDER, HostFiles
from ...workloads.idle import finished_jobs, idle_at_start, staying_down
from .cut_off import names_in, needs
from .former_code import FormerCode
from .former_files import Fetched, FilePlan, FormerFiles
from .journal import Journal, Restore
from .part import part_of, with_streams_of
from .sandbox import Sandbox
from .switch import Switch

TRIAL = 'ringfleet-trial-'
# The folder of a copy that is cut off has this and its name. Those of others have an id.
_COPY = 'as '
# The generation of the data that a restore replaces, which is newer than each copy of its step.
_AFTER_ALL_COPIES = 10 ** 12
_LISTED_S = 120
_REMOVE = 'To remove it with its data: ringfleet destroy %s'
_INCOMPLETE = 'The files in %s may be incomplete. Delete them before you try again.'


class ReplicaRollback(Protocol):
    """What a restore needs from replicas.rollback.Rollback."""

    def has_replicas(self, name: str) -> bool:
        """Whether an application has any."""

    def roll_out(self, name: str, spec: Spec, remember: Callable[[str], None]) -> Steps[Ending]:
        """Give all replicas a Spec."""

    def follow(self, name: str, digest: str) -> Steps[Ending]:
        """Go on with that after a restart."""


class Restorer:
    """Methods that return Steps do nothing before the first one.

    :param announce: called with the name and the result of each restore in place.
    """

    def __init__(self, *, announce: Callable[[str, str], None], catalogue: Catalogue,
                 engine: Engine, fetcher: Fetcher, host: str, reader: VersionReader,
                 journal: Journal, key: bytes, operations: OperationRunner,
                 former_files: FormerFiles, records: HostFiles, replicas: ReplicaRollback,
                 sandbox: Sandbox, store: Store, switch: Switch, timelines: Timelines,
                 replayer: Replayer, former_code: FormerCode) -> None:
        self._former_code = former_code
        self._replayer = replayer
        self._announce = announce
        self._catalogue = catalogue
        self._engine = engine
        self._fetcher = fetcher
        self._host = host
        self._reader = reader
        self._journal = journal
        self._key = key
        self._operations = operations
        self._former_files = former_files
        self._timelines = timelines
        self._files = records
        self._replicas = replicas
        self._sandbox = sandbox
        self._store = store
        self._switch = switch
        operations.on_restart(RESTORE_AS, self._resume_beside)
        operations.on_restart(RESTORE_INTO, self._resume_into)

    def copy_folder(self, name: str) -> str:
        """Where the copy with a name has its point."""
        return self._fetcher.point_folder(_COPY + name)

    def find(self, name: str, ident: str) -> Steps[tuple[Point, History]]:
        """A point of an application. :raises HistoryError: no repository has it."""
        yield Progress('asking the hosts for the restore point', True)
        for _second in range(_LISTED_S):
            history = self._catalogue.read_for(name, ident)
            for point in history.points:
                if point.id == ident:
                    return point, history
            if not history.is_pending:
                break
            # A watcher may have restarted since the plan.
            yield Wait('a repository to be listed', 1.0)
        raise HistoryError('%s finds no point %s of %s' % (self._host, ident, name))

    def fetch(self, point: Point, history: History,
              folder: str, with_images: bool = True) -> Steps[Manifest]:
        """Write a point into a folder, and give Docker its images."""
        self._fetcher.check_room(point.size)
        yield from self._fetcher.bring(point.id, point.size, history.places[point.id], folder,
                                       'the restore point')
        found = manifest.read(self._files, folder, self._key, point.name)
        if with_images:
            yield from self._fetcher.bring_images(
                found.spec.images, history, posixpath.join(posixpath.dirname(folder), 'image'))
        return found

    def replay(self, point: Point, spec: Spec, folder: str, until: int = 0,
               history: History | None = None) -> Steps[int]:
        """Replay the logs of a fetched point. Arguments, result and errors: as Replayer.replay.

        :param history: only if the result replaces the application, and so needs a new timeline.
        """
        duplicate, times = Duplicate(point.name, spec.request, spec.images,
                                     lambda data: posixpath.join(folder, name_of(data))), []
        if until and not point.streams:
            raise HistoryError('No log continues point %s of %s' % (point.id, point.name))
        for stream in streams_of(point):
            timeline = 0 if history is None else next_timeline(
                self._store, stream, [each for one in history.points for each in streams_of(one)])
            times.append((yield from self._replayer.replay(duplicate, stream, until,
                                                           timeline=timeline)))
            if timeline:
                note_timeline(self._store, stream, timeline)
        return min(times, default=0)

    def in_place(self, ident: str, name: str, point_id: str, version_id: str,
                 until: int = 0, is_rollback: bool = False, by: str = '') -> Steps[Ending]:
        """Replace an application. :param version_id: the point with its files, or ''.

        :param until: the wall-clock millisecond of an exact restore.
        """
        point, history = yield from self.find(name, point_id)
        before = self._row(name)
        version = point
        if version_id not in ('', point_id):
            version, _history = yield from self.find(name, version_id)
        # The images of the version that is left may have been on a lost host only.
        found = yield from self.fetch(point, history, self._fetcher.point_folder(ident),
                                      bool(until) or version.release == point.release)
        if until:
            yield from self.replay(point, found.spec, self._fetcher.point_folder(ident), until,
                                   history)
        restored = replace(point, spec_hash=found.spec.digest, digest=version.digest)
        if self._replicas.has_replicas(name):
            yield Progress('replacing its replicas one after the other')
            self._timelines.restored(restored, ident)
            rolling = self._replicas.roll_out(
                name, found.spec, lambda digest: self._operations.remember(ident, digest=digest))
            return (yield from self._announced(name, rolling, point, by))
        own = Fetched(found.spec, self._fetcher.point_folder(ident))
        head = self._timelines.read(name).point
        present = kept_if_any(self._store, self._key, name, head.spec_hash or before.spec_hash)
        files = yield from self._gather_files(own, point, version, history, head, present)
        if version.release != point.release:
            # The data was copied while a service had no container.
            whole = yield from self.fetch(version, history, self._fetcher.folder(ident, 'whole'))
            found = replace(found, spec=new_spec(
                self._key, with_unmounted(whole.spec.request, found.spec.request),
                whole.spec.images, found.spec.host_names))
        # A copy may have the specification of the next version's files.
        deployed = is_rollback and kept_if_any(self._store, self._key, name, version.spec_hash)
        files = yield from self._former_code.gather(
            files, deployed or found.spec, present, own.folder, lambda: history, is_rollback)
        yield Progress('bringing the files to their disks')
        row = self._row(name)
        if row.owner and row.instance != before.instance:
            raise HistoryError('Application %s was not restored: it has moved or was deployed '
                               'meanwhile' % name, 'Try again.')
        down = staying_down(found.spec.request, row, found.idle if point.has_data else None)
        # A service that was stopped for that backup or deployment may have been started since.
        idle = {each for each in found.idle if each in down or not row.owner}
        # What has failed in this version may work in the other one.
        idle.update(finished_jobs(found.spec.request, row).intersection(down) - set(row.failed))
        found = replace(found, idle=idle_at_start(found.spec.request, sorted(idle)))
        position = self._timelines.read(name).head.position
        entry = Restore(
            ident, name, point.id, with_data=point.has_data, restored=restored.to_dict(),
            old_position=position and {**position, 'generation': _AFTER_ALL_COPIES}, until=until)
        return (yield from self._announced(name, self._switch.begin(entry, found, files),
                                           None if until else point, by))

    def part(self, ident: str, name: str, point_id: str, services: Collection[str], insists: bool,
             until: int, by: str = '') -> Steps[Ending]:
        """Replace only the data of some services. Arguments as for part_of and ``in_place``."""
        point, history = yield from self.find(name, point_id)
        before, folder = self._row(name), self._fetcher.point_folder(ident)
        present, head = kept(self._store, self._key, name, before.spec_hash), (
            self._timelines.read(name).head)
        part = part_of(present.request, services, point, head, insists)
        found_before = self._containers_of(present)
        found = yield from self.fetch(point, history, folder, bool(until))
        if until:
            yield from self.replay(with_streams_of(point, part.containers), found.spec, folder,
                                   until, history)
        yield Progress('bringing the files to their disks')
        row, here = self._row(name), self._containers_of(present)
        others = {each['name'] for each in present.request['containers']} - set(part.containers)
        if (row.owner, row.instance, row.revision, row.change) != (
                self._host, before.instance, before.revision, '') or here != found_before or (
                len(here) < len(present.configs)):
            raise HistoryError('Application %s was not restored: it has moved or was deployed '
                               'meanwhile' % name, 'Try again.')
        down = staying_down(present.request, row)
        idle = tuple(each for each in row.stopped if each in others or (
            each in down and each in finished_jobs(present.request, row)))
        spec = replace(present, host_names={**present.host_names, **{
            each: own for each, own in found.spec.host_names.items() if each in part.containers}})
        manifest.write(self._files, folder, spec, idle)
        # The data that is put aside is not whole, so it cannot become a point itself.
        keep_newest(self._store, name, BEFORE_RESTORE)
        entry = Restore(
            ident, name, point.id, with_data=True, parts=part.names, until=until,
            staying={each: here[each] for each in others}, restored=replace(
                head, id=PART_OF + point.id, why=point.why, spec_hash=present.digest).to_dict())
        return (yield from self._announced(
            name, self._switch.begin(entry, Manifest(spec, idle), FilePlan()), by=by))

    def _containers_of(self, spec: Spec) -> dict[str, str]:
        """{name: id} of those that are as in a Spec. The row follows a deployment only later."""
        hashes = {each['name']: (each['config'].get('Labels') or {}).get(LABEL_CONFIG_HASH, '')
                  for each in spec.request['containers']}
        return {each.name: each.id for each in self._engine.containers()
                if hashes.get(each.name) == each.labels.get(LABEL_CONFIG_HASH, '')}

    def resume_in_place(self, operation: Operation, state: State) -> Steps[Ending]:
        """Go on after a restart. A restore that has changed nothing does not begin again: its host
        may have been away for long, and the application may have new data.
        """
        name = operation.subject
        if any(each.id == operation.id for each in self._journal.all()):
            return (yield from self._announced(name, self._switch.resume(name)))
        if 'ending' in state:
            return Ending.from_dict(state['ending'])
        if 'digest' in state:
            return (yield from self._announced(name, self._replicas.follow(name, state['digest'])))
        raise interrupted(operation, 'Nothing was changed. Run it again.')

    def bring_images(self, ident: str, name: str, spec: Spec) -> Steps[None]:
        """Give Docker the images of a Spec. Asks the repositories only if one is missing."""
        if not all(images.is_here(self._engine, image, each.id, each.layers)
                   for image, each in spec.images.items()):
            yield from self._fetcher.bring_images(spec.images, self._catalogue.read(name),
                                                  self._fetcher.folder(ident, 'image'))

    def take_back(self, entry: Restore, spec: Spec, with_files: bool,
                  before_stop: Steps[None]) -> Steps[Ending]:
        """Undo a failed deployment. The ring has the former version, so no point is needed."""
        name, files = entry.name, FilePlan()
        own = Fetched(spec, self._fetcher.point_folder(entry.id))
        yield from self.bring_images(entry.id, name,
                                     replace(spec, images=spec.images_without(entry.staying)))
        manifest.write(self._files, own.folder, spec, entry.idle)
        if with_files:
            present = kept_if_any(self._store, self._key, name, entry.present_hash)
            files = self._former_files.gather(own, own, own, present, True, with_keys=False)
            files = yield from self._former_code.gather(files, spec, present, own.folder,
                                                        lambda: self._catalogue.read(name))
        if name in self._timelines.known:
            point = Point('', name, VERSION, digest=self._reader.of(spec).digest(self._key))
            entry = replace(entry, restored=manifest.described(point, self._key, spec).to_dict())
        yield from before_stop
        return (yield from self._switch.begin(entry, Manifest(spec, entry.idle), files))

    def resume_taking_back(self, ident: str, name: str) -> Steps[Ending | None]:
        """Go on with that after a restart. None if nothing is under way."""
        if any(each.id == ident for each in self._journal.all()):
            return (yield from self._switch.resume(name))
        return None

    def _row(self, name: str) -> WorkloadRow:
        return self._store.read(WorkloadRow, name) or WorkloadRow(name)

    def _gather_files(self, own: Fetched, point: Point, version: Point, history: History,
                      head: Point, present: Spec | None) -> Steps[FilePlan]:
        fetched = {point.id: own}

        def fetch(other: Point) -> Steps[Fetched]:
            if other.id not in fetched:
                folder = posixpath.join(posixpath.dirname(own.folder), other.id)
                yield from self._fetcher.bring(other.id, 0, history.places[other.id], folder,
                                               'its configuration files')
                fetched[other.id] = Fetched(
                    manifest.read(self._files, folder, self._key, other.name).spec, folder)
            return fetched[other.id]

        configured = (yield from fetch(version)) if version.digest else None
        composed = configured or own
        # Those have Compose files too, which are only a little less exact.
        with contextlib.suppress(HistoryError):
            composed = yield from fetch(with_compose_files(history.points, version) or version)
        row = self._row(point.name)
        is_same = (head.release, head.composed) == (version.release, version.composed)
        return self._former_files.gather(own, configured, composed, present,
                                         not (row.owner == self._host and is_same),
                                         with_keys=point.has_data or row.owner != self._host)

    def _announced(self, name: str, steps: Steps[Ending],
                   point: Point | None = None, by: str = '') -> Steps[Ending]:
        asker = by and ' Requested by %s.' % by
        try:
            ending = yield from steps
        except HistoryError as exc:
            self._announce(name, exc.message + ('.' + asker if by else ''))
            raise
        text = ending.message.splitlines()[0]
        if point is not None and ending.outcome == DONE:
            data = ' with the data of %s' % time_of(point.taken_at) if point.has_data else ''
            text += ' That is %s%s.' % (point.version, data)
        self._announce(name, text + asker)
        return ending

    def check_copy(self, name: str, others: Collection[str]) -> None:
        """:param others: all copies. :raises HistoryError: a copy cannot have this name."""
        if not re.fullmatch('[a-z0-9][a-z0-9_-]{0,62}', name) or name.startswith(TRIAL):
            raise HistoryError('%r cannot be the name of a copy' % name[:80],
                               'Use lower-case letters, digits, "-" and "_".')
        row = self._store.read(WorkloadRow, name)
        is_here = name + '_default' in self._engine.networks() or any(
            name in (each.name, each.labels.get(LABEL_PROJECT))
            for each in self._engine.containers())
        if is_here or row is not None or name in others:
            raise HistoryError('The name %s is in use' % name, 'Choose another one.')

    def beside(self, name: str, point_id: str, copy: str, until: int, service: str) -> Steps[str]:
        """Start a point under the name ``copy``, cut off. :param until: as for ``in_place``.

        :param service: one that it must have, or ''.
        """
        point, history = yield from self.find(name, point_id)
        self.remove_copy(copy)
        found = yield from self.fetch(point, history, self.copy_folder(copy))
        services = {(each['config'].get('Labels') or {}).get(LABEL_SERVICE, each['name'])
                    for each in found.spec.request['containers']}
        if service not in ('', *services):
            raise HistoryError('%s has no service %s' % (name, service),
                               'It has %s.' % ', '.join(sorted(services)))
        if until:
            yield from self.replay(point, found.spec, self.copy_folder(copy), until)
        lines = ['%s runs on %s as in point %s, %swithout a way out.' % (
            copy, self._host, point.id, '' if service else 'without ports and ')]
        try:
            yield from self._sandbox.run(copy, found, self.copy_folder(copy))
        except HistoryError as exc:
            # Its database may be all that is needed.
            lines = ['%s was started on %s as in point %s, but %s.' % (
                copy, self._host, point.id, exc)]
        except (RingfleetError, Cancelled):
            self._sandbox.remove(copy)
            raise
        if until:
            lines.append('Its database is as it was at %s.' % time_of(until))
        if lacks := needs(found.spec.request):
            lines.append('Unlike %s, it has no %s.' % (name, listed(lacks)))
        return '\n'.join([
            *lines,
            'Its containers: %s.' % ', '.join(sorted(names_in(found.spec.request, copy).values()))])

    def copies(self) -> list[str]:
        """The names of the copies of all kinds that have a folder on this host."""
        names = map(posixpath.basename, self._files.children(self._fetcher.folder()))
        return [each.removeprefix(_COPY) for each in names if each.startswith(_COPY)]

    def remove_copy(self, name: str) -> None:
        """Remove its containers and its data, if there are any."""
        self._sandbox.remove(name)
        self._files.delete(posixpath.dirname(self.copy_folder(name)))

    def _resume_beside(self, operation: Operation, state: State) -> Steps[str]:
        # A person may be using these containers by now.
        if self._sandbox.exists(state['copy']):
            raise interrupted(operation, 'The copy may be incomplete. ' + _REMOVE % state['copy'])
        raise interrupted(operation, 'No copy was made. Run it again.')

    def _resume_into(self, operation: Operation, state: State) -> Steps[str]:
        if self._files.children(state['folder']):
            raise interrupted(operation, _INCOMPLETE % state['folder'])
        raise interrupted(operation, 'No file was written. Run it again.')

    def check_folder(self, folder: str) -> None:
        """:raises HistoryError: a point must not be written there."""
        if not folder.startswith('/') or '\0' in folder:
            raise HistoryError('%r is not an absolute path' % folder[:200])
        if self._files.kind(folder) == FILE or self._files.children(folder):
            raise HistoryError('%s is not empty' % folder, 'Choose a new folder.')

    def into(self, name: str, point_id: str, folder: str) -> Steps[str]:
        """Only write the files of a point."""
        point, history = yield from self.find(name, point_id)
        self.check_folder(folder)
        self._files.create_empty(folder, FOLDER)
        # Only Docker's own folder protects the files in volumes.
        is_private = self._files.make_private(folder)
        room = self._files.room(folder)
        if room is not None and room.free < point.size:
            raise HistoryError('The disk of %s is too small for the point' % folder)
        try:
            yield from self._fetcher.bring(point.id, point.size, history.places[point.id], folder,
                                           'the restore point')
        except Cancelled:
            raise Cancelled(_INCOMPLETE % folder) from None
        result = 'Point %s of %s is in %s on %s.' % (point.id, name, folder, self._host)
        if not is_private:
            result += ' Other users may be able to read it: the mode of the folder cannot be set.'
        return result

    def resume(self) -> None:
        """Go on with the restores that have no operation, such as those of an older watcher."""
        for entry in self._journal.all():
            # The second look is for a restore that has ended since the first one.
            if not self._operations.get(entry.id).is_open and entry in self._journal.all():
                operation = Operation(entry.id, RESTORE, entry.name)
                # Another restore of this application may just have been asked for.
                with contextlib.suppress(OperationRefused):
                    self._operations.start(operation, self.resume_in_place(operation, {}),
                                           entry.name)

    def tidy(self) -> None:
        """Delete the restored files that nothing needs any more. Their points still exist."""
        self._replayer.tidy()
        for path in self._files.children(self._fetcher.folder()):
            name = posixpath.basename(path)
            open_now = self._operations.claims((*READING_POINTS, DEPLOYMENT, SUPERVISION))
            copy = name.removeprefix(_COPY) if name.startswith(_COPY) else ''
            if name in {*open_now, *self._fetcher.sending(),
                        *(each.id for each in self._journal.all())} or copy in open_now.values():
                continue
            if not copy:
                self._files.delete(path)
            elif copy.startswith(TRIAL) or not self._sandbox.exists(copy):
                self.remove_copy(copy)
