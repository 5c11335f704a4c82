# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on containers: one owner at a time, no moves and no removal while locked. Only a failover ignores them."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, LockRefused, MoveRefused, UnknownWorkload
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fixtures.host_down import die, fleet_of, recover, runs


@pytest.fixture
def fleet():
    return fleet_of(3)


def take(fleet, at='h2', by='ada', reason='nightly backup', for_s=600, **more):
    return fleet[at].call('lock.take', name='web', by=by, reason=reason, for_s=for_s, **more)


def release(fleet, at='h3', by='ada', **more):
    return fleet[at].call('lock.release', name='web', by=by, **more)


def shown_lock(fleet, at='h1'):
    result = fleet[at].call('workload.info', name='web')['workloads'][0]
    return result['locked_by'], result['locked_for'], result['lock_s']


def test_any_member_can_take_show_and_release_a_lock(fleet):
    result = take(fleet)
    assert (result['changed'], result['before']['by'], result['lock']['by'], result['lock']['left_s']) == (True, '', 'ada', 600)
    assert shown_lock(fleet) == ('ada', 'nightly backup', 600)
    assert release(fleet)['changed']
    assert shown_lock(fleet) == ('', '', 0)
    assert not release(fleet)['changed']


def test_a_second_user_learns_who_holds_the_lock_why_and_until_when(fleet):
    take(fleet)
    fleet.run(60)
    with pytest.raises(LockRefused, match=r'locked by ada \(nightly backup\) until 2025-.* UTC, for 5[34]\d s more'):
        take(fleet, 'h3', by='bob')
    assert shown_lock(fleet)[0] == 'ada'


def test_only_one_of_two_simultaneous_requests_gets_the_lock(fleet):
    swap = fleet['h3'].store.swap

    def beaten(before, after):
        fleet['h3'].store.swap = swap
        take(fleet, 'h2')
        return swap(before, after)

    fleet['h3'].store.swap = beaten
    with pytest.raises(LockRefused, match='locked by ada'):
        take(fleet, 'h3', by='bob')


def test_a_repeated_request_changes_nothing_unless_it_extends_the_lock(fleet):
    take(fleet)
    until = fleet.row('web').locked_until
    fleet.run(50)
    assert not take(fleet, 'h3')['changed']
    assert fleet.row('web').locked_until == until
    # Less than 90 % of the time is left, so the lock is extended.
    fleet.run(20)
    assert take(fleet, 'h3')['changed']
    extended = fleet.row('web').locked_until
    assert 60000 < extended - until < 80000
    assert not take(fleet, for_s=60)['changed']
    assert fleet.row('web').locked_until == extended
    assert take(fleet, reason='restore')['changed']
    assert shown_lock(fleet)[1] == 'restore'


def test_a_lock_expires_at_its_deadline(fleet):
    take(fleet, for_s=30)
    fleet.run(31)
    assert shown_lock(fleet) == ('', '', 0)
    assert not release(fleet)['changed']
    assert take(fleet, by='bob')['changed']


def test_only_its_owner_can_release_a_lock_without_force(fleet):
    take(fleet)
    with pytest.raises(LockRefused, match='not by bob'):
        release(fleet, by='bob')
    assert shown_lock(fleet)[0] == 'ada'
    assert release(fleet, by='bob', force=True)['changed']
    assert shown_lock(fleet)[0] == ''


def test_check_mode_changes_nothing(fleet):
    assert take(fleet, check=True)['lock']['by'] == 'ada'
    assert shown_lock(fleet)[0] == ''
    take(fleet)
    assert release(fleet, check=True)['changed']
    assert shown_lock(fleet)[0] == 'ada'
    with pytest.raises(LockRefused):
        take(fleet, by='bob', check=True)


@pytest.mark.parametrize('more, words', [
    ({'for_s': 0}, 'at most 604800'), ({'for_s': 604801}, 'at most 604800'), ({'by': ' '}, '1 to 200 characters'),
    ({'reason': ''}, '1 to 200 characters'), ({'reason': 'x' * 201}, '1 to 200 characters')])
def test_invalid_requests_are_refused(fleet, more, words):
    with pytest.raises(LockRefused, match=words):
        take(fleet, **more)


def test_an_unknown_or_moving_container_cannot_be_locked(fleet):
    with pytest.raises(UnknownWorkload):
        fleet['h2'].call('lock.take', name='nobody', by='ada', reason='r', for_s=60)
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: fleet.row('web').move)
    with pytest.raises(LockRefused, match='is in move'):
        take(fleet)


