# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host acquires, renews, gives up and regains its lease. It lasts 30 s, is renewed every 2 s, and the guard acts after 20 s."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, OutcomeUnknown, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import NEVER
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow

NO_RING = StoreUnavailable('The ring is out of reach')


@pytest.fixture
def wanting(host):
    """The guard has acknowledged that db is armed. The next run of the lease acquires it."""
    host.lease.set_containers(['db'], ['db'])
    host.lease.run()
    host.guard.step()
    return host


@pytest.fixture
def leased(host):
    """The lease was acquired just now, and db is armed."""
    host.lease.set_containers([], ['db'])
    host.acquire()
    host.fencing.arm('db', host.fencing.term)
    return host


def expire(host):
    """Another host marks the lease, and this host finds that out."""
    host.store.change(HostRow, 'h1', lease_expired=True)
    host.run(2)
    host.lease.run()


def find_all_stopped(host):
    host.time.pass_(0.5)
    host.guard.step()
    host.fencing.sync([], [], host.time.now)


def test_a_host_without_exclusive_workloads_has_no_lease(host):
    assert host.lease.blocking_reason() == "this host's row was not read yet"
    host.run(10)
    assert (host.row.renewals, host.lease.age_s(), host.lease.fence_in_s(), host.lease.overdue()) == (0, None, None, None)
    assert host.lease.blocking_reason() == 'this host has no lease yet'


@pytest.mark.parametrize(('too_few', 'needed'), [('too few hosts', False), (None, None)])
def test_no_lease_is_acquired_unless_the_fleet_is_known_to_be_large_enough(host, too_few, needed):
    host.too_few = too_few
    host.lease.set_containers(['db'], ['db'])
    host.run(10)
    assert (host.lease.needed(), host.row.renewals, host.deadlines) == (needed, 0, {})


def test_a_request_acquires_the_lease_at_once_but_does_not_hasten_renewals(host):
    host.lease.run()
    host.acquire()
    for _tick in range(20):
        host.lease.require()
        host.run(0.5)
    assert (host.row.renewals, host.passes) == (6, 1)


def test_the_row_is_read_again_soon_while_the_host_is_not_registered(host):
    del host.store.tables.rows[HostRow]['h1']
    host.lease.require()
    host.lease.run()
    host.store.change(HostRow, 'h1', state='joining')
    host.run(0.5)
    assert host.lease.valid()


def test_the_first_lease_waits_for_the_guard_and_counts_from_the_first_try(wanting):
    assert wanting.row.renewals == 0
    wanting.run(0.5)
    assert (wanting.row.renewals, wanting.lease.fence_in_s(), wanting.lease.age_s()) == (1, 19.5, 0.5)


def test_a_silent_guard_gets_a_new_deadline_after_a_third_of_the_lease(host):
    host.guard.up, began = False, host.clock.boottime()
    host.lease.set_containers(['db'], ['db'])
    host.lease.run()
    host.run(10)
    assert host.deadlines == {'db': began + 20}
    host.run(0.5)
    assert (host.deadlines, host.row.renewals) == ({'db': began + 30.5}, 0)


@pytest.mark.parametrize(('errors', 'stays_armed'), [
    ([NO_RING], False), ([Conflict('changed'), NO_RING], False), ([OutcomeUnknown('no answer')], True), ([OutcomeUnknown('no answer'), NO_RING], True)])
def test_containers_stay_armed_only_if_the_first_lease_may_have_been_written(wanting, errors, stays_armed):
    wanting.store.errors = list(errors)
    wanting.run(0.5 * len(errors))
    assert (bool(wanting.deadlines), wanting.lease.valid()) == (stays_armed, False)
    assert wanting.lease.problem == (str(NO_RING) if NO_RING in errors else '')


def test_a_lease_that_was_given_up_leaves_no_doubt_about_the_next_one(wanting):
    wanting.store.errors = [OutcomeUnknown('no answer')]
    wanting.run(1)
    wanting.too_few = 'too few hosts'
    wanting.run(4)
    assert (wanting.row.lease_ttl_s, wanting.deadlines, wanting.lease.valid(), wanting.lease.needed()) == (0, {}, False, False)
    wanting.too_few, wanting.store.errors = '', [NO_RING]
    wanting.run(2.5)
    assert (wanting.lease.problem, wanting.deadlines) == (str(NO_RING), {})


def test_a_lease_is_needed_until_it_was_given_up(leased):
    leased.too_few = 'too few hosts'
    leased.store.change(HostRow, 'h1', facts={'rack': 'a'})
    leased.run(2)
    assert leased.lease.needed() and not leased.lease.valid()
    leased.run(2)
    assert (leased.lease.needed(), leased.lease.blocking_reason(), leased.row.facts) == (False, '', {'rack': 'a'})


