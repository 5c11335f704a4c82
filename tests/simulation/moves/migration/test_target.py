# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of a target: the best host is chosen and recorded, and the next best one is tried if it declines."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import next_id
from simulator.fake_images import image_of
from simulator.fleet import Fleet


@pytest.fixture
def fleet():
    made = Fleet(4)
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made['h1'].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    made['h3'].cgroups.cores = 0.02
    made.run(30)
    return made


def ended(fleet, ident):
    move = fleet.tables.moves[ident]
    return move.source_step in ('cleaned', 'aborted') and not fleet.open_moves()


def ask(fleet, **params):
    return fleet['h2'].call('move.ask', name='web', **params)['id']


def test_the_best_host_is_chosen_and_recorded(fleet):
    result = fleet['h4'].call('target.info', name='web')
    assert result['target'] == 'h3'
    ident = ask(fleet, by='test')
    fleet.run_until(lambda: ended(fleet, ident))
    assert fleet.row('web').owner == 'h3'
    decision = fleet['h4'].call('decision.info', name='web')['decisions'][0]
    assert (decision['choice'], decision['move']) == ('h3', ident)
    assert {each['host'] for each in decision['candidates']} == {'h1', 'h2', 'h3', 'h4'}
    assert 'h3 is the best' in decision['reason']


def test_a_host_behind_a_slower_route_is_not_chosen(fleet):
    fleet['h3'].route_ms = 40.0
    fleet.run(120)
    assert fleet['h2'].call('move.check', name='web')['target'] != 'h3'
    assert fleet['h1'].call('host.info')['hosts'][2]['host'] == 'h3'


def test_the_check_predicts_the_load_of_both_hosts_and_changes_nothing(fleet):
    result = fleet['h2'].call('move.check', name='web')
    assert (result['source'], result['target']) == ('h1', 'h3')
    assert result['predicted']['h1']['cpu'] < 0.2 < result['predicted']['h3']['cpu'] + 0.2
    assert result['predicted']['h3']['cpu'] == pytest.approx((0.02 + 0.1) / 0.5, abs=0.01)
    assert not fleet.tables.moves


def test_the_next_best_host_is_tried_if_the_target_declines(fleet):
    fleet['h3'].engine.run('web', 'web:1')
    ident = ask(fleet)
    fleet.run_until(lambda: ended(fleet, ident))
    result = fleet['h4'].call('move.info', id=ident)['moves'][0]
    assert (result['outcome'], result['next']) == ('aborted', next_id(ident))
    assert 'declined by h3' in result['source_note']
    assert 'continued as move' in result['source_note']
    assert fleet.tables.moves[next_id(ident)].target_step == 'done'
    assert fleet.row('web').owner in ('h2', 'h4')


def test_a_container_stays_if_every_host_declines(fleet):
    for name in ('h2', 'h3', 'h4'):
        fleet[name].engine.run('web', 'web:1')
    ident = ask(fleet)
    fleet.run_until(lambda: not fleet.open_moves() and len(fleet.tables.moves) == 4)
    last = next_id(next_id(next_id(ident)))
    assert fleet.row('web').owner == 'h1'
    assert fleet.row('web').move == ''
    assert 'no host can take it' in fleet.tables.moves[last].source_note
    assert fleet.tables.moves[last].source_note.count('a container named web already exists here') == 3


def test_a_silent_host_is_not_a_candidate(fleet):
    fleet['h3'].up = False
    fleet.run(10)
    result = fleet['h2'].call('target.info', name='web')
    assert result['target'] in ('h2', 'h4')
    assert any('its watcher sends no heartbeat' in each['excluded'] for each in result['candidates'])


def test_a_move_without_a_possible_target_is_refused(fleet):
    for name in ('h3', 'h4'):
        fleet[name].up = False
    fleet['h2'].cgroups.cores = 0.49
    fleet.run(15)
    with pytest.raises(MoveRefused, match='no host can take it'):
        fleet['h1'].call('move.ask', name='web')
    assert not fleet.tables.moves


def test_the_best_host_is_named_for_a_new_container(fleet):
    result = fleet['h1'].call('target.info', name='brand-new')
    assert (result['target'], result['source']) == ('h3', '')


def test_weights_apply_to_the_whole_fleet_and_change_the_choice(fleet):
    assert fleet['h4'].call('fleet.info')['weights'] == {'alpha': 1.0, 'beta': 1.0, 'tau': 1.0}
    assert fleet['h4'].call('fleet.set', alpha=1.0, beta=9.0, tau=1.0, check=True)['changed']
    assert fleet['h1'].call('fleet.info')['weights']['beta'] == 1.0
    assert fleet['h4'].call('fleet.set', alpha=1.0, beta=9.0, tau=1.0)['changed']
    assert not fleet['h4'].call('fleet.set', alpha=1.0, beta=9.0, tau=1.0)['changed']
    assert fleet['h1'].call('fleet.info')['weights']['beta'] == 9.0
    with pytest.raises(ConfigError, match='weight alpha cannot be 0'):
        fleet['h4'].call('fleet.set', alpha=0.0, beta=1.0, tau=1.0)
    ident = ask(fleet)
    fleet.run_until(lambda: ended(fleet, ident))
    assert next(iter(fleet.tables.decisions.values())).weights['beta'] == 9.0
