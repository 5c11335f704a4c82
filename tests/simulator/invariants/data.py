# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for data. A workload never runs with older data than it had, except for that of a complete standby copy on another host. After such a
failover, the newer data stays on the old host until a person deletes it, as does every row that a job writes. Files of other applications stay in place.

Each workload with data counts in a file of its volume, once a second.
"""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.folders import folder_of
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP
from simulator.fake_store import MemoryStore

from simulator.invariants.safety import Violation


def volume_of(name):
    """The volume of a workload."""
    return '%s-data' % name


def folder_of_volume(name):
    """The folder of the volume of a workload."""
    return '/var/lib/docker/volumes/%s/_data' % volume_of(name)


def create_folders(host, container):
    """Like Docker, create the folders of the volumes of a new container. In the simulator, a folder needs a file."""
    for mount in host.engine.inspect(container)['Mounts']:
        if mount['Source'] not in host.host_files.content:
            host.host_files.write_new(mount['Source'] + '/count', '0')


class DataRule:
    """``counted``: {workload: its last number}."""

    def __init__(self, fleet, kinds):
        self._fleet = fleet
        self._names = [name for name, kind in kinds.items() if kind.data]
        self.counted = {}
        # {workload: the host on which it counted last}
        self._hosts = {}
        # {(host, workload, the last number that it wrote there before a failover with an older copy)}
        self._stranded = set()
        # {workload: its row when it counted last}, and {the same: the path of its file}
        self._rows, self._paths = {}, {}
        # {workload: its last number before its user started it during a move}
        self._at_stop = {}
        # {(host, workload): the number in its standby copy}
        self._in_copy = {}

    def _note_copies(self, name):
        """Remember the number in the complete standby copy on each host. The copy may be lost after a failover has used it."""
        for host, copy in copies_of(MemoryStore(self._fleet.tables), name).hosts.items():
            files = self._fleet[host].host_files
            for folder in files.children(folder_of(self._fleet[host].engine, name, copy.slot)):
                if folder + '/count' in files.content:
                    self._in_copy[host, name] = int(files.content[folder + '/count'])

    def _is_chosen(self, row, path):
        """Whether a user has just deployed a workload again: on another host, in another folder, or after deleting its data."""
        safety, before = self._fleet.safety, self._rows.get(row.name, row)
        is_new = row.instance != before.instance and row.instance in safety.deployed
        return is_new and (row.owner != before.owner or path != self._paths[row.name] or (before.owner, volume_of(row.name)) in safety.deleted)

    def _check_files(self):
        safety, hosts = self._fleet.safety, self._fleet.hosts
        for row, name in safety.rows.items():
            if not any(path.endswith('/' + row) for host in hosts.values() for path in host.host_files.content):
                raise Violation('%s of %s exists nowhere' % (row, name))
        for (host, ident), path in safety.foreign.items():
            if ident in hosts[host].engine.boxes and not {path, '/unmounted' + path} & set(hosts[host].host_files.content):
                raise Violation('%s has taken %s from another application' % (host, path))

    def check(self):
        """Let each workload count one further. Raises Violation if its data is older than before."""
        self._check_files()
        deleted = self._fleet.safety.deleted
        # What a user has restored is right from then on.
        self.counted.update(self._fleet.safety.restored)
        self._fleet.safety.restored.clear()
        for name in self._names:
            self._note_copies(name)
            row = self._fleet.tables.rows[WorkloadRow].get(name)
            host = self._fleet.hosts.get(row.owner) if row is not None else None
            box = host.engine.boxes.get(row.instance) if host is not None and host.alive and not host.frozen else None
            # A prune may have removed the stopped service with the data.
            if box is None or not box['Mounts'] or box['State']['Status'] not in UP:
                continue
            path = box['Mounts'][0]['Source'] + '/count'
            number = int(host.host_files.content.get(path, '0'))
            failed_over = self._hosts.get(name) != host.name and number == self._in_copy.get((host.name, name))
            # Its user has started the old copy again in the moment of the commit. What that wrote must stay on its host.
            is_late = self._hosts.get(name) != host.name and name in self._fleet.safety.started and number >= self._at_stop.get(name, 0)
            # After the loss of the newest data, the latest that is left is right. But never none.
            is_left = number > 0 and (self._hosts.get(name), volume_of(name)) in deleted
            if self._is_chosen(row, path):
                self.counted[name] = number
            self._rows[name], self._paths[name] = row, path
            if number < self.counted.get(name, 0) and not (failed_over or is_late or is_left):
                raise Violation('%s runs on %s with its data of %d s ago' % (name, host.name, self.counted[name] - number))
            if (failed_over or is_late) and number < self.counted.get(name, 0):
                self._stranded.add((self._hosts[name], name, str(self.counted[name])))
            if not row.move:
                self._fleet.safety.started.discard(name)
            if name not in self._fleet.safety.started:
                self._at_stop[name] = number + 1
            deleted.discard((host.name, volume_of(name)))
            self.counted[name], self._hosts[name] = number + 1, host.name
            host.host_files.write(path, str(number + 1))
        self._stranded = {each for each in self._stranded if (each[0], volume_of(each[1])) not in deleted}
        for host, name, last in self._stranded:
            files = self._fleet.hosts[host].host_files.content.items()
            if not any(text == last and path.endswith('/count') and volume_of(name) in path for path, text in files):
                raise Violation('%s has deleted the newest data of %s' % (host, name))
