# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host dies, and its containers are recreated on other hosts: coordination, crashes, and containers that have to wait."""
from __future__ import annotations

from dataclasses import replace

import pytest
import simulator.fleet
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from simulator.fixtures.crash_points import crash_points
from simulator.fake_images import image_of
from simulator.fixtures.host_down import ALWAYS, assert_no_open_moves, add_pinned_and_stopped, coordinator_of, die, fleet_of, recover, runs


@pytest.fixture
def fleet():
    return fleet_of(4)


def test_the_container_of_a_dead_host_is_recreated_elsewhere(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    row, host = fleet.row('web'), fleet.tables.rows[HostRow]['h1']
    assert (row.epoch, row.previous, row.moved_for) == (2, 'h1', 'down')
    assert (host.state, host.failover_epoch, host.coordinator == '') == ('down', 1, False)
    copy = fleet[row.owner].engine.inspect('web')
    assert copy['HostConfig']['RestartPolicy']['Name'] == 'always'
    fleet.run(10)
    assert_no_open_moves(fleet)
    (decision,) = fleet['h3'].call('decision.info', name='web')['decisions']
    assert decision['reason'].startswith('requested by the failover of h1 by %s: host h1 is down' % host.coordinator)
    kinds = {each['kind'] for each in fleet['h3'].call('event.info')['events']}
    assert {'down', 'effective'} <= kinds


def test_containers_start_right_after_their_host_is_marked_down(monkeypatch):
    monkeypatch.setattr(simulator.fleet, 'TICK_S', 0.1)
    fleet, names = fleet_of(3), ('a', 'b', 'c', 'd')
    for name in names:
        fleet['h1'].engine.run(name, 'web:1', {'ringfleet.managed': 'true'}, None, ALWAYS)
    fleet.run(16)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down')
    fleet.run(0.5)
    assert {name for name in names if not runs_elsewhere(fleet, name)} == set()


def runs_elsewhere(fleet, name):
    """Whether the container runs on a host other than h1."""
    return any(state == 'running' and host != 'h1' for host, state, _ident in fleet.copies(name))


def test_the_coordinator_can_be_the_target_itself():
    # Either host may become the coordinator. In one of the two runs it must be the target.
    targets = set()
    for crowded, free in (('h3', 'h2'), ('h2', 'h3')):
        fleet = fleet_of(3)
        fleet[crowded].cgroups.cores = 0.4
        fleet.run(10)
        die(fleet, 'h1')
        fleet.run_until(lambda: runs(fleet, 'web', free))  # noqa: B023
        fleet.run(10)
        assert_no_open_moves(fleet)
        targets.add(coordinator_of(fleet, 'h1').name == free)
    assert True in targets


def test_an_unhealthy_container_is_failed_over_too():
    fleet = fleet_of(3, unhealthy=True)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    assert_no_open_moves(fleet)


def test_a_fleet_of_two_hosts_does_not_fail_over():
    fleet = fleet_of(2)
    die(fleet, 'h1')
    fleet.run(30)
    assert fleet.row('web').owner == 'h1'
    assert fleet.tables.rows[HostRow]['h1'].state == 'normal'
    assert not fleet['h2'].watcher.failover.pending
    assert 'no sign of life from any other host' in fleet['h2'].call('host.info')['detector_suspended']


def test_a_failover_waits_while_the_fleet_is_paused(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    die(fleet, 'h1')
    fleet.run(30)
    assert any('pending: web (the fleet is paused (new switches))' in host.watcher.loop.message for host in fleet.hosts.values())
    assert fleet.row('web').owner == 'h1'
    fleet['h2'].call('fleet.pause', reason='')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))


def test_a_host_that_paused_after_its_judgement_marks_nobody_down(fleet):
    # The judgement is used once before the host is claimed. It changes in a pause between that and the claim.
    watcher, answers = fleet['h2'].watcher, [{'h1': 'silent for 6 s'}]
    watcher.detector.losses = lambda: answers.pop() if answers else {}
    fleet.run(10)
    assert answers == []
    assert fleet.tables.rows[HostRow]['h1'].failover_epoch == 0


