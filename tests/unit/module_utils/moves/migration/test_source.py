# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a move until it hands the workload over: its deadlines, the copies of the data, and the stop."""
from __future__ import annotations

import io
from dataclasses import replace
from unittest.mock import ANY, Mock, call

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source import ITS_TURN
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import ABORT, COPY, STOP, WAIT, WAIT_FOR_OTHER, Action
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.unreported_stops import UnreportedStops
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.standby import VOLUME

MIB = 1 << 20


def assert_aborted(ring, move, reason):
    assert (ring.row(move.plan.name).move, move.record.source_note) == ('', reason)


@pytest.mark.parametrize('changes, target_step, task, limit_s', [
    ({}, '', 'admit the application', 20),
    ({}, 'admitted', 'get the image', 600),
    ({'data_size': 1000 * MIB}, 'image ready', 'create the copy', 60),
    # The target restores its standby copy meanwhile.
    ({'data_size': 1000 * MIB, 'mode': 'failover'}, 'image ready', 'create the copy', 160),
    ({'mode': 'start-first', 'health_grace': 7}, 'started', 'start a healthy copy', 82),
    ({'mode': 'failover', 'stop_timeout': 3}, 'created', 'take the application over', 33)])
def test_the_source_aborts_a_move_when_a_step_of_the_target_is_overdue(ring, changes, target_step, task, limit_s):
    move = ring.run().ask().replan(**changes)
    move.set(target_step=target_step)
    move.source()
    ring.time.pass_(limit_s)
    assert move.source() == Action(WAIT_FOR_OTHER, 'h2 to %s' % task)
    ring.time.pass_(0.1)
    move.source()
    assert_aborted(ring, move, 'h2 did not %s within %d s' % (task, limit_s))


@pytest.mark.parametrize('source_step, target_step, action', [('claimed', 'created', WAIT), ('stopped', 'created', ABORT), ('claimed', '', ABORT)])
def test_the_deadline_of_the_target_does_not_run_while_the_source_gives_its_data_away(ring, h1, source_step, target_step, action):
    move = ring.run().ask().replan(mode='failover', source_lives=True)
    h1.engine.stop('web', 1)
    h1.others.giving_away.prepare.return_value = 'its data to be sent'
    move.set(source_step=source_step, target_step=target_step)
    move.source()
    ring.time.pass_(3600)
    assert move.source().name == action


@pytest.mark.parametrize('happens, reason', [
    (lambda ring, move: ring.change('h2', state='down'), 'h2 is down'),
    (lambda ring, move: move.replan(containers={'web': 'another id'}), 'its containers were replaced during the move'),
    (lambda ring, move: ring['h1'].engine.remove_running('web'), 'the application vanished from its host'),
    (lambda ring, move: move.replan(mode='start-first'), 'it has written data since the move began'),
    (lambda ring, move: ring['h1'].others.giving_away.is_docker_dead.configure_mock(return_value=True), 'Docker on h1 does not answer')])
def test_the_source_aborts_a_move_at_once_when_it_cannot_succeed(ring, happens, reason):
    move = ring.run(data=True).ask()
    happens(ring, move)
    move.source()
    assert_aborted(ring, move, reason)


def test_workloads_stop_in_turns_and_waiting_for_a_turn_is_not_the_fault_of_the_target(ring, h1):
    ring.heartbeats['h2'] = replace(ring.heartbeats['h2'], load=HostLoad(cpu_capacity=2.0))
    first, second, third = (ring.run(name).ask(name).until('created') for name in 'abc')
    for _minute in range(2):
        assert h1.source.turns.take(first.id, 'h2') and h1.source.turns.take(second.id, 'h2')
        assert third.source() == Action(WAIT_FOR_OTHER, ITS_TURN)
        ring.time.pass_(60)
    assert [move.source().name for move in (first, second, first, third)] == [STOP, STOP, WAIT_FOR_OTHER, WAIT_FOR_OTHER]
    first.until('committed').source()
    assert third.source().name == STOP


def test_a_move_is_aborted_if_its_image_cannot_be_sent(ring, h1, h2):
    h2.engine.images.clear()
    move = ring.run().ask().until('image wanted')
    h1.others.transfer.send.side_effect = EngineError('Connection refused')
    move.source()
    assert_aborted(ring, move, 'Connection refused')


@pytest.mark.parametrize('sent, rounds', [([32 * MIB - 1], 1), ([32 * MIB, 0], 2), ([100 * MIB] * 9, 5)])
def test_data_is_copied_in_rounds_until_little_is_left_and_the_workload_keeps_running(ring, h1, sent, rounds):
    move = ring.run(data=True).ask().replan(data_size=100 * MIB).until('created')
    h1.others.transfer.copy.side_effect, h1.host_files.sync = sent, h1.others.transfer.sync
    assert move.source().name == COPY
    assert [name for name, _args, _options in h1.others.transfer.mock_calls] == ['sync', 'copy'] * rounds
    # Only a comparison of contents finds a second write to a mapped page.
    assert [bool(each.args[4]) for each in h1.others.transfer.copy.call_args_list] == [False] + [True] * (rounds - 1)
    assert (move.record.source_step, h1.states()) == ('data copied', {'web': 'running'})


