# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves in both modes: every step, every reason to refuse or abort, and a crash at every write of source and target."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused, RingfleetError, UnknownWorkload, UnknownHost
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.encryption import unseal
from simulator.fixtures.migration import IMAGE, assert_runs_once, fleet_with, settled
from simulator.fixtures.variants import variants
from simulator.fleet import KEY

HEALTH = {'Test': ['CMD', 'true'], 'Interval': 10 ** 9, 'Timeout': 10 ** 9}


@pytest.mark.parametrize('mode', ['start-first', 'stop-first'])
@variants('healthcheck', [None, HEALTH], regular=(1,))
def test_a_move_transfers_the_container_and_its_rows(mode, healthcheck):
    fleet = fleet_with(mode, healthcheck=healthcheck)
    ident = fleet['h3'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'
    assert fleet.row('web').epoch == 2
    result = fleet['h1'].call('move.info', id=ident)['moves'][0]
    assert result['outcome'] == 'done'
    steps = [each['step'] for each in result['steps']]
    assert steps.index('target committed') < steps.index('source cleaned') < steps.index('target done')
    if mode == 'start-first':
        assert steps.index('target started') < steps.index('target committed')
        assert 'source stopped' not in steps
    else:
        assert steps.index('source stopped') < steps.index('target committed')
    kinds = {each['kind'] for each in fleet['h3'].call('event.info')['events']}
    assert {'joined', 'adopted', 'moved', 'effective'} <= kinds


def test_a_container_is_unchanged_after_moving_there_and_back():
    fleet = fleet_with('stop-first', Memory=64 << 20, Tmpfs={'/run': 'size=1m'})
    before = fleet['h1'].engine.inspect('web')
    for number, target in enumerate(('h2', 'h1'), 1):
        ident = fleet['h1'].call('move.ask', name='web', target=target)['id']
        fleet.run_until(settled(fleet, ident))
        assert fleet.row('web').owner == target
        assert fleet.row('web').epoch == 1 + number
    after = fleet['h1'].engine.inspect('web')
    after['Config']['Labels'].pop('ringfleet.move')
    before['Config'].pop('Hostname')
    after['Config'].pop('Hostname')
    assert after['Config'] == before['Config']
    assert after['HostConfig'] == before['HostConfig']


def test_a_stopped_container_moves_and_stays_stopped():
    fleet = fleet_with('stop-first')
    fleet['h1'].engine.stop('web', 1)
    fleet.run_until(lambda: fleet.row('web').desired_state == 'stopped')
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert [(host, state) for host, state, _id in fleet.copies('web')] == [('h2', 'created')]
    assert fleet.row('web').desired_state == 'stopped'


def test_an_unhealthy_copy_is_not_committed_in_start_first_mode():
    fleet = fleet_with('start-first', healthcheck={'Test': ['CMD', 'false']})
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h1'
    assert 'not healthy' in fleet['h1'].call('move.info', id=ident)['moves'][0]['source_note']


def test_an_unhealthy_copy_stays_on_the_target_in_stop_first_mode():
    fleet = fleet_with('stop-first', healthcheck={'Test': ['CMD', 'false']}, restart={'Name': 'always', 'MaximumRetryCount': 0})
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'
    assert fleet['h2'].engine.inspect('web')['HostConfig']['RestartPolicy']['Name'] == 'always'
    result = fleet['h3'].call('move.info', id=ident)['moves'][0]
    assert (result['outcome'], 'health check: unhealthy' in result['target_note']) == ('unhealthy', True)
    assert fleet['h3'].call('move.info', name='web', open=True)['moves'] == []


def test_a_copy_that_cannot_be_started_is_replaced_by_the_old_one():
    fleet = fleet_with('stop-first')
    fleet['h2'].engine.refuses_start.add('web')
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h1'
    assert fleet.row('web').epoch == 3
    assert 'returned by h2' in fleet['h1'].call('move.info', id=ident)['moves'][0]['source_note']


@pytest.mark.parametrize('mode', ['start-first', 'stop-first'])
def test_a_copy_that_is_removed_after_the_commit_is_recreated(mode):
    fleet = fleet_with(mode)
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    fleet['h1'].up = False
    fleet['h2'].engine.stop('web', 1)
    fleet['h2'].engine.remove('web')
    fleet.run(1)
    fleet['h1'].up = True
    fleet.run_until(settled(fleet, ident))
    fleet.run(40)
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'


def test_an_unhealthy_copy_that_is_removed_after_the_commit_is_recreated_and_started():
    fleet = fleet_with('stop-first')
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet['h2'].engine.inspect('web')['State']['Status'] == 'running')
    fleet['h2'].engine.stop('web', 1)
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'unhealthy')
    fleet['h2'].engine.stop('web', 1)
    fleet['h2'].engine.remove('web')
    fleet['h1'].up = True
    fleet.run_until(settled(fleet, ident))
    fleet.run(40)
    assert_runs_once(fleet)


