# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rebalancing a fleet on request: any member makes the plan, and each owner checks it again before it moves a container."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fixtures.host_down import assert_no_open_moves, die, recover, runs
from simulator.fake_images import image_of
from simulator.fleet import Fleet

LABELS = {'ringfleet.managed': 'true', 'ringfleet.mode': 'start-first', 'simulator.memory': '1000000'}
NAMES = ('a', 'b', 'c')


@pytest.fixture
def fleet():
    """A fleet whose host h1 runs a, b and c. h1 uses 56 % of its CPU, the others 20 %."""
    made = Fleet(3)
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    for name in NAMES:
        run(made, 'h1', name)
    made.run(30)
    return made


def run(fleet, host, name, cores='0.06', **labels):
    fleet[host].engine.run(name, 'web:1', dict(LABELS, **{'simulator.cores': cores}, **{key.replace('_', '.'): value for key, value in labels.items()}))


def plan(fleet, at='h3', **more):
    return fleet[at].call('rebalance.plan', **more)


def moves(answer):
    return [(each['name'], each['source'], each['target']) for each in answer['moves']]


def ask(fleet, each, at='h3'):
    return fleet[at].call('rebalance.ask', by='ada', **{key: each[key] for key in ('name', 'target', 'resource', 'reason')})['id']


def outcome(fleet, ident):
    return fleet['h3'].call('move.info', id=ident)['moves'][0]


def carry_out(fleet, answer):
    """Move the containers one after the other, as the module does."""
    for each in answer['moves']:
        ident = ask(fleet, each)
        fleet.run_until(lambda ident=ident: outcome(fleet, ident)['outcome'] in ('done', 'unhealthy', 'aborted'))
        assert outcome(fleet, ident)['outcome'] == 'done'


def test_rebalancing_levels_the_fleet_and_a_second_run_finds_nothing_to_do(fleet):
    result = plan(fleet)
    assert [(source, target) for _name, source, target in moves(result)] == [('h1', 'h2'), ('h1', 'h3')]
    assert result['spread_after'] == pytest.approx(0.0, abs=0.01) and result['spread_before'] > 0.15
    assert all(plan(fleet, at)['moves'] == result['moves'] for at in fleet.hosts)
    carry_out(fleet, result)
    fleet.run(20)
    assert sorted(fleet.row(name).owner for name in NAMES) == ['h1', 'h2', 'h3']
    assert all(runs(fleet, name) for name in NAMES)
    assert_no_open_moves(fleet)
    after = plan(fleet)
    assert after['moves'] == []
    for host, load in after['before'].items():
        assert load['cpu'] == pytest.approx(result['after'][host]['cpu'], abs=0.02)
    # Nor after all cooldowns have ended.
    fleet.run(1300)
    assert plan(fleet)['moves'] == []


def test_each_move_is_recorded_with_its_reason(fleet):
    (each,) = plan(fleet, max_moves=1)['moves']
    ident = ask(fleet, each)
    fleet.run_until(lambda: outcome(fleet, ident)['outcome'] == 'done')
    (decision,) = fleet['h2'].call('decision.info', name=each['name'])['decisions']
    assert (decision['trigger'], decision['choice']) == ('rebalance', each['target'])
    assert decision['reason'].startswith('requested by ada: the spread of all loads falls from ')
    assert (fleet.row(each['name']).moved_for, fleet.row(each['name']).automatic_moves) == ('rebalance', 1)


def test_a_host_that_comes_back_receives_load(fleet):
    die(fleet, 'h3')
    fleet.run(60)
    assert 'h3' not in plan(fleet, 'h2')['before']
    for name in ('d', 'e'):
        run(fleet, 'h2', name)
    fleet.run(30)
    recover(fleet, 'h3')
    fleet.run(30)
    result = plan(fleet, 'h2')
    assert {target for _name, _source, target in moves(result)} == {'h3'}
    carry_out(fleet, result)
    assert [row.owner for row in fleet.tables.rows[WorkloadRow].values()].count('h3') == len(result['moves']) > 0


def test_a_paused_fleet_shows_the_reason_and_moves_nothing(fleet):
    result = plan(fleet)
    fleet['h2'].call('fleet.pause', reason='new switches')
    assert (plan(fleet)['paused'], len(plan(fleet)['moves'])) == ('new switches', 2)
    with pytest.raises(MoveRefused, match=r'The fleet is paused \(new switches\)'):
        ask(fleet, result['moves'][0])


def test_the_owner_refuses_a_move_that_is_no_longer_worth_it(fleet):
    (first, second) = plan(fleet)['moves']
    fleet[first['target']].cgroups.cores = 0.3
    fleet.run(15)
    ident = ask(fleet, first)
    fleet.run_until(lambda: outcome(fleet, ident)['outcome'] == 'aborted')
    assert '%s is no longer suitable' % first['target'] in outcome(fleet, ident)['source_note']
    assert fleet.row(first['name']).owner == 'h1'
    # A container that has just moved stays, even if a plan was made before.
    carry_out(fleet, {'moves': [second]})
    fleet.run(15)
    ident = ask(fleet, dict(second, target='h1'))
    fleet.run_until(lambda: outcome(fleet, ident)['outcome'] == 'aborted')
    assert 'moved recently and stays for another' in outcome(fleet, ident)['source_note']


def test_each_container_that_stays_is_listed_with_its_reason(fleet):
    fleet['h2'].call('lock.take', name='a', by='bob', reason='backup', for_s=7200)
    run(fleet, 'h1', 'stop', ringfleet_mode='stop-first')
    fleet.run(15)
    fleet['h1'].call('move.ask', name='b', target='h3')
    stays = {each['name']: each['reason'] for each in plan(fleet)['stays']}
    fleet.run(2)
    stays.update({each['name']: each['reason'] for each in plan(fleet)['stays']})
    assert stays['a'].startswith('it is locked by bob (backup) until ')
    assert stays['stop'].startswith('it would have to stop for the move')
    assert stays['b'].startswith('it is in move ')


def test_a_leaving_host_neither_gives_nor_receives_load(fleet):
    run(fleet, 'h2', 'd')
    fleet.run(15)
    fleet['h3'].call('drain.start', host='h2', by='ada')
    fleet.run_until(lambda: fleet.row('d').move)
    result = plan(fleet)
    assert 'd' not in {each['name'] for each in result['stays']}
    assert set(result['before']) == {'h1', 'h3'}
    assert {target for _name, _source, target in moves(result)} == {'h3'}


@pytest.mark.parametrize('most', [-1, 1001])
def test_an_invalid_number_of_moves_is_refused(fleet, most):
    with pytest.raises(MoveRefused):
        plan(fleet, max_moves=most)