def test_a_container_without_room_waits_and_is_placed_when_there_is_room():
    fleet = fleet_of(3)
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run(25)
    assert 'no host can take it' in coordinator_of(fleet, 'h1').watcher.failover.pending['web']
    fleet['h3'].cgroups.host_mib = 100
    fleet.run_until(lambda: runs(fleet, 'web', 'h3'))


def test_a_container_starts_on_a_busy_host_rather_than_not_at_all():
    fleet = fleet_of(3)
    fleet['h2'].cgroups.cores, fleet['h3'].cgroups.cores = 0.48, 0.4
    fleet.run(10)
    assert fleet['h2'].call('failover.plan', hosts=['h1'])['hosts'][0]['waits'] == []
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'web', 'h3'))


def test_pinned_and_stopped_containers_wait_for_their_host(fleet):
    add_pinned_and_stopped(fleet)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    pending = coordinator_of(fleet, 'h1').watcher.failover.pending
    assert pending['stopped'] == 'its user stopped it'
    assert pending['pinned'].startswith('it cannot run elsewhere (')
    assert {fleet.row('pinned').owner, fleet.row('stopped').owner} == {'h1'}


def test_a_container_without_a_stored_spec_waits(fleet):
    die(fleet, 'h1')
    fleet.tables.rows[WorkloadRow]['web'] = replace(fleet.row('web'), spec_hash='')
    fleet.run(20)
    assert coordinator_of(fleet, 'h1').watcher.failover.pending['web'].startswith('its spec is not stored yet')
    assert fleet.row('web').owner == 'h1'


def test_a_target_that_declines_is_passed_over(fleet):
    die(fleet, 'h1')
    best = fleet['h2'].call('target.info', name='web')['target']
    fleet[best].engine.run('web', 'web:1')
    fleet.run_until(lambda: fleet.row('web').owner not in ('h1', best) and not fleet.row('web').move)


def test_a_host_that_has_the_image_is_preferred():
    for there in ('h2', 'h3', 'h4'):
        fleet = fleet_of(4)
        for name in {'h2', 'h3', 'h4'} - {there}:
            del fleet[name].engine.images['web:1']
        die(fleet, 'h1')
        fleet.run_until(lambda: runs(fleet, 'web', there))  # noqa: B023


def test_a_container_whose_image_no_host_has_waits():
    fleet = fleet_of(3)
    for name in ('h2', 'h3'):
        del fleet[name].engine.images['web:1']
    die(fleet, 'h1')
    fleet.run(40)
    fleet.run_until(lambda: 'no registry has it: load it there' in coordinator_of(fleet, 'h1').watcher.failover.pending['web'])
    fleet['h3'].engine.add_image(image_of('web:1'))
    fleet.run_until(lambda: runs(fleet, 'web', 'h3'))


def test_a_host_that_stays_down_costs_few_passes(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(20)
    coordinator, looks = coordinator_of(fleet, 'h1'), []
    bring_on = coordinator.watcher.failover._fail_over
    coordinator.watcher.failover._fail_over = lambda lost: looks.append(lost) or bring_on(lost)
    fleet.pace.may_rest = False
    fleet.run(50)
    assert 5 <= len(looks) <= 12
    assert list(coordinator.watcher.failover.pending) == ['pinned']


def test_another_host_takes_over_from_a_coordinator_that_dies():
    fleet = fleet_of(5)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').move)
    # It dies during the failover.
    first = coordinator_of(fleet, 'h1').name
    die(fleet, first)
    fleet.run_until(lambda: fleet.row('web').owner not in ('h1', first) and runs(fleet, 'web'))
    host = fleet.tables.rows[HostRow]['h1']
    assert (host.coordinator == first, host.failover_epoch) == (False, 2)
    fleet.run(30)
    assert_no_open_moves(fleet)


def test_a_move_whose_source_dies_after_the_commit_finishes(fleet):
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'web', 'h2'))
    fleet.run(10)
    assert fleet.tables.moves[ident].source_note == 'the source host is down'
    assert [each for each in fleet.open_moves() if each[0] != 'h1'] == []
    recover(fleet, 'h1')
    fleet.run(60)
    assert_no_open_moves(fleet)
    assert runs(fleet, 'web', 'h2')


