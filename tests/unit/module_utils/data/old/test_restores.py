# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file with an old time counts as restored only if it was created while no container could write it."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.data.restores import Restores

DATA = '/srv/shop/data'
FOUND = 'files were restored while it was stopped, such as %s/rows' % DATA
BEGIN = datetime.fromtimestamp(1_750_000_000, UTC)


def container(ended=None, started=None, path=DATA, is_writable=True, labels=None, created=0):
    """An inspected container. It runs if it has a time of its start. Times are in milliseconds."""
    def stamp(ms):
        return '0001-01-01T00:00:00Z' if ms is None else (BEGIN + timedelta(milliseconds=ms)).isoformat()

    return {'State': {'Status': 'exited' if started is None else 'running', 'StartedAt': stamp(started or 1), 'FinishedAt': stamp(ended)},
            'Created': stamp(created), 'Config': {'Labels': labels}, 'Mounts': [{'Source': path, 'RW': is_writable}]}


class Host:
    """A host that has known the data of the workload shop since the start of the test."""

    def __init__(self, files, clock):
        self.files, self.clock = files, clock
        self.restores = Restores(files, clock)
        assert self.check(0) == ''

    def restore(self, ms):
        self.clock.ms = ms
        self.files.restore(DATA + '/rows', 'old')

    def check(self, ms, *containers, others=()):
        self.clock.ms = ms
        return self.restores.check('shop', [DATA], list(containers), lambda _path: [each['State']['StartedAt'] for each in others])


@pytest.fixture
def host(files, clock):
    return Host(files, clock)


@pytest.mark.parametrize('ms, found', [(10_000, ''), (10_001, FOUND), (19_799, FOUND), (19_800, ''), (25_000, '')])
def test_the_stop_lasts_from_the_end_of_a_container_until_shortly_before_its_start(host, ms, found):
    host.restore(ms)
    assert host.check(30_000, container(ended=10_000, started=20_000)) == found


@pytest.mark.parametrize('other, found', [
    (container(started=5000), ''),
    (container(ended=16_000), ''),
    (container(ended=16_000, path=DATA + '/uploads'), ''),
    (container(started=20_000), ''),
    (container(started=20_000, is_writable=False, created=14_000), ''),
    (container(ended=12_000, started=14_000), ''),
    (container(ended=12_000, started=18_000), FOUND),
    (container(started=5000, is_writable=False), FOUND),
    (container(started=5000, path='/srv/shop/logs'), FOUND),
    (dict(container(started=5000), Mounts=None), FOUND),
])
def test_every_container_that_can_write_the_data_must_have_been_stopped(host, other, found):
    host.restore(15_000)
    assert host.check(30_000, container(ended=10_000, started=20_000), other) == found


@pytest.mark.parametrize('only', [container(started=20_000), container(ended=10_000, is_writable=False)])
def test_nothing_counts_as_restored_without_a_known_stop(host, only):
    host.restore(15_000)
    assert host.check(30_000, only) == ''


@pytest.mark.parametrize('ms, labels, found', [(11_000, None, ''), (11_001, None, FOUND), (15_000, {'ringfleet.move': 'm1'}, '')])
def test_a_new_container_inherits_the_end_of_its_predecessor_unless_a_move_created_it(host, ms, labels, found):
    host.restores.note_end('shop', int(BEGIN.timestamp()) + 10)
    host.restore(ms)
    assert host.check(30_000, container(started=20_000, labels=labels)) == found


@pytest.mark.parametrize('started', [None, 15_500])
def test_a_search_during_a_stop_does_not_cover_the_rest_of_it(host, started):
    assert host.check(12_000, container(ended=10_000)) == ''
    host.restore(15_000)
    assert host.check(16_000, container(ended=10_000, started=started)) == FOUND


@pytest.mark.parametrize('started, found', [(15_200, ''), (15_201, FOUND)])
def test_another_application_that_writes_to_the_data_ends_the_stop(host, started, found):
    host.restore(15_000)
    assert host.check(30_000, container(ended=10_000), others=[container(started=started)]) == found


def test_a_stop_that_is_over_is_searched_only_once(host, monkeypatch):
    assert host.check(30_000, container(ended=10_000, started=20_000)) == ''
    monkeypatch.setattr(host.files, 'restored_file', lambda *_search: pytest.fail('searched again'))
    assert host.check(40_000, container(ended=10_000, started=20_000)) == ''


def test_a_restore_is_remembered_until_a_person_accepts_it(host, files, clock):
    host.restore(15_000)
    assert host.check(16_000, container(ended=10_000)) == FOUND
    host.restores = Restores(files, clock)
    assert host.check(40_000, container(ended=30_000)) == FOUND
    host.restores.accept('shop')
    assert host.check(50_000, container(ended=10_000)) == ''
    host.restore(55_000)
    assert host.check(60_000, container(ended=10_000)) == FOUND


def test_data_that_is_accepted_during_the_search_stays_accepted(host, monkeypatch):
    monkeypatch.setattr(host.files, 'restored_file', lambda *_search: host.restores.accept('shop') or DATA + '/rows')
    assert host.check(30_000, container(ended=10_000)) == ''


def test_a_restore_is_found_although_the_record_cannot_be_written(host, monkeypatch):
    def refuse(_name, _content):
        raise FilesError('the disk is full')

    host.restore(15_000)
    monkeypatch.setattr(host.files, 'write_record', refuse)
    assert host.check(30_000, container(ended=10_000, started=20_000)) == FOUND
    assert host.restores.check('blog', [DATA], [], lambda _path: ()) == ''


def test_data_that_a_move_has_brought_back_does_not_inherit_an_earlier_stop(host):
    host.restores.note_end('shop', int(BEGIN.timestamp()) + 10)
    host.clock.ms = 12_000
    host.restores.accept('shop')
    host.restore(15_000)
    assert host.check(30_000, container(started=20_000)) == ''
