# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The target of a move: what it admits, what it does when a step fails, and what it leaves behind."""
from __future__ import annotations

import io
from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Place
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, EngineError, EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import (
    CLOSE, CREATE, GIVE_UP, LEAVE_UNCLAIMED, START, WAIT, WAIT_FOR_OTHER, Action)
from ansible_collections.ringfleet.core.plugins.module_utils.model import Placement
from ansible_collections.ringfleet.core.plugins.module_utils.names import leftover_name
from simulator.fixtures.project import up
from simulator.fixtures.standby import VOLUME

MOST_MEMORY = 7 << 30


def add_leftover(ring, host, **options):
    """Give h2 a stopped copy from an epoch in which it owned the workload. Returns its id."""
    ident = host.engine.run('web', 'web:1', {'ringfleet.managed': 'true'}, **options)
    host.engine.stop(ident, 1)
    ring.store.put_placement(Placement('h2', 'web', ident, 0))
    return ident


def test_a_move_that_succeeds_is_announced_and_closed(ring, h2):
    move = ring.run().ask().until('admitted')
    assert ring.store.placements('h2') == [Placement('h2', 'web', '', 2)]
    move.until('committed')
    assert h2.others.mesh.update.call_args.args[0].owner == 'h2'
    assert ring.store.placements('h2') == [Placement('h2', 'web', ring.row().instance, 2)]
    move.until('healthy')
    assert (h2.policy(), 'started' in move.record.target_times) == ('always', False)
    move.until('done')
    h2.others.shared_networks.arrive.assert_called_once_with('web')
    h2.others.shared_networks.announce_owner.assert_called_once_with('web')
    h2.others.events.send.assert_called_once_with('effective', 'web', move.id, 'on h2')
    h2.others.transfer.discard.assert_called_once_with(move.id)
    assert (ring.row().moved_for, ring.store.open_moves('h2')) == ('asked', {})
    ring.store.index_move('h2', move.id)
    assert (move.target().name, ring.store.open_moves('h2')) == (CLOSE, {})


def test_the_target_learns_the_route_of_a_workload_before_it_acts(ring, h2):
    ring.run().ask().target()
    h2.others.mesh.update.assert_called_once_with(ring.row())


def test_a_copy_that_starts_first_is_recorded_as_started(ring):
    assert ring.run(mode='start-first').ask().until('started').record.target_step == 'started'


def test_an_unhealthy_copy_gets_its_restart_policy_too(ring, h2):
    move = ring.run(healthcheck={'Test': ['CMD', 'false']}).ask().until('unhealthy')
    assert (h2.policy(), move.record.target_note) == ('always', 'running, health check: unhealthy')


def test_a_copy_that_was_recreated_after_its_health_report_gets_its_restart_policy_at_the_end(ring, h2):
    move = ring.run().ask().until('cleaned')
    h2.workloads.disable_restart(ring.row().instance)
    move.until('done')
    assert h2.policy() == 'always'


def test_a_received_image_is_deleted_as_soon_as_it_is_loaded(ring, h1, h2):
    h2.engine.images.clear()
    move = ring.run().ask().until('image sent')
    h2.others.transfer.receive.return_value = io.BytesIO(b''.join(h1.engine.save('web:1')))
    move.target()
    assert (move.record.target_step, move.record.target_note) == ('image ready', 'sent by the source')
    h2.others.transfer.discard.assert_called_once_with(move.id)


def test_a_host_that_is_leaving_declines(ring):
    move = ring.run().ask()
    ring.change('h2', state='leaving')
    assert move.until('declined').record.target_note == 'this host is leaving'


@pytest.mark.parametrize('step', ['claimed', 'stopped'], ids=['admission', 'commit'])
def test_an_exclusive_workload_waits_for_the_lease_of_the_target(ring, h2, step):
    move = ring.run(exclusive=True).ask().until(step)
    h2.others.gate.ready.return_value, before = 'its lease', move.record
    assert (move.target(), move.record) == (Action(WAIT, 'its lease'), before)


