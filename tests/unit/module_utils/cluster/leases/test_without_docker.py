# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host knows of its containers while Docker is silent, and how it lifts their blocks afterwards."""
from __future__ import annotations

import threading

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.without_docker import RUNS, WithoutDocker
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import LOG, Data
from simulator.fake_guard import FakeProcesses
from simulator.fleet import InlineJobs

from simulator.wiring import wired
CONFIRMATION = 'the guard to confirm that it does not run'


def started(host):
    host.new_pool, host.new_lock, host.processes = lambda _name, _size: InlineJobs(), threading.Lock, FakeProcesses(host.engine)
    return wired(WithoutDocker, host, host.fencing, interrupt=host.stops.interrupt)


def noted(host):
    known = started(host)
    host.reconcile()
    known.note()
    return known


def failing(error):
    def fail(*_args):
        raise error('Docker refused')
    return fail


def release(host, known):
    host.reconcile()
    known.release()


@pytest.fixture
def web(host):
    return host.deploy('web', exclusive=False)


@pytest.fixture
def blocked(host, web):
    """The guard has stopped web."""
    known = noted(host)
    assert known.block('web') == CONFIRMATION
    host.run(1)
    assert known.block('web') == ''
    return known


def test_a_restarted_watcher_knows_whether_its_own_workloads_run(host, web):
    foreign = host.deploy('foreign')
    host.store.change(WorkloadRow, 'foreign', owner='h2')
    noted(host)
    known = started(host)
    assert known.running_reason('web', web) == RUNS
    host.engine.halt()
    assert known.running_reason('web', web) == ''
    assert known.running_reason('web', 'newer') == known.running_reason('foreign', foreign) == 'its containers are not known'
    assert known.block('foreign') == CONFIRMATION


def test_the_path_of_a_log_is_recorded_as_soon_as_docker_shows_it_and_survives_a_restart(host, web):
    log = Data(LOG, '', 'web')
    host.engine.boxes[web].update(LogPath='/var/lib/docker/containers/web/web-json.log')
    host.engine.boxes[web]['HostConfig']['LogConfig'] = {'Type': 'json-file'}
    host.workloads.inspect = failing(EngineError)
    assert noted(host).layer('web', log) == ''
    del host.workloads.inspect
    noted(host)
    host.deploy('another')
    host.workloads.inspect = failing(EngineError)
    assert noted(host).layer('web', log) == log.on_host([host.engine.inspect(web)]) != ''


def test_a_container_that_stays_after_all_starts_once_the_guard_has_let_go(host, watcher, web, blocked):
    host.passes = 0
    watcher.look()
    release(host, blocked)
    host.time.pass_(10)
    watcher.look()
    assert (host.deadlines, host.state('web'), host.passes) == ({}, 'exited', 1)
    host.guard.step()
    release(host, blocked)
    assert host.passes == 1
    watcher.run(10)
    assert host.state('web') == 'running'
    host.engine.stop(web, 1)
    release(host, blocked)
    watcher.run(61)
    assert host.state('web') == 'exited'


@pytest.mark.parametrize('error', [EngineUnavailable, EngineError])
def test_a_failed_start_is_reported_and_repeated_after_a_pause(host, watcher, blocked, error):
    watcher.look()
    release(host, blocked)
    host.guard.step()
    host.engine.start = failing(error)
    release(host, blocked)
    watcher.run(10)
    del host.engine.start
    watcher.run(9.5)
    assert (host.state('web'), watcher.runner.problems()['web'].text) == ('exited', 'Container web does not start: Docker refused')
    watcher.run(0.5)
    assert (host.state('web'), watcher.runner.problems()) == ('running', {})


@pytest.mark.parametrize(('change', 'is_up', 'stays_blocked'), [
    ({'move': '7-1'}, False, True), ({'exclusive': True}, False, True), ({'owner': 'h2'}, True, True),
    ({'owner': 'h2'}, False, False), ({'owner': ''}, True, False), ({'instance': 'newer'}, False, False)])
def test_the_row_decides_whether_a_block_is_lifted_and_no_old_copy_is_started(host, web, blocked, change, is_up, stays_blocked):
    host.store.change(WorkloadRow, 'web', **change)
    if is_up:
        host.engine.start(web)
    release(host, blocked)
    assert host.fencing.is_blocked(web) == stays_blocked
    host.run(1)
    release(host, blocked)
    assert (host.state('web') == 'running', host.stops.awaits_start(host.engine.inspect(web))) == (is_up and not stays_blocked, False)


def test_the_block_of_an_exclusive_container_is_left_alone(host):
    ident = host.deploy()
    known = noted(host)
    known.block('db')
    del host.store.tables.rows[WorkloadRow]['db']
    release(host, known)
    assert host.fencing.is_blocked(ident)


@pytest.mark.parametrize('owner', ['h1', 'h2'])
def test_a_block_can_be_lifted_without_docker(host, web, blocked, owner):
    host.store.change(WorkloadRow, 'web', owner=owner)
    blocked.release_staying('web', 'newer')
    blocked.release_staying('unknown', web)
    assert host.fencing.is_blocked(web)
    blocked.release_staying('web', web)
    assert not host.fencing.is_blocked(web)


def test_with_a_slow_ring_the_blocks_are_lifted_in_several_passes(host):
    for number in range(5):
        host.fencing.block(host.deploy('web%d' % number, exclusive=False))
    known, host.store.read_s = noted(host), 0.5
    release(host, known)
    assert (len(host.deadlines), host.passes) == (2, 1)
    release(host, known)
    assert (len(host.deadlines), host.passes) == (0, 1)


def test_a_person_can_stop_a_container_that_docker_restarted_before_the_guard_had_let_go(host, watcher, web, blocked):
    watcher.look()
    release(host, blocked)
    host.guard.step()
    host.engine.start(web)
    watcher.look()
    release(host, blocked)
    watcher.run(60)
    host.engine.stop(web, 1)
    watcher.run(30)
    assert host.state('web') == 'exited'
