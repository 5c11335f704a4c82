# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the data of a workload was before it moved away, backups and deployments fail."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.project import assert_project_runs_once, states, up
from simulator.fixtures.project_data import DATA, UPLOADS, VOLUME, fleet_with_data, read, write

MOVED = 'shop has moved to %s with its data'


@pytest.fixture
def fleet():
    """The project shop with a database and a folder, which has moved from h1 to h2."""
    found = fleet_with_data(**{'com.docker.compose.volume': 'db'})
    move(found, 'h1', 'h2')
    found.run(2)
    return found


def move(fleet, source, target):
    ident = fleet[source].call('move.ask', name='shop', target=target)['id']
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert fleet.row('shop').owner == target, fleet.tables.moves[ident].source_note


def backup(host):
    host.engine.add_image(dict(host.engine.image('web:1'), RepoTags=['backup:1']))
    host.engine.run('backup', 'backup:1', Binds=['shop_db:/data:ro'])


def test_a_backup_on_the_old_host_fails_and_says_where_the_application_is(fleet):
    with pytest.raises(EngineError, match=MOVED % 'h2'):
        backup(fleet['h1'])
    volume = fleet['h1'].engine.volume('shop_db')
    assert volume['Labels'] == {'com.docker.compose.volume': 'db', 'ringfleet.placeholder': 'true'}
    for path in (UPLOADS, VOLUME + '/MOVED.txt'):
        assert fleet['h1'].host_files.content[path].startswith(MOVED % 'h2')
    assert fleet['h2'].engine.volumes['shop_db']['DriverOpts'] == {}


def test_it_returns_after_a_failed_deployment_and_a_failed_backup(fleet):
    write(fleet['h2'], 'row 2')
    with pytest.raises(EngineError):
        backup(fleet['h1'])
    with pytest.raises(EngineError, match=MOVED % 'h2'):
        up(fleet['h1'], DATA)
    fleet.run(10)
    assert states(fleet['h1']) == {'backup': 'created', 'shop-db-1': 'created'}
    move(fleet, 'h2', 'h1')
    assert_project_runs_once(fleet, DATA)
    assert read(fleet['h1']) == ['row 2'] * 2
    assert VOLUME + '/MOVED.txt' not in fleet['h1'].host_files.content
    assert fleet['h1'].engine.volumes['shop_db']['Labels'] == {'com.docker.compose.volume': 'db'}


def test_containers_that_have_run_stay_and_keep_it_away(fleet):
    ident = fleet['h1'].engine.run('shop-api-1', 'web:1', {'com.docker.compose.project': 'shop'})
    fleet['h1'].engine.stop(ident, 0)
    with pytest.raises(AssertionError, match='a container named shop-api-1 already exists here'):
        move(fleet, 'h2', 'h1')
    assert states(fleet['h1']) == {'shop-api-1': 'exited'}


def test_a_removed_placeholder_is_restored_but_not_in_place_of_a_volume_of_a_person(fleet):
    engine = fleet['h1'].engine
    engine.remove_volume('shop_db')
    fleet['h1'].host_files.delete(UPLOADS)
    fleet.run(65)
    with pytest.raises(EngineError, match=MOVED % 'h2'):
        backup(fleet['h1'])
    engine.remove('backup')
    engine.remove_volume('shop_db')
    engine.create_volume({'Name': 'shop_db', 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}})
    fleet['h1'].host_files.delete(UPLOADS)
    write(fleet['h1'], 'restored')
    fleet.run(65)
    assert (engine.volume('shop_db')['DriverOpts'], read(fleet['h1'])) == ({}, ['restored'] * 2)


def test_the_message_names_the_present_host(fleet):
    move(fleet, 'h2', 'h3')
    fleet.run(65)
    for host in ('h1', 'h2'):
        with pytest.raises(EngineError, match=MOVED % 'h3'):
            backup(fleet[host])
    assert fleet['h1'].host_files.content[UPLOADS].startswith(MOVED % 'h3')


def test_a_failed_move_back_leaves_the_placeholders(fleet):
    fleet['h2'].transfer.refuses = True
    fleet['h2'].call('move.ask', name='shop', target='h1')
    fleet.run_until(lambda: fleet.open_moves() == [])
    fleet.run(5)
    assert fleet.row('shop').owner == 'h2'
    with pytest.raises(EngineError, match=MOVED % 'h2'):
        backup(fleet['h1'])


@pytest.mark.parametrize('way', ['removed', 'released'])
def test_when_the_fleet_gives_the_name_up_it_can_be_deployed_anywhere(fleet, way):
    with pytest.raises(EngineError):
        up(fleet['h1'], DATA)
    if way == 'released':
        fleet['h2'].call('workload.set', state='released', name='shop')
    else:
        for name in states(fleet['h2']):
            fleet['h2'].engine.remove_running(name)
        fleet.run(100)
        with pytest.raises(EngineError):
            up(fleet['h1'], DATA)
        fleet['h2'].engine.remove_volume('shop_db')
        fleet['h2'].host_files.delete(UPLOADS)
    fleet.run_until(lambda: fleet.row('shop').owner == '')
    fleet.run(65)
    assert (states(fleet['h1']), fleet['h1'].engine.volumes) == ({}, {})
    assert not {UPLOADS, VOLUME + '/MOVED.txt'} & set(fleet['h1'].host_files.content)
    up(fleet['h1'], DATA)


def test_old_data_can_be_taken_back_in_place_of_a_placeholder(fleet):
    (old,) = fleet['h1'].call('cleanup.check')['data']
    fleet['h1'].call('data.take_back', instance=old['instance'])
    fleet.run(65)
    assert read(fleet['h1']) == ['row 1'] * 2
    assert fleet['h1'].engine.volume('shop_db')['DriverOpts'] == {}
    backup(fleet['h1'])


def test_the_application_goes_on_with_old_data_as_the_manual_says(fleet):
    write(fleet['h2'], 'row 2')
    for name in states(fleet['h2']):
        fleet['h2'].engine.remove_running(name)
    fleet['h2'].engine.remove_network('shop_default')
    fleet.run_until(lambda: fleet.row('shop').owner == '')
    (old,) = fleet['h1'].call('cleanup.check')['data']
    fleet['h1'].call('data.take_back', instance=old['instance'])
    up(fleet['h1'], DATA)
    fleet.run(20)
    assert 'is in doubt' in str(fleet['h1'].call('fleet.status')['problems'])
    fleet['h1'].call('data.accept', name='shop')
    fleet.run(65)
    assert 'is in doubt' not in str(fleet['h1'].call('fleet.status')['problems'])
    assert_project_runs_once(fleet, DATA)
    assert (fleet.row('shop').owner, read(fleet['h1']), read(fleet['h2'])) == ('h1', ['row 1'] * 2, ['row 2'] * 2)
