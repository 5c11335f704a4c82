# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the source of a move, or the coordinator of a failover, refuses and what it writes into the plan."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.takeover import taken_over
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import as_target
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad, HostRow, LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.adoption import LocalWorkload
from simulator.fixtures.standby import VOLUME

LOCK = {'locked_by': 'ada', 'locked_for': 'backup', 'locked_until': 1 << 42}


def refusal(move):
    assert (move.record.source_step, move.plan) == ('aborted', None)
    return move.record.source_note


def decision(ring):
    (found,) = ring.tables.decisions.values()
    return found


def add_copy(ring, spec_hash=''):
    """Record a standby copy on h2."""
    copy = StandbyCopy(spec_hash=spec_hash or ring.row().spec_hash, size=77)
    change_copies(ring.store, 'web', lambda _copies: StandbyCopies({'h2': copy}))


@pytest.mark.parametrize('row, asked, reason', [
    ({'owner': 'h3'}, {}, 'Application web is not owned by h1. Its owner is h3.'),
    ({'owner': ''}, {}, 'Application web is not owned by h1. It has no owner.'),
    ({}, {'name': 'blog'}, 'Application blog is not owned by h1. It has no owner.'),
    ({'move': 'm'}, {}, 'Application web is in move m.'),
    (LOCK, {}, 'Application web is locked by ada (backup)'),
    ({}, {'target': 'h9'}, 'No host h9 in state normal. Hosts: h1, h2, h3.'),
    ({}, {'trigger': 'drain'}, 'Host h1 is no longer being drained.'),
    ({}, {'target': '', 'declined': ('h2', 'h3'), 'notes': {'h2': 'no room'}, 'failed': ('h2',), 'avoid': ('h3',)},
     'application web: no host can take it; h2: no room, a recent move there failed; h3: it declined just now, it is drained next.'),
    ({}, {'trigger': 'anomaly', 'failed': ('h2',)}, 'Application web stays: h2 is no longer suitable (a recent move there failed)'),
    ({}, {'trigger': 'down', 'source': 'h2', 'on': 'h1'}, 'Application web is no longer owned by h2'),
    ({}, {'trigger': 'down', 'name': 'blog'}, 'Application blog is no longer owned by h1'),
    ({}, {'trigger': 'down', 'on': 'h3'}, 'Host h1 is back.'),
    ({'exclusive': True}, {'trigger': 'down', 'on': 'h3'}, 'Application web is exclusive and the lease of h1 has not expired.')])
def test_a_request_is_refused_with_its_reason(ring, row, asked, reason):
    ring.run().change('web', **row)
    assert refusal(ring.ask(**asked)).startswith(reason)


def test_another_host_that_is_leaving_is_no_target_and_no_reason_to_drain_this_one(ring):
    ring.run().change('h2', state='leaving')
    assert refusal(ring.ask()).startswith('No host h2 in state normal')
    assert refusal(ring.ask(target='h3', trigger='drain')).startswith('Host h1 is no longer being drained')


def test_only_rebalancing_waits_for_the_end_of_the_cooldown(ring, h1):
    ring.run().change('web', moved_at=h1.clock.wall() - 599_000, automatic_moves=1)
    assert refusal(ring.ask(trigger='rebalance')) == 'Application web moved recently and stays for another 1 s'
    assert ring.ask().plan is not None


def test_a_request_waits_15_s_for_the_adoption_of_containers_that_were_created_again(ring, h1):
    ring.run().change('web', instance='former')
    move = ring.ask()
    for pause_s, step in ((14.5, ''), (0.5, 'aborted')):
        ring.time.pass_(pause_s)
        h1.source.begin(move.record)
        assert move.record.source_step == step


@pytest.mark.parametrize('happens, reason', [
    (lambda host: host.engine.remove_running('web'), 'Application web is missing on its owner h1.'),
    (lambda host: host.engine.rename('web', 'blog'), 'Application web is called blog now.'),
    (lambda host: host.host_files.delete(VOLUME), 'Application web cannot move: volume rows is gone.')])
def test_a_workload_that_has_changed_on_its_host_is_refused(ring, h1, happens, reason):
    ring.run(data=True)
    happens(h1)
    assert refusal(ring.ask()).startswith(reason)


