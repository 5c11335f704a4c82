# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host leaves the fleet, drained or dead. The others forget it, and it can return only by join."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ExitRefused, StateRefused, UnknownHost
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import assert_no_open_moves, die, fleet_of, recover, runs


@pytest.fixture
def fleet():
    return fleet_of(4)


def state(fleet, host='h1'):
    return fleet.tables.rows[HostRow][host].state


def leave(fleet, host='h1', at='h2', **more):
    return fleet[at].call('exit.leave', host=host, by='ada', **more)


def drain_h1(fleet):
    fleet['h2'].call('drain.start', host='h1')
    fleet.run_until(lambda: state(fleet) == 'drained')


def lose_h1(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: state(fleet) == 'down')


def test_a_host_that_left_is_forgotten_and_returns_only_by_join(fleet):
    drain_h1(fleet)
    assert leave(fleet)['changed']
    assert not leave(fleet, at='h3')['changed']
    fleet.run(15)
    assert (state(fleet), fleet['h3'].watcher.drains.of('h1').started_at) == ('left', 0)
    assert 'left' in [each['kind'] for each in fleet['h3'].call('event.info')['events']]
    assert 'h1' not in fleet['h3'].watcher.detector.backups()
    assert 'h1' not in fleet['h3'].watcher.routes.all()
    (result,) = fleet['h3'].call('host.info', name='h1')['hosts']
    assert (result['load'], result['routes'], result['heartbeat']['version']) == (None, {}, '')
    assert fleet['h3'].call('load.info', host='h1')['hosts'][0]['workloads'] == []
    assert [each['host'] for each in fleet['h3'].call('load.info')['hosts']] == [name for name in sorted(fleet.hosts) if name != 'h1']
    assert 'has left (since' in fleet['h1'].watcher.loop.message
    die(fleet, 'h1')
    fleet.run(60)
    assert state(fleet) == 'left'
    recover(fleet, 'h1')
    fleet.run(10)
    assert state(fleet) == 'left'
    fleet['h1'].call('host.join', by='ada')
    fleet.run(10)
    assert (state(fleet), fleet.tables.rows[HostRow]['h1'].generation) == ('normal', 2)


def test_a_host_that_is_neither_drained_nor_down_cannot_leave(fleet):
    assert not fleet['h2'].call('exit.check', host='h1')['drained']
    with pytest.raises(StateRefused, match='ringfleet.core.drain'):
        leave(fleet)
    with pytest.raises(UnknownHost):
        leave(fleet, 'h9')
    with pytest.raises(ExitRefused, match='is normal .*, not down'):
        leave(fleet, dead=True)


def test_a_fleet_of_three_hosts_shrinks_only_if_losing_failover_is_accepted():
    fleet = fleet_of(3)
    drain_h1(fleet)
    with pytest.raises(ExitRefused, match='needs 3 hosts, and 2 are left.*ringfleet_disarm'):
        leave(fleet)
    assert leave(fleet, disarm=True)['changed']


def test_a_host_cannot_leave_if_the_others_would_have_no_quorum():
    fleet = fleet_of(4)
    drain_h1(fleet)
    for name in ('h3', 'h4'):
        fleet.tables.endpoints.pop(fleet[name].address)
        die(fleet, name)
    fleet.run(20)
    with pytest.raises(ExitRefused, match='no quorum: the ring nodes of h3, h4 are down'):
        leave(fleet)


def test_the_last_host_cannot_leave():
    fleet = fleet_of(1)
    with pytest.raises(ExitRefused, match='the last host'):
        leave(fleet, at='h1')


def test_a_dead_host_can_leave_after_its_failover_is_finished(fleet):
    lose_h1(fleet)
    with pytest.raises(ExitRefused, match='ringfleet_dead'):
        leave(fleet)
    with pytest.raises(ExitRefused, match='is not finished: web'):
        leave(fleet, dead=True)
    fleet.run_until(lambda: fleet.row('web').owner != 'h1')
    # The coordinator must still end the move, and a host that left has no coordinator.
    with pytest.raises(ExitRefused, match='is not finished: web'):
        leave(fleet, dead=True, abandon=True)
    fleet.run_until(lambda: fleet.row('web').move == '')
    assert leave(fleet, dead=True)['abandoned'] == []
    assert state(fleet) == 'left'
    fleet.run(60)
    assert_no_open_moves(fleet)


def test_containers_that_are_pinned_to_a_dead_host_are_given_up_only_on_request(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(10)
    lose_h1(fleet)
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web') and fleet.row('web').move == '')
    with pytest.raises(ExitRefused, match=r'pinned \(it cannot run elsewhere .*ringfleet_abandon'):
        leave(fleet, dead=True)
    assert leave(fleet, dead=True, abandon=True)['abandoned'] == ['pinned']
    assert (fleet.row('pinned').owner, state(fleet)) == ('', 'left')