@pytest.mark.parametrize('end, later_s, step', [('withdrawn', 0, 'image ready'), ('done', 9.5, 'declined'), ('done', 10, 'image ready')])
def test_memory_stays_reserved_until_the_move_is_withdrawn_or_the_workload_shows_in_the_load(ring, end, later_s, step):
    first = ring.run().run('blog').ask().replan(memory=MOST_MEMORY).until('admitted')
    if end == 'withdrawn':
        ring.change('web', move='')
    first.until(end)
    ring.time.pass_(later_s)
    second = ring.ask('blog').replan(memory=1)
    second.target()
    assert second.record.target_step == step


def test_a_leftover_copy_is_renamed_for_a_move_and_removed_after_it(ring, h2):
    ident = add_leftover(ring, h2)
    move = ring.run().ask().until('cleaned')
    assert h2.states() == {'web': 'running', leftover_name('web', ident): 'exited'}
    move.until('done')
    assert h2.states() == {'web': 'running'}


def test_a_leftover_copy_with_files_of_its_own_stays_after_a_move(ring, h2):
    h2.engine.write(add_leftover(ring, h2), '/notes')
    ring.run().ask().until('done')
    assert len(h2.states()) == 2


def test_a_leftover_copy_gives_way_to_newer_data_unless_it_has_files_of_its_own(ring, h2):
    ident = add_leftover(ring, h2)
    h2.engine.write(ident, '/notes')
    move = ring.run(data=True).ask().until('failed')
    assert move.record.target_note == 'A former copy here cannot be removed: only its containers have /notes'
    move.until('withdrawn').until('aborted')
    assert [each.instance for each in ring.store.placements('h2')] == [ident]
    h2.engine.boxes[ident]['changes'].clear()
    ring.ask().until('admitted')
    assert h2.states() == {}


def test_the_containers_of_a_new_version_stay_if_its_move_is_declined(ring, h2):
    deployed = h2.engine.run('web', 'web:1')
    h2.engine.stop(deployed, 1)
    move = ring.run(data=True).ask().replan(replacement={'deployed': deployed}, memory=MOST_MEMORY + 1).until('declined')
    assert 'of memory' in move.record.target_note and h2.states() == {'web': 'exited'}


def test_data_that_appears_on_the_target_after_the_admission_is_not_replaced(ring, h2):
    move = ring.run(data=True).ask().until('image ready')
    h2.host_files.write(VOLUME, 'a backup')
    h2.engine.run('restore', 'web:1', Binds=['rows:/rows'])
    assert move.until('failed').record.target_note == 'volume rows exists on h2 already: container restore uses it, so choose another host or another name'


def test_arrived_data_keeps_its_lineage_and_is_sealed_by_its_move(ring, h2):
    move = ring.run(data=True).ask().until('created')
    holding = h2.ledger.holdings.of('web')
    assert (holding.identity, holding.instance, holding.history) == (move.plan.instance, move.record.instance, (move.id,))
    database = VOLUME.rpartition('/')[0] + '/dump.rdb'
    for path in (VOLUME, database):
        h2.host_files.write(path, 'row 1')
    move.until('done')
    h2.host_files.delete(database)
    assert h2.ledger.observer.looks_emptied('web')


def test_a_move_does_not_fail_because_docker_is_not_available_on_the_target(ring, h2):
    move = ring.run().ask().until('image ready')
    h2.engine.create = Mock(side_effect=EngineUnavailable('no answer'))
    with pytest.raises(EngineUnavailable):
        move.target()


def test_an_exclusive_copy_that_cannot_start_is_not_tried_again_and_returns_after_the_guard_has_confirmed_that(ring, h2):
    move = ring.run(exclusive=True).ask().until('committed')
    h2.engine.refuses_start.add('web')
    h2.others.gate.ensure_stopped.side_effect = ['the guard', '']
    assert (move.target(), ring.row().owner) == (Action(WAIT, 'the guard'), 'h2')
    h2.engine.refuses_start.clear()
    move.target()
    assert (ring.row().owner, ring.row().epoch, h2.states()) == ('h1', 3, {'web': 'created'})
    assert move.until('aborted').record.source_note.startswith('returned by h2: Docker refused')
    assert (h2.states(), ring.store.placements('h2')) == ({}, [])


