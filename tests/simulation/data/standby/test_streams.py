# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of a PostgreSQL reaches the backup hosts, and continues exactly the copies that name it."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal import retention
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, FilesError
from simulator.fake_postgres import ROWS_IN_A_SEGMENT, FakePostgres, rows_in
from simulator.fake_transfer import FakeChannel
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import up
from simulator.fixtures.standby import fail_over
from simulator.fixtures.streaming import LABELS, PGDATA, database, fleet_with, new_fleet, protected_on
from simulator.fleet import Fleet

MANY = ['row %d' % each for each in range(3 * ROWS_IN_A_SEGMENT + 1)]
WAL = 'ringfleet.standby.wal'


def copy_on(host):
    return copies_of(host.store, 'db').hosts[host.name]


def fetched(host, copy=None, **options):
    """The rows in the log that continues a copy, or None."""
    host.host_files.delete('/fetched')
    (stream,) = (copy or copy_on(host)).streams
    return host.watcher.wal_logs.fetch('db', stream, '/fetched', **options) and rows_in(host.host_files, '/fetched')


def commit(fleet, *rows, on='h1'):
    database(fleet[on]).commit(*rows)
    fleet.run(0.5 if len(rows) == 1 else 4)


def problems(fleet):
    return ' '.join(map(str, fleet['h1'].watcher.streamer.problems()))


def stored(host):
    return len(host.watcher.stored_logs.segments('db'))


def until_protected(fleet, on='h1'):
    fleet.run(3)
    fleet.run_until(lambda: len(protected_on(fleet[on])) == 2, 60)
    fleet.run(1)


def test_each_backup_host_has_every_commit_and_every_host_knows_the_lag():
    fleet = fleet_with()
    commit(fleet, *MANY)
    commit(fleet, 'last')
    assert fetched(fleet['h2'], without=('h3',)) == fetched(fleet['h3'], without=('h2',)) == [*MANY, 'last']
    fleet.run(5)
    lags = fleet['h3'].watcher.heartbeats.heartbeat_of('h1').load.log_lag_ms['db']
    assert sorted(lags) == ['h2', 'h3'] and max(lags.values()) <= 1000 and not problems(fleet)


def test_the_longer_log_counts_and_a_host_catches_up_without_a_copy():
    fleet = fleet_with()
    copy, fleet['h2'].disk = copy_on(fleet['h2']), 0
    commit(fleet, *MANY)
    fleet.run(5)
    assert protected_on(fleet['h1']) == ['h3'] and 'the disk of h2 has no room' in problems(fleet)
    with pytest.raises(FilesError, match='no room'):
        fetched(fleet['h2'])
    fleet['h2'].disk = 10 << 30
    assert fetched(fleet['h2']) == MANY
    until_protected(fleet)
    assert fetched(fleet['h2'], without=('h3',)) == MANY and copy_on(fleet['h2']) == copy


def test_a_gap_is_never_crossed_and_makes_a_new_copy():
    fleet = fleet_with()
    commit(fleet, 'before')
    copy, fleet['h2'].up = copy_on(fleet['h2']), False
    commit(fleet, *MANY)
    database(fleet['h1']).checkpoint()
    fleet['h2'].up = True
    until_protected(fleet)
    assert copy_on(fleet['h2']).generation > copy.generation
    assert fetched(fleet['h2'], copy, without=('h3',)) == ['before']
    assert fetched(fleet['h2'], copy) == ['before', *MANY]


def test_a_log_that_is_shorter_than_that_of_the_copy_is_not_fetched():
    fleet = fleet_with()
    fleet.run(1)
    database(fleet['h1']).commit('only in the copy')
    (stream,) = fleet['h1'].watcher.streamer.at_pause('db')
    assert fleet['h2'].watcher.wal_logs.fetch('db', stream, '/fetched') is None


def test_a_missing_segment_comes_from_the_other_host_or_is_an_error():
    fleet = fleet_with()
    commit(fleet, *MANY)
    logs = fleet['h2'].watcher.stored_logs
    logs.delete(list(logs.segments('db'))[1])
    assert fetched(fleet['h2']) == MANY
    with pytest.raises(FilesError, match='h2 lacks the log'):
        fetched(fleet['h2'], without=('h3',))
    assert not fleet['h2'].host_files.children('/fetched')


