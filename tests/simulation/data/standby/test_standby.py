# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of a workload survives the loss of its host."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.standby import VOLUME, copies, fail_over, fleet_with, new_fleet, read, state, write


@pytest.fixture
def fleet():
    return fleet_with()


def test_another_host_starts_the_workload_with_its_last_copy(fleet):
    write(fleet['h1'], 'row 2')
    fleet.run(310)
    write(fleet['h1'], 'row 3')
    power_off(fleet['h1'])
    fleet.run(60)
    (waits,) = fleet['h2'].call('fleet.info')['failover']['pending']
    assert 'its host has newer data than the copies' in waits['reason']
    owner = fail_over(fleet)
    assert (read(owner), state(owner)) == ('row 2', 'running')
    (decision,) = [each for each in owner.call('decision.info', name='db')['decisions'] if each['choice']]
    assert 'its data is that of' in decision['reason']


def test_a_host_that_returns_soon_keeps_the_workload_and_its_data(fleet):
    write(fleet['h1'], 'row 2')
    power_off(fleet['h1'])
    fleet.run(80)
    power_on(fleet['h1'])
    fleet.run_until(lambda: state(fleet['h1']) == 'running')
    fleet.run(200)
    assert (fleet.row('db').owner, read(fleet['h1']), fleet.copies('db')[1:]) == ('h1', 'row 2', [])


def test_after_a_power_failure_of_all_hosts_no_old_copy_is_started(fleet):
    write(fleet['h1'], 'row 2')
    for host in fleet.hosts.values():
        power_off(host)
    fleet.run(60)
    for name in ('h2', 'h3'):
        power_on(fleet[name])
    fleet.run(500)
    assert fleet.row('db').owner == 'h1'
    power_on(fleet['h1'])
    fleet.run_until(lambda: state(fleet['h1']) == 'running')
    assert (fleet.row('db').owner, read(fleet['h1'])) == ('h1', 'row 2')


def test_newer_data_on_the_lost_host_is_put_aside_when_it_returns(fleet):
    write(fleet['h1'], 'row 2')
    power_off(fleet['h1'])
    fail_over(fleet)
    power_on(fleet['h1'])
    fleet.run_until(lambda: fleet['h1'].call('cleanup.check')['data'], 5000)
    (aside,) = fleet['h1'].call('cleanup.check')['data']
    (path,) = aside['paths'].values()
    assert (aside['name'], fleet['h1'].host_files.content[path + '/rows'], read(fleet['h1'])) == ('db', 'row 2', None)


def test_the_workload_can_move_back_at_once_when_its_host_returns(fleet):
    write(fleet['h1'], 'row 2')
    power_off(fleet['h1'])
    fail_over(fleet)
    power_on(fleet['h1'])
    fleet.run(20)
    write(fleet[fleet.row('db').owner], 'row 3')
    ident = fleet['h2'].call('move.ask', name='db', target='h1')['id']
    fleet.run_until(lambda: fleet['h2'].call('move.info', id=ident)['moves'][0]['outcome'] in ('done', 'aborted'))
    assert (fleet.row('db').owner, read(fleet['h1']), state(fleet['h1'])) == ('h1', 'row 3', 'running')
    (aside,) = fleet['h1'].call('cleanup.check')['data']
    assert [fleet['h1'].host_files.content[path + '/rows'] for path in aside['paths'].values()] == ['row 2']


@pytest.mark.parametrize('labels, reason', [({}, 'is 23 min old, and ringfleet.standby.max_age allows 20 min'), ({'ringfleet.standby.max_age': '1d'}, '')])
def test_data_that_is_too_old_is_not_used(labels, reason):
    fleet = fleet_with(**labels)
    write(fleet['h1'], 'row 2')
    fleet['h1'].transfer.refuses = True
    fleet.run(1400)
    assert 'the data of db could not be copied to h2' in fleet['h1'].watcher.loop.message
    assert (reason == '') == fleet['h2'].call('failover.plan', hosts=['h1'])['hosts'][0]['can_be_lost']
    power_off(fleet['h1'])
    fleet.run(300)
    waits = [each['reason'] for each in fleet['h2'].call('fleet.info')['failover']['pending']]
    assert (fleet.row('db').owner == 'h1') == any(reason in each for each in waits) == bool(reason)


