# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the workloads of the failed host h1 wait for, and what its coordinator and the other hosts show of that."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.config import Pause, Waits
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, LoadReport

COPIES_WAIT = 'its host has newer data than the copies. Unless the host returns, a copy starts by itself within %d s'


@pytest.fixture(autouse=True)
def down(core):
    core.store.change(HostRow, 'h1', state='down', coordinator='h2', lease_ttl_s=30.0, lease_expired=True)


def pending_after(core, seconds):
    core.time.pass_(seconds)
    core.failover.run()
    return core.failover.pending


def requested(core):
    return [each.name for each in core.requests()]


@pytest.mark.parametrize(('host', 'row', 'kind', 'reason'), [
    ({'lease_expired': False}, {'exclusive': True}, 'its lease', 'its lease runs out within 30 s'),
    ({'lease_expired': False, 'lease_ttl_s': 0.0}, {'exclusive': True}, 'its host', 'it is exclusive and h1 has no lease, so no other host may start it'),
    ({}, {'spec_hash': ''}, 'its host', 'its spec is not stored yet; it waits for h1'), ({}, {'desired_state': 'stopped'}, 'stopped', 'its user stopped it')])
def test_a_reason_to_wait_is_recorded_and_shared(core, host, row, kind, reason):
    core.store.change(HostRow, 'h1', **host)
    core.store.change(HostRow, 'h4', state='down', coordinator='h2')
    core.workload(**row)
    core.failover.run()
    assert (core.failover.kinds, core.decided, core.requests()) == ({'web': kind}, [('web', reason)], [])
    assert (core.config.waits('h1'), core.config.waits('h4')) == (Waits('h2', {'web': reason}, ('web',) if kind == 'its lease' else ()), Waits())
    core.store.change(HostRow, 'h1', state='normal', lease_expired=False)
    core.store.change(HostRow, 'h4', state='normal')
    assert (pending_after(core, 1), core.config.waits('h1').reasons) == ({}, {})


def test_a_living_host_with_an_expired_lease_loses_only_its_exclusive_workloads(core):
    core.store.change(HostRow, 'h1', state='normal')
    for name, exclusive in (('db', True), ('web', False), ('db@2', True)):
        core.workload(name, exclusive=exclusive)
    core.failover.run()
    assert requested(core) == ['db']


def test_while_nothing_changes_a_pass_runs_every_five_seconds(core):
    core.workload(desired_state='stopped')
    passes = []
    for second in range(12):
        core.decided.clear()
        pending_after(core, 1)
        passes += [second] * len(core.decided)
    assert passes == [0, 1, 6, 11]
    core.failover.take_over_moves('h4', '')
    core.failover.run()
    assert len(core.decided) == 2


@pytest.mark.parametrize(('hosts', 'pass_s', 'jobs'), [(['h3'], 0.75, []), (['h3', 'h4'], 0.0, ['publish']), ([], 0.8, ['publish'])])
def test_a_worker_shares_the_reasons_for_many_hosts_or_after_a_long_pass(core, hosts, pass_s, jobs):
    for name in hosts:
        core.store.change(HostRow, name, state='down', coordinator='h2')
    core.time.now, core.detector.losses = 0.0, lambda: setattr(core.time, 'now', pass_s) or {}
    core.failover.run()
    assert core.jobs == jobs


def test_lower_priorities_wait_for_up_to_a_minute_in_each_failover(core):
    for name, priority in (('low', -1), ('mid', 0), ('high', 5)):
        core.workload(name, priority=priority)
    assert pending_after(core, 0) == {'high': 'it is being placed', **dict.fromkeys(('mid', 'low'), 'applications of priority 5 come first')}
    assert pending_after(core, 59.5)['mid'] == 'applications of priority 5 come first'
    assert pending_after(core, 0.5)['low'] == 'applications of priority 0 come first'
    assert requested(core) == ['high', 'mid']
    core.workload('high', owner='h3')
    pending_after(core, 1)
    core.workload('high')
    assert pending_after(core, 1)['low'] == 'applications of priority 5 come first'


def test_the_minute_begins_again_with_the_next_try_of_a_higher_priority(core):
    core.workload('high', priority=5)
    core.workload('low', spec_hash='')
    pending_after(core, 0)
    core.end_move(source_note='no room')
    assert pending_after(core, 1)['high'] == 'no room'
    core.workload('low')
    assert pending_after(core, 60)['low'] == 'applications of priority 5 come first'


