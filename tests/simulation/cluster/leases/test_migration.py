# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive workload is moved by a user. Two copies never run at the same time."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import CheckedFleet, adopted, cut_off, power_off, power_on, reconnect
from simulator.fixtures.host_down import assert_no_open_moves


@pytest.fixture
def fleet():
    return adopted()


def test_the_gate_gives_the_reason_why_a_container_may_not_start(fleet):
    gate = fleet['h1'].watcher.leases._gate
    assert gate.prepare_start('db', fleet.ident) == ''
    assert gate.start('db', 'f' * 64, None) == 'its row names another copy'
    assert fleet['h2'].watcher.leases._gate.start('db', fleet.ident, None) == 'this host has no lease yet'
    ident = fleet['h3'].call('move.ask', name='db', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'created', 60)
    fleet['h2'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'stopped', 60)
    assert gate.start('db', fleet.ident, None) == 'move %s takes it to another host' % ident
    fleet['h2'].up = True
    fleet.run_until(lambda: fleet.settled('h2'), 60)
    cut_off(fleet['h2'])
    fleet.run(25)
    assert fleet['h2'].watcher.leases._gate.ready() == "this host's lease was not renewed in time"
    fleet.run_until(lambda: fleet.lease('h2').lease_expired, 30)
    reconnect(fleet['h2'])
    fleet['h2'].guard.up = False
    fleet.run(5)
    assert fleet['h2'].watcher.leases._gate.ready().startswith("this host's lease ran out")


def test_a_host_that_was_frozen_during_a_start_starts_no_further_container(fleet):
    answers = []

    def start(allowed):
        answers.append(allowed())
        fleet.time.pass_(60)
        answers.append(allowed())
        return ''

    assert fleet['h1'].watcher.leases._gate.start('db', fleet.ident, start) == ''
    assert answers == [True, False]


def test_a_container_is_moved_there_and_back(fleet):
    for target in ('h2', 'h1'):
        fleet['h3'].call('move.ask', name='db', target=target)
        fleet.run_until(lambda: fleet.settled(target), 60)  # noqa: B023
        fleet.run(30)
        assert fleet[target].engine.inspect('db')['HostConfig']['RestartPolicy']['Name'] == 'no'
        assert [each[0] for each in fleet.copies('db')] == [target]
    assert fleet.row('db').epoch == 3
    assert_no_open_moves(fleet)


def test_a_container_is_moved_in_a_fleet_without_leases():
    fleet = CheckedFleet(2)
    fleet.run(15)
    for target in ('h2', 'h1', 'h2'):
        fleet['h1'].call('move.ask', name='db', target=target)
        fleet.run_until(lambda: fleet.settled(target), 60)  # noqa: B023
    assert {fleet.lease(name).renewals for name in ('h1', 'h2')} == {0}


def test_a_source_that_dies_during_a_move_is_failed_over(fleet):
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').move)
    power_off(fleet['h1'])
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    power_on(fleet['h1'])
    fleet.run(60)
    assert fleet.settled()
    assert_no_open_moves(fleet)


def test_a_container_that_cannot_start_on_the_target_returns(fleet):
    fleet['h2'].engine.refuses_start.add('db')
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').epoch == 3 and fleet.settled('h1'), 60)
    fleet.run(30)
    assert [each[0] for each in fleet.copies('db')] == ['h1']
    assert_no_open_moves(fleet)


def test_the_old_copy_cannot_be_started_before_the_commit(fleet):
    ident = fleet['h3'].call('move.ask', name='db', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'created', 60)
    fleet['h2'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'stopped', 10)
    # Even while the watcher is down.
    fleet['h1'].up = False
    fleet['h1'].engine.start(fleet.ident)
    fleet.run(1.5)
    assert fleet.running() == []
    fleet['h1'].up = fleet['h2'].up = True
    fleet.run_until(lambda: fleet.settled('h2'), 60)


def test_the_old_copy_cannot_be_started_after_the_commit(fleet):
    fleet['h2'].guard.up = False
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').epoch == 2, 60)
    # The move waits for the guard of the target. Meanwhile a user starts the old copy.
    fleet['h1'].engine.start(fleet.ident)
    fleet.run(2)
    assert fleet.running() == []
    fleet['h2'].guard.up = True
    fleet.run_until(lambda: fleet.settled('h2'), 60)


def test_a_container_that_is_fenced_when_its_move_is_planned_runs_on_the_target(fleet):
    cut_off(fleet['h1'])
    fleet.run(24)
    reconnect(fleet['h1'])
    fleet['h1'].guard.up = False
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').move, 20)
    assert fleet.running() == []
    fleet['h1'].guard.up = True
    fleet.run_until(lambda: fleet.settled('h2'), 60)


@pytest.mark.parametrize('label', ['always', 'no'])
def test_after_an_aborted_move_the_container_runs_on_its_source(label):
    fleet = CheckedFleet(labels={'ringfleet.restart': label})
    fleet.run_until(lambda: fleet.settled('h1'))
    ident = fleet['h3'].call('move.ask', name='db', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'created', 60)
    fleet['h2'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'aborted', 120)
    fleet.run_until(lambda: fleet.settled('h1'), 10)
    fleet.run(20)
    assert fleet.settled('h1') and fleet.row('db').desired_state == 'running'
    fleet['h2'].up = True
    fleet.run(30)
    assert [each[0] for each in fleet.copies('db')] == ['h1']


def test_a_source_does_not_report_its_copy_as_stopped_while_a_start_is_under_way():
    watched = adopted()
    ident = watched['h1'].call('move.ask', name='db', target='h2')['id']
    with watched['h1'].watcher.lease.starting():
        # As if a start had been allowed before the claim and the engine had not carried it out yet.
        watched.run_until(lambda: watched.tables.moves[ident].target_step == 'created')
        watched.run(10)
        assert watched.tables.moves[ident].source_step != 'stopped'
        assert watched.row('db').owner == 'h1'
        assert watched['h1'].call('move.info', id=ident)['moves'][0]['waits_for'] == 'a start that is under way'
    watched.run_until(lambda: watched.settled('h2'))