@pytest.mark.parametrize('host', ['h1', 'h2'])
def test_a_restarted_watcher_continues_the_stream_without_a_copy(host):
    fleet = fleet_with()
    copy = copy_on(fleet['h2'])
    fleet[host].boot()
    commit(fleet, *MANY)
    until_protected(fleet)
    assert fetched(fleet['h2'], without=('h3',)) == MANY and copy_on(fleet['h2']) == copy


def test_an_upgraded_watcher_continues_a_stream_that_1_16_2_recorded():
    fleet = fleet_with()
    copy, files = copy_on(fleet['h2']), fleet['h1'].host_files
    run, ident = files.read_record('streams')['db']
    files.write_record('streams', {'db': [run[:run.index(']') + 1], ident]})
    fleet['h1'].boot()
    commit(fleet, *MANY)
    until_protected(fleet)
    assert fetched(fleet['h2'], without=('h3',)) == MANY and copy_on(fleet['h2']) == copy
    assert files.read_record('streams') == {'db': [run, ident]}


def test_a_new_stream_begins_if_only_the_file_of_the_start_has_changed():
    fleet = fleet_with()
    (before,) = copy_on(fleet['h2']).streams
    fleet['h1'].host_files.write(database(fleet['h1']).folder + '/postmaster.opts', 'postgres\n')
    until_protected(fleet)
    commit(fleet, 'row')
    assert copy_on(fleet['h2']).streams[0].id != before.id and fetched(fleet['h2']) == ['row']


def test_a_hanging_loop_does_not_stop_the_stream():
    fleet = fleet_with()
    fleet['h1'].hangs = True
    commit(fleet, 'row')
    assert fetched(fleet['h2']) == ['row']


def rewrite(host):
    path = host.host_files.children(database(host).wal)[-1]
    host.host_files.write(path, host.host_files.read_text(path).replace('row 0', 'other'))


def set_back(host):
    host.clock.jump(-3000)


@pytest.mark.parametrize('event', [lambda host: host.engine.restart('db', 1), rewrite, set_back])
def test_another_history_is_another_stream(event):
    fleet = fleet_with()
    commit(fleet, *MANY[:6])
    copy = copy_on(fleet['h2'])
    event(fleet['h1'])
    commit(fleet, 'after')
    until_protected(fleet)
    assert fetched(fleet['h2'], copy) == MANY[:6] and fetched(fleet['h2'])[-1] == 'after'


def test_the_last_commit_before_a_shutdown_arrives():
    fleet = fleet_with()
    database(fleet['h1']).commit('last')
    database(fleet['h1']).stop()
    fleet.run(2)
    assert fetched(fleet['h2']) == ['last'] and not protected_on(fleet['h1'])


def test_after_a_move_only_the_new_host_streams():
    fleet = fleet_with()
    fleet['h1'].call('move.ask', name='db', target='h2')
    until_protected(fleet, 'h2')
    commit(fleet, 'moved', on='h2')
    assert fetched(fleet['h1']) == ['moved'] and not protected_on(fleet['h1']) and not problems(fleet)
    with pytest.raises(EngineError, match='h1 does not own'):
        fleet['h1'].transfer.channel(fleet['h3'].watcher.me).ask({'verb': 'append', 'name': 'db'})


def test_a_new_backup_host_gets_the_stream():
    fleet = fleet_with(fleet=Fleet(5))
    lost = protected_on(fleet['h1'])[0]
    fleet[lost].alive = False
    until_protected(fleet)
    assert lost not in protected_on(fleet['h1'])


def test_a_copy_that_is_only_renewed_keeps_its_stream():
    fleet = fleet_with(**{'ringfleet.standby': '10s'})
    fleet.run(12)
    copy = copy_on(fleet['h2'])
    fleet.run_until(lambda: copy_on(fleet['h2']) != copy)
    commit(fleet, 'row')
    assert copy_on(fleet['h2']).generation == copy.generation and fetched(fleet['h2']) == ['row']


