# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a host checks its open moves, and which side of each it takes."""
from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.notes import Notes
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.controller import MigrationController
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source import ITS_TURN
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import WAIT, WAIT_FOR_OTHER, Action
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.unreported_stops import UnreportedStops
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_MOVE, LABEL_PROJECT
from simulator.fleet import InlineJobs
from simulator.wiring import wired


def controller_of(host, relocate=None):
    return wired(MigrationController, host.parts, InlineJobs(), host.others.log, source=host.source, target=host.target, relocate=relocate, unlisted=Notes())


def checks(ring, host, action, seconds):
    """The times, from now on, at which a controller checks a move whose next Action is always the same. It polls four times a second."""
    began, found = ring.time.now, []
    controller = controller_of(host, lambda _move, _plan: found.append(ring.time.now - began) or action)
    for _poll in range(seconds * 4):
        controller.poll()
        ring.time.pass_(0.25)
    return found


@pytest.mark.parametrize('name, times', [(WAIT, [0, 0.25, 0.5, 1, 2, 3, 4]), (WAIT_FOR_OTHER, [0, 2, 4])])
def test_a_waiting_move_is_checked_less_and_less_often(ring, h1, name, times):
    ring.run().ask().replan(name='web@h1')
    assert checks(ring, h1, Action(name), 5) == times


def test_a_move_is_checked_at_once_after_a_step_of_the_other_host(ring, h1):
    move, controller = ring.run().ask(), controller_of(h1)
    controller.poll()
    assert controller.waiting(move.id) == 'h2 to admit the application'
    move.until('created')
    controller.poll()
    assert move.record.source_step == 'stopped'


def test_a_job_reads_its_move_again_unless_it_knows_that_nothing_has_changed(ring, h1):
    move, controller = ring.run().ask(), controller_of(h1)
    controller.advance(move.id)
    move.until('created')
    controller.advance(move.id)
    assert move.record.source_step == 'stopped'


def test_a_move_that_waits_for_its_turn_is_checked_at_once_when_a_turn_has_ended(ring, h1):
    ring.heartbeats['h2'] = replace(ring.heartbeats['h2'], load=HostLoad(cpu_capacity=2.0))
    for name in 'abc':
        ring.run(name)
    moves, controller = [], controller_of(h1)
    for name in 'abc':
        moves.append(ring.ask(name).until('created'))
        controller.poll()
    first, _second, third = moves
    h1.others.mesh.update.reset_mock()
    controller.poll()
    assert (controller.waiting(third.id), h1.others.mesh.update.called) == (ITS_TURN, False)
    first.target()
    controller.advance(first.id)
    controller.poll()
    assert third.record.source_step == 'stopped'


def test_a_move_without_a_step_for_three_minutes_is_stuck_until_its_next_step(ring, h2):
    move, controller = ring.run().ask(), controller_of(h2)
    controller.poll()
    for pause_s, active in ((180, (move.id,)), (0.5, ())):
        ring.time.pass_(pause_s)
        controller.poll()
        assert (controller.open, controller.active) == ((move.id,), active)
    move.source()
    controller.poll()
    assert controller.active == (move.id,)


def test_a_move_that_has_left_the_list_waits_for_nothing(ring, h1):
    move, controller = ring.run().ask(), controller_of(h1)
    controller.poll()
    ring.store.unindex_move('h1', move.id)
    ring.time.pass_(5)
    assert (controller.poll(), controller.waiting(move.id), controller.waited_s(move.id)) == ((), '', 0)


def test_the_list_of_open_moves_is_read_when_it_is_too_old_or_has_changed(ring, h1):
    controller, h1.store.open_moves = controller_of(h1), Mock(return_value={})
    reads = []
    for happens in (Mock(), Mock(), controller.list_changed, lambda: ring.time.pass_(0.5), lambda: ring.time.pass_(0.5)):
        happens()
        controller.poll(valid_s=1.0)
        reads.append(h1.store.open_moves.call_count)
    assert reads == [1, 1, 2, 2, 3]


