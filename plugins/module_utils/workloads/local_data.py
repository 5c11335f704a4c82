# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of workloads on this host: whether it can be copied, where it is, and what is left when a workload has moved away."""
from __future__ import annotations

import contextlib
import posixpath
import threading

from ..engine.layer import NEVER, ns_of
from ..errors import EngineError, FilesError, NoSuchVolume
from ..files.record import Record
from ..names import UP, is_one_off, workload_of
from ..old_data.ancestry import Ancestry
from ..old_data.placeholders import Placeholders, is_placeholder
from ..old_data.restores import Restores
from .aside import Aside
from .tracking.contents import Contents
from .data import LOG, VOLUME
from .file_versions import is_below
from .host_files import FILE, FOLDER, MISSING
from .mounts import WIDE, real_path, sort_mounts
from .tracking.network_storage import NetworkStorage
from .tracking.places import Places
from .tracking.written import Written

# Name of the record of moves whose data arrives here.
_EXPECTED = 'expected'
_REMEMBERED = 1000
# Name of the record of data that containers only read: {path: when its workload left, in nanoseconds since the epoch}.
_LEFT = 'left'
# Name of the record of large project folders: {path: {move: the one that brings it here, at_ns: when its content was last that of another host}}.
_PROJECTS = 'projects'


