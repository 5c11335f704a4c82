# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draining a host: all containers leave it, a few at a time, through crashes and reboots. Join takes the host back."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable, StateRefused
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from simulator.fixtures.drain import MANAGED, NAMES, drain, wait_until_drained, filled, host_row, kinds, status
from simulator.fixtures.exclusive import exclusive_overlaps
from simulator.fixtures.host_down import assert_no_open_moves, die, fleet_of, recover, runs
from simulator.fake_images import image_of
from simulator.fixtures.variants import variants
from simulator.fleet import TICK_S, Fleet


@pytest.fixture
def fleet():
    return filled()


def test_all_containers_leave_and_every_step_is_recorded(fleet, monkeypatch):
    for host in fleet.hosts.values():
        # A drain is followed every second. That must not read all moves of the last 30 days.
        monkeypatch.setattr(host.store, 'moves', None)
    assert drain(fleet)['changed']
    assert (host_row(fleet).state, host_row(fleet).by) == ('leaving', 'ada')
    wait_until_drained(fleet)
    assert all(runs(fleet, name) and fleet.row(name).owner != 'h1' for name in NAMES)
    result = status(fleet)
    assert (result['state'], result['total'], result['left'], result['under_way'], result['blockers']) == ('drained', 4, [], [], [])
    assert sorted((each['name'], each['outcome']) for each in result['moved']) == [(name, 'done') for name in sorted(NAMES)]
    assert {fleet.row(name).moved_for for name in NAMES} == {'drain'}
    assert [kind for kind in kinds(fleet) if kind in ('leaving', 'drained')] == ['leaving', 'drained']
    fleet.run(10)
    assert 'drained: this host has no applications' in fleet['h1'].watcher.loop.message
    assert_no_open_moves(fleet)
    assert not drain(fleet)['changed']


def test_a_drained_host_that_becomes_an_owner_again_is_drained_again(fleet):
    drain(fleet)
    wait_until_drained(fleet)
    # As if a move to h1 had been under way when the drain started, and ended only now.
    name, rows = NAMES[0], fleet.tables.rows[WorkloadRow]
    rows[name] = replace(rows[name], owner='h1', instance='', epoch=rows[name].epoch + 1)
    fleet.run_until(lambda: host_row(fleet).state == 'leaving', 60)
    assert [kind for kind in kinds(fleet) if kind in ('leaving', 'drained')] == ['leaving', 'drained', 'leaving']


@variants('parallel', [1, 2, 3], regular=(1,))
def test_at_most_drain_parallel_containers_move_at_a_time(parallel):
    fleet, most = filled(drain_parallel=parallel), 0
    drain(fleet)
    while host_row(fleet).state != 'drained':
        fleet.run(TICK_S)
        most = max(most, sum(1 for name in NAMES if fleet.row(name).move and fleet.row(name).owner == 'h1'))
    assert most == parallel


def test_the_next_move_starts_after_the_commit_of_the_previous_one(fleet):
    fleet['h1'].settings['drain_parallel'] = 1
    fleet['h1'].boot()
    fleet.run(10)
    drain(fleet)
    # One container is on its new host but not yet healthy, and the next one already moves.
    fleet.run_until(lambda: {fleet.row(name).owner == 'h1' for name in NAMES if fleet.row(name).move} == {True, False}, 60)


def test_exclusive_containers_move_last(fleet):
    fleet['h1'].engine.run('alone', 'web:1', dict(MANAGED, **{'ringfleet.exclusive': 'true', 'ringfleet.priority': '1000'}))
    fleet.run(15)
    assert fleet.row('alone').exclusive and fleet['h1'].watcher.lease.valid()
    drain(fleet)
    fleet.run_until(lambda: fleet.row('alone').move, 600)
    assert [fleet.row(name).owner == 'h1' for name in NAMES] == [False] * 4
    while host_row(fleet).state != 'drained':
        fleet.run(TICK_S)
        assert exclusive_overlaps(fleet) == []
    assert runs(fleet, 'alone')


def test_containers_of_higher_priority_move_first(fleet):
    fleet['h1'].settings['drain_parallel'] = 1
    fleet['h1'].boot()
    fleet.run(10)
    fleet.tables.rows[WorkloadRow]['c'] = replace(fleet.row('c'), priority=9)
    drain(fleet)
    fleet.run_until(lambda: any(fleet.row(name).move for name in NAMES))
    assert fleet.row('c').move


def test_a_stopped_container_moves_too_and_stays_stopped(fleet):
    fleet['h1'].engine.stop('a', 1)
    fleet.run_until(lambda: fleet.row('a').desired_state == 'stopped')
    drain(fleet)
    wait_until_drained(fleet)
    (copy,) = fleet.copies('a')
    assert (copy[0] == 'h1', copy[1], fleet.row('a').desired_state) == (False, 'created', 'stopped')


