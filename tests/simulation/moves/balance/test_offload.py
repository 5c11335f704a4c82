# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Automatic balancing in a whole fleet: from an overloaded host to the decision and the move, with all limits."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, send
from ansible_collections.ringfleet.core.plugins.module_utils.model import Decision
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.cooldown import one_of_best_two
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import Need
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Score, ranked
from simulator.fake_images import image_of
from simulator.fleet import Fleet

LABELS = {'ringfleet.managed': 'true', 'ringfleet.mode': 'start-first'}


@pytest.fixture
def fleet():
    made = Fleet(4)
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made['h1'].cgroups.cores = 0.2
    return made


def run(fleet, host, name, cores, **labels):
    wanted = dict(LABELS, **{'simulator.cores': str(cores)}, **{key.replace('_', '.'): value for key, value in labels.items()})
    fleet[host].engine.run(name, 'web:1', wanted)


def decisions(fleet, name=''):
    found = sorted(fleet.tables.decisions.values(), key=lambda each: each.decided_at)
    return [each for each in found if isinstance(each, Decision) and each.name == name]


def moved(fleet, name):
    return fleet.row(name) is not None and fleet.row(name).owner not in ('', 'h1') and not fleet.open_moves()


def test_an_overloaded_host_moves_the_cheapest_container_that_helps(fleet):
    fleet['h1'].cgroups.cores = 0.13
    for name, cores, memory in (('little', 0.02, 1), ('helps', 0.15, 5), ('burns', 0.18, 50)):
        run(fleet, 'h1', name, cores, simulator_memory=str(memory << 20))
    fleet.run_until(lambda: moved(fleet, 'helps'))
    [decision] = decisions(fleet, 'helps')
    assert (decision.trigger, decision.choice) == ('contention', fleet.row('helps').owner)
    assert decision.reason.startswith('requested by ringfleet on h1: host h1 is overloaded (CPU is at 96 %')
    assert decision.need['cpu'] == pytest.approx(0.15, abs=0.01)
    assert (fleet.row('helps').moved_for, fleet.row('helps').automatic_moves) == ('contention', 1)
    fleet.run(120)
    assert not fleet['h1'].watcher.load.host().overloaded
    assert (fleet.row('little').owner, fleet.row('burns').owner) == ('h1', 'h1')
    # Afterwards nothing else moves.
    before = len(fleet.tables.moves)
    fleet.run(900)
    assert len(fleet.tables.moves) == before


def test_the_choice_can_be_recomputed_from_the_stored_decision(fleet):
    run(fleet, 'h1', 'web', 0.22)
    fleet.run_until(lambda: moved(fleet, 'web'))
    result = fleet['h3'].call('decision.info', name='web')['decisions'][0]
    w = result['weights']
    again = [Score(each['host'], each['C'], each['M'], each['T'],
                   round((each['C'] * w['alpha'] + each['M'] * w['beta']) / (each['T'] * w['tau']), 6), leaning=each['leaning'], workloads=each['workloads'])
             for each in result['candidates'] if not each['excluded']]
    assert one_of_best_two(ranked(again), Need(result['name'], result['host'])) == result['choice']


def test_a_decision_to_move_nothing_is_recorded_once_for_each_reason(fleet):
    run(fleet, 'h1', 'web', 0.22, ringfleet_mode='stop-first')
    fleet.run_until(lambda: decisions(fleet))
    # Different numbers are not a different reason.
    fleet['h1'].cgroups.cores = 0.23
    fleet.run(200)
    [first] = decisions(fleet)
    assert 'nothing moved, because web: it would have to stop for the move' in first.reason
    assert first.limits and not first.choice
    assert 'nothing moved' in fleet['h1'].watcher.loop.message
    run(fleet, 'h1', 'great', 0.27)
    fleet.run(60)
    second = decisions(fleet)[-1]
    assert second is not first
    assert 'great: no host can take it' in second.reason
    assert {each['host'] for each in second.candidates} == {'h1', 'h2', 'h3', 'h4'}
    for name in ('web', 'great'):
        fleet['h1'].engine.stop(fleet.row(name).instance, 1)
    fleet.run(150)
    assert 'nothing moved' not in fleet['h1'].watcher.loop.message


