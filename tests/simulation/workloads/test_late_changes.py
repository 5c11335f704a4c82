# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of a workload changes at moments when a copy could miss it. What was written last is where the workload runs afterwards."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data import texts
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import SHOP, states, up
from simulator.fixtures.project_data import UPLOADS, fleet_with_data
from simulator.fixtures.standby import fail_over, fleet_with, read, write
from simulator.fleet import Fleet

VOLUME = '/var/lib/docker/volumes/shop_db/_data'
ROWS = VOLUME + '/rows'
DATA = dict(SHOP, db=('db:1', '', dict(SHOP['db'][2], Binds=['shop_db:/var/lib/db'])))
ONE_OFF = {'com.docker.compose.project': 'shop', 'com.docker.compose.oneoff': 'True', 'com.docker.compose.service': 'db', 'ringfleet.managed': 'true'}


@pytest.fixture
def fleet():
    """The project shop with a database on h1."""
    made = Fleet()
    made['h1'].host_files.write(ROWS, 'row 1')
    up(made['h1'], DATA)
    made.run_until(lambda: made.row('shop') is not None)
    made.run(10)
    return made


def move_while(fleet, each_copy):
    """Move the project to h2. After each copy of its data ``each_copy`` is called. Returns the last content, where the project runs then."""
    transfer, copy = fleet['h1'].transfer, fleet['h1'].transfer.copy

    def copy_and_change(*args, **options):
        sent = copy(*args, **options)
        each_copy()
        return sent

    transfer.copy = copy_and_change
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.open_moves() == [])
    return fleet[fleet.row('shop').owner].host_files.content[ROWS]


def test_a_clock_that_is_set_back_hides_no_changes(fleet):
    h1 = fleet['h1']

    def set_clock():
        if set(states(h1).values()) == {'running'}:
            h1.clock.jump(-5000)
            h1.host_files.write(ROWS, 'row 2')

    assert move_while(fleet, set_clock) == 'row 2'
    assert fleet.row('shop').owner == 'h2'


def test_a_start_during_the_last_copy_is_noticed(fleet):
    """A systemd unit with "docker compose up" and Restart=always starts the stopped project in every move."""
    h1, started = fleet['h1'], []

    def start():
        if set(states(h1).values()) == {'running'}:
            # Something is left for the last copy.
            h1.host_files.write(ROWS, 'row 2')
        elif not started:
            for name in states(h1):
                h1.engine.start(name)
            started.append(True)
            h1.host_files.write(ROWS, 'an order')

    assert move_while(fleet, start) == 'an order'
    assert started


@pytest.mark.parametrize('keeps_running', [True, False])
def test_a_start_on_the_target_ends_the_move(fleet, keeps_running):
    """A pipeline runs "docker compose up" there. The database would repair its half of the files, and the last copy would not undo that."""
    h2 = fleet['h2']

    def start():
        if states(h2).get('shop-db-1') == 'created':
            h2.engine.start('shop-db-1')
            fleet.time.now += 0.01
            h2.host_files.write(ROWS, 'repaired')
            if not keeps_running:
                h2.engine.stop('shop-db-1', 1)

    assert move_while(fleet, start) == 'row 1'
    assert (fleet.row('shop').owner, set(states(fleet['h1']).values()), states(h2)) == ('h1', {'running'}, {})
    fleet.run(130)
    assert 'repaired' in h2.host_files.content.values()


@pytest.mark.parametrize(('labels', 'is_removed'), [(ONE_OFF, True), ({}, False)])
def test_a_one_off_container_on_the_target_ends_the_move(fleet, labels, is_removed):
    """A scheduled job there finds the volume as soon as the move has created it."""
    h2, copies = fleet['h2'], []

    def run():
        copies.append(True)
        if len(copies) < 3:
            # The last copy is repeated, so the move takes a moment.
            fleet.time.now += 1
            fleet['h1'].host_files.write(ROWS, 'row 1')
        if len(copies) == 2:
            h2.engine.run('job', 'db:1', labels, Binds=['shop_db:/var/lib/db'])
            h2.host_files.write(ROWS, 'an import')
            h2.engine.stop('job', 1)
            if is_removed:
                h2.engine.remove('job')

    assert move_while(fleet, run) == 'row 1'
    assert (fleet.row('shop').owner, set(states(fleet['h1']).values())) == ('h1', {'running'})
    fleet.run(130)
    assert 'an import' in h2.host_files.content.values()


