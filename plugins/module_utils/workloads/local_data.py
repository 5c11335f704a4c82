# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of workloads on this host: whether it can be copied, where it is, and what is left when a workload has moved away."""
from __future__ import annotations

import posixpath
import threading
from contextlib import suppress
from dataclasses import replace

from ..engine.create_request import labels_of, name_of
from ..engine.layer import NEVER, ns_of
from ..errors import EngineError, NoSuchContainer, NoSuchVolume
from ..lib.files.record import Record
from ..names import UP, is_one_off
from .aside import Aside
from .data import LAYER, LOG, VOLUME, Data
from .file_versions import is_below
from .host_files import FILE, FOLDER, MISSING
from .mounts import ANONYMOUS, FOR_DATA, WIDE, real_path, sort_mounts
from .placeholders import Placeholders, is_placeholder
from .tracking.network_storage import NetworkStorage
from .tracking.written import Written
from .unmounted import Unmounted

# Name of the record of moves whose data arrives here.
_EXPECTED = 'expected'
_REMEMBERED = 1000
# Name of the record of data that containers only read: {path: when its workload left, in nanoseconds since the epoch}.
_LEFT = 'left'
# Name of the record of large project folders: {path: {move: the one that brings it here, at_ns: when its content was last that of another host}}.
_PROJECTS = 'projects'


