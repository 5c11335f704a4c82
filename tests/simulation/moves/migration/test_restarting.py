# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves of containers that are restarting or paused, which Docker does not count as exited."""
from __future__ import annotations

from simulator.fake_engine import LABEL_LIFE
from simulator.fixtures.migration import assert_runs_once, fleet_with, settled
from simulator.fixtures.variants import variants
from simulator.fleet import TICK_S


@variants('mode', ['start-first', 'stop-first'], regular=(1,))
def test_a_container_that_keeps_crashing_moves_and_is_not_lost(mode):
    fleet = fleet_with(mode, labels={LABEL_LIFE: '3'})
    fleet.run_until(lambda: fleet['h1'].engine.inspect('web')['State']['Status'] == 'restarting')
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    fleet.run_until(lambda: fleet['h2'].engine.inspect('web')['State']['Status'] == 'restarting')
    assert [(host, fleet.row('web').owner) for host, _state, _id in fleet.copies('web')] == [('h2', 'h2')]


def test_a_container_that_crashes_before_its_stop_does_not_run_twice():
    fleet = fleet_with('stop-first', labels={LABEL_LIFE: '30'})
    fleet['h2'].fuse.at = ('create', 'before')
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(lambda: 'created' in fleet.tables.moves[ident].target_times or fleet['h2'].crashes)
    engine = fleet['h1'].engine
    engine.boxes[fleet.row('web').instance]['since'] = engine.clock.monotonic() - 30
    assert fleet['h1'].engine.inspect('web')['State']['Status'] == 'restarting'
    while not settled(fleet, ident)():
        fleet.run(TICK_S)
        assert sum(state in ('running', 'restarting') for _host, state, _id in fleet.copies('web')) <= 1
    assert fleet.row('web').owner == 'h2'


def test_a_paused_container_does_not_move_until_its_user_unpauses_it():
    fleet = fleet_with('stop-first')
    fleet['h1'].engine.pause('web')
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    assert fleet.copies('web')[0][:2] == ('h1', 'paused')
    assert 'Application web is paused' in fleet.tables.moves[ident].source_note
    fleet['h1'].engine.unpause('web')
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'


def test_a_container_that_is_paused_after_its_move_was_planned_is_stopped():
    fleet = fleet_with('stop-first')
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(lambda: 'claimed' in fleet.tables.moves[ident].source_times)
    fleet['h1'].engine.pause('web')
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'


def test_a_move_right_after_a_new_deployment_waits_for_its_adoption():
    fleet = fleet_with('stop-first')
    fleet['h1'].engine.remove_running('web')
    fleet['h1'].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    ident = fleet['h1'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    assert fleet.row('web').owner == 'h2'
