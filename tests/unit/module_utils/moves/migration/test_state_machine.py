# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pure parts of a move: the next action of each host, admission, and the status of a managed container."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import liveness
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration import state_machine
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.admission import Capacity, reasons_to_decline
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import Copy
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.last_copy import sealed_at
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, MovePlan, MoveRow
from ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile import adoption

PLAN = MovePlan('m', 'web', 'h1', 'h2', mode='start-first', epoch=4, instance='old', memory=100, containers=('web',),
                images={'web:1': {'architecture': 'amd64', 'size': 50}}, ports=('0.0.0.0:8080/tcp',))
STOP_FIRST = replace(PLAN, mode='stop-first')
CLAIMED = WorkloadRow('web', 'h1', 4, 'old', move='m', move_to='h2')
COMMITTED = WorkloadRow('web', 'h2', 5, 'new', move='m', move_to='h2', previous='h1')
WITH_DATA = replace(STOP_FIRST, data=('volume rows',), data_size=20 << 20)
FREE = replace(CLAIMED, move='', move_to='')
ELSEWHERE = WorkloadRow('web', 'h3', 5, 'third', previous='h1')
RETURNED = WorkloadRow('web', 'h1', 6, 'old', previous='h2')
RUNS = Copy('old', 'running', healthy=True, ran=True)
MADE = Copy('new', 'created')
STUCK_LATER = MoveRow('m', source_step='claimed', target_step='stuck', target_times={'healthy': 1, 'stuck': 2})


def move(source='claimed', target='', instance=''):
    return MoveRow('m', source_step=source, target_step=target, instance=instance)


@pytest.mark.parametrize('plan, row, seen, copy, overdue, expected', [
    (PLAN, FREE, move('planned'), RUNS, '', state_machine.WITHDRAW),
    (PLAN, FREE, move('claimed'), RUNS, '', state_machine.WITHDRAW),
    (PLAN, CLAIMED, move(), RUNS, '', state_machine.WAIT_FOR_OTHER),
    (PLAN, CLAIMED, move(), RUNS, 'too late', state_machine.ABORT),
    (PLAN, CLAIMED, move(target='declined'), RUNS, '', state_machine.ABORT),
    (PLAN, CLAIMED, move(target='failed'), RUNS, '', state_machine.ABORT),
    (PLAN, CLAIMED, move(target='image wanted'), RUNS, '', state_machine.SEND_IMAGE),
    (PLAN, CLAIMED, move('image sent', 'image wanted'), RUNS, '', state_machine.WAIT_FOR_OTHER),
    (PLAN, CLAIMED, move(), Copy(), '', state_machine.ABORT),
    (PLAN, CLAIMED, move(target='created'), RUNS, '', state_machine.WAIT_FOR_OTHER),
    (STOP_FIRST, CLAIMED, move(target='image ready'), RUNS, '', state_machine.WAIT_FOR_OTHER),
    (STOP_FIRST, CLAIMED, move(target='created'), RUNS, '', state_machine.STOP),
    (STOP_FIRST, CLAIMED, move(target='created'), Copy('old', 'exited'), '', state_machine.RECORD_STOPPED),
    (STOP_FIRST, CLAIMED, move('stopped', 'created'), Copy('old', 'exited'), '', state_machine.WAIT_FOR_OTHER),
    (WITH_DATA, CLAIMED, move(target='created'), RUNS, '', state_machine.COPY),
    (replace(WITH_DATA, data_size=1 << 20), CLAIMED, move(target='created'), RUNS, '', state_machine.STOP),
    (WITH_DATA, CLAIMED, move('copying data', 'created'), RUNS, '', state_machine.COPY),
    (WITH_DATA, CLAIMED, move('data copied', 'created'), RUNS, '', state_machine.STOP),
    (WITH_DATA, CLAIMED, move('data copied', 'created'), Copy('old', 'exited'), '', state_machine.RECORD_STOPPED),
    (PLAN, COMMITTED, move(target='committed'), RUNS, 'too late', state_machine.WAIT_FOR_OTHER),
    (PLAN, COMMITTED, move(target='unhealthy'), RUNS, '', state_machine.CLEAN),
    (PLAN, COMMITTED, move(target='stuck'), RUNS, '', state_machine.WAIT_FOR_OTHER),
    (PLAN, COMMITTED, move(target='healthy'), RUNS, '', state_machine.CLEAN),
    (PLAN, COMMITTED, move(target='stuck'), Copy(), '', state_machine.WAIT_FOR_OTHER),
    (PLAN, COMMITTED, STUCK_LATER, RUNS, '', state_machine.WAIT_FOR_OTHER),
    (PLAN, COMMITTED, STUCK_LATER, Copy(), '', state_machine.CLEAN),
    (replace(PLAN, mode='failover'), COMMITTED, STUCK_LATER, Copy(), '', state_machine.WAIT_FOR_OTHER),
    (PLAN, replace(COMMITTED, move=''), move(target='done'), RUNS, '', state_machine.CLEAN),
    (PLAN, replace(COMMITTED, owner='h3', epoch=9, move='other'), move(target='done'), RUNS, '', state_machine.CLEAN),
    (PLAN, ELSEWHERE, move(target='started'), RUNS, '', state_machine.WITHDRAW),
    (STOP_FIRST, replace(COMMITTED, move='other'), move('planned'), RUNS, '', state_machine.WITHDRAW),
    (PLAN, RETURNED, move('stopped', 'committed'), Copy('old', 'exited'), '', state_machine.WITHDRAW),
    (PLAN, COMMITTED, move('cleaned', 'healthy'), Copy(), '', state_machine.CLOSE),
    (PLAN, FREE, move('aborted'), RUNS, '', state_machine.CLOSE)])
