# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast of a host loss: which host would take which container, what would wait, and which rows would have no quorum."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused, UnknownHost
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fixtures.host_down import die, fleet_of, runs

MANAGED = {'ringfleet.managed': 'true', 'simulator.cores': '0.02'}


@pytest.fixture
def fleet():
    return fleet_of(4)


def plan(fleet, *hosts, by='h4', accept=()):
    result = fleet[by].call('failover.plan', hosts=list(hosts), accept=list(accept))
    return {each['host']: each for each in result['hosts']}


def test_containers_go_where_the_forecast_said(fleet):
    for name, target in (('a', 'h3'), ('b', 'h2')):
        fleet['h1'].engine.run(name, 'web:1', dict(MANAGED, **{'ringfleet.require': 'host!=h4,host!=%s' % ('h2' if target == 'h3' else 'h3')}))
    fleet.run(15)
    result = plan(fleet, 'h1')['h1']
    assert (result['can_be_lost'], result['reasons'], result['waits']) == (True, [], [])
    assert [each['name'] for each in result['takes']] == ['a', 'b', 'web']
    assert result['after'][result['takes'][0]['target']]['cpu'] > result['before'][result['takes'][0]['target']]['cpu']
    assert 'h1' not in result['after']
    die(fleet, 'h1')
    fleet.run_until(lambda: all(runs(fleet, name) and fleet.row(name).owner != 'h1' for name in ('web', 'a', 'b')))
    targets = {each['name']: each['target'] for each in result['takes']}
    assert {name: fleet.row(name).owner for name in ('a', 'b')} == {name: targets[name] for name in ('a', 'b')} == {'a': 'h3', 'b': 'h2'}


def test_the_forecast_covers_every_member_by_default(fleet):
    assert set(plan(fleet)) == {'h1', 'h2', 'h3', 'h4'}
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1')
    assert set(plan(fleet)) == {'h2', 'h3', 'h4'}
    with pytest.raises(StateRefused, match='No forecast for host h1: it is down'):
        plan(fleet, 'h1')
    with pytest.raises(UnknownHost):
        plan(fleet, 'h9')


def test_waiting_containers_have_a_reason_and_can_be_accepted(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', MANAGED, Privileged=True)
    fleet['h1'].engine.run('large', 'web:1', dict(MANAGED, **{'simulator.memory': str(420 << 20)}))
    fleet['h1'].engine.run('stopped', 'web:1', MANAGED)
    fleet.run(15)
    fleet['h1'].engine.stop('stopped', 1)
    fleet.run_until(lambda: fleet.row('stopped').desired_state == 'stopped')
    fleet.tables.rows[WorkloadRow]['fresh'] = WorkloadRow('fresh', 'h1', 1, 'x')
    result = plan(fleet, 'h1')['h1']
    waits = {each['name']: each['reason'] for each in result['waits']}
    assert set(waits) == {'pinned', 'large', 'stopped', 'fresh'}
    assert waits['pinned'].startswith('it cannot run elsewhere (')
    assert 'no host can take it' in waits['large']
    assert (waits['stopped'], waits['fresh']) == ('its user stopped it', 'its spec is not stored yet')
    assert [each['name'] for each in result['takes']] == ['web']
    assert sorted(each.split()[1] for each in result['reasons']) == ['fresh', 'large', 'pinned']
    accepted = plan(fleet, 'h1', accept=['pin*', 'large', 'fresh'])['h1']
    assert (accepted['can_be_lost'], accepted['reasons']) == (True, [])
    assert [each['accepted'] for each in accepted['waits']] == [True, True, True, False]


def test_an_exclusive_container_waits_for_the_lease_of_its_host(fleet):
    fleet['h1'].engine.run('lock', 'web:1', dict(MANAGED, **{'ringfleet.exclusive': 'true'}))
    fleet.run_until(lambda: fleet.row('lock') is not None and runs(fleet, 'lock'))
    fleet.run(10)
    takes = plan(fleet, 'h1')['h1']['takes']
    assert [(each['name'], each['after']) for each in takes] == [('web', ''), ('lock', 'its lease runs out within 40 s')]
    fleet.tables.rows[WorkloadRow]['web'] = replace(fleet.row('web'), exclusive=True)
    fleet.tables.rows[WorkloadRow]['other'] = replace(fleet.row('web'), name='other', owner='h2')
    (against,) = plan(fleet, 'h2')['h2']['reasons']
    assert against == 'application other would stay down: it is exclusive and h2 has no lease, so no other host may start it'


def test_rows_without_a_quorum_are_counted_and_named(fleet):
    assert plan(fleet, 'h1')['h1']['rows'] == {'share': 0.0, 'workloads': [], 'hosts': [], 'reason': '', 'unknown': []}
    fleet.tables.ring['copies'] = 1
    result = plan(fleet)
    # With one replica, the loss of any host loses rows.
    assert sum(each['rows']['share'] for each in result.values()) == pytest.approx(1.0, abs=0.001)
    assert sorted(name for each in result.values() for name in each['rows']['hosts']) == ['h1', 'h2', 'h3', 'h4']
    assert [name for each in result.values() for name in each['rows']['workloads']] == ['web']
    assert not any(each['can_be_lost'] for each in result.values())
    assert 'of all rows would have no quorum of their 1 copies, with h1 down' in result['h1']['rows']['reason']


def test_hosts_that_are_already_down_count_for_quorum_and_majority(fleet):
    die(fleet, 'h3')
    fleet.run(10)
    result = plan(fleet, 'h1')['h1']
    assert 'with h1, h3 down' in result['rows']['reason']
    assert 'a majority needs 3 hosts, and 2 would be alive' in result['reasons']


def test_with_unknown_tokens_the_worst_case_is_assumed(fleet):
    unknown = fleet['h4'].watcher.detector.places
    fleet['h4'].watcher.detector.places = lambda: [replace(each, tokens=() if each.host == 'h2' else each.tokens) for each in unknown()]
    fleet.tables.ring['copies'] = 2
    rows = plan(fleet, 'h1')['h1']['rows']
    assert (rows['share'], rows['unknown']) == (None, ['h2'])
    assert rows['reason'] == 'with 1 ring node down, some data may have no quorum (2 copies)'


def test_no_host_can_be_lost_while_failover_is_impossible(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    result = fleet['h4'].call('failover.plan')
    assert (result['armed'], result['reason']) == (False, 'the fleet is paused (new switches)')
    assert all(each['reasons'] == ['the fleet is paused (new switches)'] for each in result['hosts'])
    fleet['h2'].call('fleet.pause', reason='')
    for name in ('h1', 'h2', 'h3'):
        die(fleet, name)
    fleet.run(20)
    assert 'the failure detector of h4 is suspended' in fleet['h4'].call('failover.plan')['reason']