@pytest.mark.parametrize('percent, keep, left', [(10, '1d', 4), (10, '1m', 1), (0, '1d', 1)])
def test_the_log_of_former_copies_stays_for_its_time_and_within_its_room(monkeypatch, percent, keep, left):
    # No margin, not even the period of the copies.
    monkeypatch.setattr(retention, '_BETWEEN_POINTS_S', -900)
    fleet = fleet_with(**{WAL + '.keep': keep})
    fleet['h2'].watcher.space.limit = lambda _logs=0: percent << 30
    fleet['h2'].watcher.space.share = lambda: 1
    commit(fleet, *MANY)
    fleet.run(65)
    fleet['h2'].watcher.log_retention.run()
    assert fetched(fleet['h2'], without=('h3',)) == MANY
    fleet['h1'].watcher.standby.ask(fleet.row('db'))
    fleet.run(7)
    fleet['h2'].watcher.log_retention.run()
    commit(fleet, 'last')
    assert stored(fleet['h2']) == left and protected_on(fleet['h1']) == ['h2', 'h3']
    assert ('the log of db was shortened' in str(fleet['h2'].watcher.log_retention.problems())) == (percent == 0)


def test_only_a_lasting_shortage_of_the_default_room_deletes_the_log(monkeypatch):
    fleet = fleet_with()
    commit(fleet, *MANY)
    fleet['h1'].watcher.standby.ask(fleet.row('db'))
    fleet.run(7)
    host, left = fleet['h2'], []
    monkeypatch.setattr(type(host.watcher.space), 'is_fixed', False)
    host.watcher.space.limit, host.watcher.space.share = lambda _logs=0: 0, lambda: 1
    for seconds in (61, 500, 101):
        fleet.time.pass_(seconds)
        host.watcher.log_retention.run()
        left.append(stored(host))
    assert left == [4, 4, 1]
    fleet.run(10)
    assert 'the log of db was shortened' in str(fleet['h3'].call('fleet.status')['problems'])


def test_the_unused_rest_of_a_segment_takes_no_room():
    """With archive_timeout, an almost idle server begins a new segment every minute."""
    fleet = fleet_with()
    commit(fleet, *MANY)
    host, usage = fleet['h2'], fleet['h2'].host_files.disk_usage
    host.host_files.disk_usage = lambda path: 100 if path.startswith(host.watcher.stored_logs.root) else usage(path)
    host.watcher.space.limit = lambda _logs=0: host.watcher.space.used() + 1000
    fleet['h1'].watcher.standby.ask(fleet.row('db'))
    fleet.run(7)
    fleet.time.pass_(61)
    host.watcher.log_retention.run()
    assert stored(host) == 4


def test_a_person_sees_the_log_and_can_delete_it():
    fleet = fleet_with()
    commit(fleet, *MANY)
    (entry,) = [each for each in fleet['h2'].call('data.info')['data'] if each['kind'] == 'database log']
    assert entry['size'] and entry['needed']
    fleet['h2'].call('data.delete', copy=entry['copy'])
    assert not stored(fleet['h2'])
    until_protected(fleet)
    assert fetched(fleet['h2'], without=('h3',)) == MANY[-1:]


def write(name, text):
    return lambda host: host.host_files.write(database(host).folder + '/' + name, text)


def variables(*values):
    return lambda host: next(iter(host.engine.boxes.values()))['Config'].update(Env=list(values))


def remap_users(host):
    about = host.engine.about()
    host.engine.about = lambda: {**about, 'root': '/var/lib/docker/231072.231072'}


@pytest.mark.parametrize('labels, change, text', [
    ({WAL: 'yes please'}, id, 'Use true or ahead-of-files'),
    ({WAL + '.keep': 'long'}, id, 'is not a duration'),
    ({'ringfleet.standby': 'false'}, id, 'Add the label ringfleet.standby=15m'),
    ({}, variables(), 'set PGDATA to its data directory'),
    ({}, variables('PGDATA=/elsewhere'), 'do not contain its folder /elsewhere'),
    ({}, remap_users, 'userns_mode: host'),
    ({}, write('PG_VERSION', ''), 'no PostgreSQL database'),
    ({}, write('PG_VERSION', '9.6\n'), 'untested'),
    ({}, write('standby.signal', ''), 'on the primary'),
    ({}, lambda host: database(host).control(wal_level=0), 'wal_level=minimal'),
    ({}, lambda host: database(host).control(state=4), 'start or recovery')])