@pytest.mark.parametrize(('step', 'others'), [('admitted', []), ('image ready', ['low'])])
def test_lower_priorities_follow_as_soon_as_the_target_has_room_and_image(core, step, others):
    core.workload('high', priority=5, move='1-a', move_to='h3')
    core.workload('low')
    core.plan('1-a', 'high')
    core.store.put_move('1-a', target_step=step)
    assert (pending_after(core, 0)['high'], requested(core)) == ('it is moving to h3', others)


def test_a_move_that_was_just_requested_keeps_lower_priorities_waiting_without_a_read(core):
    core.workload('high', priority=5)
    core.workload('low')
    core.failover.run()
    core.workload('high', move='001-id', move_to='h3')
    assert (pending_after(core, 0)['high'], core.store.moves_read, requested(core)) == ('it is moving to h3', [], ['high'])


@pytest.mark.parametrize('move', ['1-a', 'replace-2-abc'])
def test_a_move_that_is_no_failover_of_the_host_does_not_delay_it(core, move):
    core.workload(move=move, move_to='h3')
    core.plan('1-a', trigger='asked')
    core.failover.run()
    assert (requested(core), core.store.moves_read) == (['web'], ['1-a'] if move == '1-a' else [])


@pytest.fixture
def db(core):
    core.workload('db', exclusive=True)
    core.add_copies('db', 'h3')
    core.reports['db'] = LoadReport('db', data=('only its host has the data',))


@pytest.mark.usefixtures('db')
def test_a_copy_of_the_data_is_used_after_two_minutes(core):
    assert [pending_after(core, seconds)['db'] for seconds in (0, 9, 10, 96)] == [COPIES_WAIT % left for left in (120, 120, 110, 10)]
    pending_after(core, 5)
    assert [(each.name, each.target) for each in core.requests()] == [('db', 'h3')]


@pytest.mark.usefixtures('db')
def test_after_a_power_failure_of_all_hosts_a_copy_waits_for_ten_minutes(core):
    core.clock.boot()
    remedy = '. The host may be booting after an outage. If it is not, run "ringfleet use-copy db"'
    assert pending_after(core, 100) == {'db': COPIES_WAIT % 500 + remedy}


@pytest.mark.parametrize('returns', [lambda core: core.store.change(HostRow, 'h1', coordinator=''),
                                     lambda core: core.store.change(HostRow, 'h1', coordinator='h4')])
@pytest.mark.usefixtures('db')
def test_the_wait_for_newer_data_begins_again_with_the_next_failure(core, returns):
    pending_after(core, 0)
    returns(core)
    pending_after(core, 60)
    core.store.change(HostRow, 'h1', coordinator='h2')
    core.workload('db')
    assert pending_after(core, 5) == {'db': COPIES_WAIT % 120}


def test_a_reason_is_shared_again_only_if_its_words_change(core):
    for waits, shared in (({'a': 'within 30 s', 'b': ''}, {'a': 'within 30 s'}), ({'a': 'within 20 s'}, {'a': 'within 30 s'}),
                          ({'a': '', 'b': 'no room'}, {'a': 'within 30 s', 'b': 'no room'}), ({}, {})):
        core.pending.publish({'h1': waits})
        assert core.config.waits('h1').reasons == shared


@pytest.mark.parametrize(('by', 'row', 'reason', 'under_way'), [
    ('h3', {}, 'no room', False), ('h4', {}, 'it is being placed', True), ('h3', {'move': 'replace-2-abc'}, 'no room', False),
    ('h3', {'move': '1-a', 'move_to': 'h4'}, 'it is moving to h4', True), ('h4', {'desired_state': 'stopped'}, 'its user stopped it', False)])
def test_other_hosts_show_the_row_or_the_reason_of_the_present_coordinator(core, by, row, reason, under_way):
    core.store.change(HostRow, 'h1', coordinator='h3')
    core.config.set_waits('h1', Waits(by, {'web': 'no room'}))
    core.workload(**row)
    core.workload('shop@1')
    core.workload('elsewhere', owner='h4')
    assert core.pending.known() == [{'name': 'web', 'host': 'h1', 'coordinator': 'h3', 'reason': reason, 'under_way': under_way}]


def test_workloads_of_a_suspected_member_are_shown_only_while_no_failover_is_possible(core):
    core.store.change(HostRow, 'h3', coordinator='h4')
    core.workload(owner='h3')
    core.workload('elsewhere', owner='h4')
    core.suspects = ['h3']
    assert core.pending.known() == []
    core.config.set_pause(Pause('tests'))
    assert core.pending.known() == [{'name': 'web', 'host': 'h3', 'coordinator': '', 'reason': 'the fleet is paused (tests)', 'under_way': False}]