@pytest.mark.parametrize('size', [1, 100 * MIB], ids=['after the stop', 'before the stop'])
def test_a_move_is_aborted_if_its_data_cannot_be_copied(ring, h1, size):
    move = ring.run(data=True).ask().replan(data_size=size).until('created')
    h1.others.transfer.copy.side_effect = EngineError('No space left')
    assert move.source().name in (COPY, STOP)
    assert_aborted(ring, move, 'No space left')


@pytest.mark.parametrize('jump_ms, is_partial', [(0, True), (999, True), (1000, False), (-1000, False)])
def test_the_last_copy_takes_only_the_changes_unless_the_clock_was_set(ring, h1, jump_ms, is_partial):
    move = ring.run(data=True).ask().replan(data_size=100 * MIB).until('data copied')
    ring.time.pass_(5)
    h1.host_files.write(VOLUME, 'row 2')
    ring.time.pass_(5)
    h1.clock.jump(jump_ms)
    move.source()
    since_ns = (move.record.source_times['copying data'] + min(0, jump_ms)) * 10 ** 6
    assert h1.others.transfer.copy.call_args_list[1:] == [call(ring.of('h2'), move.id, 0, ANY, since_ns, progress=ANY, limit_s=None, is_last=is_partial,
                                                               is_paused=False, syncs_later=False, follows=True, original='')]


def test_a_copy_that_was_interrupted_compares_all_content(ring, h1):
    move = ring.run(data=True).ask().replan(data_size=100 * MIB).until('created')
    h1.others.transfer.copy.side_effect = [KeyboardInterrupt, 0]
    with pytest.raises(KeyboardInterrupt):
        move.source()
    move.source()
    assert [each.args[4] for each in h1.others.transfer.copy.call_args_list] == [0, 1]


def test_data_that_was_not_copied_before_the_stop_is_copied_completely(ring, h1):
    move = ring.run(data=True).ask().until('stopped')
    h1.others.transfer.copy.assert_called_once_with(ring.of('h2'), move.id, 0, ANY, 0, progress=ANY, limit_s=None, is_last=False, is_paused=False,
                                                    syncs_later=False, follows=True, original='')


@pytest.mark.parametrize('exclusive', [False, True])
def test_clients_are_held_and_may_finish_before_the_workload_stops(ring, h1, exclusive):
    pauses = h1.watch_pauses()
    move = ring.run(exclusive=exclusive).ask().until('created')
    h1.others.announce.side_effect, h1.others.stop.side_effect = h1.parts.stops.announce, h1.workloads.stop
    h1.parts.stops.announce, h1.workloads.stop = h1.others.announce, h1.others.stop
    h1.others.reset_mock()
    pauses.reset_mock()
    move.source()
    row = ring.row()
    h1.others.mesh.update.assert_called_once_with(row)
    h1.others.assert_has_calls([
        call.shared_networks.leave('web'), call.mesh.hold(row), call.mesh.wait_for_clients(row.instance, 0.5),
        call.announce([row.instance]), call.stop(row.instance), *[call.gate.block(row.instance)] * exclusive])
    pauses.__enter__.assert_called_once()
    assert (h1.states(), h1.policy(), move.record.source_step, h1.source.stops.moves) == ({'web': 'exited'}, 'no', 'stopped', ())


def test_an_exclusive_workload_is_handed_over_only_after_the_guard_has_confirmed_its_stop(ring, h1):
    move = ring.run(exclusive=True).ask().until('created')
    h1.others.gate.ensure_stopped.side_effect = ['the guard', '']
    assert (move.source(), move.record.source_step) == (Action(WAIT, 'the guard'), 'claimed')
    assert h1.source.stops.moves == (), 'it must never be started without its lease'
    move.source()
    assert move.record.source_step == 'stopped'


def start_and_stop(host):
    host.engine.start('web')
    host.engine.stop('web', 1)


@pytest.mark.parametrize('meanwhile, waits_for', [
    (start_and_stop, 'containers to end that may have changed its data: web'),
    (lambda host: host.host_files.write(VOLUME, 'row 2'), 'the changes of /var/lib/docker/volumes/rows/_data to end')])
def test_the_last_copy_is_repeated_if_the_data_may_have_changed_during_it(ring, h1, meanwhile, waits_for):
    move = ring.run(data=True).ask().until('created')
    h1.others.transfer.copy.side_effect = lambda *_args, **_kw: ring.time.pass_(1) or meanwhile(h1) or 0
    assert move.source() == Action(WAIT, waits_for)
    h1.others.transfer.copy.side_effect = None
    move.source()
    assert (move.record.source_step, h1.others.transfer.copy.call_count) == ('stopped', 2)