def test_the_lease_is_given_up_a_minute_after_the_last_exclusive_workload_has_left(leased):
    leased.run(10)
    leased.lease.set_containers(['db'], ['db'])
    leased.lease.set_containers([], [])
    leased.fencing.forget('db')
    leased.run(59.5)
    assert leased.lease.valid()
    leased.run(0.5)
    assert (leased.lease.valid(), leased.row.lease_ttl_s) == (False, 0)
    leased.acquire()


@pytest.mark.parametrize('why', ['a container is armed', 'the applications are not known yet'])
def test_the_lease_is_kept_while_an_exclusive_workload_may_be_here(leased, why):
    if why == 'a container is armed':
        leased.lease.set_containers([], [])
    else:
        leased.fencing.forget('db')
        leased.restart_watcher()
    leased.run(90)
    assert leased.lease.valid()


@pytest.mark.parametrize(('conflicts', 'renewals'), [(2, 2), (3, 1)])
def test_a_renewal_is_tried_three_times_in_a_row(leased, conflicts, renewals):
    leased.store.errors = [Conflict('changed')] * conflicts
    leased.run(2)
    assert leased.row.renewals == renewals


def test_without_renewals_the_lease_is_overdue_after_two_periods_and_invalid_at_its_deadline(leased):
    leased.store.errors = [NO_RING] * 10
    leased.run(4)
    assert leased.lease.overdue() is None
    leased.run(0.5)
    assert leased.lease.overdue() == 1
    leased.run(15)
    assert leased.lease.blocking_reason() == ''
    leased.run(0.5)
    assert leased.lease.blocking_reason() == "this host's lease was not renewed in time"
    leased.run(2)
    assert (leased.lease.valid(), leased.lease.problem, leased.deadlines) == (True, '', {'db': leased.clock.boottime() + 20})


def test_promises_only_move_the_deadline_of_a_held_lease_forward(host):
    now = host.clock.boottime()
    host.lease.extend(now + 9)
    host.acquire()
    host.fencing.arm('db', host.fencing.term)
    orders = host.files.orders()
    host.lease.extend(now - 1)
    host.lease.extend(now)
    assert (host.files.orders(), host.lease.fence_in_s()) == (orders, 20)
    host.lease.extend(now + 5)
    assert (host.deadlines, host.lease.fence_in_s()) == ({'db': now + 25}, 25)


@pytest.mark.parametrize(('is_armed', 'renewals'), [(True, 2), (False, 1)])
def test_a_host_that_cannot_give_orders_lets_its_lease_run_out_and_asks_for_no_promises(leased, is_armed, renewals):
    if not is_armed:
        leased.fencing.forget('db')
    leased.files.is_full = True
    leased.run(20)
    assert (leased.row.renewals, leased.lease.valid(), leased.lease.overdue()) == (renewals, False, None)
    assert 'orders cannot be written' in leased.lease.problem
    leased.files.is_full, leased.store.errors = False, [NO_RING]
    leased.run(2)
    assert leased.lease.overdue() == renewals


def test_an_expired_lease_is_regained_after_all_containers_have_stopped(leased):
    leased.passes = 0
    expire(leased)
    assert (leased.deadlines, leased.lease.valid(), leased.lease.overdue(), leased.passes) == ({'db': NEVER}, False, None, 1)
    leased.too_few = 'too few hosts'
    assert leased.lease.blocking_reason().startswith("this host's lease ran out")
    leased.too_few = ''
    find_all_stopped(leased)
    leased.lease.run()
    assert (leased.lease.fence_in_s(), leased.row.lease_expired, leased.row.renewals, leased.passes) == (20, False, 2, 2)


def test_an_expired_lease_is_not_regained_during_a_start(leased):
    with leased.lease.starting():
        expire(leased)
        find_all_stopped(leased)
        leased.run(5)
        assert leased.lease.start_under_way() and leased.row.lease_expired
    leased.run(0.5)
    assert not leased.lease.start_under_way() and leased.lease.valid()


def test_an_expired_lease_is_not_regained_while_no_orders_can_be_written(leased):
    expire(leased)
    find_all_stopped(leased)
    leased.files.is_full = True
    leased.run(5)
    assert leased.row.lease_expired


def test_an_expired_lease_is_regained_although_its_row_has_changed_again(leased):
    expire(leased)
    find_all_stopped(leased)
    leased.store.change(HostRow, 'h1', coordinator='h3')
    leased.run(1)
    assert (leased.lease.valid(), leased.row.coordinator) == (True, 'h3')