def test_a_change_by_a_person_on_the_target_ends_the_move(fleet):
    def edit():
        fleet.time.now += 0.01
        fleet['h2'].host_files.edit(ROWS, 'an import')

    assert move_while(fleet, edit) == 'row 1'
    fleet.run(130)
    assert (fleet.row('shop').owner, 'an import' in fleet['h2'].host_files.content.values()) == ('h1', True)


@pytest.mark.parametrize('after_commit', [False, True])
def test_a_disk_that_is_mounted_over_the_new_copy_ends_the_move(fleet, after_commit, monkeypatch):
    files, announce = fleet['h2'].host_files, fleet['h2'].watcher.shared_networks
    files.write('/disk/rows', 'old rows')
    # In the simulator, a folder needs a file.
    create = fleet['h2'].engine.create_volume
    monkeypatch.setattr(fleet['h2'].engine, 'create_volume', lambda request: (create(request), files.write(ROWS, '')))

    def mount(*_name):
        if '/disk/rows' in files.content:
            files.rename(VOLUME, '/hidden')
            files.rename('/disk', VOLUME)

    monkeypatch.setattr(announce, 'announce_owner', mount)
    assert move_while(fleet, (lambda: None) if after_commit else mount) == 'row 1'
    assert (fleet.row('shop').owner, set(states(fleet['h1']).values())) == ('h1', {'running'})
    fleet.run(130)
    assert 'old rows' in files.content.values()


def test_a_backup_job_on_the_target_does_not_end_the_move(fleet):
    def back_up():
        if 'backup' not in [each.name for each in fleet['h2'].engine.containers()]:
            fleet['h2'].engine.run('backup', 'db:1', {}, Binds=['/var/lib/docker/volumes:/volumes:ro'])

    assert (move_while(fleet, back_up), fleet.row('shop').owner) == ('row 1', 'h2')


def test_a_one_off_container_that_writes_during_the_move_is_noticed(fleet):
    """A scheduled "docker compose run --rm app import"."""
    h1, copies = fleet['h1'], []

    def write_more():
        if not copies:
            h1.engine.run('shop-app-run-1', 'db:1', ONE_OFF, Binds=['shop_db:/var/lib/db'])
        copies.append(True)
        h1.host_files.write(ROWS, 'import %d' % len(copies))

    assert move_while(fleet, write_more) == 'import %d' % len(copies)


def test_what_a_container_wrote_that_is_gone_again_is_copied(fleet):
    """A scheduled "docker run --rm" begins and ends while the last changes are copied."""
    h1, imports = fleet['h1'], []

    def write_once():
        if set(states(h1).values()) == {'running'}:
            h1.host_files.write(ROWS, 'row 2')
        elif not imports:
            imports.append(True)
            fleet.time.now += 1
            h1.host_files.write(ROWS, 'an import')

    assert move_while(fleet, write_once) == 'an import'
    assert imports


def test_a_standby_copy_has_what_was_written_after_the_clock_was_set_back():
    fleet = fleet_with()
    fleet['h1'].clock.jump(-200_000)
    write(fleet['h1'], 'row 2')
    fleet.run(1000)
    power_off(fleet['h1'])
    assert read(fail_over(fleet)) == 'row 2'


def test_a_standby_copy_that_is_gone_is_made_again():
    """The disk of a backup host was replaced, and the data does not change."""
    fleet = fleet_with()
    for name in ('h2', 'h3'):
        fleet[name].host_files.delete('/var/lib/docker/ringfleet/standby')
    fleet.run(1000)
    assert all(fleet[name].host_files.children('/var/lib/docker/ringfleet/standby/db') for name in ('h2', 'h3'))


def test_data_that_appears_on_the_target_after_its_admission_is_not_replaced(fleet):
    """The image takes long, and a person restores a backup on h2 meanwhile."""
    receive = fleet['h1'].transfer.send

    def restore(*args):
        fleet['h2'].engine.create_volume({'Name': 'shop_db', 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}})
        fleet['h2'].host_files.write(ROWS, 'restored')
        return receive(*args)

    fleet['h1'].transfer.send = restore
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert (fleet.row('shop').owner, fleet['h2'].host_files.content[ROWS]) == ('h1', 'restored')