def test_a_move_to_a_silent_target_is_aborted():
    fleet = fleet_with('stop-first')
    fleet['h2'].up = False
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'aborted')
    assert_runs_once(fleet)
    fleet['h2'].up = True
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)


def test_a_container_that_vanishes_on_the_target_does_not_disturb_a_move(monkeypatch):
    fleet = fleet_with('stop-first', image_on_target=True)
    fleet['h2'].engine.run('other', IMAGE)
    (other,), containers = fleet['h2'].engine.containers(), fleet['h2'].engine.containers
    fleet['h2'].engine.remove_running('other')
    # It is still in the list, and gone when the target asks for its ports.
    monkeypatch.setattr(fleet['h2'].engine, 'containers', lambda: [*containers(), other])
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert fleet.row('web').owner == 'h2'


def test_a_target_declines_if_the_name_is_taken():
    fleet = fleet_with('stop-first', image_on_target=True)
    fleet['h2'].engine.run('web', IMAGE)
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert fleet.row('web').owner == 'h1'
    assert 'named web already exists here' in fleet.tables.moves[ident].source_note


def test_a_target_declines_if_it_has_too_little_memory():
    fleet = fleet_with('stop-first', image_on_target=True)
    free = fleet['h2'].watcher.load.host().memory_free
    fleet['h1'].cgroups.memory = free + 1
    fleet.run(6)
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert fleet.row('web').owner == 'h1'
    assert 'MiB of memory' in fleet.tables.moves[ident].source_note


def test_a_move_is_aborted_if_the_image_cannot_be_sent():
    fleet = fleet_with('stop-first')
    fleet['h1'].transfer.refuses = True
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert 'could not be sent' in fleet.tables.moves[ident].source_note


@pytest.mark.parametrize('params, kind, words', [
    ({'name': 'nobody', 'target': 'h2'}, UnknownWorkload, 'No application nobody'),
    ({'name': 'web', 'target': 'h9'}, UnknownHost, 'No host h9'),
    ({'name': 'no name', 'target': 'h2'}, RingfleetError, 'not a container name'),
    ({'name': 'web', 'target': '-'}, RingfleetError, 'not a host name'),
])
def test_invalid_requests_change_nothing(params, kind, words):
    fleet = fleet_with('stop-first')
    with pytest.raises(kind, match=words):
        fleet['h1'].call('move.ask', **params)
    assert not fleet.tables.moves
    assert_runs_once(fleet)


@pytest.mark.parametrize('column', ['asked', 'request'])
@variants('text', ['{}', 'garbage', '{"jsonrpc": "2.0", "ringfleet": 99, "method": "workload.receive"}'], regular=(1,))
def test_an_unreadable_request_does_not_affect_other_moves(column, text):
    fleet = fleet_with('stop-first')
    fleet['h1'].store.put_move('0000-bad', **{column: text})
    for host in ('h1', 'h2'):
        fleet['h1'].store.index_move(host, '0000-bad')
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').owner == 'h2' and not fleet.row('web').move)
    fleet.run(5)
    assert_runs_once(fleet)
    result = {each['id']: each for each in fleet['h3'].call('move.info')['moves']}
    assert result[ident]['outcome'] == 'done'
    note = result['0000-bad']['source_note'] + result['0000-bad']['target_note']
    assert 'JSON' in note or 'Version 99' in note


