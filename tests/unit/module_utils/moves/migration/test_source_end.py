# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the source ends a move: it restarts the old copy after an abort, and removes it after a commit."""
from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import move_request, next_id
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import CLOSE, WAIT, WITHDRAW, Action
from simulator.fixtures.project import up
from simulator.fixtures.standby import VOLUME

TWO = {'db': ('web:1', '', {}), 'web': ('web:1', '', {})}


def aborted(ring, move):
    """Let the target fail, and the source take its claim back."""
    move.set(target_step='failed', target_note='no room')
    move.source()
    assert not ring.row(move.plan.name).move
    return move


def test_a_refused_request_is_recorded_counted_and_closed(ring, h1):
    move = ring.run().ask(target='h1')
    h1.others.decisions.refuse.assert_called_once_with(move_request(move.record), 'Application web is already on h1', None)
    h1.others.ended.assert_called_once_with(move_request(move.record), 'refused')
    assert (move.record.source_step, ring.store.open_moves('h1')) == ('aborted', {})


def test_after_an_abort_the_old_copy_runs_again_with_its_restart_policy(ring, h1):
    move = aborted(ring, ring.run().ask().until('stopped'))
    h1.source.stops.add(move.plan, {'containers': []})
    assert move.source().name == WITHDRAW
    assert (h1.states(), h1.policy(), move.record.source_note) == ({'web': 'running'}, 'always', 'failed by h2: no room')
    h1.others.ended.assert_called_once_with(move.plan, 'aborted')
    assert (ring.store.open_moves('h1'), h1.source.stops.moves) == ({}, ())


@pytest.mark.parametrize('plan, row', [
    ({'exclusive': True}, {}), ({'source_lives': True}, {}), ({'running': False}, {}),
    ({}, {'desired_state': 'stopped'}), ({}, {'instance': 'newer'}), ({}, {'owner': ''})])
def test_an_abort_does_not_start_a_copy_that_the_source_must_not_run(ring, h1, plan, row):
    move = aborted(ring, ring.run().ask().until('stopped')).replan(**plan)
    ring.change('web', **row)
    move.source()
    assert (move.record.source_step, h1.states()) == ('aborted', {'web': 'exited'})


@pytest.mark.parametrize('mode, step, state', [
    ('stop-first', 'created', 'running'), ('stop-first', 'admitted', 'exited'), ('start-first', 'created', 'exited')])
def test_an_abort_starts_the_rest_of_a_project_only_if_the_move_may_have_stopped_it(ring, h1, mode, step, state):
    up(h1, TWO)
    move = aborted(ring, ring.adopt('shop').ask('shop').until(step)).replan(mode=mode)
    h1.engine.stop('shop-db-1', 1)
    move.source()
    assert h1.states() == {'shop-db-1': state, 'shop-web-1': 'running'}


@pytest.mark.parametrize('step, is_stopped, waits', [
    ('stopped', True, True), ('stopped', False, True), ('created', True, True), ('created', False, False), ('admitted', True, False)])
def test_a_move_that_has_stopped_its_copy_stays_open_while_a_failover_has_claimed_the_workload(ring, h1, step, is_stopped, waits):
    move = ring.run().ask().until(step)
    h1.engine.stop('web', 1) if is_stopped else h1.engine.start('web')
    ring.change('web', move='failover', move_to='h3')
    assert move.source() == (Action(WAIT, 'move failover to end') if waits else Action(WITHDRAW, 'aborted'))
    assert h1.states() == {'web': 'exited' if is_stopped else 'running'}


def test_the_restart_of_the_old_copy_is_retried_for_a_minute(ring, h1):
    move = aborted(ring, ring.run().ask().until('stopped'))
    h1.engine.refuses_start.add('web')
    for pause_s in (59.5, 0.5):
        assert move.source().name == WAIT
        ring.time.pass_(pause_s)
    assert move.source().name == WITHDRAW
    assert move.record.source_note.startswith('failed by h2: no room; the old copy could not be restarted: Docker refused')


def test_a_move_stays_open_while_docker_is_not_available_for_the_restart(ring, h1):
    move = aborted(ring, ring.run().ask().until('stopped'))
    h1.engine.start = Mock(side_effect=EngineUnavailable('no answer'))
    with pytest.raises(EngineUnavailable):
        move.source()