def test_a_folder_that_another_application_uses_under_another_name_is_not_taken_away():
    """It mounts a volume that stands for the folder."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    h1 = fleet['h1']
    h1.engine.volumes['files'] = {'Name': 'files', 'Driver': 'local', 'DriverOpts': {'type': 'none', 'o': 'bind', 'device': '/srv/files'}, 'Labels': {}}
    first = h1.engine.run('uploader', 'web:1', {'ringfleet.managed': 'true'}, Binds=['files:/files'])
    h1.engine.run('shop', 'web:1', {}, Binds=['files:/files'])
    h1.engine.boxes[first]['Created'] = '2025-01-01T00:00:00Z'
    h1.host_files.write('/srv/files/invoice.pdf', 'only copy')
    fleet.run_until(lambda: fleet.row('uploader') is not None)
    fleet.run(20)
    assert 'is shared with container shop' in ' '.join(h1.watcher.last_pass.view.pinned['uploader'])


@pytest.mark.parametrize('during_the_move', [False, True])
def test_a_workload_does_not_move_while_its_disk_is_not_mounted(fleet, during_the_move):
    """It would start on the target with no data, or without its last changes."""
    files = fleet['h1'].host_files

    def unmount():
        if ROWS in files.content:
            files.write(ROWS, 'row 2')
            files.rename(VOLUME, '/unmounted')

    if during_the_move:
        fleet['h1'].transfer.copy = lambda *args, **options: unmount() or 0
    else:
        unmount()
    ident = fleet['h2'].call('move.ask', name='shop', target='h2')['id']
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert (fleet.row('shop').owner, states(fleet['h2'])) == ('h1', {})
    assert 'volume shop_db is gone. Bring the data back' in fleet.tables.moves[ident].source_note


def test_a_failed_move_does_not_start_a_workload_without_its_disk(fleet):
    h1, copy = fleet['h1'], fleet['h1'].transfer.copy

    def unmount_after_the_stop(*args, **_options):
        sent = copy(*args)
        h1.host_files.write(ROWS, 'row 2')
        if set(states(h1).values()) == {'exited'}:
            h1.host_files.rename(VOLUME, '/unmounted')
        return sent

    h1.transfer.copy = unmount_after_the_stop
    h1.call('move.ask', name='shop', target='h2')
    fleet.run(15)
    assert (fleet.row('shop').owner, set(states(h1).values())) == ('h1', {'exited'})
    h1.host_files.rename('/unmounted', VOLUME)
    fleet.run_until(lambda: set(states(h1).values()) == {'running'})


def test_a_folder_that_is_gone_is_noticed_beside_a_volume_that_is_there():
    fleet = fleet_with_data()
    fleet['h1'].host_files.rename(UPLOADS, '/unmounted')
    fleet['h1'].boot()
    fleet.run(20)
    assert f'folder {UPLOADS} is gone' in texts.reason(fleet['h1'].watcher.ledger.check_folders('shop', fleet.row('shop').instance))


@pytest.mark.parametrize('starts_again', [True, False])
def test_a_copy_that_has_written_and_was_removed_does_not_return_to_older_data(fleet, starts_again):
    h2 = fleet['h2']
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: states(h2).get('shop-db-1') == 'running')
    fleet.time.now += 0.01
    h2.host_files.write(ROWS, 'row 2')
    for name in states(h2):
        h2.engine.remove_running(name)
        h2.engine.refuses_start.update(() if starts_again else (name,))
    fleet.run(20)
    assert (fleet.row('shop').owner, h2.host_files.content[ROWS], 'running' in states(fleet['h1']).values()) == ('h2', 'row 2', False)
    h2.engine.refuses_start.clear()
    fleet.run_until(lambda: not fleet.open_moves() and set(states(h2).values()) == {'running'})


def test_a_clock_that_is_set_back_and_corrected_hides_no_changes(fleet):
    h1 = fleet['h1']
    h1.host_files.write(VOLUME + '/large', 'x' * (2 << 20))
    fleet.run(70)

    def write_in_the_past():
        if set(states(h1).values()) == {'running'}:
            h1.clock.jump(-5000)
            h1.host_files.write(ROWS, 'row 2')
            h1.clock.jump(5000)

    assert (move_while(fleet, write_in_the_past), fleet.row('shop').owner) == ('row 2', 'h2')


def test_a_long_copy_does_not_show_what_the_move_waited_for_before(fleet):
    reasons = []
    move_while(fleet, lambda: reasons.extend(fleet['h1'].watcher.migrations.waiting(ident) for _host, ident in fleet.open_moves()))
    assert set(reasons) == {''}