def test_the_next_action_of_the_source_follows_from_what_it_sees(plan, row, seen, copy, overdue, expected):
    assert state_machine.source_action(plan, row, seen, copy, overdue).name == expected


@pytest.mark.parametrize('plan, row, seen, copy, there, arrived, expected', [
    (PLAN, FREE, move('planned'), Copy(), False, False, state_machine.WAIT_FOR_OTHER),
    (PLAN, FREE, move('aborted'), Copy(), False, False, state_machine.REMOVE_COPY),
    (PLAN, FREE, move('claimed', 'created'), MADE, False, False, state_machine.REMOVE_COPY),
    (PLAN, CLAIMED, move(), Copy(), False, False, state_machine.ADMIT),
    (PLAN, CLAIMED, move(target='declined'), Copy(), False, False, state_machine.WAIT_FOR_OTHER),
    (PLAN, CLAIMED, move(target='admitted'), Copy(), False, False, state_machine.GET_IMAGE),
    (PLAN, CLAIMED, move(target='image wanted'), Copy(), False, False, state_machine.WAIT_FOR_OTHER),
    (PLAN, CLAIMED, move('image sent', 'image wanted'), Copy(), False, True, state_machine.GET_IMAGE),
    (PLAN, CLAIMED, move(target='image ready'), Copy(), True, False, state_machine.CREATE),
    (PLAN, CLAIMED, move(target='image ready'), MADE, False, False, state_machine.CREATE),
    (PLAN, CLAIMED, move(target='created', instance='new'), MADE, False, False, state_machine.START),
    (PLAN, CLAIMED, move(target='started', instance='new'), Copy('new', 'running', ran=True), False, False, state_machine.WAIT),
    (PLAN, CLAIMED, move(target='started', instance='new'), Copy('new', 'running', healthy=True), False, False, state_machine.COMMIT),
    (PLAN, CLAIMED, move(target='started', instance='new'), Copy('new', 'exited', healthy=False), False, False, state_machine.FAIL),
    (STOP_FIRST, CLAIMED, move(target='created', instance='new'), MADE, False, False, state_machine.WAIT_FOR_OTHER),
    (STOP_FIRST, CLAIMED, move('stopped', 'created', 'new'), MADE, False, False, state_machine.COMMIT),
    (STOP_FIRST, COMMITTED, move('stopped', 'committed'), MADE, False, False, state_machine.START),
    (STOP_FIRST, COMMITTED, move('stopped', 'committed'), Copy('new', 'running'), False, False, state_machine.WAIT),
    (PLAN, COMMITTED, move(target='committed'), Copy('new', 'running', healthy=True), False, False, state_machine.RECORD_HEALTHY),
    (PLAN, COMMITTED, move(target='committed'), Copy('new', 'exited', healthy=False, ran=True), False, False,
     state_machine.RECORD_UNHEALTHY),
    (PLAN, COMMITTED, move(target='unhealthy'), Copy('new', 'exited', healthy=False, ran=True), False, False, state_machine.WAIT_FOR_OTHER),
    (replace(PLAN, running=False), COMMITTED, move(target='committed'), MADE, False, False, state_machine.RECORD_HEALTHY),
    (PLAN, COMMITTED, move(target='healthy'), Copy('new', 'running', healthy=True), False, False, state_machine.WAIT_FOR_OTHER),
    (PLAN, COMMITTED, move('cleaned', 'healthy'), Copy('new', 'running', healthy=True), False, False, state_machine.FINISH),
    # The source went down after the commit, and the coordinator of its failover completed the source's part.
    (STOP_FIRST, COMMITTED, move('cleaned', 'committed'), MADE, False, False, state_machine.START),
    (PLAN, COMMITTED, move('cleaned', 'committed'), Copy('new', 'running', healthy=True), False, False, state_machine.RECORD_HEALTHY),
    (PLAN, COMMITTED, move('cleaned', 'stuck'), Copy(), False, False, state_machine.FINISH),
    # The source went down before the commit, and a failover was faster.
    (PLAN, ELSEWHERE, move(target='started'), Copy('new', 'running', healthy=True), False, False, state_machine.REMOVE_COPY),
    (STOP_FIRST, replace(ELSEWHERE, move='f'), move(target='created'), MADE, False, False, state_machine.REMOVE_COPY),
    (PLAN, ELSEWHERE, move('planned'), Copy(), False, False, state_machine.REMOVE_COPY),
    (PLAN, WorkloadRow('web', '', 5, ''), move('aborted'), Copy(), False, False, state_machine.REMOVE_COPY),
    (PLAN, ELSEWHERE, move(target='committed'), Copy('new', 'running', healthy=True), False, False, state_machine.FINISH),
    # The failover began after the commit and was aborted.
    (STOP_FIRST, replace(COMMITTED, move=''), move(target='committed'), MADE, False, False, state_machine.START),
    (STOP_FIRST, replace(COMMITTED, move=''), move(target='created'), Copy('new', 'running', healthy=True), False, False, state_machine.RECORD_HEALTHY),
    (PLAN, COMMITTED, move(target='committed'), Copy(), False, False, state_machine.CREATE),
    (PLAN, COMMITTED, move(target='stuck'), Copy(), False, False, state_machine.WAIT),
    (PLAN, COMMITTED, move(target='unhealthy'), Copy('new', 'running', healthy=True), False, False, state_machine.RECORD_HEALTHY),
    (PLAN, COMMITTED, move('cleaned', 'unhealthy'), Copy('new', 'exited', healthy=False, ran=True), False, False, state_machine.FINISH),
    (PLAN, COMMITTED, move(target='created'), Copy('newer', 'created'), False, False, state_machine.COMMIT),
    (PLAN, replace(COMMITTED, move=''), move('cleaned', 'healthy'), RUNS, False, False, state_machine.FINISH),
    (PLAN, RETURNED, move('aborted', 'committed'), MADE, False, False, state_machine.REMOVE_COPY),
    (PLAN, FREE, move('aborted', 'withdrawn'), Copy(), False, False, state_machine.CLOSE)])