def test_a_request_gives_up_if_the_row_keeps_changing(fleet):
    def never(before, after):
        raise Conflict('taken')

    fleet['h2'].store.swap = never
    with pytest.raises(Conflict):
        take(fleet)


def test_a_manual_move_of_a_locked_container_is_refused_with_owner_and_deadline(fleet):
    take(fleet)
    for method in ('move.check', 'move.ask'):
        for target in ('h2', ''):
            with pytest.raises(MoveRefused, match=r'locked by ada \(nightly backup\) until 2025-'):
                fleet['h3'].call(method, name='web', target=target)
    assert not fleet['h3'].call('move.ask', name='web', target='h1')['moves']
    release(fleet)
    assert fleet['h3'].call('move.check', name='web', target='h2')['moves']


def test_the_owner_refuses_a_move_that_was_requested_before_the_lock(fleet):
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    take(fleet)
    fleet.run(20)
    result = fleet['h3'].call('move.info', id=ident)['moves'][0]
    assert (result['outcome'], 'locked by ada' in result['source_note']) == ('aborted', True)
    assert runs(fleet, 'web', 'h1')


def test_a_lock_that_is_taken_while_a_move_is_planned_stops_the_move(fleet):
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    index = fleet['h1'].store.index_move

    def taken_meanwhile(*listed):
        fleet['h1'].store.index_move = index
        index(*listed)
        take(fleet)

    fleet['h1'].store.index_move = taken_meanwhile
    fleet.run(30)
    assert fleet['h3'].call('move.info', id=ident)['moves'][0]['outcome'] == 'aborted'
    assert shown_lock(fleet)[0] == 'ada'
    assert runs(fleet, 'web', 'h1')


def test_balancing_leaves_a_locked_container_alone_and_shows_the_reason():
    fleet = fleet_of(3)
    fleet['h1'].engine.run('hot', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.mode': 'start-first', 'simulator.cores': '0.2'})
    fleet.run(15)
    fleet['h2'].call('lock.take', name='hot', by='ada', reason='backup', for_s=86400)
    fleet['h1'].cgroups.cores = 0.3
    fleet.run_until(lambda: 'hot: it is locked by ada (backup) until ' in fleet['h1'].watcher.balance.message)
    assert fleet.row('hot').owner == 'h1'
    fleet['h2'].call('lock.release', name='hot', by='ada')
    fleet.run_until(lambda: fleet.row('hot').owner != 'h1')


def test_garbage_collection_keeps_copies_of_a_locked_container(fleet):
    fleet['h2'].engine.run('web', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.move': 'long-ago'})
    fleet.run(5)
    take(fleet)
    result = fleet['h2'].call('cleanup.run')
    assert (result['removed'], 'locked by ada' in result['kept'][0]['reason']) == ([], True)
    release(fleet)
    assert len(fleet['h2'].call('cleanup.run')['removed']) == 1


def test_a_failover_ignores_the_lock_and_records_that(fleet):
    take(fleet, for_s=6000)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    (decision,) = fleet['h3'].call('decision.info', name='web')['decisions']
    assert 'it is locked by ada (nightly backup) until ' in decision['reason']
    assert 'but failover ignores locks' in decision['reason']
    assert shown_lock(fleet, 'h3')[0] == 'ada'


def test_a_leftover_copy_is_stopped_at_once_but_removed_only_after_the_lock(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    take(fleet, for_s=7200)
    fleet['h1'].settings['leftover_grace_s'] = 60
    recover(fleet, 'h1')
    fleet.run_until(lambda: [each for each in fleet.copies('web') if each[0] == 'h1'][0][1] == 'exited')
    fleet.run(160)
    assert [each[1] for each in fleet.copies('web') if each[0] == 'h1'] == ['exited']
    release(fleet)
    fleet.run(10)
    assert [each[0] for each in fleet.copies('web')] == [fleet.row('web').owner]


def test_a_lock_survives_recreation_of_the_container_but_not_its_removal(fleet):
    take(fleet, for_s=6000)
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    fleet['h1'].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(40)
    assert shown_lock(fleet)[0] == 'ada'
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    fleet.run_until(lambda: fleet.row('web').owner == '')
    assert fleet.row('web').locked_by == ''
    with pytest.raises(LockRefused, match='on no host'):
        take(fleet)


def test_an_expired_lock_in_the_row_has_no_effect(fleet):
    row = fleet.row('web')
    fleet.tables.rows[WorkloadRow]['web'] = replace(row, locked_by='ada', locked_for='r', locked_until=fleet['h1'].clock.wall())
    assert shown_lock(fleet) == ('', '', 0)
    assert fleet['h3'].call('move.check', name='web', target='h2')['moves']
