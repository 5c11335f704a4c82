# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host becomes the coordinator of a failed host, and finds the moves that it has to finish."""
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.config import Pause
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow

SILENT = 'it is silent'


def h1(core):
    row = core.store.read(HostRow, 'h1')
    return row.state, row.coordinator, row.failover_epoch


def test_a_lost_host_is_marked_down_announced_and_failed_over_in_one_pass(core):
    core.workload()
    core.losses = {'h1': SILENT}
    core.failover.run()
    assert (h1(core), core.sent, core.told) == (('down', 'h2', 1), [('down', 'h1: ' + SILENT)], [('host_down', 'h1', SILENT)])
    assert core.hurried == ['power fencing', 'replicas', 'shared networks', 'moves']
    assert [(each.name, each.by, each.reasons) for each in core.requests()] == [('web', 'the failover of h1 by h2', ('host h1 is down',))]


def change_the_row(core):
    before = core.members.hosts()
    core.members.hosts = lambda: before
    core.store.change(HostRow, 'h1', boot_id='after its return')


def pause_after_the_judgement(core):
    read = core.store.read
    core.store.read = lambda kind, key: (setattr(core, 'losses', {}), read(kind, key))[1]


def lose_the_race(core):
    def swap(_before, _after):
        raise Conflict('changed')
    core.store.swap = swap


@pytest.mark.parametrize('act', [change_the_row, pause_after_the_judgement, lose_the_race])
def test_an_outdated_judgement_leads_to_nothing(core, act):
    core.workload(exclusive=True)
    core.losses = {'h1': SILENT}
    act(core)
    core.failover.run()
    assert (h1(core), core.sent, core.failover.pending) == (('normal', '', 0), [], {})


@pytest.mark.parametrize(('row', 'is_claimed'), [
    ({'state': 'down'}, True), ({'lease_expired': True}, True), ({}, False), ({'state': 'down', 'coordinator': 'h4'}, False)])
def test_a_failover_whose_coordinator_is_gone_is_taken_over_with_its_moves(core, row, is_claimed):
    state = core.store.change(HostRow, 'h1', **{'coordinator': 'h3', **row}).state
    core.store.change(HostRow, 'h3', state='down', coordinator='h4')
    for ident, source in (('1-a', 'h1'), ('2-a', 'h3')):
        core.plan(ident, source=source)
        core.store.index_move('h3', ident)
    core.store.index_move('h3', '3-not planned yet')
    core.failover.run()
    assert (h1(core) == (state, 'h2', 1), core.told) == (is_claimed, [])
    assert (core.sent, list(core.store.open_moves('h2'))) == (([('down', 'h1: its coordinator h3 is gone')], ['1-a']) if is_claimed else ([], []))


def test_a_host_whose_lease_has_expired_is_marked_down_only_once_when_it_is_lost(core):
    core.store.change(HostRow, 'h1', lease_expired=True, coordinator='h3')
    core.store.change(HostRow, 'h3', state='left')
    core.losses = {'h1': SILENT}
    core.store.read, read, reads = lambda kind, key: reads.append(key) or read(kind, key), core.store.read, []
    core.failover.run()
    assert (reads.count('h1'), h1(core), len(core.told)) == (1, ('down', 'h2', 1), 1)


@pytest.mark.parametrize('coordinator', ['h2', 'h3'])
def test_a_host_never_coordinates_its_own_failover(core, coordinator):
    core.store.change(HostRow, 'h2', lease_expired=True, coordinator=coordinator)
    core.store.change(HostRow, 'h3', state='left')
    core.workload(owner='h2', exclusive=True)
    core.failover.run()
    assert (core.sent, core.failover.pending) == ([], {})


@pytest.mark.parametrize(('state', 'silent', 'is_gone'), [
    ('left', ((), None), True), ('down', ((), None), True), ('normal', (('heartbeat',), 30.0), True), ('normal', (('heartbeat',), 29.5), False),
    ('normal', (('heartbeat',), None), False), ('normal', (('gossip',), 99.0), False)])
def test_a_host_cannot_coordinate_after_half_a_minute_without_a_heartbeat(core, state, silent, is_gone):
    core.store.change(HostRow, 'h3', state=state)
    core.silent, core.losses = {'h3': silent}, {'h1': SILENT}
    assert core.arming.gone() == ({'h1', 'h3'} if is_gone else {'h1'})