def test_a_stop_first_container_moves_if_its_label_allows_it(fleet):
    run(fleet, 'h1', 'web', 0.22, ringfleet_mode='stop-first', ringfleet_rebalance='true')
    fleet.run_until(lambda: moved(fleet, 'web'))


def test_a_paused_fleet_moves_nothing_and_shows_the_reason(fleet):
    assert fleet['h3'].call('fleet.pause', reason='new switches', by='ada')['changed']
    assert not fleet['h3'].call('fleet.pause', reason='new switches', by='ada')['changed']
    run(fleet, 'h1', 'web', 0.22)
    fleet.run(150)
    assert fleet.row('web').owner == 'h1'
    assert decisions(fleet)[-1].reason == 'nothing moved, because the fleet is paused (new switches)'
    assert 'the fleet is paused: new switches' in fleet['h2'].watcher.loop.message
    result = fleet['h2'].call('fleet.info')['pause']
    assert (result['reason'], result['by']) == ('new switches', 'ada')
    assert result['age_s'] > 100
    # Users can still move it.
    assert fleet['h2'].call('move.ask', name='web', target='h2', by='ada')['id']
    fleet.run_until(lambda: moved(fleet, 'web'))
    assert fleet['h3'].call('fleet.pause', reason='')['changed']
    assert fleet['h1'].call('fleet.info')['pause']['reason'] == ''


def test_balancing_continues_when_the_pause_ends(fleet):
    fleet['h3'].call('fleet.pause', reason='new switches')
    run(fleet, 'h1', 'web', 0.22)
    fleet.run(100)
    fleet['h3'].call('fleet.pause', reason='')
    fleet.run_until(lambda: moved(fleet, 'web'))


def test_containers_leave_a_host_one_at_a_time_and_then_stay(fleet):
    fleet['h1'].cgroups.cores = 0.35
    for name in ('a', 'b', 'c'):
        run(fleet, 'h1', name, 0.15)
    most = 0
    fleet.run_until(lambda: any(moved(fleet, name) for name in 'abc'))
    for _step in range(600):
        fleet.run(1)
        most = max(most, len({ident for host, ident in fleet.open_moves() if host == 'h1'}))
    assert most == 1
    assert all(fleet.row(name).automatic_moves <= 1 for name in 'abc')


def test_no_second_move_is_requested_before_the_first_one_starts(fleet):
    for name in ('a', 'b'):
        run(fleet, 'h1', name, 0.12)
    fleet.run_until(lambda: fleet['h1'].watcher.load.host().overloaded)
    for _look in range(3):
        fleet['h1'].watcher.balance.run()
    assert len({ident for host, ident in fleet.open_moves() if host == 'h1'}) == 1


def test_a_container_whose_move_failed_is_not_tried_again_for_a_while(fleet):
    for name in ('h2', 'h3', 'h4'):
        fleet[name].engine.run('web', 'web:1')
    run(fleet, 'h1', 'web', 0.22)
    fleet.run(500)
    tries = {ident.rsplit('-', ident.count('-') - 1)[0] for ident in fleet.tables.moves}
    assert len(tries) == 1
    assert 'it is in cooldown for' in decisions(fleet)[-1].reason
    fleet.run(400)
    assert len({ident.rsplit('-', ident.count('-') - 1)[0] for ident in fleet.tables.moves}) == 2


