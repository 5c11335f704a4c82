# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status, metrics, hooks and the forecast show of leases and failovers."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.fault_tolerance import Tolerance
from ansible_collections.ringfleet.core.plugins.module_utils.failover import forecast
from simulator.fixtures.exclusive import LABELS, power_off
from simulator.fixtures.host_down import coordinator_of, fleet_of
from simulator.fixtures.standby import fleet_with


def gauges(host, name):
    """{labels: value} of a metric."""
    samples = [line.rpartition(' ') for line in host.watcher.metrics.text().splitlines() if line.startswith(name)]
    found = {head[len(name):]: float(value) for head, _space, value in samples}
    assert len(found) == len(samples), 'Prometheus rejects duplicate samples'
    return found


def test_a_failover_that_waits_shows_in_status_metrics_and_hook():
    fleet = fleet_of(3)
    for host in fleet.hosts.values():
        host.settings = {'hook_command': ['/bin/notify']}
        host.boot()
    fleet['h1'].engine.run('db', 'web:1', LABELS, Privileged=True)
    fleet.run(15)
    assert (gauges(fleet['h2'], 'ringfleet_failover_armed'), gauges(fleet['h2'], 'ringfleet_host_lease_expired')) == ({'': 1}, {'{host="h1"}': 0})
    assert list(gauges(fleet['h2'], 'ringfleet_host_lease_age_seconds')) == ['{host="h1"}']
    fleet.run(50)
    assert gauges(fleet['h2'], 'ringfleet_failover_tolerance') == {'': 1}
    power_off(fleet['h1'])
    fleet.run(65)
    host = coordinator_of(fleet, 'h1')
    assert (gauges(host, 'ringfleet_failover_tolerance'), gauges(host, 'ringfleet_host_lease_expired')) == ({'': 0}, {'{host="h1"}': 1})
    assert gauges(host, 'ringfleet_failover_pending') == {'{kind="its host",workload="db"}': 1}
    assert 'pending: db (it cannot run elsewhere' in host.watcher.loop.message
    assert {(told['host'], told['container']) for _argv, told, _environment in host.hook.runs if told['event'] == 'failover_pending'} == {('h1', 'db')}


def test_a_small_fleet_shows_that_it_has_no_failover():
    fleet = fleet_of(2)
    fleet['h1'].engine.run('db', 'web:1', LABELS)
    fleet.run(10)
    assert 'exclusive applications have no failover' in fleet['h1'].watcher.loop.message
    assert gauges(fleet['h1'], 'ringfleet_failover_armed') == {'': 0}


def test_a_host_with_a_suspended_failure_detector_tolerates_no_loss():
    core = fleet_of(3)['h2'].watcher
    core.detector.detector_suspended = lambda: 'its clock has jumped'
    assert core.arming.tolerance() == Tolerance(0, ('the failure detector of h2 is suspended: its clock has jumped',))


@pytest.mark.parametrize(('most', 'shown'), [(9, 2), (8, 1)])
def test_the_forecast_for_a_large_fleet_shows_only_the_utilisation_of_the_targets(monkeypatch, most, shown):
    monkeypatch.setattr(forecast, '_MOST_FIGURES', most)
    plan = fleet_of(3)['h3'].call('failover.plan')['hosts'][0]
    assert len(plan['before']) == len(plan['after']) == shown and plan['takes'][0]['target'] in plan['after']


@pytest.mark.parametrize(('holders', 'takes'), [(('h3', 'h9'), [('h3', 'its lease runs out within 50 s')]), (('h1',), [])])
def test_the_forecast_counts_only_on_copies_that_other_members_have(holders, takes):
    fleet = fleet_with()
    fleet['h2'].settings = {'lease_ttl_s': 38.0}
    fleet['h2'].boot()
    fleet.run(10)
    change_copies(fleet['h2'].store, 'db', lambda copies: replace(copies, hosts=dict.fromkeys(holders, copies.newest)))
    (plan,) = fleet['h2'].call('failover.plan', hosts=['h1'])['hosts']
    assert [(each['target'], each['after']) for each in plan['takes']] == takes
