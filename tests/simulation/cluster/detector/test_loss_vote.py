# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts have a say when a host is marked down: all that can judge, and no others."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.detector import SWEEP_S
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import die, fleet_of, recover, runs
from simulator.fixtures.variants import variants

# Seconds from the death of a host until it is marked down: suspect_after_s and a few rounds of reads, probes and heartbeats.
CLAIMED_S = 12.0


@pytest.fixture
def fleet():
    return fleet_of(5)


def backups(fleet, host):
    return [fleet[each] for each in fleet[host].call('host.info', name=host)['hosts'][0]['backups']]


def others(fleet, *hosts):
    return [each for each in fleet.hosts.values() if each.name not in hosts]


def finding(fleet, observer, host):
    return fleet[observer].call('host.info', name=host)['hosts'][0]['liveness']['reason']


def coordinator(fleet, host):
    return fleet.tables.rows[HostRow][host].coordinator


def store_unavailable(*_args, **_kwargs):
    raise StoreUnavailable('The ring is out of reach: test', 'Look at ringfleet-node.')


@variants('methods', [('gossip',), ('heartbeats', 'gossip')])
@variants('which', [0, 1])
def test_a_backup_whose_detector_is_suspended_has_no_veto(fleet, methods, which):
    blind = backups(fleet, 'h1')[which]
    for method in methods:
        setattr(blind.store, method, store_unavailable)
    fleet.run(10)
    assert fleet.tables.heartbeats[blind.name].detector_suspended == blind.call('host.info')['detector_suspended'] != ''
    die(fleet, 'h1')
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)
    fleet.run_until(lambda: runs(fleet, 'web'), 60)


@pytest.mark.parametrize(('blocks_udp', 'least'), [(False, 10), (True, 30)])
def test_backups_probe_a_guard_often_and_other_hosts_rarely(fleet, blocks_udp, least):
    for host in fleet.hosts.values():
        host.blocks_udp = blocks_udp
    fleet.run(30)
    asked = {name: 0 for name in fleet.hosts}

    def count(host):
        def look(address, port):
            asked[host.name] += address == fleet['h1'].address
            return fleet.probe(address, port)
        host.watcher.routes._send_probe = look

    for host in fleet.hosts.values():
        count(host)
    fleet.run(30)
    often = {name for name, times in asked.items() if times >= least}
    assert often == {host.name for host in backups(fleet, 'h1')}
    assert all(2 <= asked[host.name] <= 4 for host in others(fleet, 'h1', *often))


def test_only_periodic_probes_count_for_the_latency_of_a_route(fleet):
    backup, times = backups(fleet, 'h1')[0], iter([100.0] * 5 + [0.5] * 100)
    before = backup.watcher.routes.all()['h1']
    backup.watcher.routes._send_probe = lambda address, port: replace(fleet.probe(address, port), connect_ms=next(times))
    for _time in range(5):
        backup.watcher.routes.ask(fleet.tables.rows[HostRow]['h1'])
    assert backup.watcher.routes.all()['h1'] == before == 0.5


def test_a_backup_that_does_not_suspect_the_host_has_a_veto(fleet):
    seeing, other = backups(fleet, 'h1')
    real = fleet.probe
    # This backup still reaches the guard of h1.
    seeing.watcher.routes._send_probe = lambda address, port: replace(real('10.0.0.2', port), host='h1') if address == '10.0.0.1' else real(address, port)
    die(fleet, 'h1')
    fleet.run(90)
    assert coordinator(fleet, 'h1') == ''
    assert finding(fleet, other.name, 'h1') == 'h1 is suspected but not marked down: %s does not suspect it' % seeing.name


def test_if_the_watchers_of_both_backups_are_down_other_hosts_mark_the_host_down(fleet):
    silent = backups(fleet, 'h1')
    for host in silent:
        host.up = False
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)
    assert coordinator(fleet, 'h1') not in [each.name for each in silent]
    fleet.run_until(lambda: runs(fleet, 'web'), 60)


def test_both_backups_and_the_host_can_fail_at_the_same_time(fleet):
    for host in backups(fleet, 'h1'):
        host.up = False
    die(fleet, 'h1')
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)


def test_any_host_takes_over_if_the_backups_do_not_act(fleet):
    idle = backups(fleet, 'h1')
    for host in idle:
        host.replace_task('failover', lambda: None)
    die(fleet, 'h1')
    fleet.run(SWEEP_S)
    assert coordinator(fleet, 'h1') == ''
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)
    assert coordinator(fleet, 'h1') not in [each.name for each in idle]


def test_a_backup_of_an_older_version_still_has_a_veto(fleet):
    old, other = backups(fleet, 'h1')
    real = old.store.put_heartbeat
    old.store.put_heartbeat = lambda heartbeat: real(replace(heartbeat, detector_suspended=''))
    old.store.gossip = store_unavailable
    die(fleet, 'h1')
    fleet.run(20)
    assert finding(fleet, other.name, 'h1') == 'h1 is suspected but not marked down: %s does not suspect it' % old.name
    del old.store.gossip
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)


def test_the_detector_of_a_returned_host_is_active_again(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: coordinator(fleet, 'h1'), CLAIMED_S)
    recover(fleet, 'h1')
    fleet.run(20)
    assert [each.detector_suspended for each in fleet.tables.heartbeats.values()] == [''] * 5
    assert not any(host.call('host.info')['suspects'] for host in others(fleet))