def test_if_the_workload_does_not_start_the_other_backup_tries(fleet):
    fleet.run(310)
    for host in ('h2', 'h3'):
        fleet[host].engine.refuses_start.add('db')
    power_off(fleet['h1'])
    fleet.run_until(lambda: len(fleet.tables.moves) > 1, 600)
    for host in ('h2', 'h3'):
        fleet[host].engine.refuses_start.clear()
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and not fleet.row('db').move and state(fleet[fleet.row('db').owner]) == 'running', 600)
    assert read(fleet[fleet.row('db').owner]) == 'row 1'


def test_the_new_host_of_a_moved_workload_makes_new_copies(fleet):
    write(fleet['h1'], 'row 2')
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').owner == 'h2' and not fleet.row('db').move)
    fleet.run(30)
    write(fleet['h2'], 'row 3')
    power_off(fleet['h2'])
    fleet.run_until(lambda: fleet.row('db').owner != 'h2' and not fleet.row('db').move, 600)
    assert read(fleet[fleet.row('db').owner]) == 'row 2'


def test_a_person_can_start_the_workload_with_a_copy_that_is_too_old(fleet):
    with pytest.raises(MoveRefused, match='h1, which runs application db, is not down'):
        fleet['h2'].call('standby.use', name='db')
    fleet['h1'].transfer.refuses = True
    write(fleet['h1'], 'row 2')
    fleet.run(1400)
    power_off(fleet['h1'])
    fleet.run(300)
    assert fleet.row('db').owner == 'h1'
    fleet['h2'].call('standby.use', name='db')
    assert read(fail_over(fleet)) == 'row 1'
    fleet.run(400)
    # The label counts again for the copies of the new host.
    assert copies_of(fleet['h2'].store, 'db').max_age_s == 1200


def test_a_copy_from_before_an_outage_of_the_ring_is_not_started_unasked(fleet):
    """Nobody knows what the database has written meanwhile."""
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    fleet.run(3600)
    write(fleet['h1'], 'orders of an hour')
    power_off(fleet['h1'])
    for name in ('h2', 'h3'):
        reconnect(fleet[name])
    fleet.run(400)
    (waits,) = fleet['h2'].call('fleet.info')['failover']['pending']
    assert (fleet.row('db').owner, 'ringfleet use-copy' in waits['reason']) == ('h1', True)


@pytest.mark.parametrize('is_deleted', [True, False])
def test_data_that_lost_its_content_does_not_replace_the_copies(is_deleted):
    """After "rm -rf data/*" the database creates new files in the same folder."""
    fleet = new_fleet()
    files, folder = fleet['h1'].host_files, VOLUME.rpartition('/')[0]
    large = folder + '/tables/large'
    files.write(large, 'x' * (2 << 20) if is_deleted else 'rows')
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    files.delete(VOLUME)
    files.delete(large)
    files.write(large if is_deleted else folder + '/new/large', 'empty')
    fleet.run(700)
    kept = [[path for path in fleet[name].host_files.content if path.endswith('/rows')] for name in ('h2', 'h3')]
    assert all(kept)
    problems = ' '.join(fleet['h1'].call('standby.info')['problems'])
    assert 'ringfleet accept-data db' in problems
    fleet['h1'].call('data.accept', name='db')
    fleet.run(700)
    assert fleet['h1'].call('standby.info')['problems'] == []
    assert not any(path.startswith(each['folder'] + '/') and path.endswith('/rows') for each in copies(fleet)
                   for path in fleet[each['host']].host_files.content)