def test_a_workload_whose_stop_was_not_reported_is_started_again_while_the_ring_is_out_of_reach(ring, h1):
    move = ring.run(data=True).ask().until('created')
    h1.others.transfer.copy.side_effect = SystemExit
    with pytest.raises(SystemExit):
        move.source()
    controller, h1.store.open_moves = controller_of(h1), Mock(side_effect=StoreUnavailable('out of reach'))
    for refuses, state in (({'web'}, 'exited'), (set(), 'running')):
        h1.engine.refuses_start = refuses
        with pytest.raises(StoreUnavailable):
            controller.poll(valid_s=1.0)
        assert h1.states() == {'web': state}


def test_the_note_of_a_stop_is_dropped_if_its_move_is_no_longer_open(ring, h1):
    move = ring.run().ask()
    h1.source.stops.add(move.plan, {'containers': []})
    ring.store.unindex_move('h1', move.id)
    controller_of(h1).poll()
    assert UnreportedStops(h1.workloads, h1.parts.starter, h1.host_files).moves == ()


def test_an_error_is_shown_as_what_the_move_waits_for_and_the_next_job_reads_the_move_again(ring, h2):
    move, controller = ring.run().ask(), controller_of(h2)
    h2.engine.create = Mock(side_effect=EngineUnavailable('Docker does not answer'))
    controller.advance(move.id)
    assert controller.waiting(move.id) == 'Docker does not answer'
    ring.change('web', move='')
    controller.advance(move.id, has_changed=False)
    assert move.record.target_step == 'withdrawn'


@pytest.mark.parametrize('happens', [
    lambda ring, move: ring.tables.moves.clear(),
    lambda ring, move: move.set(request='', source_step='aborted'),
    lambda ring, move: ring.change('h1', coordinator='h2')], ids=['expired', 'refused', 'another coordinator'])
def test_a_move_with_nothing_to_do_for_this_host_leaves_its_list(ring, happens):
    move = ring.run().fail_over()
    happens(ring, move)
    controller_of(ring['h3']).poll()
    assert ring.store.open_moves('h3') == {}


@pytest.mark.parametrize('before, after', [('', 'declined'), ('created', 'created')])
def test_a_plan_that_this_version_cannot_read_is_declined_unless_the_move_has_begun(ring, h2, before, after):
    move = ring.run().ask()
    move.set(request='{}', target_step=before)
    controller_of(h2).poll()
    assert move.record.target_step == after


def test_a_coordinator_stays_in_a_failover_while_it_waits_for_the_target(ring):
    move, controller = ring.run().fail_over(), controller_of(ring['h3'])
    controller.poll()
    assert (list(ring.store.open_moves('h3')), controller.waiting(move.id)) == ([move.id], 'h2 to admit the application')


def test_a_host_that_is_coordinator_and_target_takes_both_sides_in_one_job(ring):
    move, controller = ring.run().fail_over(target='h3'), controller_of(ring['h3'])
    controller.poll()
    ring.time.pass_(5)
    controller.poll()
    assert (move.record.source_step, move.record.target_step, ring.store.open_moves('h3')) == ('cleaned', 'done', {})


@pytest.mark.parametrize('action, labels, step', [('start', {}, 'failed'), ('die', {}, 'committed'), ('start', {LABEL_MOVE: 'm'}, 'committed')])
def test_the_start_of_a_container_by_a_user_is_reported_to_moves_whose_data_arrives(ring, h2, action, labels, step):
    move, controller = ring.run(data=True).ask(), controller_of(h2)
    controller.poll()
    controller.event(Event(action, 'id', 'web-run-1', {LABEL_PROJECT: 'web', **labels}, 0))
    ring.time.pass_(1)
    move.source()
    controller.poll()
    assert move.record.target_step == step


def test_the_end_of_a_transfer_into_a_standby_copy_is_noted(h2):
    controller_of(h2).note_arrival('an id', '/var/lib/docker/ringfleet/standby/web/0/volume rows')
    assert list(h2.host_files.content) == ['/var/lib/docker/ringfleet/standby/web/0.arrived']
