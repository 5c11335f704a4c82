# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive container starts only under a valid lease, while its row names it, and after the guard has acknowledged it."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.start_gate import GUARD
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow

from ansible_collections.ringfleet.core.plugins.module_utils.runner.decision import Stopper
CONFIRMATION = 'the guard to confirm that the container has stopped'


@pytest.fixture
def db(host):
    return host.deploy(restart={'Name': 'always'})


@pytest.fixture
def armed(host, db):
    host.acquire()
    start(host, db)
    host.guard.step()


def policy(host):
    return host.engine.inspect('db')['HostConfig']['RestartPolicy']


def is_own_stop(host, ident):
    return host.stops.stopper(host.engine.inspect(ident)) is Stopper.FLEET


def start(host, ident, then=lambda _allowed: 'started'):
    return host.start_gate.start('db', ident, then)


def test_a_container_is_admitted_after_the_lease_and_the_guard(host, db):
    host.lease.run()
    assert (host.start_gate.admit('db', db), policy(host)['Name']) == ('this host has no lease yet', 'always')
    host.lease.run()
    assert (host.start_gate.admit('db', db), policy(host)['Name']) == (GUARD, 'no')
    host.guard.step()
    host.engine.queue.clear()
    assert (host.start_gate.admit('db', db), host.engine.queue) == ('', [])


def test_a_small_fleet_starts_a_container_after_its_orders_were_lifted(host, db):
    host.too_few = 'too few hosts'
    host.lease.run()
    assert (host.start_gate.admit('db', db), host.deadlines) == ('', {})
    host.fencing.block(db)
    host.fencing.block('another')
    assert start(host, db) == GUARD
    host.guard.step()
    assert (start(host, db), list(host.deadlines)) == ('started', ['another'])


@pytest.mark.parametrize(('change', 'reason'), [
    ({'owner': 'h2'}, 'its row names another copy'), ({'instance': 'newer'}, 'its row names another copy'),
    ({'move': 'replace-2-abc', 'move_to': 'h1', 'previous': 'h2'}, 'it replaces the copy on h2, which may still be running'),
    ({'move': '7-1', 'move_to': 'h2'}, 'move 7-1 takes it to another host'), ({'move': '7-1', 'move_to': 'h1'}, GUARD)])
def test_the_row_decides_whether_a_copy_is_armed(host, db, change, reason):
    host.acquire()
    host.store.change(WorkloadRow, 'db', **change)
    assert (start(host, db), host.fencing.is_armed(db)) == (reason, reason == GUARD)


def test_the_row_is_written_once_so_that_an_earlier_takeover_fails(host, db):
    host.acquire()
    before, host.store.errors = host.store.read(WorkloadRow, 'db'), [Conflict('changed')]
    assert start(host, db) == 'its row was changed just now'
    assert start(host, db) == GUARD
    written = host.store.read(WorkloadRow, 'db')
    host.guard.step()
    assert start(host, db) == 'started'
    assert before != written == host.store.read(WorkloadRow, 'db')


def test_nothing_is_armed_if_the_lease_ends_while_the_row_is_read(host, db):
    host.acquire()
    host.store.read_s = 20
    assert (start(host, db), host.deadlines) == ("this host's lease was not renewed in time", {})


@pytest.mark.parametrize('end', [lambda host: host.time.pass_(20), lambda host: host.fencing.expire()])
@pytest.mark.usefixtures('armed')
def test_no_further_container_starts_after_the_end_of_the_lease(host, db, end):
    assert start(host, db, lambda allowed: (allowed(), end(host), allowed())) == (True, None, False)


@pytest.mark.usefixtures('armed')
def test_nothing_starts_if_the_host_freezes_while_it_reads_the_receipt_of_the_guard(host, db):
    receipt = host.files.receipt()
    host.files.receipt = lambda: host.time.pass_(20) or receipt
    assert start(host, db) == "this host's lease was not renewed in time"


def test_a_stop_for_a_move_is_remembered_until_the_next_start(host, db):
    host.acquire()
    host.stops.announce([db])
    host.workloads.stop(db)
    assert (host.start_gate.block(db), host.state(), is_own_stop(host, db), host.start_gate.is_blocked(db)) == (CONFIRMATION, 'exited', True, True)
    row = host.store.read(WorkloadRow, 'db')
    assert (host.starter.resume(row, [db], ())[0].reason, is_own_stop(host, db)) == (GUARD, True)
    host.guard.step()
    assert (host.starter.resume(row, [db], ())[1].started, is_own_stop(host, db)) == (['db'], False)
    host.stops.announce([db])
    host.stops.event(Event('start', db, 'db', at_ms=host.clock.wall()), True)
    host.stops.event(Event('die', db, 'db'), True)
    assert not is_own_stop(host, db)


def test_docker_does_not_restart_a_new_copy_that_is_blocked(host, db):
    assert (host.start_gate.block_new('db', db), policy(host)['Name']) == (CONFIRMATION, 'no')


def test_a_copy_has_stopped_for_certain_only_if_guard_and_engine_agree_and_no_start_is_under_way(host, db):
    assert host.start_gate.ensure_stopped(db) == CONFIRMATION
    host.run(1)
    with host.lease.starting():
        assert host.start_gate.ensure_stopped(db) == 'a start that is under way'
    assert host.start_gate.ensure_stopped(db) == ''
    host.engine.start(db)
    assert host.start_gate.ensure_stopped(db) == 'the container to stop again'
    host.engine.remove_running('db')
    assert host.start_gate.ensure_stopped(db) == ''


@pytest.mark.parametrize(('label', 'name'), [('on-failure', 'on-failure'), ('sometimes', 'always')])
def test_docker_gets_the_restart_policy_of_the_label_back(host, label, name):
    ident = host.deploy(labels={'ringfleet.restart': label}, restart={'Name': 'always'})
    host.start_gate.restore_restart(host.workloads.find(ident))
    assert policy(host) == {'Name': name, 'MaximumRetryCount': 0}