def test_a_drain_continues_if_the_host_that_requested_it_dies():
    fleet = filled(5)
    drain(fleet, at='h5')
    die(fleet, 'h5')
    wait_until_drained(fleet)
    assert all(fleet.row(name).owner not in ('h1', 'h5') for name in NAMES)


def test_a_second_request_changes_nothing(fleet):
    drain(fleet)
    fleet.run(3)
    since = host_row(fleet)
    assert not drain(fleet, at='h3', deadline_s=5)['changed']
    assert host_row(fleet) == since
    assert status(fleet)['deadline_s'] > 3000


def test_a_drain_continues_after_a_reboot(fleet):
    fleet['h1'].settings['drain_parallel'] = 1
    fleet['h1'].boot()
    drain(fleet)
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' or fleet.row('a').owner != 'h1')
    fleet['h1'].call('maintenance.start')
    die(fleet, 'h1')
    fleet.run(60)
    assert host_row(fleet).state == 'leaving'
    recover(fleet, 'h1')
    wait_until_drained(fleet)


def test_a_drain_continues_while_the_fleet_is_paused(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    drain(fleet)
    wait_until_drained(fleet)


@pytest.mark.parametrize('labels', [{}, {'ringfleet.exclusive': 'true'}])
@variants('offset_s', [0, 0.3, 0.7, 1.1, 1.5], regular=(2,))
def test_a_container_that_is_started_just_before_a_drain_moves_too(offset_s, labels):
    """The host has no other container that would delay the end of the drain."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet.run(15 + offset_s)
    fleet['h1'].engine.run('late', 'web:1', {**MANAGED, **labels})
    drain(fleet)
    wait_until_drained(fleet)
    assert fleet.row('late').owner in ('h2', 'h3')


def test_a_drain_waits_for_a_container_that_cannot_be_adopted_yet_and_says_so(fleet, monkeypatch):
    drain(fleet, deadline_s=60)
    monkeypatch.setattr(fleet['h1'].watcher.reconciler, '_starts_soon', lambda summary: summary.name == 'late')
    fleet['h1'].engine.run('late', 'web:1', MANAGED)
    fleet.run(40)
    assert [(each['name'], each['reason']) for each in status(fleet)['blockers']] == [('h1', 'it is about to adopt late')]
    fleet.run(40)
    assert 'stays leaving: h1: it is about to adopt late' in status(fleet)['failure']
    monkeypatch.undo()
    fleet.run_until(lambda: fleet.row('late') is not None, 60)
    # With a new deadline, the drain continues.
    drain(fleet)
    wait_until_drained(fleet)
    assert fleet.row('late').owner != 'h1'


def test_an_empty_host_whose_docker_does_not_answer_can_be_drained(monkeypatch):
    def fail():
        raise EngineUnavailable('test')

    fleet = Fleet()
    fleet.run(15)
    monkeypatch.setattr(fleet['h1'].watcher.workloads, 'list', fail)
    drain(fleet)
    fleet.run_until(lambda: host_row(fleet).state == 'drained', 60)


def test_a_drained_host_adopts_no_container_and_shows_that(fleet):
    drain(fleet)
    wait_until_drained(fleet)
    fleet['h1'].engine.run('late', 'web:1', MANAGED)
    fleet.run(15)
    assert fleet.row('late') is None
    assert 'late (not adopted)' in fleet['h1'].watcher.loop.message
    assert 'h1 is being drained or has left' in fleet['h1'].call('workload.info')['problems']['late']
    seen = {each['host']: each['excluded'] for each in fleet['h2'].call('target.info', name='new')['candidates']}
    assert 'its state is drained' in seen['h1']
    fleet['h1'].call('host.join', by='ada')
    fleet.run(10)
    assert fleet.row('late').owner == 'h1'


def test_a_move_to_a_host_that_starts_to_leave_is_declined(fleet):
    fleet['h2'].engine.run('other', 'web:1', MANAGED)
    fleet.run(15)
    fleet['h2'].call('move.ask', name='other', target='h1')
    fleet['h2'].cycle()
    drain(fleet, at='h1')
    fleet.run_until(lambda: 'this host is ' in ' '.join(each.target_note for each in fleet.tables.moves.values()))
    fleet.run(10)
    assert fleet.row('other').owner == 'h2'


@variants('when', ['leaving', 'drained'])
def test_a_leaving_host_that_dies_is_failed_over_and_continues_when_it_returns(fleet, when):
    fleet['h1'].settings['drain_parallel'] = 1
    fleet['h1'].boot()
    fleet.run(10)
    drain(fleet)
    fleet.run_until(lambda: host_row(fleet).state == when and (when == 'drained' or any(fleet.row(name).move for name in NAMES)), 600)
    die(fleet, 'h1')
    fleet.run_until(lambda: host_row(fleet).state == 'down')
    fleet.run_until(lambda: all(fleet.row(name).owner != 'h1' and runs(fleet, name) for name in NAMES))
    recover(fleet, 'h1')
    wait_until_drained(fleet)
    assert host_row(fleet).generation == 2
    fleet.run(60)
    assert fleet.open_moves() == []
    assert all(runs(fleet, name) for name in NAMES)


@variants('when', ['leaving', 'drained'], regular=(1,))
def test_the_state_survives_a_restart_and_join_ends_the_drain(fleet, when):
    drain(fleet)
    fleet.run_until(lambda: host_row(fleet).state == when, 600)
    fleet['h1'].boot()
    fleet.run(2)
    assert host_row(fleet).state in (when, 'drained')
    assert fleet['h1'].call('host.join', by='ada', check=True)['changed']
    assert fleet['h1'].call('host.join', by='ada') == {'host': 'h1', 'changed': True, 'state': 'normal', 'generation': 1}
    assert not fleet['h1'].call('host.join')['changed']
    fleet.run(30)
    assert (host_row(fleet).state, host_row(fleet).by) == ('normal', 'ada')
    # The drain is not continued after a loss.
    die(fleet, 'h1')
    fleet.run_until(lambda: host_row(fleet).state == 'down')
    recover(fleet, 'h1')
    fleet.run(10)
    assert host_row(fleet).state == 'normal'


def test_moves_that_have_not_started_are_dropped_after_a_join(fleet):
    drain(fleet)
    poll = fleet['h1'].watcher.migrations.poll
    fleet['h1'].watcher.migrations.poll = lambda _valid_s: ()
    fleet.run_until(lambda: fleet.tables.open_moves.get('h1'))
    fleet['h1'].call('host.join', by='ada')
    fleet['h1'].watcher.migrations.poll = poll
    fleet.run(30)
    assert {fleet.row(name).owner for name in NAMES} == {'h1'}
    assert_no_open_moves(fleet)


def test_a_host_that_left_stays_out_until_it_joins_again(fleet):
    drain(fleet)
    wait_until_drained(fleet)
    fleet.tables.rows[HostRow]['h1'] = replace(host_row(fleet), state='left')
    fleet.run(10)
    fleet['h1'].boot()
    fleet.run(10)
    assert host_row(fleet).state == 'left'
    assert 'has left (since' in fleet['h1'].watcher.loop.message
    with pytest.raises(StateRefused, match='ringfleet.core.join'):
        drain(fleet)
    fleet['h1'].call('host.join', by='ada')
    fleet.run(10)
    assert (host_row(fleet).state, host_row(fleet).generation) == ('normal', 2)


def test_the_plan_shows_all_targets_and_changes_nothing(fleet):
    result = fleet['h3'].call('drain.plan', hosts=['h1'])
    assert sorted(each['name'] for each in result['departures']) == sorted(NAMES)
    assert {each['target'] for each in result['departures']} <= {'h2', 'h3'}
    assert (result['without_room'], result['pinned']) == ([], [])
    assert result['after']['h1']['cpu'] < result['before']['h1']['cpu']
    assert drain(fleet, check=True)['changed']
    assert host_row(fleet).state == 'normal'
    both = fleet['h3'].call('drain.plan', hosts=['h1', 'h2'])
    assert {each['target'] for each in both['departures']} == {'h3'}


def test_a_container_that_has_just_arrived_counts_before_its_host_reports_it(fleet):
    fleet['h1'].engine.run('great', 'web:1', dict(MANAGED, **{'simulator.cores': '0.05', 'simulator.memory': '7000000'}))
    fleet.run(15)
    drain(fleet)
    prospects = fleet['h1'].watcher.scheduler

    def just_there():
        row = fleet.row('great')
        return row.move and row.owner != 'h1' and 'great' not in prospects.reports(row.owner)

    fleet.run_until(just_there)
    view = next(each for each in prospects.views('h1') if each.host == fleet.row('great').owner)
    assert (view.promised_cpu >= 0.05, view.promised_memory >= 7000000) == (True, True)


@variants('bad', ['h2', 'h3'])
def test_a_host_on_which_the_container_cannot_start_is_tried_only_once(bad):
    fleet = fleet_of(3)
    fleet[bad].engine.refuses_start.add('web')
    engine = fleet['h1'].engine
    drain(fleet)
    fleet.run_until(lambda: host_row(fleet).state == 'drained')
    assert runs(fleet, 'web', ({'h2', 'h3'} - {bad}).pop())
    assert sum((each.action, each.name) == ('stop', 'web') for each in engine.queue) <= 2


def test_a_container_that_waits_long_for_its_turn_still_moves(fleet, monkeypatch):
    began, take = fleet.time.now, fleet['h1'].watcher.migrations._source.turns.take
    monkeypatch.setattr(fleet['h1'].watcher.migrations._source.turns, 'take', lambda *turn: fleet.time.now - began > 100 and take(*turn))
    drain(fleet)
    wait_until_drained(fleet)
    assert {each['outcome'] for each in fleet['h1'].call('move.info')['moves']} == {'done'}