def test_the_old_copy_is_not_restarted_without_its_data_and_the_target_is_asked_to_keep_what_it_has(ring, h1):
    move = aborted(ring, ring.run(data=True).ask().until('stopped'))
    h1.host_files.delete(VOLUME)
    assert 'volume rows is gone' in move.source().reason
    ring.time.pass_(60)
    move.source()
    assert h1.states() == {'web': 'exited'}
    assert move.record.source_note.endswith('what was copied stays on the target, where "ringfleet data" shows it')


def test_the_end_of_a_move_names_the_failover_that_overtook_it(ring):
    move = ring.run().ask()
    move.set(source_note='copying data')
    ring.change('web', owner='h3', epoch=2, move='')
    move.source()
    assert move.record.source_note == 'another move took the application over'


@pytest.mark.parametrize('fence', [Mock(side_effect=Conflict('changed')), None], ids=['row changes', 'claim arrives'])
def test_a_move_is_not_withdrawn_while_its_claim_may_still_be_applied(ring, h1, fence):
    move, claimed = ring.run().ask(), ring.row()
    move.set(source_step='planned')
    ring.change('web', move='', move_to='')
    h1.store.fence = fence or Mock(return_value=claimed)
    move.source()
    assert move.record.source_step == 'planned'


def test_a_failover_continues_on_the_next_best_host_if_the_target_cannot_get_the_image(ring, h2):
    move = ring.run().fail_over(target='').replan(target='h2')
    move.set(target_step='image wanted', target_times={'image wanted': 1})
    move.source()
    move.source()
    following = move_request(ring.store.move(next_id(move.id)))
    assert (following.declined, following.notes) == (('h2',), {'h2': 'the image is not on h2, and no registry has it'})
    assert list(ring.store.open_moves('h3'))[-1] == next_id(move.id)


def test_clients_of_the_old_copy_may_finish_before_it_is_removed(ring, h1):
    move = ring.run(mode='start-first').ask().until('healthy')
    stop, policies = h1.engine.stop, []
    h1.engine.stop = lambda *args: policies.append(h1.policy()) or stop(*args)
    move.source()
    h1.others.mesh.wait_for_clients.assert_called_once_with(move.plan.instance, 10.0)
    assert (policies, h1.states(), ring.store.placements('h1'), ring.store.open_moves('h1')) == (['no'], {}, [], {})
    h1.others.events.send.assert_called_once_with('moved', 'web', move.id, 'h1 to h2, because unknown moved it from h1')
    h1.others.ended.assert_called_once_with(move.plan, 'done')


def test_a_move_whose_new_copy_is_unhealthy_is_counted_as_such(ring, h1):
    move = ring.run(healthcheck={'Test': ['CMD', 'false']}).ask().until('cleaned')
    h1.others.ended.assert_called_once_with(move.plan, 'unhealthy')


def test_the_placement_is_dropped_if_the_old_copy_is_gone_already(ring, h1):
    move = ring.run().ask().until('healthy')
    h1.engine.remove('web')
    move.source()
    assert ring.store.placements('h1') == []


@pytest.mark.parametrize('happens', [
    lambda ring, move: ring.change('h2', state='down'),
    lambda ring, move: move.replan(mode='failover'),
    lambda ring, move: ring.change('web', owner='h1', epoch=9, instance=move.plan.instance),
    lambda ring, move: move.replan(replacement={'idle': ()}) and ring['h1'].engine.write('web', '/notes')],
    ids=['target is down', 'failover', 'it is the application again', 'a replaced version has files of its own'])
def test_an_old_copy_that_may_still_be_needed_stays_with_its_placement(ring, h1, happens):
    move = ring.run().ask().until('healthy')
    happens(ring, move)
    move.source()
    assert (move.record.source_step, h1.states(), len(ring.store.placements('h1'))) == ('cleaned', {'web': 'exited'}, 1)


def test_an_old_copy_is_removed_if_the_workload_has_come_back_in_other_containers(ring, h1):
    move = ring.run().ask().until('healthy')
    ring.change('web', owner='h1', epoch=9, instance='newer')
    move.source()
    assert (h1.states(), len(ring.store.placements('h1'))) == ({}, 1)


def test_a_source_that_crashed_after_its_last_step_still_closes_the_move(ring):
    move = ring.run().ask().until('cleaned')
    ring.store.index_move('h1', move.id)
    assert (move.source().name, ring.store.open_moves('h1')) == (CLOSE, {})