def test_the_next_action_of_the_target_follows_from_what_it_sees(plan, row, seen, copy, there, arrived, expected):
    assert state_machine.target_action(plan, row, seen, copy, there, arrived).name == expected


@pytest.mark.parametrize('plan, expected', [
    (WITH_DATA, state_machine.FAIL), (replace(WITH_DATA, mode='failover', source_lives=True), state_machine.FAIL),
    (replace(WITH_DATA, mode='failover'), state_machine.GET_IMAGE), (replace(PLAN, mode='failover', source_lives=True), state_machine.GET_IMAGE)])
def test_a_copy_that_vanished_is_not_created_again_without_what_its_source_has_sent(plan, expected):
    seen = replace(move('stopped', 'created'), target_times={'created': 1})
    assert state_machine.target_action(plan, CLAIMED, seen, Copy(), False, False).name == expected


def test_a_stuck_copy_is_created_again_when_a_retry_is_due():
    assert state_machine.target_action(PLAN, COMMITTED, move(target='stuck'), Copy(), False, False, True).name == state_machine.CREATE


@pytest.mark.parametrize('row, target, expected', [
    (FREE, '', state_machine.LEAVE_UNCLAIMED), (FREE, 'admitted', state_machine.REMOVE_COPY), (CLAIMED, '', state_machine.ADMIT)])
