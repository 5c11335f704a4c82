# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher restarts exclusive containers in place of Docker."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.verdict import Kind, Verdict
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.model import STOPPED, WorkloadRow

from simulator.fake_guard import exit_process


def stop_for_a_move(host, ident):
    """The steps of moves.migration.source.Source."""
    host.stops.announce([ident])
    host.workloads.stop(ident)
    host.start_gate.block(ident)


@pytest.mark.usefixtures('db')
def test_the_pause_before_a_restart_doubles_up_to_a_minute_and_begins_again_after_ten_good_seconds(host, watcher):
    pauses = []
    for runs_s in (0, 0, 0, 0, 0, 0, 0, 9.5, 10):
        watcher.run(runs_s)
        watcher.exit()
        pauses.append(watcher.seconds_until_restart())
    assert pauses == [1, 2, 4, 8, 16, 32, 60, 60, 1]
    assert host.last_pass.dirty


@pytest.mark.parametrize(('label', 'code', 'restarts'), [
    ('no', 1, False), ('on-failure', 0, False), ('on-failure', 1, True), ('always', 0, True), ('sometimes', 0, True), (None, 0, True)])
def test_the_label_decides_what_follows_the_end_of_a_container(host, watcher, label, code, restarts):
    host.deploy(labels={'ringfleet.restart': label} if label else {})
    watcher.run(1)
    watcher.exit(code=code)
    watcher.run(9.5)
    assert (host.state() == 'running', watcher.ended) == (restarts, [])
    watcher.run(0.5)
    assert watcher.ended == ([] if restarts else ['db'])


@pytest.mark.parametrize(('labels', 'code', 'state'), [({}, 0, 'exited'), ({}, 1, 'running'), ({'ringfleet.restart': 'always'}, 0, 'running')])
def test_in_a_project_a_container_without_the_label_may_finish_its_work(host, watcher, labels, code, state):
    idents = [host.deploy(name, labels={'com.docker.compose.project': 'shop', 'com.docker.compose.service': name, **labels}) for name in ('db', 'job')]
    host.store.change(WorkloadRow, 'shop', owner='h1', instance=idents[0], exclusive=True)
    watcher.run(1)
    watcher.exit('job', code)
    watcher.run(2)
    assert host.state('job') == state


@pytest.mark.parametrize('change', [{'owner': 'h2'}, {'instance': 'newer'}, {'move': '7-1', 'move_to': 'h2'}])
def test_an_end_is_not_recorded_if_the_row_has_changed_since_the_last_pass(host, watcher, change):
    host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.exit()
    host.run(10)
    host.store.change(WorkloadRow, 'db', **change)
    watcher.act()
    assert watcher.ended == []


@pytest.mark.parametrize(('after_s', 'state'), [(9.5, 'running'), (10, 'exited')])
def test_a_container_that_ends_shortly_before_docker_was_interrupted_by_it(host, watcher, after_s, state):
    host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.exit()
    host.run(after_s)
    host.stops.stream_broke(0.0)
    watcher.look()
    assert host.state() == state


def test_a_container_that_was_stopped_for_an_aborted_move_is_restarted_whatever_its_label(host, watcher):
    ident = host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.exit()
    host.engine.start(ident)
    host.engine.queue.clear()
    stop_for_a_move(host, ident)
    watcher.run(1)
    assert host.state() == 'running'


def test_a_stop_for_a_move_does_not_lengthen_the_pause_before_a_restart(host, watcher, db):
    stop_for_a_move(host, db)
    watcher.run(1)
    watcher.exit()
    assert watcher.seconds_until_restart() == 1


def test_a_container_whose_end_was_not_seen_counts_as_interrupted(host, watcher):
    ident = host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.exit()
    host.engine.start(ident)
    watcher.run(1)
    host.engine.halt()
    host.engine.queue.clear()
    watcher.look()
    # Its event may still arrive.
    assert host.state() == 'exited'
    watcher.run(11)
    assert host.state() == 'running'


def test_the_label_counts_again_after_the_restart_of_a_fenced_container(host, watcher):
    host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.run(1)
    watcher.fence()
    watcher.run(1)
    assert host.state() == 'running'
    watcher.exit()
    watcher.run(5)
    assert host.state() == 'exited'


def test_a_container_that_the_guard_stops_in_the_moment_of_its_start_was_interrupted(host, watcher):
    host.fencing.block(host.deploy(labels={'ringfleet.restart': 'no'}))
    host.guard.step()
    watcher.take_events()
    watcher.run(2)
    assert host.state() == 'running'


@pytest.mark.parametrize('change', [{'desired_state': STOPPED}, {'stopped': ('db',)}, {'move': '7-1', 'move_to': 'h2'}, {'owner': 'h2'}])
@pytest.mark.usefixtures('db')
def test_a_failed_restart_is_reported_as_long_as_the_container_should_run_here(host, watcher, change):
    host.engine.refuses_start.add('db')
    watcher.exit()
    watcher.run(1)
    assert list(map(str, watcher.controller.problems())) == ['db does not run: Docker refused: driver failed programming external connectivity']
    host.store.change(WorkloadRow, 'db', **change)
    watcher.look()
    assert watcher.controller.problems() == []


@pytest.mark.usefixtures('db')
def test_a_container_waits_for_its_data(host, watcher):
    host.ledger.check_folders = lambda _name, _instance: Verdict(Kind.MISSING, gone=('its data',))
    watcher.exit()
    watcher.run(1)
    assert (host.state(), list(map(str, watcher.controller.problems()))) == (
        'exited', ['db does not run: its data is gone. Bring the data back. If what is there is right: ringfleet accept-data db'])
    del host.ledger.check_folders
    assert watcher.seconds_until_restart() == 10
    assert (host.state(), list(map(str, watcher.controller.problems()))) == ('running', [])


@pytest.mark.parametrize(('move', 'state', 'after'), [('7-1', 'created', 'created'), ('7-1', 'exited', 'running'), ('', 'created', 'running')])
def test_a_move_starts_its_new_containers_itself(host, watcher, move, state, after):
    host.engine.boxes[host.deploy()]['State']['Status'] = state
    host.store.change(WorkloadRow, 'db', move=move, move_to='h1' if move else '')
    watcher.run(1)
    assert host.state() == after


@pytest.mark.usefixtures('db')
def test_a_container_that_stays_down_because_it_cannot_be_inspected_is_reported(host, watcher):
    def refuse(_ident):
        raise EngineError('Docker refused')

    watcher.exit()
    host.workloads.inspect = refuse
    watcher.run(2)
    assert (host.state(), list(map(str, watcher.controller.problems()))) == ('exited', ['db does not run: Docker refused'])


def test_the_label_counts_even_if_docker_lists_a_container_as_running_after_the_event_of_its_end(host, watcher):
    ident = host.deploy(labels={'ringfleet.restart': 'no'})
    watcher.run(1)
    exit_process(host.engine, ident, 1)
    watcher.take_events()
    watcher.act()
    watcher.run(2)
    assert host.state() == 'exited'