def test_a_workload_is_not_handed_over_while_another_container_uses_its_data(ring, h1):
    move = ring.run(data=True).ask().until('created')
    h1.engine.run('backup', 'web:1', Binds=['rows:/rows:ro'])
    assert move.source() == Action(WAIT, 'containers to end that may have changed its data: backup, web')


def test_a_move_is_aborted_if_the_files_of_the_project_have_changed(ring, h1):
    up(h1, {'web': ('web:1', '', {})})
    move = ring.adopt('shop').ask('shop').until('created')
    h1.host_files.edit(FOLDER + '/compose.yaml', 'services: newer')
    assert move.source().name == STOP
    assert_aborted(ring, move, 'files of the project changed during the move')


def test_the_workload_is_started_again_if_the_ring_goes_out_of_reach_during_the_last_copy(ring, h1):
    move = ring.run(data=True).ask().until('created')
    h1.others.transfer.copy.side_effect = lambda *_args, **_kw: setattr(h1.store, 'read', Mock(side_effect=StoreUnavailable('out of reach'))) or 0
    with pytest.raises(StoreUnavailable):
        move.source()
    assert (h1.states(), h1.policy(), h1.source.stops.moves) == ({'web': 'running'}, 'always', ())


def test_unreported_stops_survive_a_restart_until_their_moves_have_ended(ring, h1):
    first, second = (ring.run(name).ask(name) for name in 'ab')
    for move in (first, second):
        h1.source.stops.add(move.plan, {'containers': []})
    h1.source.stops.retain([second.id, 'another move'])
    assert UnreportedStops(h1.workloads, h1.parts.starter, h1.host_files).moves == (second.id,)
    h1.engine.remove_running('b')
    h1.source.stops.start_again(second.id)
    assert UnreportedStops(h1.workloads, h1.parts.starter, h1.host_files).moves == ()


@pytest.mark.parametrize('is_removed', [False, True])
def test_a_living_source_reports_the_stop_when_it_has_given_the_workload_away(ring, h1, is_removed):
    move = ring.run().ask().replan(mode='failover', source_lives=True).until('created')
    h1.engine.stop('web', 1)
    if is_removed:
        h1.engine.remove('web')
    h1.others.giving_away.prepare.side_effect = ['its data to be sent', '']
    assert (move.source(), move.record.source_step) == (Action(WAIT, 'its data to be sent'), 'claimed')
    assert (move.source().name, move.record.source_step) == ('give away', 'stopped')
    h1.others.giving_away.prepare.assert_called_with(move.plan, ring.row(), not is_removed)


def test_a_living_source_aborts_the_failover_if_it_must_keep_the_workload(ring, h1):
    move = ring.run().ask().replan(mode='failover', source_lives=True).until('created')
    h1.engine.stop('web', 1)
    h1.others.giving_away.prepare.side_effect = MoveRefused('Its data is back', 'It stays.')
    assert move.source().name == 'give away'
    assert_aborted(ring, move, 'Its data is back')


@pytest.mark.parametrize('is_progressing', [True, False])
def test_the_source_waits_for_a_target_that_restores_data_only_while_that_makes_progress(ring, h1, h2, is_progressing):
    move, seen = ring.run().ask().until('image ready'), []
    h1.others.transfer.call.side_effect = lambda _row, _method, **params: h2.target.makes_progress(params['move'])

    def create(*_arguments):
        move.source()
        for done in (1, 1 + is_progressing):
            h2.others.transfer.local_progress.return_value = done
            ring.time.pass_(3600)
            seen.append(move.source().name)
        return 'id'

    h2.parts.creation.create_copy = create
    move.target()
    assert seen == [WAIT_FOR_OTHER, WAIT_FOR_OTHER if is_progressing else ABORT]


def test_the_source_waits_for_a_target_that_loads_the_image(ring, h1, h2):
    h2.engine.images.clear()
    h1.others.transfer.send.return_value = 'sum'
    move, seen = ring.run().ask().until('image sent'), []
    h1.others.transfer.call.side_effect = lambda _row, _method, **params: h2.target.makes_progress(params['move'])

    def receive(*_arguments):
        for _hour in range(3):
            seen.append(move.source().name)
            ring.time.pass_(3600)
        return io.BytesIO(b''.join(h1.engine.save('web:1')))

    h2.others.transfer.receive = receive
    move.target()
    assert (seen, move.record.target_step, h2.target.makes_progress(move.id)) == ([WAIT_FOR_OTHER] * 3, 'image ready', False)


def test_the_deadline_holds_for_a_target_that_cannot_be_asked(ring, h1):
    h1.others.transfer.call.side_effect = EngineError('h2 cannot be reached')
    move = ring.run().ask().until('image ready')
    move.source()
    ring.time.pass_(61)
    assert move.source().name == ABORT
