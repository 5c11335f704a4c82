# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher arms and blocks the exclusive containers of its host, and reports those that the guard has stopped."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, WorkloadRow

ALWAYS = {'Name': 'always', 'MaximumRetryCount': 0}


def policy(host, name='db'):
    return host.engine.inspect(name)['HostConfig']['RestartPolicy']['Name']


def test_the_restart_policy_is_checked_again_only_after_a_user_has_changed_it(host, watcher, db):
    inspected, inspect = [], host.workloads.inspect
    host.workloads.inspect = lambda ident: inspected.append(ident) or inspect(ident)
    watcher.look()
    assert inspected == []
    host.engine.set_restart(db, ALWAYS)
    watcher.look()
    assert policy(host) == 'no'


@pytest.mark.parametrize('restarts', [False, True])
def test_a_released_container_is_handed_back_to_docker_once(host, watcher, db, restarts):
    if restarts:
        watcher.restart()
    host.store.change(WorkloadRow, 'db', owner='')
    watcher.look()
    assert (policy(host), host.deadlines) == ('unless-stopped', {})
    host.engine.set_restart(db, ALWAYS)
    watcher.look()
    assert policy(host) == 'always'


def test_a_refusal_by_docker_is_reported_and_does_not_hold_up_other_containers(host, watcher):
    def refuse(_ident, _policy):
        raise EngineError('Docker refused')

    host.deploy('a', restart=ALWAYS)
    other = host.deploy('b')
    host.engine.set_restart = refuse
    watcher.look()
    assert (list(map(str, watcher.controller.problems())), list(host.deadlines)) == (['container a: Docker refused'], [other])


def test_a_running_container_is_armed_even_if_its_row_cannot_be_written(host, watcher):
    running, stopped = host.deploy('a'), host.deploy('b')
    host.engine.stop(stopped, 1)
    host.store.errors = [Conflict('changed')] * 2
    watcher.look()
    assert list(host.deadlines) == [running]


def test_a_blocked_container_is_not_armed_by_an_outdated_pass(host, watcher, db):
    host.fencing.block(db)
    host.store.change(WorkloadRow, 'db', move='7-1', move_to='h2')
    watcher.act()
    assert host.fencing.is_blocked(db)


@pytest.mark.parametrize(('change', 'is_blocked'), [({}, True), ({'owner': 'h1', 'instance': 'newer'}, True), ({'owner': 'h1'}, False)])
def test_the_present_row_decides_whether_an_armed_copy_is_blocked(host, watcher, db, change, is_blocked):
    host.store.change(WorkloadRow, 'db', owner='h2')
    host.reconcile()
    host.store.change(WorkloadRow, 'db', **change)
    watcher.act()
    assert host.fencing.is_blocked(db) == is_blocked


def test_orders_end_only_when_docker_confirms_that_the_container_is_gone(host, watcher, db):
    host.last_pass.view.managed.clear()
    watcher.act()
    assert list(host.deadlines) == [db]
    host.engine.remove_running('db')
    watcher.look()
    assert host.deadlines == {}


def test_with_a_slow_ring_a_pass_ends_early_and_asks_for_the_next_one(host, watcher):
    idents = [host.deploy('db%d' % number) for number in range(6)]
    host.store.read_s, host.passes = 0.5, 0
    watcher.look()
    assert (host.passes, set(host.deadlines)) == (1, set(idents))
    watcher.run(2)
    host.passes = host.store.reads = 0
    watcher.run(1)
    assert (host.passes, host.store.reads) == (0, 0)


@pytest.mark.parametrize(('owner', 'exclusive', 'has_lease'), [('h1', True, True), ('h2', True, False), ('h1', False, False)])
def test_the_lease_is_kept_for_an_exclusive_workload_of_this_host_even_if_its_container_is_missing(host, watcher, owner, exclusive, has_lease):
    host.store.change(WorkloadRow, 'db', owner=owner, exclusive=exclusive)
    watcher.run(61)
    assert host.lease.valid() == has_lease


def test_an_expired_lease_is_regained_and_the_container_restarted(host, watcher, db):
    host.store.change(HostRow, 'h1', lease_expired=True)
    watcher.run(2)
    assert host.state() == 'exited'
    watcher.run(2)
    assert (host.state(), host.fencing.is_armed(db), host.row.lease_expired) == ('running', True, False)


def test_a_leftover_copy_is_blocked_without_a_read(host, watcher):
    ident = host.deploy()
    host.store.change(WorkloadRow, 'db', owner='h2')
    host.store.reads = 0
    watcher.look()
    assert (host.fencing.is_blocked(ident), host.store.reads) == (True, 0)


def test_a_small_fleet_warns_only_if_it_has_exclusive_workloads(host, watcher):
    host.too_few = 'too few hosts'
    watcher.run(2)
    assert watcher.controller.remarks() == []
    host.deploy()
    watcher.run(1)
    assert watcher.controller.remarks() == ['exclusive applications have no failover: the fleet has too few hosts for leases']


def test_each_fencing_is_reported_once_even_if_it_takes_two_signals(host, watcher):
    host.deploy(labels={'simulator.term': 'ignore'})
    watcher.run(1)
    for fencings in (1, 2):
        watcher.fence()
        watcher.look()
        host.run(1)
        watcher.controller.report_fenced()
        host.run(2)
        watcher.run(2)
        assert (watcher.fenced, host.state()) == (['db'] * fencings, 'running')


@pytest.mark.parametrize(('runs_again', 'reported'), [(False, ['db']), (True, [])])
def test_a_restarted_watcher_reports_only_containers_that_are_still_stopped(host, watcher, db, runs_again, reported):
    watcher.fence()
    if runs_again:
        host.engine.start(db)
    watcher.restart()
    watcher.run(3)
    assert watcher.fenced == reported


@pytest.mark.parametrize('change', [{'move': '7-1', 'move_to': 'h2'}, {'owner': 'h2'}])
def test_a_container_that_is_stopped_because_it_leaves_is_not_reported(host, watcher, db, change):
    host.store.change(WorkloadRow, 'db', **change)
    host.fencing.block(db)
    watcher.run(2)
    assert (host.state(), watcher.fenced) == ('exited', [])
