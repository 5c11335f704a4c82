# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a failover is requested, where it goes, and when it is tried again."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover.pending import BEING_PLACED, NO_PLACE, UNDER_WAY, Wait

PLACING = Wait('h1', BEING_PLACED, UNDER_WAY, True)


@pytest.fixture
def placing(core):
    return core.rescheduler()


@pytest.fixture
def web(core):
    return core.workload()


def ask(placing, row):
    placing.begin()
    return placing.ask(row)


def standing(placing, row):
    placing.begin()
    return placing.standing(row)


def seconds_until_next_try(core, placing, row):
    began = core.time.now
    while standing(placing, row) is not None and core.time.now < began + 200:
        core.time.pass_(1)
    return core.time.now - began


def fail_on(core, name, target, **columns):
    core.plan(core.end_move(source_times={'claimed': 1}, source_note='it failed', **columns), name, target=target)


def test_a_workload_is_being_placed_until_its_move_has_ended(core, placing, web):
    assert (ask(placing, web), core.hurried, list(core.store.open_moves('h2'))) == (PLACING, ['moves'], ['001-id'])
    core.time.pass_(500)
    assert standing(placing, web) == PLACING
    core.end_move('claimed')
    assert standing(placing, web) == PLACING


@pytest.mark.parametrize(('note', 'wait'), [('it failed', Wait('h1', 'it failed', NO_PLACE)), ('', PLACING)])
def test_a_move_that_was_aborted_gives_the_reason_to_wait(core, placing, web, note, wait):
    ask(placing, web)
    core.end_move(source_note=note)
    assert standing(placing, web) == wait


def test_the_pause_after_a_failed_move_doubles_up_to_two_minutes_and_is_forgotten_after_an_hour(core, placing, web):
    pauses = []
    for idle_s in (0, 0, 0, 3479, 3480):
        core.time.pass_(idle_s)
        ask(placing, web)
        core.end_move()
        pauses.append(seconds_until_next_try(core, placing, web))
    assert pauses == [30, 60, 120, 120, 30]


@pytest.mark.parametrize(('step', 'owner'), [('cleaned', 'h1'), ('aborted', 'h3'), ('', 'h3')])
def test_another_failure_begins_without_a_pause(core, placing, web, step, owner):
    ask(placing, web)
    if step:
        core.end_move(step)
    again = core.workload(owner=owner)
    assert standing(placing, again) is None
    placing.ask(again)
    core.end_move()
    assert seconds_until_next_try(core, placing, again) == 30


def test_without_room_a_workload_is_tried_every_ten_seconds_without_a_request(core, placing, web):
    core.targets = []
    wait = ask(placing, web)
    assert (wait.kind, wait.placing, core.decided, core.requests()) == (NO_PLACE, False, [('web', wait.reason)], [])
    assert (standing(placing, web), seconds_until_next_try(core, placing, web)) == (wait, 10)


def test_slow_tries_without_room_take_a_quarter_of_the_time(core, placing, web):
    class SlowViews(list):
        def __iter__(self):
            core.time.pass_(2)
            return iter(())

    core.scheduler.views = lambda *_args: SlowViews()
    for name in ('a', 'b', 'c'):
        ask(placing, core.workload(name))
    ask(placing, web)
    assert 2 + seconds_until_next_try(core, placing, web) == 4 * 3 * 2


def test_hosts_whose_rehearsal_failed_are_skipped_until_their_reasons_change(core, placing, web):
    core.refused = {'h3': ['port 80 is taken', 'no network'], 'h4': ['no image']}
    assert 'port 80 is taken; no network' in ask(placing, web).reason
    del core.refused['h4']
    assert standing(placing, web) is None
    placing.ask(web)
    assert [each.declined for each in core.requests()] == [('h3',)]


def test_hosts_whose_rehearsal_failed_are_asked_anyway_every_two_minutes(core, placing, web):
    core.refused, began, asked = {'h3': ['no image'], 'h4': ['no image']}, core.time.now, []
    while len(asked) < 2 and core.time.now < began + 400:
        if ask(placing, web) == PLACING:
            asked.append(core.time.now - began)
            core.end_move()
        core.time.pass_(10)
    assert asked == [120, 250]


