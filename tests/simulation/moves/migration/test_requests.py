# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests for moves through the API, and how a watcher shows and finds its open moves."""
from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused, UnknownHost
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import move_request
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, MovePlan, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import WITNESS
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from simulator.fixtures.metrics import number
from simulator.fixtures.migration import fleet_with, settled


@pytest.fixture
def fleet():
    return fleet_with('start-first', image_on_target=True)


def change(fleet, kind, key, **columns):
    rows = fleet.tables.rows[kind]
    rows[key] = replace(rows[key], **columns)


def ask(fleet, **params):
    return fleet['h1'].call('move.ask', name='web', **params)


def test_the_preview_shows_the_mode_and_the_load_of_both_hosts_after_the_move(fleet):
    found = fleet['h1'].call('move.check', name='web', target='h2')
    assert (found['moves'], found['mode'], found['changed_files'], sorted(found['predicted'])) == (True, 'start-first', [], ['h1', 'h2'])


def test_a_workload_that_is_on_its_target_needs_no_move_even_if_it_could_not_move(fleet):
    change(fleet, WorkloadRow, 'web', locked_by='ada', locked_until=1 << 42)
    with pytest.raises(MoveRefused, match='locked by ada'):
        ask(fleet, target='h2')
    found = ask(fleet, target='h1')
    assert (found['id'], found['moves'], found['predicted'], fleet.tables.moves) == ('', False, {}, {})


def test_only_a_move_to_another_host_is_refused_for_a_pinned_workload_and_lists_changed_files(fleet):
    fleet['h1'].engine.write('web', '/notes')
    assert [fleet['h1'].call('move.check', name='web', target=each)['changed_files'] for each in ('h1', 'h2')] == [[], ['/notes']]
    fleet.tables.loads['h1']['web'] = replace(fleet.tables.loads['h1']['web'], pinned=('it is privileged',))
    assert not fleet['h3'].call('move.check', name='web', target='h1')['moves']
    with pytest.raises(MoveRefused, match='Application web cannot move: it is privileged'):
        fleet['h3'].call('move.check', name='web', target='h2')


def test_a_replica_may_stay_or_move_to_a_host_without_one(fleet):
    fleet.tables.rows[WorkloadRow].update({'shop@' + host: WorkloadRow('shop@' + host, host) for host in ('h1', 'h2')})
    assert [fleet['h3'].call('move.check', name='shop@h1', target=each)['moves'] for each in ('h1', 'h3')] == [False, True]
    with pytest.raises(MoveRefused, match='Host h2 has a replica of shop already'):
        fleet['h3'].call('move.check', name='shop@h1', target='h2')


@pytest.mark.parametrize('former, state, target', [('h3', 'normal', 'h3'), ('h3', 'leaving', 'h2'), ('h1', 'normal', 'h2')])
def test_an_undo_goes_to_the_host_of_the_former_version_if_that_is_another_one_and_available(fleet, former, state, target):
    plan = MovePlan('a-b', 'web', former, 'h1', replacement={'spec_hash': 'new'})
    fleet['h1'].store.put_move(plan.id, request=envelope.request('workload.receive', plan.to_dict()), instance=fleet.row('web').instance)
    change(fleet, HostRow, 'h3', state=state)
    fleet['h1'].watcher.members.refresh()
    assert fleet['h1'].call('move.check', name='web', undo=True)['target'] == target


def test_a_witness_or_an_unknown_host_is_no_target(fleet):
    change(fleet, HostRow, 'h3', facts={WITNESS: 'true'})
    with pytest.raises(MoveRefused, match='Host h3 is a witness'):
        ask(fleet, target='h3')
    with pytest.raises(UnknownHost):
        ask(fleet, target='h9')


def test_a_request_is_refused_while_docker_is_silent_and_says_how_long_the_workload_waits(fleet):
    fleet['h1'].settings = {'docker_wait_s': 3600.0}
    fleet['h1'].boot()
    fleet['h1'].watcher.engine_watch.silent_s = lambda: 90
    with pytest.raises(MoveRefused, match='Docker on h1 does not answer.*after 60 min without Docker'):
        ask(fleet, target='h2')


def test_a_request_for_which_no_host_is_suitable_is_recorded_with_its_candidates(fleet):
    for host in ('h2', 'h3'):
        change(fleet, HostRow, host, state='leaving')
    assert fleet['h1'].call('target.info', name='web')['target'] == ''
    with pytest.raises(MoveRefused, match='no host can take it'):
        ask(fleet, by='ada')
    (decision,) = fleet['h1'].call('decision.info')['decisions']
    assert decision['reason'].startswith('requested by ada: nothing moved') and len(decision['candidates']) == 3
    assert fleet['h1'].call('move.check', name='web', target='h2')['target'] == 'h2'


def test_a_request_without_a_target_leaves_the_choice_to_the_owner(fleet):
    assert move_request(fleet.tables.moves[ask(fleet)['id']]).target == ''


def test_a_move_begins_at_once_and_shows_in_the_status_and_the_metrics_until_it_ends(fleet):
    host = fleet['h1']

    def gauges():
        return number(fleet, 'h1', 'moves_open'), number(fleet, 'h1', 'moves_open_oldest_age_seconds')

    ident = ask(fleet, target='h2')['id']
    host.cycle()
    fleet['h2'].cycle()
    assert (fleet.tables.moves[ident].target_step, gauges()) == ('started', (1, 0))
    fleet.run(1.5)
    assert gauges() == (1, 1.5) and 'moves open: %s' % ident in host.watcher.loop.message
    assert 'a move' in host.watcher._work()
    fleet.run_until(settled(fleet, ident), 3)
    fleet.run(1)
    assert (gauges(), number(fleet, 'h1', 'moves_total', trigger='asked', outcome='done')) == ((0, 0), 1)


def test_a_refusal_is_recorded_again_after_the_workload_has_moved(fleet):
    log = fleet['h1'].watcher.decisions
    log.record('web', 'asked', 'no room')
    fleet.run_until(settled(fleet, ask(fleet, target='h2')['id']))
    log.record('web', 'asked', 'no room')
    assert [each.reason for each in fleet.tables.decisions.values()].count('no room') == 2


def test_the_end_of_a_move_lets_a_drain_and_the_reconciler_continue_at_once(fleet):
    host, drain = fleet['h1'], Mock()
    poll = host.replace_task('moves', Mock())
    host.replace_task('drain', drain)
    host.watcher.load.note_work = Mock()
    ident = ask(fleet, target='h2')['id']
    poll()
    host.watcher.load.note_work.assert_called_once()
    host.store.unindex_move('h1', ident)
    host.watcher.migrations.list_changed()
    host.watcher.last_pass.dirty = False
    poll()
    assert host.watcher.last_pass.dirty
    host.cycle()
    drain.assert_called_once()


def test_a_hint_makes_a_host_read_its_list_again_and_it_keeps_checking_while_a_move_is_open(fleet):
    target, polls = fleet['h2'], Mock()
    poll = target.replace_task('moves', polls)
    poll()
    ident = ask(fleet, target='h2')['id']
    fleet['h1'].cycle()
    poll()
    assert target.watcher.migrations.open == (ident,)
    fleet.run(3)
    assert polls.call_count == 6