def test_only_an_unclaimed_move_is_dropped_when_overdue(row, target, expected):
    assert state_machine.target_action(PLAN, row, move('planned', target), Copy(), False, False, overdue=True).name == expected


def test_a_copy_lost_after_the_commit_is_given_up_only_while_the_source_still_has_its_own():
    def hopeless(source, target, copy):
        return state_machine.target_action(PLAN, COMMITTED, move(source, target), copy, False, False, True, True).name
    assert hopeless('stopped', 'stuck', Copy()) == state_machine.GIVE_UP
    assert hopeless('cleaned', 'stuck', Copy()) == state_machine.CREATE
    assert hopeless('stopped', 'committed', Copy()) == state_machine.CREATE
    assert hopeless('stopped', 'stuck', Copy('new', 'running', healthy=True, ran=True)) == state_machine.RECORD_HEALTHY


@pytest.mark.parametrize('row, source, target, times, status', [
    (CLAIMED, 'claimed', 'created', (), 'open'), (COMMITTED, 'stopped', 'committed', (), 'committed'), (FREE, 'aborted', '', (), 'aborted'),
    (None, 'cleaned', 'done', ('healthy',), 'done'), (None, 'cleaned', 'done', ('unhealthy',), 'unhealthy'), (None, 'cleaned', 'done', (), 'done'),
    (None, 'cleaned', 'withdrawn', ('committed',), 'aborted'), (None, 'cleaned', 'withdrawn', ('healthy',), 'done'),
    # The target went down, and a failover recreated the container on another host.
    (replace(ELSEWHERE, epoch=6), 'cleaned', 'committed', ('committed',), 'aborted'), (replace(ELSEWHERE, epoch=6), 'cleaned', 'healthy', ('healthy',), 'done'),
    (COMMITTED, 'cleaned', 'committed', ('committed',), 'committed')])
def test_the_outcome_of_a_move_follows_from_its_steps_and_the_row(row, source, target, times, status):
    assert state_machine.outcome(PLAN, row, replace(move(source, target), target_times=dict.fromkeys(times, 1))) == status


def test_the_target_does_not_commit_before_a_stop_first_source_has_stopped():
    """Checks every combination of steps and copies that can occur before that."""
    for target in ('admitted', 'image ready', 'created', 'image wanted'):
        for source in ('planned', 'claimed', 'image sent'):
            for copy in (Copy(), MADE, Copy('new', 'running', healthy=True)):
                action = state_machine.target_action(STOP_FIRST, CLAIMED, move(source, target, 'new'), copy, True, True)
                assert action.name != state_machine.COMMIT


FAILOVER = replace(PLAN, mode='failover')
GIVEN_AWAY = replace(FAILOVER, source_lives=True)
EXITED = Copy('old', 'exited', ran=True)


