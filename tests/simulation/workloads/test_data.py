# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of a workload moves with it, and is put aside on the host that it leaves."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, StoreUnavailable
from simulator.fake_store import MemoryStore
from simulator.fixtures.project import assert_project_runs_once, states
from simulator.fixtures.project_data import DATA, UPLOADS, VOLUME, fleet_with_data, read, write


@pytest.fixture
def fleet():
    """The project shop on h1, with a row in its database and an uploaded file."""
    return fleet_with_data()


def move(fleet, source, target):
    fleet[source].call('move.ask', name='shop', target=target)
    fleet.run_until(lambda: fleet.row('shop').owner == target and fleet.open_moves() == [])


def test_data_moves_there_and_back_and_the_old_data_is_put_aside(fleet):
    move(fleet, 'h1', 'h2')
    assert_project_runs_once(fleet, DATA)
    assert (read(fleet['h2']), read(fleet['h1'])) == (['row 1'] * 2, [None] * 2)
    (aside,) = fleet['h1'].call('cleanup.check')['data']
    assert sorted(aside['paths']) == [UPLOADS, VOLUME]
    assert [fleet['h1'].host_files.content[path + name] for path, name in
            ((aside['paths'][VOLUME], '/rows'), (aside['paths'][UPLOADS], '/a.png'))] == ['row 1'] * 2
    write(fleet['h2'], 'row 2')
    move(fleet, 'h2', 'h1')
    assert_project_runs_once(fleet, DATA)
    assert read(fleet['h1']) == ['row 2'] * 2


def test_changes_during_the_first_copy_are_not_lost(fleet):
    transfer, copied = fleet['h1'].transfer, []

    def copy(*args, _copy=transfer.copy, **_options):
        sent = _copy(*args)
        copied.append(states(fleet['h1'])['shop-db-1'])
        if copied[-1] == 'running':
            # The database writes while the rest is copied.
            write(fleet['h1'], 'row %d' % len(copied))
        return sent

    transfer.copy = copy
    move(fleet, 'h1', 'h2')
    assert copied == ['running', 'running', 'exited', 'exited']
    assert read(fleet['h2']) == ['row 2'] * 2


def test_if_the_copy_fails_the_workload_stays_with_its_data(fleet):
    fleet['h2'].engine.images.update(fleet['h1'].engine.images)
    fleet['h1'].transfer.refuses = True
    ident = fleet['h1'].call('move.ask', name='shop', target='h2')['id']
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert 'could not be copied' in fleet.tables.moves[ident].source_note
    assert_project_runs_once(fleet, DATA)
    assert (fleet.row('shop').owner, read(fleet['h1']), read(fleet['h2'])) == ('h1', ['row 1'] * 2, [None] * 2)
    fleet['h1'].transfer.refuses = False
    move(fleet, 'h1', 'h2')
    assert read(fleet['h2']) == ['row 1'] * 2


def test_data_of_another_application_is_never_overwritten(fleet):
    fleet['h2'].host_files.write(UPLOADS + '/other.png', 'other')
    ident = fleet['h1'].call('move.ask', name='shop', target='h2')['id']
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert 'folder %s exists on h2 already' % UPLOADS in fleet.tables.moves[ident].source_note
    assert fleet['h2'].host_files.content[UPLOADS + '/other.png'] == 'other'


def test_a_workload_with_data_waits_for_its_dead_host(fleet):
    fleet['h1'].alive = False
    fleet.run(120)
    (waits,) = fleet['h2'].call('fleet.info')['failover']['pending']
    assert (waits['name'], fleet.row('shop').owner) == ('shop', 'h1')
    assert 'only its host has folder %s, volume shop_db' % UPLOADS in waits['reason']


def test_the_data_of_a_workload_that_has_returned_outlives_its_containers(fleet):
    move(fleet, 'h1', 'h2')
    move(fleet, 'h2', 'h1')
    for name in states(fleet['h1']):
        # "docker compose down" keeps the volumes.
        fleet['h1'].engine.remove_running(name)
    fleet.run(700)
    assert states(fleet['h1']) == {}
    assert 'shop_db' in fleet['h1'].engine.volumes
    assert read(fleet['h1']) == ['row 1'] * 2


def test_a_crash_while_data_is_put_aside_is_made_up_for(fleet):
    fleet['h1'].fuse.at = ('remove_volume', 'before')
    move(fleet, 'h1', 'h2')
    fleet.run(10)
    # A placeholder.
    assert (fleet['h1'].crashes, [each['DriverOpts']['type'] for each in fleet['h1'].engine.volumes.values()]) == (1, ['none'])
    assert (read(fleet['h2']), read(fleet['h1'])) == (['row 1'] * 2, [None] * 2)


