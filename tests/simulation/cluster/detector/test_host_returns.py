# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that was marked down returns: with its old disks, during its failover, or after it was only frozen."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import assert_no_open_moves, coordinator_of, die, fleet_of, recover, runs
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    return fleet_of(4)


def test_a_returned_host_stops_its_leftover_copy_at_once_and_removes_it_after_the_grace_period(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet['h1'].settings = {'leftover_grace_s': 120.0}
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[0] == 'h1'][0][1] == 'exited')
    assert runs(fleet, 'web')
    assert fleet.tables.rows[HostRow]['h1'].state == 'normal'
    assert fleet.tables.rows[HostRow]['h1'].generation == 2
    assert fleet['h1'].engine.inspect('web')['HostConfig']['RestartPolicy']['Name'] == 'no'
    assert fleet['h1'].call('workload.info', name='web')['workloads'][0]['local_status'] == 'leftover copy'
    fleet.run(100)
    assert len(fleet.copies('web')) == 2
    fleet.run(100)
    assert [each[0] for each in fleet.copies('web')] == [fleet.row('web').owner]
    assert fleet.row('web').epoch == 2


def test_a_host_that_thaws_registers_again_and_stops_its_leftover_copy(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    # The same watcher continues, with its old memory.
    fleet['h1'].alive = True
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'normal')
    assert fleet.tables.rows[HostRow]['h1'].generation == 2
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[0] == 'h1'][0][1] == 'exited')
    assert runs(fleet, 'web')


@pytest.mark.parametrize('declared', [True, False])
def test_a_host_that_just_returned_gets_the_full_time_before_it_is_suspected(fleet, declared):
    for host in fleet.hosts.values():
        host.watcher.arming.not_armed_reason = lambda: '' if declared else 'not now'
    die(fleet, 'h1')
    fleet.run(12)
    before = fleet.tables.rows[HostRow]['h1']
    assert before.state == ('down' if declared else 'normal')
    # It registers and sends no other signal.
    fleet.tables.rows[HostRow]['h1'] = replace(before, state='normal', generation=before.generation + declared, boot_id='another', nonce='its own')
    for host in fleet.hosts.values():
        host.watcher.arming.not_armed_reason = lambda: ''
        host.watcher.members.refresh()
    fleet.run(4)
    assert fleet.tables.rows[HostRow]['h1'].state == 'normal'
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down', 10)


def failing_over_to(free):
    """A fleet whose host h1 is dead, while web is being moved to ``free``, the only host with room."""
    fleet = fleet_of(4)
    for name in {'h2', 'h3', 'h4'} - {free}:
        fleet[name].cgroups.cores = 0.4
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').move)
    return fleet


@variants('free', ['h2', 'h3', 'h4'])
def test_a_host_that_returns_during_its_failover_ends_up_with_one_copy(free):
    fleet = failing_over_to(free)
    assert fleet.row('web').move_to == free
    # The target pauses during the move. It may be the coordinator, too.
    fleet[free].up = False
    recover(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'normal')
    fleet.run(10)
    fleet[free].up = True
    fleet.run_until(lambda: runs(fleet, 'web'))
    fleet.run(30)
    assert runs(fleet, 'web')
    assert_no_open_moves(fleet)


def test_a_leftover_copy_gives_up_its_name_when_the_container_returns():
    fleet = fleet_of(3)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    first = fleet.row('web').owner
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[0] == 'h1'][0][1] == 'exited')
    # The leftover copy still exists, and its host is the only one with room.
    third = next(name for name in ('h2', 'h3') if name != first)
    fleet[third].cgroups.host_mib = 505
    fleet.run(20)
    die(fleet, first)
    fleet.run_until(lambda: runs(fleet, 'web', 'h1'))
    assert [each[:2] for each in fleet.copies('web') if each[0] == 'h1'] == [('h1', 'running')]


