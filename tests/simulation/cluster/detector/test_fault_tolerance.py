# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every member shows about host losses: how many are tolerated, which containers would stay down, and which ones wait now."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, FleetRow, HostRow
from simulator.fixtures.host_down import coordinator_of, die, fleet_of, recover, runs


@pytest.fixture
def fleet():
    return fleet_of(4)


def failover(fleet, by):
    return fleet[by].call('fleet.info')['failover']


def others(fleet, lost='h1'):
    """Names of the hosts that are alive and do not coordinate the failover."""
    return [name for name, host in fleet.hosts.items() if host.alive and name != coordinator_of(fleet, lost).name]


def pending(fleet, by):
    return {each['name']: each['reason'] for each in failover(fleet, by)['pending']}


def test_every_member_shows_how_many_hosts_can_be_lost(fleet):
    for by in fleet.hosts:
        assert failover(fleet, by)['tolerance'] == {'hosts': 1, 'reasons': [
            'with 2 ring nodes down, some data may have no quorum (3 copies)', 'a majority needs 3 hosts, and 2 would be alive']}
    die(fleet, 'h1')
    fleet.run(120)
    assert failover(fleet, 'h3')['tolerance']['hosts'] == 0
    recover(fleet, 'h1')
    fleet.run(30)
    assert failover(fleet, 'h3')['tolerance']['hosts'] == 1


def test_a_ring_with_five_replicas_survives_the_loss_of_two_hosts():
    fleet = fleet_of(5)
    fleet.tables.ring['copies'] = 5
    assert failover(fleet, 'h3')['tolerance']['hosts'] == 2
    die(fleet, 'h1')
    die(fleet, 'h2')
    fleet.run_until(lambda: runs(fleet, 'web'))
    assert failover(fleet, 'h3')['tolerance']['hosts'] == 0
    # If the ring had enough replicas, the majority would be the limit: first 3 of 5 hosts and, after a minute, 2 of the remaining 3.
    fleet.tables.ring['copies'] = 99
    assert failover(fleet, 'h3')['tolerance'] == {'hosts': 0, 'reasons': ['a majority needs 3 hosts, and 2 would be alive']}
    fleet.run(70)
    assert failover(fleet, 'h3')['tolerance'] == {'hosts': 1, 'reasons': ['a majority needs 2 hosts, and 1 would be alive']}


def test_a_ring_node_that_is_down_reduces_the_tolerance(fleet):
    endpoint = fleet.tables.endpoints[fleet['h4'].address]

    class Frozen(dict):
        def __setitem__(self, key, value):
            super().__setitem__(key, endpoint if key == endpoint.address else value)

    object.__setattr__(fleet.tables, 'endpoints', Frozen(fleet.tables.endpoints))
    fleet.run(20)
    assert fleet['h2'].call('host.info', name='h4')['hosts'][0]['liveness']['status'] == 'ring node down'
    assert failover(fleet, 'h2')['tolerance']['hosts'] == 0


def test_a_paused_fleet_and_a_suspended_detector_tolerate_no_loss(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    assert failover(fleet, 'h3')['tolerance'] == {'hosts': 0, 'reasons': ['the fleet is paused (new switches)']}
    fleet['h2'].call('fleet.pause', reason='')
    for name in ('h1', 'h2', 'h4'):
        die(fleet, name)
    fleet.run(20)
    (why,) = failover(fleet, 'h3')['tolerance']['reasons']
    assert why.startswith('the failure detector of h3 is suspended: no sign of life from any other host')


def test_the_plan_shows_containers_that_would_stay_down_and_the_backups_of_each_host(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet['h2'].engine.run('large', 'web:1', {'ringfleet.managed': 'true', 'simulator.memory': str(420 << 20)})
    fleet['h2'].engine.run('stopped', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(15)
    fleet['h2'].engine.stop('stopped', 1)
    fleet.run(20)
    result = {each['host']: each for each in fleet['h4'].call('failover.plan')['hosts']}
    assert set(result) == {'h1', 'h2', 'h3', 'h4'}
    stuck = {host: {each['name']: each['reason'] for each in one['waits'] if not each['stopped']} for host, one in result.items()}
    assert set(stuck['h1']) == {'pinned'}
    assert stuck['h1']['pinned'].startswith('it cannot run elsewhere (')
    assert set(stuck['h2']) == {'large'}
    assert 'no host can take it' in stuck['h2']['large']
    assert stuck['h3'] == stuck['h4'] == {}
    assert {host: one['backups'] for host, one in result.items()} == {
        each['host']: each['backups'] for each in fleet['h4'].call('host.info')['hosts']}
    # The failover does what the plan says.
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'web') and fleet.row('web').owner != 'h1')
    fleet.run(30)
    assert {row.name for row in fleet.tables.rows[WorkloadRow].values() if row.owner == 'h1'} == {'pinned'}
    assert 'h1' not in {each['host'] for each in fleet['h4'].call('failover.plan')['hosts']}


def test_every_member_shows_which_containers_wait_and_why(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet['h1'].engine.run('large', 'web:1', {'ringfleet.managed': 'true', 'simulator.memory': str(420 << 20)})
    fleet.run(15)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(10)
    expected = dict(coordinator_of(fleet, 'h1').watcher.failover.pending)
    assert set(expected) == {'pinned', 'large'}
    for by in others(fleet):
        assert pending(fleet, by) == expected
        assert {(each['host'], each['coordinator']) for each in failover(fleet, by)['pending']} == {('h1', coordinator_of(fleet, 'h1').name)}
    # The same reasons are written only once.
    before = fleet.tables.rows[FleetRow]['waits of h1']
    fleet.run(90)
    assert fleet.tables.rows[FleetRow]['waits of h1'] == before
    recover(fleet, 'h1')
    fleet.run(20)
    assert all(pending(fleet, by) == {} for by in fleet.hosts)
    assert '"reasons": {}' in fleet.tables.rows[FleetRow]['waits of h1'].value


def test_a_failover_that_leaves_nothing_waiting_writes_nothing(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(20)
    assert 'waits of h1' not in fleet.tables.rows[FleetRow]


def test_reasons_of_a_previous_coordinator_are_ignored(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down')
    fleet.run(10)
    rows, by = fleet.tables.rows[HostRow], others(fleet)[0]
    gone = rows['h1'].coordinator
    rows['h1'] = replace(rows['h1'], coordinator=next(name for name in ('h2', 'h3', 'h4') if name not in (by, gone)))
    assert pending(fleet, by) == {'pinned': 'it is being placed'}
    fleet.run(15)
    assert pending(fleet, by)['pinned'].startswith('it cannot run elsewhere (')


def test_every_member_shows_why_no_failover_is_possible(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    die(fleet, 'h1')
    fleet.run(30)
    for by in ('h2', 'h3', 'h4'):
        assert failover(fleet, by)['pending'] == [
            {'name': 'web', 'host': 'h1', 'coordinator': '', 'reason': 'the fleet is paused (new switches)', 'under_way': False}]


def test_every_member_shows_a_container_that_is_being_moved(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').move)
    for by in ('h2', 'h3', 'h4'):
        assert pending(fleet, by) == {'web': 'it is moving to %s' % fleet.row('web').move_to}
        assert [each['under_way'] for each in failover(fleet, by)['pending']] == [True]
