# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of an application is gone or other data is in its place. An empty database must not start, nor replace the good copies."""
from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import SHOP, states, up
from simulator.fixtures.standby import copies, fleet_with, read, state, write
from simulator.fleet import Fleet

VOLUME = '/var/lib/docker/volumes/rows/_data'
FOLDER = '/srv/db'
MANAGED = {'ringfleet.managed': 'true'}


def lose_docker_disk(host):
    """Its containers, volumes and their content are gone. The rest of the host stays."""
    host.alive = False
    host.engine.boxes.clear()
    host.engine.volumes.clear()
    host.host_files.delete('/var/lib/docker')
    host.alive = True
    host.boot()


def kept(fleet):
    """The rows in the copies on the other hosts."""
    return {text for name in ('h2', 'h3') for path, text in fleet[name].host_files.content.items() if path.endswith('/rows')}


def problems(fleet, host='h1'):
    return ' '.join(fleet[host].call('fleet.status')['problems'])


def run_database(labels=None, **options):
    """A fleet with a database on h1 that has no copies on other hosts."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('db:1'))
    for folder in (VOLUME, FOLDER):
        fleet['h1'].host_files.write(folder + '/rows', 'row 1')
    ident = fleet['h1'].engine.run('db', 'db:1', {**MANAGED, **(labels or {})}, **options)
    # What changed after that is data.
    fleet['h1'].engine.boxes[ident]['Created'] = '2025-01-01T00:00:00Z'
    fleet.run(60)
    return fleet


@pytest.mark.parametrize(('bind', 'what'), [
    ('rows:/var/lib/db', 'volume rows is gone'), (FOLDER + ':/var/lib/db', 'folder %s is gone' % FOLDER)])
def test_no_empty_database_starts_after_a_disk_was_lost(bind, what):
    fleet = run_database(Binds=[bind])
    lose_docker_disk(fleet['h1'])
    fleet['h1'].host_files.delete(FOLDER)
    fleet.run(120)
    assert fleet.copies('db') == []
    assert fleet.row('db').owner == 'h1'
    assert what in fleet['h1'].watcher.loop.message
    assert 'ringfleet accept-data db' in fleet['h1'].watcher.loop.message


def test_it_starts_again_when_the_old_disk_is_back():
    fleet = run_database(Binds=[FOLDER + ':/var/lib/db'])
    lose_docker_disk(fleet['h1'])
    fleet.run(120)
    assert [running for _host, running, _ident in fleet.copies('db')] == ['running']


def test_restored_data_counts_after_a_person_has_accepted_it():
    fleet = run_database(Binds=[FOLDER + ':/var/lib/db'])
    lose_docker_disk(fleet['h1'])
    fleet['h1'].host_files.delete(FOLDER)
    fleet['h1'].host_files.write(FOLDER + '/rows', 'from the backup')
    fleet.run(120)
    assert fleet.copies('db') == []
    assert 'has other data than before' in fleet['h1'].watcher.loop.message
    fleet['h1'].call('data.accept', name='db')
    fleet.run(60)
    assert [running for _host, running, _ident in fleet.copies('db')] == ['running']


def test_the_copies_of_lost_data_survive_an_empty_database():
    fleet = fleet_with()
    lose_docker_disk(fleet['h1'])
    fleet.run(120)
    assert fleet.copies('db') == []
    # A person deploys it again, and the image creates an empty database.
    fleet['h1'].engine.run('db', 'db:1', dict(MANAGED, **{'ringfleet.standby': '5m'}), Binds=['rows:/var/lib/db'])
    for number in range(3):
        write(fleet['h1'], 'empty %d' % number)
        fleet.run(330)
    assert kept(fleet) == {'row 1'}
    assert 'volume rows has other data than before' in problems(fleet)
    assert 'volume rows has other data than before' in problems(fleet, 'h3')
    fleet['h1'].call('data.accept', name='db')
    fleet.run(700)
    assert 'empty 2' in kept(fleet)
    assert 'other data' not in problems(fleet)


def test_the_data_of_a_new_deployment_counts_if_there_are_no_copies():
    fleet = run_database(Binds=['rows:/var/lib/db'])
    fleet['h1'].engine.remove_running('db')
    fleet['h1'].engine.volumes.clear()
    fleet['h1'].host_files.delete(VOLUME)
    write(fleet['h1'], 'new')
    fleet['h1'].engine.run('db', 'db:1', MANAGED, Binds=['rows:/var/lib/db'])
    fleet.run(60)
    assert 'other data' not in problems(fleet)
    assert state(fleet['h1']) == 'running'


def test_an_empty_volume_does_not_count_as_the_moved_database():
    """Right after a move, "docker compose down -v" in the wrong window deletes the volume on the new host. The old host still has the data."""
    volume = '/var/lib/docker/volumes/shop_db/_data'
    services = dict(SHOP, db=('db:1', '', dict(SHOP['db'][2], Binds=['shop_db:/var/lib/db'])))
    fleet = Fleet()
    fleet['h1'].host_files.write(volume + '/rows', 'row 1')
    up(fleet['h1'], services)
    fleet.run_until(lambda: fleet.row('shop') is not None)
    fleet.run(10)
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.row('shop').owner == 'h2')
    for name in states(fleet['h2']):
        fleet['h2'].engine.remove_running(name)
    fleet['h2'].engine.volumes.pop('shop_db')
    fleet['h2'].host_files.delete(volume)
    fleet.run_until(lambda: fleet.open_moves() == [])
    owner = fleet[fleet.row('shop').owner]
    assert owner.host_files.content.get(volume + '/rows') == 'row 1'


def test_copies_follow_the_data_after_a_move():
    fleet = fleet_with()
    fleet['h1'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').owner == 'h2' and not fleet.row('db').move)
    write(fleet['h2'], 'row 2')
    fleet.run(700)
    assert read(fleet['h2']) == 'row 2'
    assert {each['host'] for each in copies(fleet)} == {'h1', 'h3'}
    assert 'other data' not in problems(fleet, 'h2')
    assert 'row 2' in {text for path, text in fleet['h3'].host_files.content.items() if path.endswith('/rows')}


def test_copies_follow_the_data_after_a_move_there_and_back():
    """All folders in the data are new on the host, because they came back from another one."""
    fleet = fleet_with()
    fleet['h1'].host_files.write(VOLUME + '/base/table', 'a table')
    fleet.run(700)
    for target in ('h2', 'h1'):
        fleet['h1'].call('move.ask', name='db', target=target)
        fleet.run_until(lambda target=target: fleet.row('db').owner == target and not fleet.row('db').move)
        fleet.run(60)
    write(fleet['h1'], 'row 3')
    fleet.run(700)
    assert 'are new' not in problems(fleet)
    assert 'row 3' in kept(fleet)


def test_an_exclusive_database_does_not_start_without_its_folder():
    fleet = run_database({'ringfleet.exclusive': 'true'}, Binds=[FOLDER + ':/var/lib/db'])
    power_off(fleet['h1'])
    fleet['h1'].host_files.delete(FOLDER)
    power_on(fleet['h1'])
    fleet.run(60)
    assert state(fleet['h1']) == 'exited'
    assert 'folder %s is gone' % FOLDER in fleet['h1'].watcher.loop.message


def test_a_volume_that_is_mounted_only_while_it_is_used_is_not_taken_for_other_data():
    """Docker mounts its disk for the container. Between two runs there is only its empty mount point."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('db:1'))
    write(fleet['h1'], 'row 1')
    fleet['h1'].engine.volumes['rows'] = {'Name': 'rows', 'Driver': 'local', 'DriverOpts': {'type': 'ext4', 'device': '/dev/sdb1'}, 'Labels': {}}
    fleet['h1'].engine.run('db', 'db:1', {**MANAGED, 'ringfleet.exclusive': 'true'}, Binds=['rows:/var/lib/db'])
    fleet.run(60)
    power_off(fleet['h1'])
    fleet['h1'].host_files.delete(VOLUME)
    power_on(fleet['h1'])
    fleet.run(60)
    assert state(fleet['h1']) == 'running'


def test_a_database_that_started_before_its_disk_was_mounted_does_not_move():
    """The move would copy the disk, and not what the database uses."""
    fleet = run_database(Binds=[FOLDER + ':/var/lib/db'])
    fleet['h1'].host_files.write(FOLDER + '/rows', 'row 2')
    fleet.run(5)
    fleet['h1'].host_files.covered.add(fleet['h1'].engine.inspect('db')['State']['Pid'])
    ident = fleet['h1'].call('move.ask', name='db', target='h2')['id']
    fleet.run_until(lambda: not fleet.open_moves())
    assert (fleet.row('db').owner, 'still uses the former folder' in fleet.tables.moves[ident].source_note) == ('h1', True)
