# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The standby copies on this host: where the data of other hosts' workloads arrives, and how a failover uses it.

Each workload has two folders. New data goes into one while the other one keeps the last complete copy. They are on the disk of Docker's volumes.
"""
from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable
from urllib.parse import quote

from ...cluster.spec_store import kept
from ...cluster.standby_copies import StandbyCopies, change_copies, copies_of
from ...engine.interface import Engine
from ...errors import EngineError, MoveRefused, RingfleetError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import FAILOVER, WorkloadRow
from ...names import LABEL_CONFIG_HASH
from ...settings import Settings
from ...store.interface import Store
from ...workloads.data import LAYER, LOG, VOLUME, moved_with, project_in
from ...workloads.host_files import FOLDER, MISSING, HostFiles
from ...workloads.workloads import Workloads
from ..sender import BUILD_FILES
from ..transfer.ssh import SshTransfer
from .folders import ARRIVED, HOME, LONGEST_NAME, file_name, folder_of, name_of, next_slot


class ReceivedCopies:
    """Methods raise as store and engine do. :param before_write: as data.history.holds.Holds.before_write."""

    def __init__(self, *, clock: Clock, engine: Engine, free_disk: Callable[[], int], host: str, key: bytes, records: HostFiles, settings: Settings,
                 store: Store, transfer: SshTransfer, workloads: Workloads, before_write: Callable[[str, StandbyCopies, str], None]):
        # {workload whose folders take no transfer now: True}
        self._closed = Notes()
        self._before_write = before_write
        self._clock = clock
        self._engine = engine
        self._free_disk = free_disk
        self._host = host
        self._key = key
        self._records = records
        self._settings = settings
        self._store = store
        self._transfer = transfer
        self._workloads = workloads

    def _place_of(self, folder, data, everything):
        """The path of Data in a copy. In copies of version 1.0, two Data with long paths may have the same name: then neither is found."""
        path = posixpath.join(folder, name_of(data))
        if self._records.kind(path) == MISSING and len(name_of(data)) == LONGEST_NAME:
            ends = [quote(str(each), safe=' ')[-LONGEST_NAME:] for _number, each in everything]
            former = quote(str(data), safe=' ')[-LONGEST_NAME:]
            return posixpath.join(folder, former) if ends.count(former) == 1 else path
        return path

    def arriving_path(self, source, instance, number):
        """The path into which the host ``source`` may copy data of its workload. ``instance`` is the id of the workload on that host.

        :raises MoveRefused: it may not. Once another host takes the workload over, its copies must not change.
        """
        rows = [row for row in self._store.scan(WorkloadRow) if row.instance == instance]
        row = self._store.read(WorkloadRow, rows[0].name) if rows else None
        if row is None or (row.owner, row.instance, row.move) != (source, instance, ''):
            raise MoveRefused('%s does not own the application %s, or it is moving' % (source, instance[:12]))
        if self._closed.get(row.name):
            raise MoveRefused('The copy of %s on %s is being deleted, or used by a failover' % (row.name, self._host))
        request = kept(self._store, self._key, row.name, row.spec_hash).request
        wanted = dict(copied_data(request) + project_data(request)).get(number)
        if wanted is None:
            raise MoveRefused('Application %s has no data with the number %d' % (row.name, number))
        copies = copies_of(self._store, row.name)
        folder = folder_of(self._engine, row.name, next_slot(copies.hosts.get(self._host)))
        self._before_write(row.name, copies, folder)
        self._check_disk(folder, copies.size)
        self._records.delete(folder + ARRIVED)
        path = posixpath.join(folder, name_of(wanted))
        self._records.create_empty(path, FOLDER if wanted.kind in (VOLUME, LAYER) else wanted.kind)
        return path

    @contextlib.contextmanager
    def closed(self, name):
        """No transfer into the folders of a workload begins while the context is open."""
        self._closed.put(name, True)
        try:
            yield
        finally:
            self._closed.drop(name)

    def _check_disk(self, folder, size):
        """:raises MoveRefused: the disk has no room. :param size: bytes of the whole copy. An older one in the folder gives its place to it."""
        if self._free_disk() >= self._settings.disk_reserve + size:
            # The workload may be paused, and measuring a million files takes ten seconds.
            return
        there = self._records.disk_usage(folder) if self._records.kind(folder) != MISSING else 0
        needed = self._settings.disk_reserve + max(0, size - there)
        if self._free_disk() < needed:
            raise MoveRefused('The disk of %s has %d MiB, and the copy and the reserve need %d MiB' % (self._host, self._free_disk() >> 20, needed >> 20))

    def note_arrival(self, path):
        """A transfer into a path has ended. If that is part of a standby copy, later changes are not the fleet's."""
        folder = posixpath.dirname(path)
        if posixpath.dirname(posixpath.dirname(folder)).endswith('/' + HOME):
            self._records.delete(folder + ARRIVED)
            self._records.write_new(folder + ARRIVED, str(now_ns(self._clock)))

    def mark_if_changed(self, name, copy):
        """Record in the ring if somebody has changed the StandbyCopy on this host. Returns whether that is so. Slow with many files."""
        folder, files = folder_of(self._engine, name, copy.slot), self._records
        # Older versions did not note the time. It is also missing if the folder is receiving the copy after the next.
        if files.kind(folder + ARRIVED) == MISSING and copies_of(self._store, name).hosts.get(self._host) == copy:
            files.write_new(folder + ARRIVED, str(now_ns(self._clock)))
        arrived = files.read_text(folder + ARRIVED)
        if copy.is_changed or not arrived.isdigit() or files.kind(folder) == MISSING:
            return copy.is_changed
        # The search may have taken so long that the folder has received the copy after the next.
        if not files.changed_here_since(folder, int(arrived)) or files.read_text(folder + ARRIVED) != arrived:
            return False
        change_copies(self._store, name, lambda copies: copies.marked_changed(self._host, copy))
        return True

    def restore(self, name, request, instance, filled, borrow, taken=None):
        """Fill the volumes, folders and files of new containers that have never run with the complete copy on this host. Can be repeated after a crash.

        :param instance: id of the workload that was created. :param filled: called with the path of each volume, folder or file when it is complete.
        :param borrow: as Loans.lend, without its plan. :param taken: as Loans.copy.
        :raises EngineError: there is no complete and unchanged copy here.
        """
        copies = copies_of(self._store, name)
        copy = copies.hosts.get(self._host, taken)
        if copy is None:
            raise EngineError('%s has no complete copy of the data of %s' % (self._host, name))
        if copy is not taken and not copies.is_forced and self.mark_if_changed(name, copy):
            raise EngineError('Somebody has changed the copy of the data of %s on %s' % (name, self._host))
        containers, folder = self._workloads.inspect(instance), folder_of(self._engine, name, copy.slot)
        former = kept(self._store, self._key, name, copy.spec_hash).request['containers']
        # A deployment has discarded the writable layers of the containers that it has replaced.
        replaced = set(map(_hash_of, request['containers'])).difference(map(_hash_of, former))
        parts = []
        for _number, each in copied_data(request):
            if each.kind == LAYER and each.container in dict(replaced):
                continue
            path, there = self._place_of(folder, each, copied_data(request)), each.on_host(containers)
            if self._records.kind(path) != MISSING and there:
                parts.append((each, path, there))
            elif each.kind != LAYER:
                raise EngineError('The copy of the data of %s on %s is incomplete: %s is missing' % (name, self._host, each))
        data = [(each, path, there) for each, path, there in parts if each.kind != LAYER]
        borrowed = borrow(copies, {path: there for _each, path, there in data}, [str(each) for each, _path, _there in data])
        for each, path, there in parts:
            if path not in borrowed:
                self._transfer.copy_back(path, there)
            if each.kind != LAYER:
                filled(there)
        self._workloads.data.flush()

    def restore_project(self, plan, request, taken=None):
        """Fill a large project folder from the standby copy with which a workload has started here. What another project or a person has there stays.

        :param taken: as Loans.copy. :return: why that failed, or ''.
        """
        if not plan.data or is_copied(plan):
            return ''
        copy = copies_of(self._store, plan.name).hosts.get(self._host, taken)
        if copy is None:
            return ''
        known, found = self._workloads.data.projects.entries(), []
        for _number, each in project_data(request):
            path = posixpath.join(folder_of(self._engine, plan.name, copy.slot), name_of(each))
            if self._records.kind(path) != MISSING and known.get(each.path, {}).get('move') == plan.id:
                found.append((path, each))
        try:
            for without in (BUILD_FILES, ()):
                for path, each in found:
                    if each.kind == FOLDER or not without:
                        self._records.create_empty(each.path, each.kind)
                        self._transfer.copy_back(path, each.path, without)
        except RingfleetError as exc:
            return 'the project folder is incomplete, so no image can be built on %s: %s' % (self._host, exc)
        return ''

    def names(self):
        """Names of the workloads of which this host has a folder with standby copies."""
        return [posixpath.basename(each) for each in self._records.children(folder_of(self._engine))]

    def has_complete_copy(self, name, wanted):
        """Whether this host has a complete and unchanged copy of a workload with all of these parts of its data, given as texts."""
        copy = copies_of(self._store, name).hosts.get(self._host)
        if copy is None or copy.is_changed:
            return False
        return all(self._records.kind(folder_of(self._engine, name, copy.slot, file_name(part))) != MISSING for part in wanted)


def _hash_of(container):
    """(the name, Compose's hash of the options) of the creation request of a container."""
    return container['name'], (container['config'].get('Labels') or {}).get(LABEL_CONFIG_HASH, '')


def copied_data(request):
    """[(number, Data)] of everything that a standby copy contains: all that a move copies except logs. The numbers are those of a move."""
    return [(number, each) for number, each in enumerate(moved_with(request)) if each.kind != LOG]


def project_data(request):
    """[(number, Data)] of a project folder that is too large for configuration. The numbers are those of a move."""
    return list(enumerate(project_in(request), len(moved_with(request))))


def now_ns(clock):
    """The end of the present millisecond, in nanoseconds since the epoch."""
    return (clock.wall() + 1) * 10 ** 6


def is_copied(plan):
    """Whether the data of a move comes from its source, and not from a standby copy."""
    return plan.mode != FAILOVER or bool(plan.lineage)