@pytest.mark.parametrize('replacement, step', [({}, 'stuck'), ({'idle': ()}, 'unhealthy')])
def test_a_project_that_has_started_in_part_stays_on_the_target(ring, h1, h2, replacement, step):
    up(h1, {'db': ('web:1', '', {}), 'web': ('web:1', 'db:service_started:false', {})})
    move = ring.adopt('shop').ask('shop').replan(replacement=replacement).until('committed')
    h2.engine.refuses_start.add('shop-web-1')
    move.target()
    assert (move.record.target_step, ring.row('shop').owner) == (step, 'h2')


def stuck(ring, move):
    """Remove the new copy after the commit, so that it cannot be recreated."""
    ring['h2'].engine.remove('web')
    ring['h2'].engine.create = Mock(side_effect=EngineError('no room'))
    assert (move.target().name, move.record.target_step, move.target().name) == (CREATE, 'stuck', WAIT)
    return move


def test_a_stuck_move_is_retried_every_30_s_and_records_only_a_new_reason(ring, h2):
    move = stuck(ring, ring.run().ask().until('committed'))
    since = move.record.target_times['stuck']
    for reason in ('no room', 'no network'):
        h2.engine.create.side_effect = EngineError(reason)
        ring.time.pass_(29.5)
        assert move.target().name == WAIT
        ring.time.pass_(0.5)
        assert (move.target().name, move.record.target_note) == (CREATE, reason)
        assert (move.record.target_times['stuck'] == since) == (reason == 'no room')


@pytest.mark.parametrize('happens, owner', [
    (lambda ring, move: None, 'h1'),
    (lambda ring, move: ring.change('h1', state='left'), 'h2'),
    (lambda ring, move: move.replan(mode='failover'), 'h2'),
    (lambda ring, move: ring.change('h1', state='down') or move.replan(mode='failover'), 'h1'),
    (lambda ring, move: ring['h2'].engine.run('web', 'web:1'), 'h2'),
    (lambda ring, move: ring['h2'].engine.run('blog', 'web:1'), 'h1')])
def test_after_three_minutes_a_vanished_copy_is_returned_if_the_source_can_do_better(ring, happens, owner):
    move = stuck(ring, ring.run().ask().until('committed'))
    happens(ring, move)
    ring.time.pass_(179.5)
    assert move.target().name != GIVE_UP
    ring.time.pass_(0.5)
    assert (move.target().name, ring.row().owner, ring.row().move) == (GIVE_UP, owner, '')


@pytest.mark.parametrize('is_lost, owner', [(False, 'h2'), (True, 'h1')])
def test_a_vanished_copy_with_data_is_returned_only_if_its_data_is_gone_too(ring, h2, is_lost, owner):
    move = ring.run(data=True).ask().until('committed')
    if is_lost:
        h2.engine.volumes.clear()
    stuck(ring, move)
    assert ('would not get its data back' in move.record.target_note) == is_lost
    ring.time.pass_(180)
    assert (move.target().name, ring.row().owner) == (GIVE_UP, owner)


def test_the_target_leaves_a_move_that_was_not_claimed_for_a_minute(ring, h2):
    move, claimed = ring.run().ask(), ring.row()
    ring.change('web', move='', move_to='')
    assert move.target(waited_s=59.5).name == WAIT_FOR_OTHER
    h2.store.fence = Mock(side_effect=[Conflict('changed'), claimed, ring.row()])
    assert [move.target(waited_s=60).name for _pass in range(3)] == [WAIT, WAIT, LEAVE_UNCLAIMED]
    assert (move.record.target_step, ring.store.open_moves('h2')) == ('withdrawn', {})


@pytest.mark.parametrize('step', ['stopped', 'cleaned'], ids=['commit', 'end'])
def test_a_step_is_not_recorded_if_the_row_has_changed_first(ring, h2, step):
    move = ring.run().ask().until(step)
    h2.store.swap, before = Mock(side_effect=Conflict('changed')), move.record
    move.target()
    assert move.record == before


@pytest.mark.parametrize('step, mode', [('admitted', 'stop-first'), ('created', 'stop-first'), ('started', 'start-first')])
def test_an_aborted_move_leaves_nothing_on_the_target(ring, h2, step, mode):
    move = ring.run(mode=mode).ask().until(step)
    ring.change('web', move='', move_to='')
    move.until('withdrawn')
    assert (h2.states(), ring.store.placements('h2'), ring.store.open_moves('h2')) == ({}, [], {})