def test_an_unrelated_container_of_the_same_name_is_left_alone(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    third = next(name for name in ('h2', 'h3', 'h4') if name != fleet.row('web').owner)
    fleet[third].settings = {'leftover_grace_s': 60.0}
    fleet[third].boot()
    fleet[third].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(400)
    assert fleet[third].engine.inspect('web')['State']['Status'] == 'running'


def test_a_host_that_returns_before_the_claim_is_not_marked_down(fleet):
    row = fleet.tables.rows[HostRow]['h1']
    # Its return has changed the row since the other host read it.
    fleet.tables.rows[HostRow]['h1'] = row.__class__(**dict(row.to_dict(), nonce='newer'))
    assert not fleet['h2'].watcher.failover._claim(row, 'silent')
    assert fleet.tables.rows[HostRow]['h1'].state == 'normal'


def test_a_returned_host_that_declines_its_own_container_still_knows_its_leftover_copy(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    recover(fleet, 'h1')
    collect = fleet['h1'].replace_task('leftover copies', lambda: None)
    fleet.run(10)
    # The leftover copy uses the name, so the target declines.
    ident = fleet['h1'].call('move.ask', name='web', target='h1')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'withdrawn')
    fleet['h1'].replace_task('leftover copies', collect)
    fleet.run_until(lambda: runs(fleet, 'web'))


@pytest.mark.parametrize('step', [lambda fleet: fleet.row('web').move, lambda fleet: fleet.row('web').epoch == 2])
def test_a_returned_host_finishes_its_failover_if_the_coordinator_died(step):
    fleet = next(each for each in map(failing_over_to, ('h2', 'h3')) if coordinator_of(each, 'h1').name != each.row('web').move_to)
    fleet.run_until(lambda: step(fleet))
    coordinator_of(fleet, 'h1').up = False
    recover(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'web'))
    fleet.run(5)
    assert [each for each in fleet.open_moves() if fleet[each[0]].up] == []


def test_a_leftover_copy_of_a_removed_container_is_not_adopted(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    engine = fleet[fleet.row('web').owner].engine
    engine.stop('web', 1)
    engine.remove('web')
    fleet.run_until(lambda: fleet.row('web').owner == '')
    fleet['h1'].settings = {'leftover_grace_s': 60.0}
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each[1] for each in fleet.copies('web')] == ['exited'])
    fleet.run(80)
    # It may be the last copy, so it stays, without an owner.
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited')]
    assert (fleet.row('web').owner, fleet.row('web').epoch) == ('', 2)
    assert fleet['h1'].call('workload.info', name='web')['workloads'][0]['local_status'] == 'leftover copy'


def owner_dies_with_its_disks(fleet):
    """Let web fail over from h1, h1 return with its leftover copy, and the new owner die with its disks. No further failover is allowed."""
    fleet['h1'].settings = {'leftover_grace_s': 60.0}
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[0] == 'h1'][0][1] == 'exited')
    for host in fleet.hosts.values():
        host.watcher.arming.not_armed_reason = lambda: 'not now'
    owner = fleet.row('web').owner
    die(fleet, owner)
    fleet[owner].engine.boxes.clear()
    return owner


def test_a_leftover_copy_is_kept_while_no_host_sees_the_current_copy(fleet):
    owner = owner_dies_with_its_disks(fleet)
    fleet.run(200)
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited')]
    result = fleet['h1'].call('cleanup.check')
    assert (result['removed'], fleet.row('web').owner) == ([], owner)


def test_a_returned_host_keeps_its_copy_if_the_failover_target_has_just_died():
    fleet = failing_over_to('h2')
    move = fleet.row('web').move
    fleet.run_until(lambda: fleet.tables.moves[move].target_step == 'committed')
    # The coordinator stops before it ends the move, and no host knows yet that the target is dead.
    for host in ('h3', 'h4'):
        fleet[host].up = False
    fleet.run_until(lambda: fleet.tables.moves[move].target_step == 'healthy')
    assert fleet.tables.moves[move].source_step != 'cleaned'
    die(fleet, 'h2')
    fleet['h2'].engine.boxes.clear()
    recover(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.moves[move].source_step == 'cleaned')
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited')]


def test_a_copy_that_was_superseded_by_a_failover_does_not_get_its_restart_policy_back():
    fleet = failing_over_to('h2')
    move = fleet.row('web').move
    fleet.run_until(lambda: fleet.tables.moves[move].target_step == 'committed')
    die(fleet, 'h2')
    fleet['h2'].engine.halt()
    for name in ('h3', 'h4'):
        fleet[name].cgroups.cores = 0.1
    fleet.run_until(lambda: fleet.row('web').owner in ('h3', 'h4') and runs(fleet, 'web'))
    recover(fleet, 'h2')
    fleet.run_until(lambda: not fleet['h2'].store.open_moves('h2'))
    copy = fleet['h2'].engine.inspect('web')
    assert (copy['State']['Status'], copy['HostConfig']['RestartPolicy']['Name']) == ('exited', 'no')


