# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data counts as emptied by the rules that docs/data.md lists."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.data.contents import Contents
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles

MIB = 1 << 20
PATHS = ['/db', '/uploads']
POSTGRES = {'/db/PG_VERSION': '17', '/db/base/1': '', '/db/global/1': ''}
ALL_NEW = 'all folders in /db are new'


def sqlite(size):
    return SQLITE.decode().ljust(size)


class Data:
    """Two folders, whose content was recorded. Each has a file that stays, because a simulated folder needs one."""

    def __init__(self, content):
        self.files = FakeHostFiles(VirtualClock(VirtualTime()))
        self.write({'/db/stays': '', '/uploads/stays': '', '/uploads/2026/a.png': '', **content})
        self.contents = Contents(self.files)
        self.contents.record('shop', PATHS)

    def write(self, content):
        for path, text in content.items():
            if text is None:
                self.files.delete(path)
            else:
                self.files.edit(path, text)

    def recreate(self, *folders):
        before = dict(self.files.content)
        self.write(dict.fromkeys(folders))
        self.write(before)

    def loss(self, size=1, copied=1):
        return self.contents.loss('shop', PATHS, size, copied)

    def emptied(self):
        return self.contents.emptied('shop', PATHS)


@pytest.mark.parametrize('size, copied, loss', [
    (10 * MIB, 100 * MIB, ''),
    (10 * MIB - 1, 100 * MIB, 'its data has lost most of its content: 9 of 100 MiB are left'),
    (0, MIB + 1, 'its data has lost most of its content: 0 of 1 MiB are left'),
    (0, MIB - 1, ''),
])
def test_more_than_nine_tenths_of_larger_data_must_not_disappear(size, copied, loss):
    assert Data({}).loss(size, copied) == loss


@pytest.mark.parametrize('recreated, loss', [
    ([], ''),
    (['/db/base'], ''),
    (['/db/base', '/db/global'], ALL_NEW),
    (['/db/base', '/db/global', '/uploads/2026'], 'all folders in its data are new'),
    pytest.param(PATHS, '', id='it has come back from another host'),
])
def test_the_folders_of_a_database_or_of_all_volumes_must_not_all_be_new(recreated, loss):
    data = Data(POSTGRES)
    data.recreate(*recreated)
    assert (data.loss(), data.loss(copied=0)) == (loss, '')


def test_a_database_may_recreate_its_only_folder():
    data = Data({'/db/ibdata1': '', '/db/tmp/1': ''})
    data.recreate('/db/tmp')
    assert (data.loss(), data.emptied()) == ('', '')


def test_new_folders_without_a_database_only_keep_old_data():
    data = Data({'/db/css/1': '', '/db/js/1': ''})
    data.recreate('/db/css', '/db/js')
    assert (data.loss(), data.emptied()) == ('', ALL_NEW)


@pytest.mark.parametrize('name, text, is_database', [
    ('PG_VERSION', '17', True), ('ibdata1', '', True), ('WiredTiger', '', True), ('dump.rdb', '', True), ('app.sqlite3', sqlite(100), True),
    ('Thumbs.db', 'pictures', False), ('app.db.bak', sqlite(100), False),
], ids=lambda each: str(each)[:12])
def test_a_database_must_not_disappear(name, text, is_database):
    data = Data({'/db/' + name: text})
    assert data.loss() == ''
    data.write({'/db/' + name: None})
    assert data.loss() == data.emptied() == ('/db/%s is gone' % name if is_database else '')


@pytest.mark.parametrize('before, after, is_lost', [
    (1000, 500, False), (1000, 499, True), (MIB, MIB // 2 - 1, True), (MIB + 4, (MIB + 4) // 10, False), (MIB + 4, (MIB + 4) // 10 - 1, True),
])
def test_the_largest_sqlite_file_may_shrink_to_a_half_or_to_a_tenth_if_it_is_large(before, after, is_lost):
    data = Data({'/db/app.db': sqlite(before), '/db/cache.db': sqlite(900)})
    data.write({'/db/app.db': sqlite(after), '/db/cache.db': sqlite(20)})
    assert data.loss() == ('/db/app.db has lost most of its content' if is_lost else '')


def test_a_folder_that_is_no_longer_mounted_has_lost_nothing():
    assert Data(POSTGRES).contents.loss('shop', ['/uploads'], 1, 1) == ''


def test_accepted_data_is_right_until_its_next_copy():
    data = Data(POSTGRES)
    data.write({'/db/PG_VERSION': None})
    data.contents.accept('shop')
    assert (data.loss(0, 100 * MIB), data.emptied()) == ('', '')
    data.contents.record('shop', PATHS)
    assert data.loss(0, 100 * MIB)


@pytest.mark.parametrize('left, size, loss', [
    ({}, 4096, 'none of its files are left'),
    ({'/db/new': ''}, 4096, 'none of its files are left'),
    ({'/db/dump of today': ''}, 8192, ''),
    ({'/db/stays': ''}, 4096, ''),
])
def test_small_data_must_not_lose_all_its_files(left, size, loss):
    data = Data({'/uploads/2026': None})
    # A simulated folder vanishes with its last file.
    data.files.identity = lambda path: path
    data.contents.record('shop', PATHS)
    data.write({'/db': None, '/uploads': None, **left})
    assert data.loss(size, 8192) == loss


@pytest.mark.parametrize('accepted, loss', [({}, ''), ({'/db/other': ''}, 'none of its files are left')])
def test_a_queue_may_be_empty_after_a_person_has_accepted_that_once(accepted, loss):
    data = Data({})
    data.files.identity = lambda path: path
    data.contents.accept('shop')
    for content in ({'/db': None, '/uploads': None, **accepted}, {'/db/job': ''}):
        data.write(content)
        data.contents.record('shop', PATHS)
    data.write({'/db': None})
    assert data.loss() == loss
