# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A decision to move nothing is recorded with its candidates, once for each reason, whoever requested the move."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, send
from simulator.fixtures.host_down import add_pinned_and_stopped, coordinator_of, die, fleet_of, runs


@pytest.fixture
def fleet():
    return fleet_of(3)


def fill(fleet, *hosts, cores=0.4):
    for name in hosts:
        fleet[name].cgroups.cores = cores
    fleet.run(10)


def decisions(fleet, name='web', trigger=None):
    """The decisions about a container, oldest first."""
    found = [each for each in fleet.tables.decisions.values() if each.name == name and trigger in (None, each.trigger)]
    return sorted(found, key=lambda each: each.decided_at)


def assert_tells_all(fleet, decision):
    """The decision names every host with a reason against it, and the numbers that it is based on."""
    assert decision.choice == ''
    assert {each['host'] for each in decision.candidates} == set(fleet.hosts)
    assert all(each['excluded'] and each['A'] == 0.0 for each in decision.candidates)
    assert decision.weights == {'alpha': 1.0, 'beta': 1.0, 'tau': 1.0}
    assert set(decision.need) == {'cpu', 'memory'}


def test_a_failover_without_room_is_recorded_once_for_each_reason(fleet):
    fleet['h2'].cgroups.host_mib = fleet['h3'].cgroups.host_mib = 505
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run(25)
    [first] = decisions(fleet, trigger='down')
    assert_tells_all(fleet, first)
    assert first.reason.startswith('requested by the failover of h1 by %s: host h1 is down; nothing moved, because application web: no host can '
                                   'take it; h2: it needs 10 MiB of memory, ' % coordinator_of(fleet, 'h1').name)
    # The failover is tried again every 30 s. Only the numbers change.
    fleet['h2'].cgroups.host_mib = fleet['h3'].cgroups.host_mib = 506
    fleet.run(100)
    assert decisions(fleet, trigger='down') == [first]
    fleet['h3'].up = False
    fleet.run(60)
    second = decisions(fleet, trigger='down')[-1]
    assert second != first
    fleet['h3'].up = True
    fleet['h3'].boot()
    fleet['h2'].cgroups.host_mib = fleet['h3'].cgroups.host_mib = 100
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'), 120)
    assert decisions(fleet, trigger='down')[-1].choice == fleet.row('web').owner


def test_pinned_and_stopped_containers_of_a_dead_host_are_recorded(fleet):
    add_pinned_and_stopped(fleet)
    die(fleet, 'h1')
    fleet.run(120)
    [pinned], [stopped] = decisions(fleet, 'pinned'), decisions(fleet, 'stopped')
    assert 'host h1 is down; nothing moved, because it cannot run elsewhere (' in pinned.reason
    assert stopped.reason.endswith('host h1 is down; nothing moved, because its user stopped it')


def test_a_failover_in_a_paused_fleet_is_recorded(fleet):
    fleet['h1'].engine.run('stopped', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(10)
    fleet['h1'].engine.stop('stopped', 1)
    fleet.run(20)
    fleet['h2'].call('fleet.pause', reason='new switches')
    die(fleet, 'h1')
    fleet.run(60)
    result = decisions(fleet)
    assert result
    assert len({each.host for each in result}) == len(result)
    assert all(each.reason.endswith(': host h1 is down; nothing moved, because the fleet is paused (new switches)') for each in result)
    for by in ('h2', 'h3'):
        pending = {each['name']: each['reason'] for each in fleet[by].call('fleet.info')['failover']['pending']}
        assert pending == {'web': 'the fleet is paused (new switches)', 'stopped': 'its user stopped it'}
    assert 'the fleet is paused' in fleet['h2'].call('decision.info', name='web')['decisions'][0]['reason']


def test_a_drain_without_room_is_recorded(fleet):
    fill(fleet, 'h2', 'h3')
    fleet['h2'].call('drain.start', host='h1', by='ada', partial=True)
    fleet.run(90)
    [decision] = decisions(fleet, trigger='drain')
    assert_tells_all(fleet, decision)
    assert decision.reason.startswith('requested by the drain of h1: host h1 is being drained; nothing moved, because application web: no host can take it')


def test_a_manual_move_without_a_target_is_recorded(fleet):
    fill(fleet, 'h2', 'h3')
    with pytest.raises(MoveRefused, match='no host can take it'):
        fleet['h2'].call('move.ask', name='web', by='ada')
    with pytest.raises(MoveRefused, match='no host can take it'):
        fleet['h2'].call('move.check', name='web')
    [decision] = decisions(fleet, trigger='asked')
    assert_tells_all(fleet, decision)
    assert decision.reason.startswith('requested by ada: nothing moved, because application web: no host can take it')


def test_a_move_that_the_owner_refuses_is_recorded(fleet):
    fill(fleet, 'h2', cores=0.3)
    send(fleet['h1'].store, 'levels-web', MoveRequest('web', 'h1', 'h2', 'nightly', 'rebalance', 'cpu', ('the spread falls',)))
    fleet.run(10)
    [decision] = decisions(fleet, trigger='rebalance')
    assert decision.choice == ''
    assert {each['host'] for each in decision.candidates} == set(fleet.hosts)
    assert decision.reason.startswith('requested by nightly: the spread falls; nothing moved, because Application web stays: h2 is no longer suitable')


def test_a_decision_about_a_host_is_found_under_each_container_it_concerns():
    fleet = fleet_of(4)
    fleet['h1'].cgroups.cores = 0.3
    labels = {'ringfleet.managed': 'true', 'simulator.cores': '0.12', 'ringfleet.mode': 'stop-first'}
    for name in ('web1', 'web2'):
        fleet['h1'].engine.run(name, 'web:1', labels)
    fleet.run_until(lambda: decisions(fleet, ''))
    [result] = fleet['h3'].call('decision.info', name='web1')['decisions']
    assert (result['name'], result['host']) == ('', 'h1')
    [stayed] = result['stayed']
    assert stayed.startswith('web1: it would have to stop for the move')
    assert fleet['h3'].call('decision.info')['decisions'][0]['stayed'] == []
    fleet['h3'].call('fleet.pause', reason='new switches')
    fleet.run(60)
    newest = fleet['h3'].call('decision.info', name='web2')['decisions'][0]
    assert newest['stayed'] == ['web2: the fleet is paused (new switches)']