def test_a_problem_says_what_is_missing(labels, change, text):
    fleet = new_fleet(**labels)
    change(fleet['h1'])
    fleet.run(10)
    assert text in problems(fleet) and not stored(fleet['h2'])
    assert fleet['h1'].engine.inspect('db')['State']['Status'] == 'running'


def test_the_label_on_a_service_that_has_ended_is_reported():
    fleet = Fleet()
    up(fleet['h1'], {'db': ('db:1', '', {'Binds': ['pg:/data']}), 'migrate': ('db:1', '', {})}, {'db': LABELS, 'migrate': LABELS})
    fleet.run(10)
    fleet['h1'].engine.stop('shop-migrate-1', 1)
    fleet.run_until(lambda: 'shop-migrate-1 does not run' in problems(fleet), 30)


def test_other_data_must_be_accepted():
    fleet = new_fleet('uploads:/uploads')
    fleet.run_until(lambda: 'files at /uploads in db. To accept that' in str(fleet['h3'].call('fleet.status')), 30)
    fleet = fleet_with('uploads:/uploads', **{WAL: 'ahead-of-files'})
    assert copy_on(fleet['h2']).streams[0].has_other_data and fleet['h1'].watcher.streamer.ahead_of_files() == ('db',)


@pytest.mark.parametrize('path', ['/var/lib/postgresql', '/docker-entrypoint-initdb.d'])
def test_an_anonymous_volume_of_the_database_is_no_other_data_until_it_has_files(path):
    fleet = new_fleet()
    engine, files = fleet['h1'].engine, fleet['h1'].host_files
    engine.remove_running('db')
    engine.run('db', 'db:1', LABELS, Binds=['pg:' + PGDATA], Mounts=[{'Type': 'volume', 'Target': path}])
    variables('PGDATA=' + PGDATA)(fleet['h1'])
    (folder,) = [each['Source'] for each in engine.inspect('db')['Mounts'] if each['Destination'] == path]
    files.write(folder + '/.psql_history', 'select 1')
    until_protected(fleet)
    assert not copy_on(fleet['h2']).streams[0].has_other_data
    files.write(folder + '/uploads/picture', 'new')
    fleet.run_until(lambda: 'files at %s in db' % path in problems(fleet), 30)


@pytest.mark.parametrize('options, root', [({}, '/var/lib/docker/volumes/both/_data'), ({'type': 'none', 'o': 'bind', 'device': '/srv/both'}, '/srv/both')])
def test_subpaths_and_volumes_that_are_folders(options, root):
    fleet = new_fleet()
    engine, server = fleet['h1'].engine, FakePostgres(fleet['h1'], root + '/pg')
    engine.remove_running('db')
    engine.create_volume({'Name': 'both', 'Driver': 'local', 'DriverOpts': options, 'Labels': {}})
    engine.run('db', 'db:1', {**LABELS, WAL: 'ahead-of-files'},
               Mounts=[{'Type': 'volume', 'Source': 'both', 'Target': '/' + each, 'VolumeOptions': {'Subpath': each}} for each in ('pg', 'uploads')])
    variables('PGDATA=/pg')(fleet['h1'])
    server.start()
    server.commit('row')
    fleet.run(5)
    # A folder counts as data once its container writes to it.
    fleet['h1'].host_files.write(root + '/uploads/picture', 'new')
    until_protected(fleet)
    assert fetched(fleet['h2']) == ['row'] and copy_on(fleet['h2']).streams[0].has_other_data


@pytest.mark.parametrize('failures', [3, 99])
def test_a_failover_waits_for_the_other_log_or_names_its_host(monkeypatch, failures):
    fleet, ask, left = fleet_with(**{'ringfleet.standby.failover': 'fast'}), FakeChannel.ask, [failures]

    def failing(*arguments):
        left[0] -= 1
        if left[0] >= 0:
            raise EngineError('no answer')
        return ask(*arguments)

    commit(fleet, 'row')
    power_off(fleet['h1'])
    monkeypatch.setattr(FakeChannel, 'ask', failing)
    host = fail_over(fleet)
    fleet.run_until(lambda: 'lacks what it wrote' in str(host.call('fleet.status')), 90)
    assert database(host).rows() == ['row'] and ('did not answer then' in str(host.call('fleet.status'))) == (failures == 99)
