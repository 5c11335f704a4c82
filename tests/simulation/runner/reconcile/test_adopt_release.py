# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers enter and leave the fleet, on request to any member."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, UnknownWorkload
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_MOVE
from simulator.fixtures.adoption import MANAGED, fleet_of_three, set_state, recreate, run, local_status
from simulator.fixtures.host_down import die, recover
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    return fleet_of_three()


@variants('asker', ['h1', 'h3'], regular=(1,))
def test_a_released_container_keeps_running_and_is_not_adopted_again(fleet, asker):
    ident = run(fleet, 'h1', restart={'Name': 'always', 'MaximumRetryCount': 0})
    before = fleet['h1'].engine.inspect('web')
    assert set_state(fleet, asker, 'released', check=True, name='web') == [('web', 'h1', True, '')]
    assert fleet.row('web').owner == 'h1'
    assert set_state(fleet, asker, 'released', name='web') == [('web', 'h1', True, '')]
    fleet.run(70)
    row = fleet.row('web')
    assert (row.owner, row.epoch, row.instance, row.desired_state, row.previous) == ('', 1, ident, 'released', 'h1')
    assert fleet['h1'].engine.inspect('web') == before
    assert local_status(fleet, 'h1') == 'released'
    assert [each[2] for each in set_state(fleet, asker, 'released', name='web')] in ([], [False])
    fleet['h1'].boot()
    fleet.run(70)
    assert fleet.row('web') == row
    kinds = [each['kind'] for each in fleet['h2'].call('event.info')['events'] if each['name'] == 'web']
    assert kinds == ['adopted', 'released']
    assert fleet['h2'].call('move.info')['moves'] == []
    assert not fleet.open_moves()
    # The row alone prevents an adoption, even if the index entry is missing.
    del fleet.tables.placements['h1', 'web']
    fleet.run(70)
    assert (fleet.row('web'), local_status(fleet, 'h1')) == (row, 'released')


def test_a_released_container_is_neither_failed_over_nor_moved(fleet):
    run(fleet, 'h1')
    set_state(fleet, 'h2', 'released', name='web')
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down')
    fleet.run(30)
    assert fleet.row('web').owner == ''
    assert [host for host, _state, _id in fleet.copies('web')] == ['h1']


@variants('asker', ['h1', 'h3'])
def test_a_released_container_is_adopted_again_without_being_recreated(fleet, asker):
    ident = run(fleet, 'h1')
    set_state(fleet, 'h2', 'released', name='web')
    assert set_state(fleet, asker, 'managed', check=True, name='web') == [('web', 'h1', True, '')]
    assert fleet.row('web').owner == ''
    assert set_state(fleet, asker, 'managed', name='web') == [('web', 'h1', True, '')]
    fleet.run(5)
    row = fleet.row('web')
    assert (row.owner, row.epoch, row.instance, row.desired_state) == ('h1', 2, ident, 'running')
    assert local_status(fleet, 'h1') == 'ours'
    assert not [each for each in set_state(fleet, asker, 'managed', name='web') if each[2]]


def test_a_new_container_under_a_released_name_is_adopted(fleet):
    run(fleet, 'h1')
    set_state(fleet, 'h2', 'released', name='web')
    ident = recreate(fleet, 'h1')
    row = fleet.row('web')
    assert (row.owner, row.epoch, row.instance) == ('h1', 2, ident)


def test_a_released_name_can_be_used_on_another_host(fleet):
    run(fleet, 'h2')
    fleet['h2'].call('move.ask', name='web', target='h1')
    fleet.run_until(lambda: fleet.row('web').epoch == 2 and not fleet.open_moves())
    old = fleet['h1'].engine.inspect('web')['Id']
    assert fleet['h1'].engine.inspect('web')['Config']['Labels'][LABEL_MOVE]
    set_state(fleet, 'h3', 'released', name='web')
    new = run(fleet, 'h2')
    assert (fleet.row('web').owner, fleet.row('web').instance) == ('h2', new)
    fleet.run(60)
    assert local_status(fleet, 'h1') == 'released'
    assert fleet['h1'].call('cleanup.run')['removed'] == []
    # A move declines if the name is taken, and does not change the record of the release.
    fleet['h2'].call('move.ask', name='web', target='h1')
    fleet.run(30)
    assert not fleet.open_moves()
    fleet['h2'].engine.stop('web', 1)
    fleet['h2'].engine.remove('web')
    fleet.run(100)
    assert fleet.row('web').owner == ''
    assert fleet['h1'].engine.inspect('web')['State']['Status'] == 'running'
    assert fleet['h1'].engine.inspect('web')['Id'] == old
    assert local_status(fleet, 'h1') == 'released'