def test_the_same_reason_after_a_quiet_minute_is_not_recorded_again(fleet):
    run(fleet, 'h1', 'web', 0.3, ringfleet_mode='stop-first')
    fleet.run_until(lambda: decisions(fleet))
    fleet['h2'].engine.run('web', 'web:1')
    fleet['h3'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: fleet['h1'].watcher.load.host().unjudged)
    fleet.run_until(lambda: 'nothing moved' not in fleet['h1'].watcher.loop.message)
    fleet.run_until(lambda: 'nothing moved' in fleet['h1'].watcher.loop.message)
    assert len(decisions(fleet)) == 1


def test_an_automatically_moved_container_stays_for_its_cooldown(fleet):
    run(fleet, 'h1', 'web', 0.22)
    fleet.run_until(lambda: moved(fleet, 'web'))
    there = fleet[fleet.row('web').owner]
    there.cgroups.cores = 0.2
    fleet.run(400)
    assert fleet.row('web').owner == there.name
    assert 'it is in cooldown for' in decisions(fleet)[-1].reason
    fleet.run_until(lambda: fleet.row('web').owner != there.name and not fleet.open_moves(), 900)
    assert fleet.row('web').automatic_moves == 2


def test_two_overloaded_hosts_do_not_overload_one_target(fleet):
    fleet['h2'].cgroups.cores = 0.2
    fleet['h4'].up = False
    run(fleet, 'h1', 'one', 0.22)
    run(fleet, 'h2', 'two', 0.22)
    fleet.run(400)
    assert fleet['h3'].cgroups.wanted() < 0.7 * fleet['h3'].cgroups.CAPACITY
    assert sorted(name for name in ('one', 'two') if fleet.row(name).owner == 'h3') in (['one'], ['two'])


def test_a_target_admits_only_one_of_two_simultaneous_moves(fleet):
    for host, name in (('h1', 'one'), ('h2', 'two')):
        run(fleet, host, name, 0.2)
    fleet.run(30)
    for host, name in (('h1', 'one'), ('h2', 'two')):
        send(fleet[host].store, '%s-decided' % host, MoveRequest(name, host, 'h3', 'ringfleet on %s' % host, 'contention', 'cpu'))
    fleet.run_until(lambda: any(row.source_step == 'aborted' for row in fleet.tables.moves.values()))
    fleet.run(60)
    assert sorted(fleet.row(name).owner == 'h3' for name in ('one', 'two')) == [False, True]
    [declined] = [row for row in fleet.tables.moves.values() if row.source_step == 'aborted']
    assert 'CPU utilisation would rise to 100 %' in declined.source_note


def test_host_views_include_containers_that_are_on_their_way(fleet):
    run(fleet, 'h1', 'one', 0.01)
    run(fleet, 'h2', 'two', 0.01)
    fleet.run(20)
    for name in ('h2', 'h3', 'h4'):
        fleet[name].up = False
    fleet['h1'].call('move.ask', name='one', target='h3')
    fleet.run(2)
    names = {view.host: view.workloads for view in fleet['h1'].watcher.scheduler.views('h1')}
    assert names == {'h1': {'one'}, 'h2': {'two'}, 'h3': {'one'}, 'h4': frozenset()}


def test_a_new_version_starts_without_a_move_history(fleet):
    run(fleet, 'h1', 'web', 0.22)
    fleet.run_until(lambda: moved(fleet, 'web'))
    there = fleet[fleet.row('web').owner]
    there.engine.stop('web', 1)
    there.engine.remove('web')
    run(fleet, there.name, 'web', 0.01)
    fleet.run(60)
    assert (fleet.row('web').owner, fleet.row('web').moved_for) == (there.name, '')


def test_a_manual_move_takes_the_best_host_and_ignores_the_limits(fleet):
    run(fleet, 'h1', 'web', 0.01)
    fleet.run(60)
    best = fleet['h2'].call('target.info', name='web')['target']
    fleet['h2'].call('move.ask', name='web', by='ada')
    fleet.run_until(lambda: moved(fleet, 'web'))
    assert fleet.row('web').owner == best
    assert (fleet.row('web').moved_for, fleet.row('web').automatic_moves) == ('asked', 0)