@pytest.mark.parametrize('plan, seen, copy, expected', [
    (FAILOVER, move(target='created'), RUNS, state_machine.WAIT_FOR_OTHER),
    (FAILOVER, move(target='image wanted'), Copy(), state_machine.ABORT),
    (GIVEN_AWAY, move(), RUNS, state_machine.ABORT),
    (GIVEN_AWAY, move(target='image wanted'), EXITED, state_machine.SEND_IMAGE),
    (GIVEN_AWAY, move('image sent', 'image wanted'), EXITED, state_machine.WAIT_FOR_OTHER),
    (GIVEN_AWAY, move(target='created'), EXITED, state_machine.GIVE_AWAY),
    (GIVEN_AWAY, move('stopped', 'created'), EXITED, state_machine.WAIT_FOR_OTHER)])
def test_only_a_living_source_of_a_failover_sends_the_image_and_gives_the_workload_away(plan, seen, copy, expected):
    assert state_machine.source_action(plan, CLAIMED, seen, copy, '').name == expected


@pytest.mark.parametrize('plan, source, copy, expected', [
    (FAILOVER, 'claimed', MADE, state_machine.START),
    (replace(FAILOVER, data=('volume rows',)), 'claimed', Copy('new', 'running', ran=True), state_machine.FAIL),
    (replace(FAILOVER, data=('volume rows',)), 'claimed', MADE, state_machine.COMMIT),
    (replace(FAILOVER, exclusive=True), 'claimed', MADE, state_machine.COMMIT),
    (replace(STOP_FIRST, exclusive=True), 'claimed', MADE, state_machine.WAIT_FOR_OTHER),
    (GIVEN_AWAY, 'claimed', MADE, state_machine.WAIT_FOR_OTHER),
    (GIVEN_AWAY, 'stopped', MADE, state_machine.COMMIT),
    (WITH_DATA, 'stopped', MADE, state_machine.COMMIT),
    (WITH_DATA, 'stopped', replace(MADE, ran=True), state_machine.FAIL),
    (replace(GIVEN_AWAY, data=('volume rows',)), 'stopped', Copy('new', 'exited'), state_machine.FAIL)])
def test_a_created_copy_is_committed_when_nothing_else_can_run_or_has_touched_its_data(plan, source, copy, expected):
    assert state_machine.target_action(plan, CLAIMED, move(source, 'created', 'new'), copy, False, False).name == expected


def test_a_copy_that_was_created_again_before_a_crash_is_checked_and_recorded():
    assert state_machine.target_action(PLAN, CLAIMED, move(target='image ready', instance='former'), MADE, False, False).name == state_machine.CREATE


@pytest.mark.parametrize('plan, seen, again, expected', [
    (PLAN, move('stopped', 'stuck'), False, state_machine.WAIT), (PLAN, move('stopped', 'stuck'), True, state_machine.START),
    (PLAN, move('cleaned', 'stuck'), False, state_machine.FINISH), (PLAN, move('cleaned', 'unhealthy'), False, state_machine.START),
    (replace(PLAN, replacement={'idle': ()}), move('cleaned', 'unhealthy'), False, state_machine.FINISH),
    (replace(PLAN, replacement={'idle': ()}), move('cleaned', 'committed'), False, state_machine.START)])
def test_a_committed_copy_that_has_not_started_is_tried_again_unless_the_move_can_end_without_it(plan, seen, again, expected):
    assert state_machine.target_action(plan, COMMITTED, seen, MADE, False, False, again).name == expected


@pytest.mark.parametrize('row', [replace(RETURNED, owner='h3'), replace(RETURNED, instance='newer'), replace(RETURNED, epoch=7)])
def test_a_workload_was_returned_only_if_its_old_copy_is_current_right_after_the_commit(row):
    assert state_machine.returned(PLAN, RETURNED) and not state_machine.returned(PLAN, row)


@pytest.mark.parametrize('plan, source_times, health, at', [
    (STOP_FIRST, {'stopped': 77}, ['healthy'], 77), (STOP_FIRST, {'stopped': 77}, ['unhealthy', 'healthy'], 0), (STOP_FIRST, {'stopped': 77}, [], 0),
    (STOP_FIRST, {}, ['healthy'], 0), (GIVEN_AWAY, {'stopped': 77}, ['healthy'], 0)])
