# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What follows from the records of moves: who is notified, which move comes next, and which hosts are skipped."""
from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import (
    MoveReader, coordinator_of, last_of, next_id, open_move_of, send_next_best)
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import Copy
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.target_backoff import Failures, StuckMoves
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, MovePlan, MoveRow


@pytest.mark.parametrize('side, step, columns, notified', [
    ('source', 'stopped', {}, 'h2'), ('source', 'copying data', {}, ''), ('source', 'cleaned', {'target_step': 'done'}, ''),
    ('target', 'created', {}, 'h1'), ('target', 'admitted', {}, ''), ('target', 'done', {'source_step': 'cleaned'}, '')])
def test_a_step_is_announced_only_to_a_host_that_waits_for_it(ring, side, step, columns, notified):
    move = ring.run().ask()
    move.set(**columns)
    ring.tables.open_moves.clear()
    (ring['h1'].parts.source_record if side == 'source' else ring['h2'].parts.target_record).step(move.record, step)
    assert ''.join(ring.tables.open_moves) == notified


def test_the_steps_of_the_target_of_a_failover_are_announced_to_its_coordinator(ring, h2):
    move = ring.run().fail_over()
    ring.tables.open_moves.clear()
    h2.parts.target_record.step(move.record, 'created')
    assert list(ring.tables.open_moves) == ['h3']


@pytest.mark.parametrize('plan, host, coordinator', [
    ({}, {'state': 'down'}, 'h3'), ({}, {}, 'h3'), ({'mode': 'stop-first'}, {'state': 'down'}, ''), ({'source': 'h9'}, {}, ''),
    ({'source_lives': True}, {}, ''), ({'source_lives': True}, {'state': 'down'}, 'h3'),
    ({'source_lives': True}, {'lease_expired': True}, ''), ({'source_lives': True, 'exclusive': True}, {}, ''),
    ({'source_lives': True, 'exclusive': True}, {'lease_expired': True}, 'h3')])
def test_the_coordinator_acts_for_the_source_of_a_failover_unless_that_can_act_itself(plan, host, coordinator):
    hosts = [HostRow('h2'), replace(HostRow('h1', 'normal', coordinator='h3'), **host)]
    assert coordinator_of(replace(MovePlan('m', 'web', 'h1', 'h2', mode='failover'), **plan), hosts) == coordinator


@pytest.mark.parametrize('host, step, is_open', [
    ('h1', 'healthy', True), ('h1', 'cleaned', False), ('h2', 'stopped', False), ('h2', 'committed', True), ('h2', 'done', False), ('h3', 'committed', False)])
def test_a_move_may_act_on_the_old_copy_until_its_end_and_on_the_new_copy_from_its_commit(ring, host, step, is_open):
    move = ring.run().ask().until(step)
    ring.store.index_move(host, move.id)
    assert open_move_of(ring.store, host, 'web') == (move.id if is_open else '')
    assert open_move_of(ring.store, host, 'web', but=move.id) == open_move_of(ring.store, host, 'blog') == ''


def test_the_attempts_of_a_move_are_numbered():
    assert [next_id(each) for each in ('at-random', 'at-random-2', 'at-random-9')] == ['at-random-2', 'at-random-3', 'at-random-10']


@pytest.mark.parametrize('source_step, is_listed, last', [('', True, 'a-b-2'), ('aborted', False, 'a-b-2'), ('', False, 'a-b')])
def test_the_last_attempt_is_not_one_that_was_never_listed(ring, source_step, is_listed, last):
    ring.store.put_move('a-b', source_step='aborted')
    ring.store.put_move('a-b-2', 'h1' if is_listed else '', source_step=source_step)
    assert last_of(ring.store, 'a-b', 'h1').id == last


@pytest.mark.parametrize('target, mode, steps, follows', [
    ('', 'stop-first', ['declined'], True), ('h2', 'stop-first', ['declined'], False), ('', 'stop-first', ['image wanted'], False),
    ('', 'failover', ['image wanted'], True), ('', 'failover', ['image wanted', 'image ready', 'failed'], False), ('', 'failover', ['failed'], False)])
def test_the_next_best_host_is_asked_only_if_the_chosen_one_could_not_take_the_workload(ring, target, mode, steps, follows):
    move = ring.run().ask(target=target).replan(mode=mode)
    move.set(target_step=steps[-1], target_times=dict.fromkeys(steps, 1))
    assert bool(send_next_best(ring.store, move.record, move.plan, 'h1')) == follows


@pytest.mark.parametrize('source_step, target_step, reads', [('cleaned', 'done', 1), ('cleaned', 'healthy', 2), ('stopped', 'withdrawn', 2)])
def test_a_move_is_not_read_again_after_both_sides_have_ended(source_step, target_step, reads):
    store = Mock(**{'move.return_value': MoveRow('m', source_step=source_step, target_step=target_step)})
    reader = MoveReader(store)
    assert reader.read(['m']) == reader.read(['m'])
    assert store.move.call_count == reads


def failed(ring):
    move = ring.ask()
    move.set(target_step='failed')
    return move.until('aborted').record


def test_a_target_is_skipped_twice_as_long_after_each_failed_move_up_to_an_hour(ring, h1):
    failures = Failures(h1.clock)
    ring.run()
    for pause_s in (60, 120, 240, 480, 960, 1920, 3600, 3600):
        move = failed(ring)
        failures.note(move)
        ring.time.pass_(pause_s - 0.5)
        failures.note(move)
        assert (failures.hosts('web'), failures.hosts('blog')) == (('h2',), ())
        ring.time.pass_(0.5)
        assert failures.hosts('web') == ()


@pytest.mark.parametrize('columns', [{'request': ''}, {'source_step': 'cleaned'}, {'source_times': {'planned': 1}}, {'target_times': {'declined': 1}},
                                     {'source_times': {'claimed': 1, 'outdated': 2}}])
def test_a_target_is_not_skipped_for_a_move_that_did_not_fail_there(ring, h1, columns):
    failures = Failures(h1.clock)
    failures.note(replace(failed(ring.run()), **columns))
    assert failures.hosts('web') == ()


@pytest.mark.parametrize('recovers', [
    lambda moves, move: moves.forget(move),
    lambda moves, move: moves.may_retry(replace(move, target_step='created')) or moves.is_hopeless(move, Copy('new', 'created')),
    lambda moves, move: moves.may_retry(replace(move, target_step='healthy')) or moves.is_hopeless(replace(move, target_step='healthy'), Copy())])
def test_the_times_of_a_stuck_move_begin_again_after_it_has_recovered(ring, h2, recovers):
    moves, move = StuckMoves(h2.clock), MoveRow('m', target_step='stuck')
    for _round in range(2):
        assert (moves.may_retry(move), moves.is_hopeless(move, Copy())) == (False, False)
        ring.time.pass_(180)
        assert not recovers(moves, move)