def test_a_move_whose_source_dies_before_the_commit_is_replaced_by_a_failover(fleet):
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: fleet.row('web').move)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    assert fleet.row('web').moved_for == 'down'


def test_a_copy_that_was_superseded_by_a_failover_is_removed(fleet):
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'created')
    fleet['h2'].up = False
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner not in ('h1', 'h2') and runs(fleet, 'web'))
    fleet['h2'].up = True
    fleet.run_until(lambda: 'h2' not in [each[0] for each in fleet.copies('web')])


def move_to_h2(fleet, at=None):
    """Move web to h2, which crashes at its write ``at``."""
    fleet['h2'].fuse.calls.clear()
    fleet['h2'].fuse.at = at
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet['h2'].crashes or not fleet.row('web').move and fleet.row('web').epoch == 2)
    return ident


def committed_not_started():
    """(fleet, id of a move) whose target h2 has committed the move but not started its copy yet."""
    fleet = fleet_of(4)
    move_to_h2(fleet)
    commit = fleet['h2'].fuse.calls.index('_cas')
    fleet = fleet_of(4)
    ident = move_to_h2(fleet, (commit, 'after'))
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited'), ('h2', 'created')]
    fleet['h2'].up = False
    return fleet, ident


def test_a_committed_copy_is_started_even_if_its_source_dies():
    fleet, ident = committed_not_started()
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'cleaned')
    fleet['h2'].up = True
    fleet.run_until(lambda: runs(fleet, 'web', 'h2'))


def test_an_owner_that_returns_before_its_failover_found_a_target_starts_the_container():
    fleet, ident = committed_not_started()
    for name in ('h3', 'h4'):
        fleet[name].engine.run('web', 'web:1')
    # The old host has no room.
    fleet['h1'].cgroups.cores = 0.45
    fleet.run(20)
    die(fleet, 'h2')
    fleet.run_until(lambda: fleet.row('web').move not in ('', ident))
    fleet.run_until(lambda: not fleet.row('web').move)
    assert fleet.row('web').owner == 'h2'
    # The copy on the source is kept, because no other one has run yet.
    assert fleet.copies('web')[0][:2] == ('h1', 'exited')
    fleet['h2'].up = True
    recover(fleet, 'h2')
    fleet.run_until(lambda: [each.state for each in fleet['h2'].engine.containers()] == ['running'])
    fleet.run(10)
    assert (fleet.row('web').owner, fleet.row('web').move) == ('h2', '')
    assert fleet['h2'].engine.inspect('web')['HostConfig']['RestartPolicy'] == ALWAYS
    assert_no_open_moves(fleet)


def test_a_move_whose_target_dies_after_the_commit_is_failed_over(fleet):
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    die(fleet, 'h2')
    fleet.run_until(lambda: fleet.row('web').owner not in ('h2', '') and runs(fleet, 'web'))
    assert fleet.row('web').epoch >= 3


# -- a crash at every write -------------------------------------------------------------------------------------------

def failover(fleet, host=None, at=None):
    """Let h1 die. ``host`` crashes at its write ``at``."""
    for other in fleet.hosts.values():
        other.fuse.calls.clear()
    if host:
        fleet[host].fuse.at = at
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web') and not [
        each for each in fleet.open_moves() if fleet[each[0]].alive], 600)
    return fleet


def _crash_points():
    fleet = failover(fleet_of(3))
    return crash_points(fleet, ('h2', 'h3'))


@pytest.mark.parametrize('host, at', list(_crash_points()))
def test_after_a_crash_at_any_write_of_a_survivor_the_container_runs_once(host, at):
    fleet = failover(fleet_of(3), host, at)
    fleet.run(40)
    assert fleet[host].crashes == 1
    assert runs(fleet, 'web')
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[1] == 'running'] == [
        (fleet.row('web').owner, 'running', fleet.row('web').instance)])