class LocalData:
    """The data on one host. ``aside``: data that workloads left behind, workloads.aside.Aside. ``places``: where the data of workloads is,
    workloads.tracking.places.Places. ``written``: where containers write, workloads.tracking.written.Written.
    ``contents``: workloads.tracking.contents.Contents. ``storage``: workloads.tracking.network_storage.NetworkStorage.
    ``placeholders``: what stands in the place of data that has left, old_data.placeholders.Placeholders. ``ancestry``: old_data.ancestry.Ancestry.
    ``restores``: old_data.restores.Restores.

    :param engine: engine.interface.Engine. :param host_files: workloads.host_files.HostFiles. :param clock: ``wall()`` milliseconds.
    """

    def __init__(self, engine, host_files, clock, host, lock=threading.Lock):
        self._engine = engine
        self._files = host_files
        self._clock = clock
        self._host = host
        self.aside = Aside(host_files, clock, lock)
        self.places = Places(host_files)
        self.storage = NetworkStorage(host_files)
        self.written = Written(host_files, clock)
        self.contents = Contents(host_files)
        self.placeholders = Placeholders(engine, host_files)
        self.ancestry = Ancestry(host_files)
        self.restores = Restores(host_files, clock)
        self.projects = Record(host_files, _PROJECTS)

    def event(self, event):
        """Take note of an engine's event."""
        name = workload_of(event.name, event.labels)
        if event.action == 'die' and self.places.paths_of(name):
            self.restores.note_end(name, event.at)

    def sort(self, containers):
        """The workloads.mounts.Mounts of inspected containers."""
        recorded = self.storage.paths_of(each['Id'] for each in containers)
        return sort_mounts(containers, self._files, self._engine.volume, self.written.is_data, recorded)

    def blocking_reasons(self, data, containers, others):
        """Why Data cannot be copied to another host: a volume that is more than a folder of Docker, or containers that stay and use it too.

        :param containers: the inspected containers of the workload. :param others: Summaries of all others of this host.
        """
        for each in data:
            path = self._real(each.on_host(containers))
            yield from ('%s is shared with container %s, which stays on %s' % (each, other.name, self._host)
                        for other in others if not is_one_off(other.labels) and self._mounts(other, path))
            if each.kind == FOLDER and self.is_covered(each.path, containers):
                yield ('%s was mounted or replaced after its container had started, which still uses the former folder: '
                       'save what it has written since ("docker cp"), and restart it' % each)
            volume = self._engine.volume(each.volume) if each.volume else {'Driver': 'local', 'DriverOpts': {}}
            if volume['Driver'] != 'local':
                yield '%s has driver %s: only local volumes are copied' % (each, volume['Driver'])
            elif volume['DriverOpts']:
                yield '%s is a mount of %s, which only its host has' % (each, volume['DriverOpts'].get('device') or 'another type')

    def is_covered(self, path, containers):
        """Whether inspected containers still use the folder that was at a path before a disk was mounted there."""
        return any(self._files.has_other_folder(each['State']['Pid'], mount['Destination'], path) for each in containers if each['State'].get('Pid')
                   for mount in each.get('Mounts') or () if mount.get('Source') == path and mount.get('RW'))

    def conflicts(self, data):
        """Reasons why Data cannot be copied to this host: there is some already, which would be lost. Configuration that left with a workload does not count:
        a container has written there since, on another host.
        """
        for each in data:
            if each.kind != VOLUME and self.storage.overlaps(each.path):
                yield '%s has network storage on %s, which a copy would overwrite: mount the same on all hosts' % (each, self._host)
                continue
            is_there = each.kind != VOLUME and (self._files.children(each.path) or self._files.kind(each.path) == FILE)
            if is_there and not self.placeholders.is_file(each.path) and not self._may_be_replaced(each):
                yield '%s exists on %s already: %s' % (each, self._host, self._remedy(each.path, 'rename it there'))
            elif each.volume and self._exists(each) and not self._is_empty(each.volume):
                yield '%s exists on %s already: %s' % (each, self._host, self._remedy(self.folder_of(each.volume), 'remove it there'))
            elif each.volume and not all(map(self.placeholders.is_file, self._files.children(self.folder_of(each.volume)))):
                # Their disk was mounted after Docker had started. Docker would give them to a new volume of that name.
                yield '%s has files on %s that Docker does not know: rename %s there' % (each, self._host, self.folder_of(each.volume))

    def _remedy(self, path, action):
        """What to do about data that is in the way. Never advises touching that of a container."""
        user = next((each.name for each in self._engine.containers() if self._mounts(each, self._real(path))), '')
        return 'container %s uses it, so choose another host or another name' % user if user else 'if nothing needs it, %s' % action

    def folder_of(self, volume):
        """Where Docker keeps the files of a named volume."""
        return posixpath.join(self._engine.about()['root'], 'volumes', volume, '_data')

    def _is_empty(self, volume):
        """Whether a volume has no files, and no container has it. It can be replaced."""
        path = self.folder_of(volume)
        return self._is_plain(volume) and not self._files.children(path) and not any(path in each.mounts for each in self._engine.containers())

    def _may_be_replaced(self, data):
        """Whether a folder or file of this host is certainly an older version of Data, and nobody uses it."""
        left_ns = self._files.read_record(_LEFT).get(data.path)
        is_older = self._files.is_remembered(data.path) or left_ns is not None and not self._files.changed_since(data.path, left_ns)
        return is_older and not any(each.state in UP and self._mounts(each, self._real(data.path)) for each in self._engine.containers())

    def expect(self, move, data):
        """Check once more, right before the copy for a move is created, that Data replaces nothing here. The image may have taken an hour to arrive, and
        a person may have restored a backup meanwhile. Can be repeated: what the move itself has brought does not count.

        :raises EngineError: there is data of the same name.
        """
        known = self._files.read_record(_EXPECTED)
        if move in known.get('moves', ()) or not data:
            return
        reasons = list(self.conflicts(data))
        if reasons:
            raise EngineError('; '.join(reasons))
        for each in data:
            # "docker compose up" asks questions about a volume with other labels.
            if each.volume and self._exists(each):
                self._engine.remove_volume(each.volume)
        self._files.write_record(_EXPECTED, {'moves': [*known.get('moves', ()), move][-_REMEMBERED:]})

    def record_places(self, name, instance, data, containers, lineage):
        """Record where the Data of a new copy is. :param lineage: that of the original data; '' if it is not known."""
        if data:
            self.written.record([each.path for each in data if each.kind != VOLUME and not each.read_only])
            self.places.record(name, instance, self._places_of(data, containers), lineage or instance)
            self.restores.accept(name)

    def settle_places(self, name, instance, containers, copied, is_moved):
        """Compare where the data of a workload of this host is with where it was. Returns what is wrong, or ''. Arguments as for Places.settle."""
        data = self.sort(containers).data
        wrong = self.places.settle(name, instance, self._places_of(data, containers), copied, is_moved) if data else ''
        # A folder that is gone is no data any more.
        wrong = wrong or '; '.join(self.places.damaged(name, instance))
        is_sealed = self.ancestry.of(name, self.places.lineage_of(name, instance))
        restored = self.restored(name, containers) if not wrong and (copied is not None or is_sealed) else ''
        if copied is None and self.restores.found(name):
            self.restores.accept(name)
        return wrong or (restored if copied is not None else '')

    def restored(self, name, containers):
        """What was restored into the data of a workload, or ''. Old data on former hosts is kept from then on. Slow with many files."""
        def starts(path):
            data = [each for each in self.sort(containers).data if each.on_host(containers) == path]
            return [started for is_up, started in self.runs(data, containers, with_readers=False).values() if is_up]

        paths = self.places.paths_of(name).values()
        found = self.restores.check(name, paths, containers, starts) if paths else ''
        if found:
            self.ancestry.forget(name)
        return found

    def accept(self, name, instance, containers, copied):
        """Take the present data of a workload of this host as the right one. :param containers: () if it has none. :param copied: as for Places.settle."""
        self.storage.forget(name)
        data = self.sort(containers).data
        self.places.record(name, instance, self._places_of(data, containers), copied or instance)
        self.contents.accept(name)
        self.restores.accept(name)
        self.ancestry.forget(name)

    def forget(self, name):
        """Forget all about the data of a workload that will not return. Deletes none of it."""
        for each in (self.placeholders, self.places, self.contents, self.restores, self.ancestry, self.storage):
            each.forget(name)

    def lineage(self, name, data, containers):
        """Which data a move of a workload copies; '' if it is not known."""
        return self.places.lineage(name, self._places_of(data, containers)) if data else ''

    def emptied(self, name):
        """Why the data of a workload may have been emptied, or ''."""
        return self.contents.emptied(name, self.places.paths_of(name).values())

    def seals(self, name, lineage):
        """From which sealed states the data of a workload descends (old_data/ancestry.py). From none, if somebody has emptied it."""
        found = self.ancestry.of(name, lineage)
        return () if found and self.emptied(name) else found

    def note_arrival(self, name):
        """Note what the data of a workload has after its move."""
        # A full or failing disk must not keep the move from ending. The old host still compares the sizes.
        with contextlib.suppress(FilesError, OSError):
            self.contents.record(name, self.places.paths_of(name).values())

    def _places_of(self, data, containers):
        """The places of Data, without volumes that are mounted only while a container uses them: those have another folder in between."""
        return self.places.of([each for each in data if not each.volume or self._is_plain(each.volume)], containers)

    def _is_plain(self, volume):
        found = self._engine.volume(volume)
        return found['Driver'] == 'local' and not found['DriverOpts']

    def refusal(self, name, instance, to_move=False, unused=()):
        """Why the containers of a workload must not start by themselves, or move; or ''. Docker would create an empty folder in place of a missing one.

        :param unused: as for NetworkStorage.unmounted.
        """
        found = '; '.join(self.places.damaged(name, instance) + ([] if to_move else self.storage.unmounted(name, unused)))
        return found and '%s. Bring the data back. If what is there is right: ringfleet accept-data %s' % (found, name)

    def check_places(self, name, instance, to_move=False):
        """:raises EngineError: there is a ``refusal``."""
        reason = self.refusal(name, instance, to_move)
        if reason:
            raise EngineError(reason)

    def runs(self, data, containers, with_readers=True):
        """{container: (whether it is up, when it was last started)} of all containers of this host that may change the Data of a workload.

        :param containers: the inspected containers of the workload. :param with_readers: whether those count that mount it only read-only.
        """
        mine, found = {each['Id'] for each in containers}, {}
        paths = [self._real(each.on_host(containers)) for each in data]
        for each in self._engine.containers():
            if each.id in mine or any(self._mounts(each, path) for path in paths):
                inspected = self._engine.inspect(each.id)
                state, writable = inspected['State'], [one['Source'] for one in inspected.get('Mounts') or () if one.get('RW') and one.get('Source')]
                if with_readers or any(overlap(path, self._real(one)) for one in writable if one not in WIDE for path in paths):
                    found[each.name] = (state['Status'] in UP, state.get('StartedAt', ''))
        return found

    def lost(self, name, data):
        """Texts about Data of a workload that a new copy on this host would not get, because it is gone or replaced."""
        return self.places.lost(name, data, self._exists)

    def _exists(self, data):
        if data.kind != VOLUME:
            return self._files.kind(data.path) != MISSING and not self.placeholders.is_file(data.path)
        try:
            return bool(data.volume and not is_placeholder(self._engine.volume(data.volume)))
        except NoSuchVolume:
            return False

    def prepare(self, data):
        """Create the empty folders and files into which Data will be copied. Docker creates the volumes."""
        for each in data:
            if each.kind != VOLUME:
                self.placeholders.remove_file(each.path)
                self._files.create_empty(each.path, each.kind)

    def size(self, data, containers):
        """Bytes that the Data of inspected containers occupies on the disks of this host."""
        return sum(self._files.disk_usage(self._files.real(path)) for path in [each.on_host(containers) for each in data] if path)

    def has_changed(self, data, path, since_ns):
        """Whether Data has changed in its path since a time, in nanoseconds since the epoch. Since 0: whether there is anything."""
        if since_ns:
            return self._files.changed_since(path, since_ns - 1)
        if data.kind == LOG:
            return self._files.size(path) > 0
        return bool(self._files.children(path)) or self._files.kind(path) == FILE

    def flush(self):
        """Write all modified memory pages of this host to its disks. A file that a process writes through mmap gets its modification time only then."""
        self._files.sync()

    def plan_aside(self, name, ident, data, containers):
        """Record which data will be put aside, before the containers of a copy are removed."""
        names = {mount['Source']: mount['Name'] for each in containers for mount in each.get('Mounts') or () if mount.get('Type') == 'volume'}
        stays = self._that_stays(data, containers)
        paths = [each.on_host(containers) for each in data if each.path not in stays]
        self.aside.plan(name, ident, {path: self._engine.volume(names[path]) if path in names else None
                                      for path in paths if not self.placeholders.is_at(path, names.get(path, ''))})
        if stays:
            self._files.write_record(_LEFT, dict(self._files.read_record(_LEFT), **stays))

    def _that_stays(self, data, containers):
        """{path: last time at which its content was certainly that of the last copy, in nanoseconds} of the data that containers only read."""
        ended = [ns_of(each['State']['FinishedAt']) for each in containers if each['State'].get('FinishedAt', NEVER) != NEVER]
        left, paths = self._files.read_record(_LEFT), [each.path for each in data if each.read_only]
        if not ended:
            # A failed move has brought it.
            return {path: self._clock.wall() * 10 ** 6 for path in paths if path in left}
        return dict.fromkeys(paths, min(ended))

    def put_aside(self, ident):
        """Put the data of a removed copy aside. Data that another copy uses by now stays."""
        others = self._engine.containers()
        self.aside.finish(ident, lambda path: any(self._mounts(each, self._real(path)) for each in others), self._engine.remove_volume)

    def take_back(self, ident):
        """Give data that was put aside its original names again. Returns the paths. Raises as Aside.take_back does."""
        return self.aside.take_back(ident, self.placeholders, self.ancestry)

    def is_used(self, path):
        """Whether a container mounts a path, or something above or below it."""
        return any(self._mounts(each, self._real(path)) for each in self._engine.containers())

    def _mounts(self, summary, path):
        """Whether a container mounts a real path, or something above or below it, under whatever name. A monitoring tool mounts the whole disk."""
        return any(overlap(path, self._real(each)) for each in summary.mounts if each not in WIDE)

    def _real(self, path):
        return real_path(path, self._files, self._engine)


def overlap(path, other):
    """Whether two paths are equal, or one is below the other."""
    return is_below(path, (other,)) or is_below(other, (path,))