@pytest.mark.parametrize('row, error, running', [
    ({}, '', False), ({}, 'port is taken', True), ({'exclusive': True}, '', True), ({'exclusive': True, 'desired_state': 'stopped'}, '', False)])
def test_a_workload_that_is_down_starts_on_the_target_unless_its_user_stopped_it(ring, h1, row, error, running):
    ring.run().change('web', **row)
    h1.engine.stop('web', 1)
    h1.engine.boxes[ring.row().instance]['State']['Error'] = error
    plan = ring.ask().plan
    assert (plan.running, plan.idle) == (running, ())


@pytest.mark.parametrize('options, report, memory, cpu', [
    ({}, None, 0, 0.0), ({'MemoryReservation': 500}, LoadReport('web', memory_used=300, cpu_used=0.5), 500, 0.5),
    ({}, LoadReport('web', memory_used=300), 300, 0.0)])
def test_a_plan_asks_for_what_the_workload_uses_or_has_reserved(ring, options, report, memory, cpu):
    ring.run(**options).store.put_loads('h1', [report] if report else [])
    plan = ring.ask().plan
    assert (plan.memory, plan.cpu) == (memory, cpu)


def test_a_claimed_move_is_listed_on_its_target_and_its_decision_is_recorded(ring, h1):
    move = ring.run(data=True).ask(by='ada')
    assert (ring.row().move, ring.row().move_to, move.record.source_step, move.plan.data_size) == (move.id, 'h2', 'claimed', len('row 1'))
    assert ring.store.open_moves('h2')[move.id].name == 'web'
    assert decision(ring).reason == 'requested by ada: application web goes from h1 to h2'
    assert h1.parts.scheduler.chosen.all() == {}


def test_a_chosen_target_counts_for_other_choices_before_the_row_names_it(ring, h1):
    ring.run().store.put_loads('h1', [LoadReport('web', cpu_used=0.5, memory_used=300)])
    promised = []
    h1.store.put_decision = lambda _decision: promised.append(h1.parts.scheduler.moving()[0])
    ring.ask()
    assert promised == [{'h2': (0.5, 300)}]


def test_a_person_may_choose_a_target_that_the_scheduler_would_not(ring):
    ring.heartbeats['h2'] = replace(ring.heartbeats['h2'], load=HostLoad(4.0, 4.0))
    ring.run().store.put_loads('h1', [LoadReport('web', cpu_used=0.5)])
    assert ring.ask().plan.target == 'h2'


def test_the_target_of_another_version_starts_it_running(ring):
    ring.run(mode='start-first', PortBindings={'80/tcp': [{'HostIp': '', 'HostPort': '80'}]})
    version = ring.row().spec_hash
    ring['h1'].engine.remove_running('web')
    ring.run()['h1'].engine.stop('web', 1)
    plan = ring.ask(version=version).plan
    assert [(each.running, each.ports) for each in (plan, as_target(plan))] == [(False, ()), (True, ('0.0.0.0:80/tcp',))]


def before_each_claim(ring, host, *changes):
    """Change a row just before each attempt of a host to claim the workload. :param changes: (key, columns)."""
    swap, left = host.store.swap, list(changes)

    def late_swap(before, after):
        for key, columns in left.pop(0) if left else ():
            ring.change(key, **columns)
        return swap(before, after)

    host.store.swap = late_swap


@pytest.mark.parametrize('changes, is_claimed', [
    ([{'priority': 1}] * 2, True), ([{'priority': 1}] * 3, False), ([LOCK], False), ([{'instance': 'newer'}], False), ([{'move': 'other'}], False)])
def test_a_claim_is_repeated_only_after_a_few_unrelated_changes_of_the_row(ring, h1, changes, is_claimed):
    before_each_claim(ring.run(), h1, *([('web', each)] for each in changes))
    move = ring.ask()
    assert (ring.row().move == move.id) == is_claimed


@pytest.mark.parametrize('exclusive, changes, is_claimed', [
    (True, [('web', LOCK)], True), (True, [('web', {}), ('h1', {'lease_expired': False})], False),
    (False, [('web', {}), ('h1', {'lease_expired': False})], True)])