def test_old_data_is_sealed_only_if_the_new_copy_was_healthy_at_once_after_a_clean_stop(plan, source_times, health, at):
    assert sealed_at(plan, MoveRow('m', source_times=source_times, target_times=dict.fromkeys(health, 1))) == at


@pytest.mark.parametrize('size, target_times', [((1 << 20) + 1, {}), (1, {'image wanted': 1})])
def test_data_is_copied_before_the_stop_if_it_is_large_or_may_have_grown(size, target_times):
    seen = replace(move(target='created'), target_times=target_times)
    assert state_machine.source_action(replace(WITH_DATA, data_size=size), CLAIMED, seen, RUNS, '').name == state_machine.COPY


ROOM = Capacity('h2', 'amd64', frozenset(), {}, 200, 100, 40)


@pytest.mark.parametrize('change, words', [
    ({'architecture': 'arm64'}, 'image web:1 is for amd64, this host is arm64'), ({'names': frozenset({'web'})}, 'named web'),
    ({'ports': {'127.0.0.1:8080/tcp': 'container blog'}}, 'port 8080/tcp is taken on h2 by container blog'),
    ({'memory_free': 99}, 'memory'), ({'disk_free': 89}, 'disk')])
def test_a_declined_move_has_a_reason(change, words):
    reasons = reasons_to_decline(PLAN, replace(ROOM, **change))
    assert len(reasons) == 1
    assert words in reasons[0]


def test_data_needs_room_too():
    assert reasons_to_decline(replace(PLAN, data_size=10), ROOM) == ()
    (reason,) = reasons_to_decline(replace(PLAN, data_size=11), ROOM)
    assert 'images and data' in reason


def test_a_move_is_admitted_if_there_is_room_and_its_ports_are_free():
    assert reasons_to_decline(PLAN, ROOM) == ()
    other = replace(ROOM, ports={'0.0.0.0:8080/udp': 'a', '0.0.0.0:8081/tcp': 'b'})
    assert reasons_to_decline(PLAN, other) == ()


HERE = adoption.LocalWorkload('web', 'id', True, '', 'web:1')
COPY = replace(HERE, move='m')
MINE = WorkloadRow('web', 'h1', 1, 'id')


@pytest.mark.parametrize('here, row, status', [
    (HERE, None, 'adopt'), (HERE, WorkloadRow('web', epoch=3), 'adopt'), (HERE, MINE, 'ours'),
    (HERE, replace(MINE, instance='older'), 'new version'), (HERE, replace(MINE, owner='h2'), 'duplicate'),
    (COPY, replace(MINE, owner='h2'), 'copy of a move'), (COPY, replace(MINE, instance='x'), 'copy of a move'),
    (COPY, MINE, 'ours'), (HERE, replace(MINE, move='m'), 'ours'),
    (HERE, replace(MINE, move='m', instance='x'), 'moving'), (COPY, WorkloadRow('web', move='m'), 'copy of a move')])
def test_the_status_of_a_managed_container(here, row, status):
    assert adoption.status_of(here, row, 'h1') == status


def test_a_signal_has_stalled_if_it_did_not_change_for_the_timeout():
    heartbeat = liveness.Signal().seen((1,), 10.0).seen((1,), 14.0)
    assert heartbeat.age(16.0) == 6.0
    assert liveness.stalled(liveness.Signs(), 0.0, 5.0) == ('heartbeat', 'gossip')
    assert liveness.stalled(liveness.Signs(heartbeat, liveness.Signal().seen((1,), 14.0)), 16.0, 5.0) == ('heartbeat',)
    assert liveness.stalled(liveness.Signs(heartbeat.seen((2,), 15.0), heartbeat), 16.0, 5.0) == ('gossip',)
    assert liveness.stalled(liveness.Signs(heartbeat, heartbeat), 14.0, 5.0) == ()