def test_a_leftover_copy_of_a_released_container_is_stopped_and_not_adopted(fleet):
    run(fleet, 'h1')
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner not in ('', 'h1') and not fleet.row('web').move)
    where = fleet.row('web').owner
    set_state(fleet, 'h2', 'released', name='web')
    recover(fleet, 'h1')
    fleet['h1'].engine.start('web')
    fleet.run(60)
    assert (fleet.row('web').owner, fleet.row('web').previous) == ('', where)
    assert local_status(fleet, 'h1') == 'leftover copy'
    assert [host for host, state, _id in fleet.copies('web') if state == 'running'] == [where]


def test_a_container_without_a_label_is_adopted_on_request(fleet):
    ident = run(fleet, 'h1', labels={})
    with pytest.raises(UnknownWorkload, match='Run this on the host that has the application'):
        set_state(fleet, 'h2', 'managed', name='web')
    assert set_state(fleet, 'h1', 'managed', check=True, name='web') == [('web', 'h1', True, '')]
    assert fleet.row('web') is None
    assert set_state(fleet, 'h1', 'managed', name='web') == [('web', 'h1', True, '')]
    fleet.run(5)
    assert (fleet.row('web').owner, fleet.row('web').instance) == ('h1', ident)
    assert (local_status(fleet, 'h1'), bool(fleet.row('web').spec_hash)) == ('ours', True)
    assert set_state(fleet, 'h1', 'managed', name='web') == [('web', 'h1', False, '')]
    fleet['h2'].call('move.ask', name='web', target='h3')
    fleet.run_until(lambda: fleet.row('web').owner == 'h3' and not fleet.open_moves())
    fleet.run(5)
    assert [each[:2] for each in fleet.copies('web')] == [('h3', 'running')]
    assert local_status(fleet, 'h3') == 'ours'
    fleet['h3'].engine.stop('web', 1)
    fleet['h3'].engine.remove('web')
    fleet.run(40)
    assert fleet.row('web').owner == ''


def test_a_leftover_copy_of_a_container_without_a_label_is_stopped(fleet):
    run(fleet, 'h1', labels={})
    set_state(fleet, 'h1', 'managed', name='web')
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner not in ('', 'h1') and not fleet.row('web').move)
    recover(fleet, 'h1')
    fleet['h1'].engine.start('web')
    fleet.run_until(lambda: fleet['h1'].engine.inspect('web')['State']['Status'] == 'exited')
    assert local_status(fleet, 'h1') == 'leftover copy'


def test_a_container_that_is_recreated_without_its_label_is_released(fleet):
    run(fleet, 'h1')
    recreate(fleet, 'h1', labels={})
    fleet.run(40)
    assert fleet.row('web').owner == ''
    assert fleet['h1'].engine.inspect('web')['State']['Status'] == 'running'
    assert fleet['h1'].call('workload.info', name='web')['workloads'][0]['missing'] is False


def test_a_label_that_opts_out_overrides_a_request(fleet):
    run(fleet, 'h1', labels={'ringfleet.managed': 'false'})
    assert set_state(fleet, 'h1', 'managed', name='web') == [('web', 'h1', False, 'its label ringfleet.managed=false excludes it from the fleet')]
    assert fleet.row('web') is None