@pytest.mark.parametrize('began_commit, states', [(False, {}), (True, {'web': 'created'})])
def test_the_copy_of_an_overtaken_move_stays_if_it_may_have_been_the_workload(ring, h2, began_commit, states):
    move = ring.run().ask().until('stopped')
    if began_commit:
        ring.store.put_placement(Placement('h2', 'web', move.record.instance, 2))
    ring.change('web', owner='h3', epoch=3, instance='third', move='')
    move.until('withdrawn')
    assert (h2.states(), len(ring.store.placements('h2'))) == (states, len(states))


@pytest.mark.parametrize('has_run', [False, True])
def test_the_data_of_an_aborted_move_is_marked_as_unused_unless_its_copy_has_run(ring, h2, has_run):
    move = ring.run(data=True).ask().until('created')
    h2.workloads.data.aside.mark_unused = mark = Mock()
    if has_run:
        h2.engine.start('web')
    ring.change('web', move='', move_to='')
    move.until('withdrawn')
    assert mark.called != has_run


def test_a_copy_does_not_start_after_its_data_was_replaced(ring, h2):
    move = ring.run(data=True).ask().until('committed')
    h2.ledger.holdings.put('web', replace(h2.ledger.holdings.of('web'), places={'volume rows': Place('/mnt/rows', 'former')}))
    assert (move.target().name, h2.states(), move.record.target_note) == (
        START, {'web': 'created'}, 'on h2, volume rows is gone. Bring the data back. If what is there is right: ringfleet accept-data web')


@pytest.mark.parametrize('row, states', [({'owner': 'h2'}, {'web': 'created'}), ({'owner': 'h2', 'instance': 'other'}, {}), ({'owner': 'h3'}, {})])
def test_the_copy_of_an_aborted_move_stays_if_the_row_names_it(ring, h2, row, states):
    move = ring.run().ask().until('created')
    ring.change('web', **{'move': '', 'instance': move.record.instance, **row})
    move.until('withdrawn')
    assert (h2.states(), bool(ring.store.placements('h2'))) == (states, row['owner'] == 'h2')


def test_a_move_whose_workload_has_moved_on_ends_without_handing_its_copy_to_docker(ring, h2):
    move = ring.run().ask().until('committed')
    ring.change('web', owner='h3', epoch=3, instance='third', move='')
    move.until('done')
    assert h2.policy() == 'no'


def test_placeholders_and_a_deployment_that_failed_on_them_give_way_to_the_returning_workload(ring, h2):
    placeholders = h2.workloads.data.placeholders
    placeholders.add('web', {}, ['/srv/former'])
    placeholders.restore('web', 'h1', 'h2')
    h2.engine.refuses_start.add('web')
    with pytest.raises(EngineError):
        h2.engine.run('web', 'web:1')
    ring.run(data=True).ask().until('created')
    assert not placeholders.is_file('/srv/former')


def test_no_placeholder_takes_the_place_of_the_data_of_a_new_version_that_gives_way(ring, h2):
    h2.host_files.write(VOLUME, 'an empty database')
    deployed = h2.engine.run('web', 'web:1', Binds=['rows:/var/lib/db'])
    h2.engine.stop(deployed, 1)
    ring.run(data=True).ask().replan(replacement={'deployed': deployed}).until('admitted')
    assert h2.workloads.data.aside.listed()[deployed].get('replaced')


def test_only_writable_folders_of_a_new_copy_count_as_written(ring, h1, h2):
    h1.host_files.edit('/srv/uploads/a.png', 'x' * (5 << 20))
    h1.host_files.edit('/srv/films/a.mkv', 'x' * (5 << 20))
    h1.host_files.write(VOLUME, 'row 1')
    move = ring.run(Binds=['rows:/rows', '/srv/uploads:/uploads', '/srv/films:/films:ro']).ask().replan(lineage='').until('created')
    assert (len(move.plan.data), h2.workloads.data.written.by_containers()) == (3, ['/srv/uploads'])
    assert h2.ledger.holdings.of('web').identity == move.record.instance