class LocalData:
    """The data on one host. ``aside``: data that workloads left behind, workloads.aside.Aside. ``written``: where containers write,
    workloads.tracking.written.Written. ``storage``: workloads.tracking.network_storage.NetworkStorage. ``placeholders``: what stands in the place of
    data that has left, workloads.placeholders.Placeholders. Whether it is the right data is a question for data/ledger.py.

    :param engine: engine.interface.Engine. :param host_files: workloads.host_files.HostFiles. :param clock: ``wall()`` milliseconds.
    :param profile_volumes: as workloads.unmounted.Unmounted takes it.
    """

    def __init__(self, engine, host_files, clock, host, lock=threading.Lock, profile_volumes=lambda _containers: {}):
        self._engine = engine
        self._files = host_files
        self._clock = clock
        self._host = host
        self.aside = Aside(host_files, clock, lock)
        self.storage = NetworkStorage(host_files)
        self.written = Written(host_files, clock)
        self.placeholders = Placeholders(engine, host_files)
        self.unmounted = Unmounted(engine, host_files, profile_volumes)
        self.projects = Record(host_files, _PROJECTS)

    def sort(self, containers):
        """The workloads.mounts.Mounts of inspected containers."""
        recorded = self.storage.paths_of(each['Id'] for each in containers)
        found = sort_mounts(containers, self._files, self._engine.volume, self.written.is_data, recorded)
        mounted = {mount.get('Name') for each in containers for mount in each.get('Mounts') or ()}
        more = [Data(VOLUME, '', volume=name) for each in containers[:1] for name in self.unmounted.data(labels_of(each)) if name not in mounted]
        return replace(found, data=tuple(sorted((*found.data, *more), key=str))) if more else found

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
            elif each.volume and self.exists(each) and not self._is_empty(each.volume):
                yield '%s exists on %s already: %s' % (each, self._host, self._remedy(self.folder_of(each.volume), 'remove it there'))
            elif each.volume and not all(map(self.placeholders.is_file, self._files.children(self.folder_of(each.volume)))):
                # Their disk was mounted after Docker had started. Docker would give them to a new volume of that name.
                yield '%s has files on %s that Docker does not know: rename %s there' % (each, self._host, self.folder_of(each.volume))

    def _remedy(self, path, action):
        """What to do about data that is in the way. Never advises touching that of a container."""
        user = next((each.name for each in self._engine.containers() if self.mounts(each, path)), '')
        return 'container %s uses it, so choose another host or another name' % user if user else 'if nothing needs it, %s' % action

    def folder_of(self, volume):
        """Where Docker keeps the files of a named volume."""
        return posixpath.join(self._engine.about()['root'], 'volumes', volume, '_data')

    def _is_empty(self, volume):
        """Whether a volume has no files, and no container has it. It can be replaced."""
        path = self.folder_of(volume)
        return self.is_plain(volume) and not self._files.children(path) and not any(path in each.mounts for each in self._engine.containers())

    def _may_be_replaced(self, data):
        """Whether a folder or file of this host is certainly an older version of Data, and nobody uses it."""
        left_ns = self._files.read_record(_LEFT).get(data.path)
        is_older = self._files.is_remembered(data.path) or left_ns is not None and not self._files.changed_since(data.path, left_ns)
        return is_older and not any(each.state in UP and self.mounts(each, data.path) for each in self._engine.containers())

    def expect(self, move, data, make_way=lambda _data: None):
        """Check once more, right before the copy for a move is created, that Data replaces nothing here. The image may have taken an hour to arrive, and
        a person may have restored a backup meanwhile. Can be repeated: what the move itself has brought does not count.

        :param make_way: is called with each Data that is in the way, and may put that aside. :raises EngineError: there is data of the same name.
        """
        known = self._files.read_record(_EXPECTED)
        if move in known.get('moves', ()) or not data:
            return
        for each in data:
            if any(self.conflicts([each])):
                make_way(each)
        reasons = list(self.conflicts(data))
        if reasons:
            raise EngineError('; '.join(reasons))
        for each in data:
            # "docker compose up" asks questions about a volume with other labels.
            if each.volume and self.exists(each):
                self._engine.remove_volume(each.volume)
        self._files.write_record(_EXPECTED, {'moves': [*known.get('moves', ()), move][-_REMEMBERED:]})

    def is_plain(self, volume):
        """Whether a volume is only a folder of Docker. So is a missing one, which Docker would create."""
        try:
            found = self._engine.volume(volume)
        except NoSuchVolume:
            return True
        return found['Driver'] == 'local' and not found['DriverOpts']

    def runs(self, data, containers, with_readers=True):
        """{container: (whether it is up, when it was last started)} of all containers of this host that may change the Data of a workload.

        :param containers: the inspected containers of the workload. :param with_readers: whether those count that mount it only read-only.
        """
        if not data and with_readers:
            # Clients wait meanwhile, and a listing takes longer with each container of the host.
            return {name_of(each): _run_of(each) for each in containers}
        mine, found = {each['Id'] for each in containers}, {}
        paths = [self._real(each.on_host(containers)) for each in data]
        for each in self._engine.containers():
            if each.id in mine or any(self._mounts(each, path) for path in paths):
                inspected = self._engine.inspect(each.id)
                writable = [one['Source'] for one in inspected.get('Mounts') or () if one.get('RW') and one.get('Source')]
                if with_readers or any(overlap(path, self._real(one)) for one in writable if one not in WIDE for path in paths):
                    found[each.name] = _run_of(inspected)
        return found

    def writers(self, data, containers, others):
        """(the inspects of other containers that mount the Data of a workload writable, the names of running agents that can reach it through / or the like).

        :param containers: the inspected containers of the workload. :param others: the Summaries to look at.
        """
        paths, found, agents = [self._real(each.on_host(containers)) for each in data if each.kind not in (LAYER, LOG)], [], []

        def reaching(sources):
            return {source for source in sources if source and any(source == '/' or overlap(path, self._real(source)) for path in paths)}

        for each in (each for each in others if reaching(each.mounts) or each.has_unlisted_mounts):
            try:
                inspected = self._engine.inspect(each.id)
            except NoSuchContainer:
                continue
            writable = reaching(one.get('Source') for one in inspected.get('Mounts') or () if one.get('RW'))
            if writable - WIDE.difference(FOR_DATA):
                found.append(inspected)
            elif writable and each.state in UP:
                agents.append(each.name)
        return found, tuple(sorted(agents))

    def exists(self, data):
        """Whether there is a volume, folder or file of the name of Data. A placeholder does not count."""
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
                # A link into a missing folder fails below, because its disk may not be mounted.
                real = self._files.real(each.path)
                path = real if self._files.kind(real.rpartition('/')[0] or '/') else each.path
                self.placeholders.remove_file(path)
                self._files.create_empty(path, each.kind)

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
        """Write all modified memory pages of this host to its disks.

        A write through mmap changes the time of its file only if the page was clean. So times show all writes since a moment only if this follows it.
        """
        self._files.sync()

    def plan_aside(self, name, ident, data, containers):
        """Record which data will be put aside, before the containers of a copy are removed."""
        names = volume_names(data, containers)
        stays = self._that_stays(data, containers)
        # A symbolic link stays, so that the data returns to the disk that its user chose.
        paths = [each.on_host(containers) if each.kind == VOLUME else self._files.real(each.path) for each in data if each.path not in stays]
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
        unmounted = {self.folder_of(name) for each in others for name in self.unmounted.data(each.labels)}
        self.aside.finish(ident, lambda path: path in unmounted or any(self.mounts(each, path) for each in others), self._engine.remove_volume)

    def take_back(self, ident, forget_history):
        """Give data that was put aside its original names again. Arguments, result and errors as for Aside.take_back."""
        return self.aside.take_back(ident, self.placeholders, forget_history)

    def is_used(self, path):
        """Whether a container mounts a path, or something above or below it."""
        return any(self.mounts(each, path) for each in self._engine.containers())

    def mounts(self, summary, path):
        """The same for one container."""
        return self._mounts(summary, self._real(path))

    def may_write(self, summary, path):
        """The same without its read-only mounts."""
        mounts = self._engine.inspect(summary.id).get('Mounts') or ()
        writable = tuple(each['Source'] for each in mounts if each.get('RW') and each.get('Source'))
        return self.mounts(replace(summary, mounts=writable, has_unlisted_mounts=False), path)

    def _mounts(self, summary, path):
        """Whether a container mounts a real path, or something above or below it, under whatever name. A monitoring tool mounts the whole disk."""
        sources = summary.mounts
        if summary.has_unlisted_mounts and ANONYMOUS.search(path):
            with suppress(NoSuchContainer):
                sources = [each['Source'] for each in self._engine.inspect(summary.id).get('Mounts') or () if each.get('Source')]
        return any(overlap(path, self._real(each)) for each in sources if each not in WIDE)

    def _real(self, path):
        return real_path(path, self._files, self._engine)


def volume_names(data, containers):
    """{path: name} of the volumes that inspected containers mount, and of their Data that they do not mount."""
    return {**{each.on_host(containers): each.volume for each in data if each.is_unmounted},
            **{mount['Source']: mount['Name'] for each in containers for mount in each.get('Mounts') or () if mount.get('Type') == 'volume'}}


def overlap(path, other):
    """Whether two paths are equal, or one is below the other."""
    return is_below(path, (other,)) or is_below(other, (path,))


def _run_of(inspected):
    return inspected['State']['Status'] in UP, inspected['State'].get('StartedAt', '')