@pytest.mark.parametrize(('targets', 'failed'), [(['h3', 'h4'], ('h3',)), (['h3'], ())])
def test_a_host_on_which_the_start_failed_is_skipped_unless_it_is_the_only_one(core, placing, web, targets, failed):
    core.targets = targets
    ask(placing, web)
    fail_on(core, 'web', 'h3')
    standing(placing, web)
    assert (placing.ask(web), core.requests()[-1].failed, core.requests()[-1].target) == (PLACING, failed, '')


@pytest.mark.parametrize(('copies', 'steps', 'target'), [(('h4', 'h3'), {'declined': 1}, 'h3'), (('h4',), {'declined': 1}, 'h4'), (('h4', 'h3'), {}, 'h4')])
def test_an_older_copy_is_used_only_if_the_host_of_the_newest_one_declines(core, placing, copies, steps, target):
    db = core.workload('db', exclusive=True)
    core.add_copies('db', *copies)
    ask(placing, db)
    core.plan(core.end_move(target_times=steps), 'db', target='h4')
    ask(placing, db)
    assert [each.target for each in core.requests()] == ['h4', target]


def test_only_an_exclusive_workload_has_copies(core, placing, web):
    core.add_copies('web', 'h3')
    assert not placing.copies(web).hosts


@pytest.mark.parametrize(('in_loop', 'before_s', 'took_s', 'requests'), [
    (True, 0.0, 0.0, 20), (True, 0.0, 0.5, 4), (True, 0.37, 0.5, 1), (True, 5.0, 0.25, 20), (False, 5.0, 5.0, 22)])
def test_a_pass_in_the_loop_leaves_time_for_other_tasks(core, in_loop, before_s, took_s, requests):
    placing, core.time.now = core.rescheduler(in_loop), 0.0
    placing.begin(-before_s)
    core.time.pass_(took_s)
    assert {placing.ask(core.workload('web%d' % number)) for number in range(22)} == {PLACING}
    assert (len(core.requests()), 'failover' in core.hurried) == (requests, in_loop)


@pytest.mark.parametrize(('in_loop', 'took_s', 'read'), [(True, 0.25, 4), (True, 0.4, 2), (False, 5.0, 4)])
def test_a_slow_pass_reads_only_two_moves_of_a_predecessor(core, in_loop, took_s, read):
    placing, core.time.now = core.rescheduler(in_loop), 0.0
    core.store.index_move('h2', 'known')
    placing.moves.failover('known', 'h1')
    placing.begin(-took_s)
    waits = [placing.must_wait(core.workload(move, move=move)) for move in ('a', 'b', 'c', 'd', 'known')]
    assert (waits, 'failover' in core.hurried) == ([False] * read + [True] * (4 - read) + [False], read < 4)


def test_a_slow_pass_leaves_a_move_that_has_ended_to_the_next_one(core, placing, web):
    core.time.now = 0.0
    ask(placing, web)
    core.end_move(source_note='it failed')
    for took_s, kind in ((0.4, UNDER_WAY), (0.0, NO_PLACE), (0.4, NO_PLACE)):
        placing.begin(-took_s)
        assert placing.standing(web).kind == kind


def test_a_move_is_new_only_if_this_host_requested_it_for_this_failure(core, placing, web):
    ask(placing, web)
    core.store.index_move('h2', 'other')
    placing.begin()
    rows = [core.workload(move='001-id'), core.workload(move='other'), core.workload(move='001-id', owner='h3')]
    assert [placing.is_new(row) for row in rows] == [True, False, False]


def test_the_state_of_the_fleet_is_read_once_for_each_pass(core, placing):
    def counted(name, call):
        return lambda *args: reads.append(name) or call(*args)

    reads = []
    for name in ('weights', 'moving', 'views'):
        setattr(core.scheduler, name, counted(name, getattr(core.scheduler, name)))
    placing.begin()
    for name, owner in (('a', 'h1'), ('b', 'h1'), ('c', 'h4')):
        placing.ask(core.workload(name, owner=owner))
    assert reads == ['weights', 'moving', 'views', 'views']