def test_network_storage_is_not_copied_and_must_be_mounted_on_the_target(fleet):
    films, storage = '/mnt/films', {'h1': 'nfs4, nas:/films', 'h2': 'nfs4, nas:/films', 'h3': ''}
    for name, host in fleet.hosts.items():
        host.host_files.network_storage = lambda path, name=name: storage[name] if path == films else ''
    fleet['h1'].host_files.write(films + '/a', 'film')
    fleet['h1'].engine.run('player', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.mode': 'start-first'}, Binds=[films + ':/films'])
    fleet.run_until(lambda: fleet.row('player') is not None)
    fleet.run(10)
    ident = fleet['h1'].call('move.ask', name='player', target='h3')['id']
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert '/mnt/films (nfs4, nas:/films) is not mounted on h3' in fleet.tables.moves[ident].source_note
    assert fleet['h1'].call('move.check', name='player', target='h2')['mode'] == 'stop-first'
    fleet['h1'].call('move.ask', name='player', target='h2')
    fleet.run_until(lambda: fleet.row('player').owner == 'h2' and fleet.open_moves() == [])
    assert films + '/a' not in fleet['h2'].host_files.content
    fleet['h2'].alive = False
    fleet.run(120)
    (waits,) = [each for each in fleet['h1'].call('fleet.info')['failover']['pending'] if each['name'] == 'player']
    assert 'its host may still write to /mnt/films (nfs4, nas:/films)' in waits['reason']


def test_a_person_can_take_old_data_back(fleet):
    move(fleet, 'h1', 'h2')
    (aside,) = fleet['h1'].call('cleanup.check')['data']
    with pytest.raises(FilesError, match='no single copy 1234'):
        fleet['h1'].call('data.take_back', instance='1234')
    fleet['h1'].host_files.write(UPLOADS + '/new', 'new')
    with pytest.raises(FilesError, match='%s exists already' % UPLOADS):
        fleet['h1'].call('data.take_back', instance=aside['instance'][:12])
    assert read(fleet['h1']) == [None] * 2
    fleet['h1'].host_files.delete(UPLOADS)
    assert fleet['h1'].call('data.take_back', instance=aside['instance'][:12])['paths'] == [UPLOADS, VOLUME]
    assert (read(fleet['h1']), 'shop_db' in fleet['h1'].engine.volumes) == (['row 1'] * 2, True)
    assert fleet['h1'].call('cleanup.check')['data'] == []


def test_an_incomplete_copy_is_deleted_when_the_source_has_confirmed_the_original(fleet):
    transfer = fleet['h1'].transfer

    def copy(*args, _copy=transfer.copy, **_options):
        _copy(*args)
        transfer.refuses = True
        return _copy(*args)

    transfer.copy = copy
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert fleet.row('shop').owner == 'h1'
    fleet.run(70)
    assert not any('rows' in path for path in fleet['h2'].host_files.content)
    assert fleet['h2'].call('cleanup.check')['data'] == []


class Outage:
    """Lets the reads of all hosts fail while ``begun``."""

    def __init__(self, patch):
        self.begun = False
        for name in ('read', 'move', 'open_moves', 'scan'):
            patch.setattr(MemoryStore, name, self._failing(getattr(MemoryStore, name)))

    def _failing(self, inner):
        def call(*args):
            if self.begun:
                raise StoreUnavailable('The ring is out of reach: test')
            return inner(*args)
        return call


@pytest.mark.parametrize('crash', [('stop', 'after'), ('copy', 'after'), None])
def test_while_the_ring_is_out_of_reach_a_stopped_workload_runs_again(fleet, monkeypatch, crash):
    outage, copy = Outage(monkeypatch), fleet['h1'].transfer.copy

    def last_copy(*args, **options):
        sent = copy(*args, **options)
        if set(states(fleet['h1']).values()) == {'running'}:
            write(fleet['h1'], 'row 2')
        else:
            outage.begun = True
            if crash and crash[0] == 'copy':
                fleet['h1'].fuse.at = crash
        return sent

    fleet['h1'].transfer.copy = last_copy
    if crash and crash[0] == 'stop':
        stop = fleet['h1'].engine.stop

        def last_stop(*args):
            stop(*args)
            if set(states(fleet['h1']).values()) == {'exited'}:
                outage.begun, fleet['h1'].fuse.at = True, crash

        fleet['h1'].engine.stop = last_stop
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: outage.begun)
    fleet.run(30)
    assert fleet['h1'].crashes == bool(crash)
    assert (set(states(fleet['h1']).values()), set(states(fleet['h2']).values())) == ({'running'}, {'created'})
    write(fleet['h1'], 'row 3')
    outage.begun = False
    fleet['h1'].transfer.copy = copy
    vars(fleet['h1'].engine).pop('stop', None)
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert_project_runs_once(fleet, DATA)
    assert read(fleet[fleet.row('shop').owner]) == ['row 3'] * 2
