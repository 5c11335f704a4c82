# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host notices that data is gone or replaced, on real folders."""
from __future__ import annotations

import os
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Summary
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.data import texts
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.received import ReceivedCopies
from ansible_collections.ringfleet.core.plugins.module_utils.data.full_disks import FullDisks
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import deletion, mount_table
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room, room
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.local_data import LocalData
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fake_store import MemoryStore, Tables
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.wiring import ledger_of, wired

GB = 10 ** 9


@pytest.fixture
def folder(tmp_path):
    made = tmp_path / 'rows'
    made.mkdir()
    return made


class Host:
    """A host whose applications all keep their data in ``folder``."""

    def __init__(self, home, folder):
        self._tables, clock, files = Tables(), VirtualClock(VirtualTime()), HostFiles(str(home))
        self._store, local = MemoryStore(self._tables), LocalData(FakeEngine('h1', clock), files, clock, 'h1')
        local.sort = lambda _containers: SimpleNamespace(data=[Data('folder', str(folder))], bypassed=(), of_the_host={})
        self.ledger = ledger_of('h1', self._store, files, SimpleNamespace(data=local), clock)

    def settle(self, instance, copied=None, name='db', moved_for=''):
        """What is wrong with the data, or ''. :param copied: the identity of the copies on other hosts."""
        self._tables.rows[WorkloadRow][name] = WorkloadRow(name, 'h1', 1, instance, moved_for=moved_for)
        if copied:
            change_copies(self._store, name, lambda _before: StandbyCopies({'h2': StandbyCopy(lineage=copied)}))
        return texts.reason(self.ledger.settle(name, instance, []))


@pytest.fixture
def host(tmp_path, folder):
    """A Host with a database that began with the data in ``folder``."""
    made = Host(tmp_path, folder)
    assert made.settle('first') == ''
    return made


def replace(folder):
    """Delete a folder and create it again. Another one is created first, so that its number on the disk is not used again."""
    new = folder.parent / 'new'
    new.mkdir()
    folder.rmdir()
    new.rename(folder)


def test_the_same_folder_with_other_content_is_the_same_data(host, folder):
    (folder / 'file').write_text('text')
    assert host.settle('first', copied='first') == ''
    assert host.ledger.check_folders('db', 'first').may_start


def test_another_folder_under_the_same_containers_is_a_problem(host, folder):
    replace(folder)
    assert host.settle('first') == 'folder %s has other data than before' % folder
    assert not host.ledger.check_folders('db', 'first').may_start
    assert host.settle('second') == ''
    assert host.settle('first') == ''


def test_other_data_in_new_containers_is_a_problem_if_there_are_copies(host, folder):
    replace(folder)
    assert host.settle('second', copied='first') == 'folder %s has other data than before' % folder
    host.ledger.accept('db', 'second', [])
    assert host.settle('second', copied='first') == ''


def test_copies_of_other_data_are_a_problem_even_without_a_record(host):
    assert 'copies of other data' in host.settle('one', 'two', 'wiki')
    # An older version moved it here, and recorded nothing.
    assert host.settle('one', 'two', 'wiki', moved_for='asked') == ''


def test_the_record_survives_the_watcher(host, folder, tmp_path):
    folder.rmdir()
    ledger, gone = Host(tmp_path, folder).ledger, ('folder %s' % folder,)
    assert ledger.check_folders('db', 'first').gone == gone
    assert ledger.check_remains('db', [Data('folder', str(folder))]).gone == gone
    assert ledger.check_folders('db', 'second').may_start


def test_nothing_is_deleted_through_a_mount(folder, monkeypatch):
    (folder / 'file').write_text('text')
    table = [mount_table.Mount(36, '%s/below' % folder, 'ext4', '/dev/sda1')]
    monkeypatch.setattr(mount_table, 'mounts', lambda: table)
    with pytest.raises(FilesError, match='nmount'):
        deletion.delete(str(folder))
    assert (folder / 'file').exists()
    table.clear()
    deletion.delete(str(folder))
    assert not folder.exists()


def test_a_copy_that_does_not_fit_is_not_begun():
    records = SimpleNamespace(kind=lambda path: 'folder', disk_usage=lambda path: 50 * GB)
    received = wired(ReceivedCopies, Mock(), settings=SimpleNamespace(disk_reserve=5 * GB), records=records, free_disk=lambda: 100 * GB, host='h2')
    with pytest.raises(MoveRefused):
        received._check_disk('/copies/db/0', 400 * GB)
    received._check_disk('/copies/db/0', 140 * GB)


@pytest.mark.parametrize(('found', 'is_full'), [
    (Room(1, 50 * GB, 2000 * GB), False), (Room(1, 5 * GB, 100 * GB), True), (Room(1, 5 * GB, 20 * GB), False),
    (Room(1, GB // 2, 4 * GB), True), (Room(1, 90 * GB, 100 * GB, 0.01), True), (None, False)])
def test_disks_that_fill_up_are_a_problem(found, is_full):
    disks = FullDisks(lambda _path: found, lambda: ['/srv', '/srv/db'], GB)
    disks.check()
    assert [each.text.startswith('the disk of /srv is nearly full') for each in disks.problems()] == [True] * is_full


def test_the_room_on_a_real_disk(tmp_path):
    found = room(str(tmp_path))
    assert 0 <= found.free <= found.total
    assert 0 <= found.entries <= 1
    assert room(str(tmp_path / 'nothing')) is None


def test_a_record_survives_a_power_failure(tmp_path, monkeypatch):
    """The new name of a file is on the disk only after its folder was synced."""
    synced, sync = [], os.fsync
    monkeypatch.setattr(os, 'fsync', lambda number: synced.append(os.readlink('/proc/self/fd/%d' % number)) or sync(number))
    HostFiles(str(tmp_path)).write_record('stops', {'a': 1})
    assert str(tmp_path) in synced


def test_a_folder_that_another_application_mounts_through_a_link_is_shared(tmp_path, folder):
    (tmp_path / 'link').symlink_to(folder)
    other = Summary('a', 'shop', 'running', 'web:1', mounts=(str(tmp_path / 'link'),))
    data = LocalData(None, HostFiles(str(tmp_path)), None, 'h1')
    assert 'is shared with container shop' in next(data.blocking_reasons([Data('folder', str(folder))], [], [other]))
    tool = Summary('b', 'monitoring', 'running', 'web:1', mounts=('/',))
    assert list(data.blocking_reasons([Data('folder', str(folder))], [], [tool])) == []