def test_a_failover_checks_the_lease_again_before_it_repeats_its_claim(ring, exclusive, changes, is_claimed):
    before_each_claim(ring.run(exclusive=exclusive), ring['h3'], changes)
    move = ring.fail_over()
    assert (ring.row().move == move.id) == is_claimed


def test_an_exclusive_workload_moves_although_its_row_changed_during_the_claim(ring, h1):
    before_each_claim(ring.run(exclusive=True), h1, [('web', {})])
    assert ring.ask().id == ring.row().move


@pytest.mark.parametrize('exclusive', [False, True])
def test_a_workload_is_not_taken_from_an_owner_without_a_row(ring, exclusive):
    del ring.run(exclusive=exclusive).tables.rows[HostRow]['h1']
    assert refusal(ring.ask(trigger='down', on='h3'))


def test_a_workload_does_not_fail_over_while_the_copy_that_it_replaces_may_run(ring):
    row = replace(ring.run().row(), owner='h2')
    ring.change('web', move=taken_over(row, replace(LocalWorkload('web', 'id', True, '', 'web:1'), exclusive=True), 'h1').move, previous='h2')
    assert 'it replaces the copy on h2, which may still be running' in refusal(ring.fail_over())
    ring.change('h2', lease_expired=True)
    assert ring.fail_over().plan is not None


def test_a_failover_ignores_a_lock_and_says_so(ring):
    ring.run().change('web', **LOCK)
    plan = ring.fail_over().plan
    assert (plan.mode, plan.running, plan.source_lives, plan.data_size) == ('failover', True, False, 0)
    assert 'but failover ignores locks' in decision(ring).reason


def test_a_workload_with_data_fails_over_only_to_a_host_with_a_copy(ring):
    ring.run(data=True)
    assert refusal(ring.fail_over()) == (
        'Application web cannot start elsewhere: only its host has volume rows: the label ringfleet.standby=15m keeps copies on other hosts. It waits for h1.')
    add_copy(ring)
    assert ring.fail_over().plan.data_size == 77
    assert 'its data is that of' in decision(ring).reason


@pytest.mark.parametrize('on, target, is_refused', [('h3', 'h2', True), ('h1', '', True), ('h1', 'h2', False)])
def test_a_pinned_workload_fails_over_only_if_its_living_host_names_a_target(ring, on, target, is_refused):
    ring.run().store.put_loads('h1', [LoadReport('web', pinned=('its folder is gone',))])
    ring.change('h1', state='down')
    move = ring.ask(trigger='down', on=on, target=target)
    assert ('cannot run elsewhere: its folder is gone' in move.record.source_note) == is_refused


def test_a_living_host_keeps_a_workload_that_it_has_no_reason_to_give_away(ring, h1):
    h1.others.giving_away.reason.return_value = ''
    assert refusal(ring.run().ask(trigger='down')) == 'Application web stays on h1'


@pytest.mark.parametrize('copy, can_send, size', [('none', True, 5), ('current', True, 77), ('older', True, 5), ('older', False, 77)])
def test_a_living_host_sends_its_own_data_if_there_is_no_copy_of_the_current_version(ring, h1, copy, can_send, size):
    older = ring.run(data=True, stop_timeout=1).row().spec_hash
    h1.engine.remove_running('web')
    ring.run(data=True)
    if copy != 'none':
        add_copy(ring, older if copy == 'older' else '')
    h1.others.giving_away.configure_mock(**{'can_send_data.return_value': can_send, 'own_data.return_value': {'data_size': 5}})
    plan = ring.ask(trigger='down').plan
    assert (plan.source_lives, plan.data_size, plan.spec_hash == older) == (True, size, False)


def test_a_move_is_refused_while_an_aborted_one_may_still_have_to_restart_the_workload(ring):
    first = ring.run().ask().until('stopped')
    ring.change('web', move='', move_to='')
    assert refusal(ring.ask()).startswith('Application web is still in move %s.' % first.id)


def test_the_specification_is_stored_as_it_is_when_the_move_is_planned(ring):
    ring.run().tables.specs.clear()
    plan = ring.ask().plan
    assert list(ring.tables.specs) == [('web', plan.spec_hash)]