def test_a_copy_is_kept_if_its_commit_was_applied_but_not_recorded(monkeypatch):
    fleet = failing_over_to('h2')
    first, put = fleet['h2'].watcher.store, fleet['h2'].watcher.store.put_move

    def last_words(ident, *told, **columns):
        if columns.get('target_step') == 'committed':
            die(fleet, 'h2')
            raise StoreUnavailable('The ring has no quorum')
        put(ident, *told, **columns)

    monkeypatch.setattr(first, 'put_move', last_words)
    fleet.run_until(lambda: fleet.row('web').owner == 'h2')
    kept = fleet.row('web').instance
    for name in ('h3', 'h4'):
        fleet[name].cgroups.cores = 0.1
    fleet.run_until(lambda: fleet.row('web').owner in ('h3', 'h4') and runs(fleet, 'web'))
    last = fleet.row('web').owner
    die(fleet, last)
    fleet[last].engine.boxes.clear()
    recover(fleet, 'h2')
    for host in fleet.hosts.values():
        host.watcher.arming.not_armed_reason = lambda: 'not now'
    fleet.run(200)
    assert ('h2', 'exited', kept) in fleet.copies('web')
    assert fleet['h2'].call('workload.info', name='web')['workloads'][0]['local_status'] == 'leftover copy'
    assert not fleet['h2'].store.open_moves('h2')


def test_a_leftover_copy_is_kept_while_the_current_copy_is_missing(fleet):
    fleet['h1'].settings = {'leftover_grace_s': 60.0}
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    owner = fleet[fleet.row('web').owner]
    # The copy is missing on its owner and cannot be recreated.
    for host in fleet.hosts.values():
        host.engine.images.clear()
    owner.engine.boxes.clear()
    owner.boot()
    recover(fleet, 'h1')
    fleet.run(200)
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited')]


def test_a_leftover_copy_that_was_renamed_for_a_failed_move_is_kept(fleet):
    stale = owner_dies_with_its_disks(fleet) and fleet.copies('web')[0][2]
    # It cannot be recreated on any host, and h1 notices that only when it tries.
    for host in fleet.hosts.values():
        if host.name != 'h1':
            host.engine.images.clear()
        host.watcher.arming.not_armed_reason = lambda: ''

    def refuse(*_arguments):
        raise EngineError('no space left on device')
    fleet['h1'].engine.create = refuse
    for other in {'h2', 'h3', 'h4'} - {fleet.row('web').owner}:
        fleet[other].cgroups.host_mib = 505
    fleet.run(300)
    kept = {each.id: (each.name, each.state) for each in fleet['h1'].engine.containers()}
    assert kept == {stale: ('web.leftover-%s' % stale[:12], 'exited')}
    assert 'web.leftover-%s (leftover copy)' % stale[:12] in fleet['h1'].watcher.loop.message


def test_only_a_few_leftover_copies_are_removed_per_hour(fleet):
    fleet['h1'].settings = {'leftover_grace_s': 60.0}
    for number in range(6):
        fleet['h1'].engine.run('web%d' % number, 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(15)
    die(fleet, 'h1')
    fleet.run_until(lambda: all(fleet.row('web%d' % number).owner != 'h1' and runs(fleet, 'web%d' % number) for number in range(6)), 600)
    recover(fleet, 'h1')
    fleet.run(200)
    assert len(fleet['h1'].engine.containers()) == 3
    # As after an hour.
    fleet['h1'].watcher.garbage._removed.clear()
    fleet.run(15)
    assert fleet['h1'].engine.containers() == []


def test_a_container_that_its_move_stopped_runs_again_after_an_abandoned_failover(fleet):
    fleet['h2'].engine.refuses_start.add('web')
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: (fleet.row('web').owner, fleet.row('web').epoch) == ('h1', 3))
    # The target has returned the container, and the source dies before it starts it.
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').move)
    target = fleet[fleet.row('web').move_to]
    target.up = False
    recover(fleet, 'h1')
    fleet.run(4)
    assert fleet.row('web').move
    fleet.run_until(lambda: not fleet.row('web').move)
    fleet.run_until(lambda: runs(fleet, 'web', 'h1'), 20)
    target.up = True
    fleet.run(30)
    assert_no_open_moves(fleet)