def test_a_request_that_was_never_indexed_is_not_an_open_move():
    fleet = fleet_with('stop-first')
    # As if its sender had crashed before it indexed the request, or as if a newer version had written it.
    fleet['h2'].watcher.store.put_move('0001-lost', asked='{}', source_step='claimed', target_step='admitted')
    (result,) = fleet['h3'].call('move.info')['moves']
    assert (result['id'], result['outcome']) == ('0001-lost', 'abandoned')
    assert fleet['h3'].call('move.info', open=True)['moves'] == []
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    assert [each['id'] for each in fleet['h3'].call('move.info', open=True)['moves']] == [ident]


def test_a_container_has_one_move_at_a_time():
    fleet = fleet_with('stop-first')
    fleet['h2'].up = False
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run(2)
    with pytest.raises(MoveRefused, match='is in move '):
        fleet['h1'].call('move.ask', name='web', target='h3')


def test_a_container_that_cannot_move_is_refused_with_the_reason():
    fleet = fleet_with('stop-first', Devices=[{'PathOnHost': '/dev/ttyUSB0'}])
    with pytest.raises(MoveRefused, match='it uses the device /dev/ttyUSB0'):
        fleet['h1'].call('move.ask', name='web', target='h2')
    assert_runs_once(fleet)


def _writes_of_a_move(mode):
    """The writes of source and target in a move without a crash."""
    fleet = fleet_with(mode)
    for host in fleet.hosts.values():
        host.fuse.calls.clear()
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    return {name: list(fleet[name].fuse.calls) for name in ('h1', 'h2')}


def _crash_points():
    for mode in ('start-first', 'stop-first'):
        for host, calls in _writes_of_a_move(mode).items():
            for number, call in enumerate(calls):
                for when in ('before', 'after'):
                    yield pytest.param(mode, host, (number, when), id='%s-%s-%d-%s-%s' % (mode, host, number, when, call),
                                       marks=[pytest.mark.extended] * (when == 'before' or number % 8 != 1))


@pytest.mark.parametrize('mode, host, at', list(_crash_points()))
def test_after_a_crash_at_any_write_the_container_runs_once(mode, host, at):
    fleet = fleet_with(mode)
    fleet[host].fuse.calls.clear()
    fleet[host].fuse.at = at
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    fleet.run(5)
    assert fleet[host].crashes == 1
    assert_runs_once(fleet)
    move = fleet.tables.moves[ident]
    if move.target_step == 'done':
        # The copy is always compared with the original before the commit.
        assert 'created' in move.target_times


def test_a_row_that_changes_while_a_move_is_planned_does_not_stop_the_move(monkeypatch):
    fleet = fleet_with('stop-first')
    store, done = fleet['h1'].store, []
    keep = store.put_decision

    def noted(decision):
        keep(decision)
        if not done:
            done.append(1)
            row = store.read(WorkloadRow, 'web')
            store.swap(row, replace(row, desired_state='stopped'))

    monkeypatch.setattr(store, 'put_decision', noted)
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(settled(fleet, ident))
    assert_runs_once(fleet)
    assert fleet.row('web').owner == 'h2'
    fleet.run(5)
    assert fleet.row('web').desired_state == 'running'


def test_no_stored_request_has_the_temporary_restart_policy_of_a_move():
    fleet = fleet_with('stop-first')
    ident = fleet['h1'].call('move.ask', name='web', target='h2', by='test')['id']
    fleet.run_until(settled(fleet, ident))
    fleet.run(10)
    requests = [unseal(KEY, *key, sealed)['request'] for key, sealed in fleet.tables.specs.items()]
    assert {each['config']['HostConfig']['RestartPolicy']['Name'] for request in requests for each in request['containers']} == {'always'}