@pytest.mark.parametrize(('write_s', 'claimed', 'is_placed'), [(0.1, 2, True), (0.15, 2, False), (0.3, 1, False)])
def test_after_slow_claims_other_tasks_have_their_turn_first(core, write_s, claimed, is_placed):
    core.time.now, core.losses = 0.0, {'h1': SILENT, 'h4': SILENT}
    core.events.send = lambda _kind, detail: core.time.pass_(write_s)
    core.workload()
    core.failover.run()
    assert (len(core.told), bool(core.requests()), 'failover' in core.hurried) == (claimed, is_placed, not is_placed)
    core.losses = {}
    core.failover.run()
    assert core.requests()


def test_slow_claims_that_fail_do_not_hold_up_the_others(core):
    def read(kind, key):
        core.time.pass_(key == 'h1')
        return None if key == 'h1' else ring_read(kind, key)

    ring_read, core.store.read = core.store.read, read
    core.store.change(HostRow, 'h3', state='down', coordinator='h2')
    core.workload(owner='h3')
    core.losses = {'h1': SILENT}
    core.failover.run()
    assert len(core.requests()) == 1
    core.losses['h4'] = SILENT
    core.failover.run()
    assert core.told == [('host_down', 'h4', SILENT)]


def test_a_paused_fleet_claims_nothing_and_shows_what_waits(core):
    core.config.set_pause(Pause('new switches'))
    core.workload()
    core.workload('idle', desired_state='stopped')
    core.losses = {'h1': SILENT}
    core.failover.run()
    assert (h1(core), core.failover.kinds) == (('normal', '', 0), {'web': 'not armed', 'idle': 'stopped'})
    assert core.decided == [('web', 'the fleet is paused (new switches)'), ('idle', 'its user stopped it')]


def test_a_paused_fleet_still_follows_a_failover_that_is_under_way(core):
    core.config.set_pause(Pause('new switches'))
    core.store.change(HostRow, 'h1', state='down', coordinator='h2')
    core.workload(move='1-a', move_to='h3')
    core.plan('1-a')
    core.time.pass_(60)
    for _pass in range(4):
        core.time.pass_(5)
        core.failover.run()
    assert (core.failover.kinds, core.hurried) == ({'web': 'under way'}, [])


@pytest.mark.parametrize(('row', 'plan', 'is_indexed'), [
    ({}, {}, True), ({'owner': 'h3', 'previous': 'h1'}, {}, True), ({'owner': 'h2'}, {'source': 'h2'}, True),
    ({}, {'mode': 'stop-first'}, False), ({'owner': 'h2'}, {'source': 'h2', 'mode': 'stop-first'}, False), ({'owner': 'h2'}, {'source': 'h4'}, False)])
def test_open_failovers_of_this_host_and_of_those_that_it_coordinates_are_found_again(core, row, plan, is_indexed):
    core.store.change(HostRow, 'h1', coordinator='h2')
    core.plan('1-a', **plan)
    core.last_pass.view.rows['web'] = core.workload(move='1-a', **row)
    core.failover.run()
    assert (list(core.store.open_moves('h2')), core.hurried) == ((['1-a'], ['moves']) if is_indexed else ([], []))


def test_only_unknown_moves_of_this_host_are_read_and_only_once_for_each_pass_of_the_reconciler(core):
    moves = {'known': 'h2', 'foreign': 'h3', 'replace-2': 'h2', '': 'h2', 'unknown': 'h2'}
    core.last_pass.view = SimpleNamespace(rows={move: core.workload('web ' + move, owner=owner, move=move) for move, owner in moves.items()})
    core.migrations.open = ['known']
    core.failover.run()
    core.failover.run()
    assert core.store.moves_read == ['unknown']


@pytest.mark.parametrize(('state', 'plan', 'step', 'row', 'after'), [
    ('down', {}, 'stopped', {}, 'cleaned'), ('normal', {}, 'stopped', {}, 'stopped'), ('down', {'source': 'h4'}, 'stopped', {}, 'stopped'),
    ('down', {}, 'aborted', {}, 'aborted'), ('down', {}, 'stopped', {'epoch': 0}, 'stopped'), ('down', {}, 'stopped', {'owner': 'h1'}, 'stopped')])
def test_the_coordinator_ends_the_committed_moves_of_a_host_that_is_down(core, state, plan, step, row, after):
    core.store.change(HostRow, 'h1', state=state, lease_expired=True, coordinator='h2')
    core.workload(**{'owner': 'h3', 'epoch': 1, **row})
    core.plan('1-a', mode='stop-first', **plan)
    core.store.put_move('1-a', to='h1', source_step=step)
    core.store.index_move('h1', '2-not planned yet')
    core.failover.run()
    assert core.store.move('1-a').source_step == after