def test_a_moving_container_is_not_released(fleet):
    run(fleet, 'h1')
    fleet['h3'].up = False
    fleet['h1'].call('move.ask', name='web', target='h3')
    fleet.run_until(lambda: fleet.row('web').move)
    ((_name, _host, changed, refused),) = set_state(fleet, 'h2', 'released', name='web')
    assert (changed, refused) == (False, 'it is in move %s' % fleet.row('web').move)


def test_a_missing_container_is_released_for_good(fleet):
    run(fleet, 'h1')
    fleet['h1'].up = False
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    fleet['h1'].boot()
    fleet['h1'].up = True
    fleet.run(5)
    assert set_state(fleet, 'h1', 'released', name='web') == [('web', 'h1', True, '')]
    assert (fleet.row('web').owner, fleet.row('web').instance, ('h1', 'web') in fleet.tables.placements) == ('', '', False)


def test_a_container_of_a_dead_host_is_released_by_another_host(fleet):
    fleet['h1'].engine.layer_size = lambda ref: 1 << 40
    ident = run(fleet, 'h1')
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down')
    assert set_state(fleet, 'h2', 'released', name='web') == [('web', 'h1', True, '')]
    assert set_state(fleet, 'h2', 'managed', name='web') == [('web', 'h1', False, 'it is on h1, which is down')]
    recover(fleet, 'h1')
    fleet['h1'].engine.start('web')
    fleet.run(100)
    assert (fleet.row('web').owner, local_status(fleet, 'h1')) == ('', 'released')
    assert fleet['h1'].engine.inspect(ident)['State']['Status'] == 'running'


def test_a_write_conflict_is_tried_again(fleet, monkeypatch):
    run(fleet, 'h1')
    real, lost = fleet['h1'].store.swap, []

    def never(before, after):
        raise Conflict('test')

    def swap(before, after):
        if isinstance(after, WorkloadRow) and len(lost) < 2:
            lost.append(fleet.tables.placements['h1', 'web'].epoch)
            raise Conflict('test')
        return real(before, after)

    monkeypatch.setattr(fleet['h1'].store, 'swap', swap)
    assert set_state(fleet, 'h1', 'released', name='web') == [('web', 'h1', True, '')]
    assert lost == [-1, -1]
    lost.clear()
    assert set_state(fleet, 'h1', 'managed', name='web') == [('web', 'h1', True, '')]
    monkeypatch.setattr(fleet['h1'].store, 'swap', never)
    ((_name, _host, changed, refused),) = set_state(fleet, 'h1', 'released', name='web')
    assert (changed, 'changed by others' in refused) == (False, True)
    assert fleet.tables.placements['h1', 'web'].epoch == fleet.row('web').epoch


def test_a_host_that_adopts_too_late_keeps_a_duplicate(fleet, monkeypatch):
    real = fleet['h2'].store.put_placement

    def slow(placement):
        real(placement)
        if fleet.row('web') is None:
            fleet['h1'].watcher.reconciler.run()

    monkeypatch.setattr(fleet['h2'].store, 'put_placement', slow)
    fleet['h1'].watcher.loop.hurry('custody')
    fleet['h1'].up = False
    fleet['h1'].engine.run('web', 'web:1', MANAGED)
    run(fleet, 'h2')
    fleet['h1'].up = True
    fleet.run(100)
    assert fleet.row('web').owner == 'h1'
    assert local_status(fleet, 'h2') == 'duplicate'
    assert sorted(state for _host, state, _id in fleet.copies('web')) == ['running', 'running']


def test_a_one_off_container_of_compose_is_adopted_only_on_request(fleet):
    once = dict(MANAGED, **{'com.docker.compose.service': 'web', 'com.docker.compose.oneoff': 'True'})
    run(fleet, 'h1', 'web_run_1', once)
    run(fleet, 'h1', labels=dict(once, **{'com.docker.compose.oneoff': 'False'}))
    assert fleet.row('web') is not None
    assert fleet.row('web_run_1') is None
    assert 'web_run_1' not in fleet['h1'].call('workload.info')['problems']
    assert set_state(fleet, 'h1', 'managed', name='web_run_1') == [('web_run_1', 'h1', True, '')]
    fleet.run(5)
    assert fleet.row('web_run_1').owner == 'h1'
