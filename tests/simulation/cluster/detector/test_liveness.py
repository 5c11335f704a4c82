# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failure detection by real watchers: all hosts suspect a dead host, but not one whose watcher stopped or paused."""
from __future__ import annotations

import ast
import pathlib
from dataclasses import replace

import pytest
import yaml
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.client import iso_times
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

HOST_INFO = pathlib.Path(__file__).resolve().parents[4] / 'plugins' / 'modules' / 'host_info.py'
LOST_AFTER_S = 5.0
# Seconds after suspect_after_s within which every host knows: one read without news, one probe, and the heartbeat that shares the result.
FEW_CYCLES_S = 4.0


@pytest.fixture
def fleet():
    made = Fleet()
    made.run(20)
    # These tests only check the detector. The pause prevents failovers.
    made['h1'].call('fleet.pause', reason='only looking')
    return made


def host_info(fleet, host, observer='h1'):
    return fleet[observer].call('host.info', name=host)['hosts'][0]


def status(fleet, host, observer='h1'):
    return host_info(fleet, host, observer)['liveness']['status']


def statuses(fleet, observer='h1'):
    return {each['host']: each['liveness']['status'] for each in fleet[observer].call('host.info')['hosts']}


def suspects(fleet, observer):
    return fleet[observer].call('host.info')['suspects']


def elapsed(fleet, condition, limit_s=60):
    began = fleet.time.now
    fleet.run_until(condition, limit_s)
    return fleet.time.now - began


def test_in_a_healthy_fleet_every_signal_arrives_and_nobody_is_suspected(fleet):
    info = fleet['h1'].call('host.info')
    assert (info['suspects'], info['detector_suspended']) == ([], '')
    assert statuses(fleet) == {'h1': 'alive', 'h2': 'alive', 'h3': 'alive'}
    h2 = host_info(fleet, 'h2')
    assert not any(h2[signal]['silent'] for signal in ('heartbeat', 'gossip', 'probe'))
    assert (h2['probe']['boot_id'], h2['probe']['error'], h2['liveness']['reason']) == ('boot', '', 'h2: alive')
    assert 'suspected' not in fleet['h1'].watcher.loop.message


def test_every_other_host_suspects_a_killed_host_and_shares_that_in_its_heartbeat(fleet):
    assert host_info(fleet, 'h3')['backups'] == host_info(fleet, 'h3', 'h2')['backups']
    assert set(host_info(fleet, 'h3')['backups']) == {'h1', 'h2'}
    fleet['h3'].alive = False
    fleet.run(LOST_AFTER_S - 1)
    assert suspects(fleet, 'h1') == suspects(fleet, 'h2') == []
    left = elapsed(fleet, lambda: all(host_info(fleet, observer)['suspects'] == ['h3'] for observer in ('h1', 'h2')))
    assert left <= 1 + FEW_CYCLES_S
    for observer, other in (('h1', 'h2'), ('h2', 'h1')):
        h3 = host_info(fleet, 'h3', observer)
        assert h3['liveness']['status'] == 'down'
        assert all(h3[signal]['silent'] for signal in ('heartbeat', 'gossip', 'probe'))
        assert h3['liveness']['reason'].startswith('h3 is down: no heartbeat, gossip or answer to probes for ')
        assert h3['liveness']['reason'].endswith(' s; also suspected by %s; 2 of 3 hosts are alive' % other)
        assert 'suspected: h3' in fleet[observer].watcher.loop.message
    assert host_info(fleet, 'h3')['state'] == 'normal'


def test_a_host_that_comes_back_is_alive_again(fleet):
    fleet['h3'].alive = False
    fleet.run_until(lambda: suspects(fleet, 'h1') == ['h3'])
    fleet['h3'].alive = True
    fleet['h3'].boot()
    fleet.run_until(lambda: statuses(fleet)['h3'] == 'alive', limit_s=15)
    fleet.run(2)
    assert host_info(fleet, 'h1', 'h2')['suspects'] == []


def test_a_host_that_only_one_backup_suspects_is_not_marked_down(fleet):
    fleet['h2'].watcher.routes._send_probe = lambda address, port: Probe(0.5, 'h3' if address == '10.0.0.3' else 'h1', 'boot')
    fleet['h3'].alive = False
    fleet.run_until(lambda: suspects(fleet, 'h1') == ['h3'])
    assert host_info(fleet, 'h3')['liveness']['reason'] == 'h3 is suspected but not marked down: h2 does not suspect it'


def store_unavailable(*_args, **_kwargs):
    raise StoreUnavailable('The ring is out of reach: test', 'Look at ringfleet-node.')


def test_a_stopped_watcher_does_not_make_its_host_suspected(fleet):
    fleet['h3'].up = False
    fleet.run(30)
    h3 = host_info(fleet, 'h3')
    assert (h3['liveness']['status'], h3['liveness']['since_s'] >= 28, suspects(fleet, 'h1')) == ('watcher down', True, [])
    assert [h3[signal]['silent'] for signal in ('heartbeat', 'gossip', 'probe')] == [True, False, False]


def test_a_guard_that_does_not_answer_does_not_make_its_host_suspected(fleet):
    real = fleet.probe
    fleet['h1'].watcher.routes._send_probe = lambda address, port: Probe(error='timed out') if address == '10.0.0.3' else real(address, port)
    fleet.run(30)
    assert statuses(fleet) == {'h1': 'alive', 'h2': 'alive', 'h3': 'unreachable'}
    assert statuses(fleet, 'h2')['h3'] == 'alive'
    assert host_info(fleet, 'h3')['probe']['error'] == 'timed out'
    assert suspects(fleet, 'h1') == []


def test_a_silent_host_is_probed_at_once(fleet):
    fleet.run_until(lambda: host_info(fleet, 'h3')['probe']['age_s'] == 0.0)
    fleet['h3'].alive = False
    assert elapsed(fleet, lambda: host_info(fleet, 'h3')['probe']['error']) <= 3


@variants('pause_s', [3, 20])
def test_after_a_pause_a_watcher_suspects_nobody_before_the_full_time_has_passed(fleet, pause_s):
    fleet['h3'].alive = False
    fleet.run_until(lambda: suspects(fleet, 'h2') == ['h3'])
    fleet['h1'].up = False
    fleet.run(pause_s)
    fleet['h1'].up = True
    fleet.run(1)
    quiet = elapsed(fleet, lambda: suspects(fleet, 'h1'))
    assert quiet >= LOST_AFTER_S - 1.2
    assert quiet <= LOST_AFTER_S + FEW_CYCLES_S


def test_a_pause_is_shown_as_the_reason_why_the_detector_is_suspended(fleet):
    fleet['h1'].up = False
    fleet.run(8)
    assert statuses(fleet) == {'h1': 'alive', 'h2': 'not judged', 'h3': 'not judged'}
    assert fleet['h1'].call('host.info')['detector_suspended'].startswith('the watcher paused for ')
    fleet['h1'].up = True
    fleet.run(1.2)
    assert set(statuses(fleet).values()) <= {'alive', 'not judged'}
    fleet.run(7)
    assert fleet['h1'].call('host.info')['detector_suspended'] == ''


@pytest.mark.parametrize('method, why', [
    ('heartbeats', 'the heartbeats could not be read'), ('gossip', 'the ring node of this host does not answer')])
def test_a_watcher_that_cannot_read_suspects_nobody(fleet, monkeypatch, method, why):
    monkeypatch.setattr(fleet['h1'].store, method, store_unavailable)
    fleet['h3'].alive = False
    fleet.run(20)
    assert (suspects(fleet, 'h1'), suspects(fleet, 'h2')) == ([], ['h3'])
    assert fleet['h1'].call('host.info')['detector_suspended'] == why
    monkeypatch.undo()
    fleet.run_until(lambda: suspects(fleet, 'h1') == ['h3'], limit_s=LOST_AFTER_S + FEW_CYCLES_S)


def test_a_host_that_hears_nobody_suspects_nobody(fleet):
    frozen, gossip, real = fleet['h1'].store.heartbeats(), fleet['h1'].store.gossip(), fleet['h1'].store.heartbeats
    # Its own heartbeat still advances.
    fleet['h1'].store.heartbeats = lambda: [each for each in frozen if each.host != 'h1'] + [each for each in real() if each.host == 'h1']
    fleet['h1'].store.gossip = lambda: gossip
    fleet.run(30)
    assert (suspects(fleet, 'h1'), fleet['h1'].call('host.info')['detector_suspended']) == ([], 'no sign of life from any other host')


def test_half_of_a_fleet_marks_nobody_down():
    fleet = Fleet(4)
    fleet['h1'].call('fleet.pause', reason='only looking')
    fleet.run(20)
    fleet['h3'].alive = fleet['h4'].alive = False
    fleet.run_until(lambda: all(suspects(fleet, observer) == ['h3', 'h4'] for observer in ('h1', 'h2')))
    fleet.run(2)
    assert host_info(fleet, 'h3')['liveness']['reason'] == 'h3 is suspected but not marked down: 2 of 4 hosts alive is not a majority'


def declare(fleet, host, **columns):
    row = fleet['h1'].store.read(HostRow, host)
    fleet['h1'].store.swap(row, replace(row, **columns))


def test_a_host_that_is_down_counts_as_a_member_for_a_minute_and_is_nobody_s_backup():
    fleet = Fleet(5)
    fleet['h1'].call('fleet.pause', reason='only looking')
    fleet.run(20)
    fleet['h4'].alive = fleet['h5'].alive = False
    declare(fleet, 'h4', state='down')
    declare(fleet, 'h5', state='down')
    fleet.run(10)
    assert suspects(fleet, 'h1') == []
    assert all(not {'h4', 'h5'} & set(each['backups']) for each in fleet['h1'].call('host.info')['hosts'])
    fleet['h3'].alive = False
    fleet.run_until(lambda: host_info(fleet, 'h2')['suspects'] == ['h3'])
    assert host_info(fleet, 'h3')['liveness']['reason'] == 'h3 is suspected but not marked down: 2 of 5 hosts alive is not a majority'
    assert host_info(fleet, 'h4')['liveness']['reason'] == 'h4 is already marked down'
    fleet.run(60)
    assert host_info(fleet, 'h3')['liveness']['reason'].endswith('2 of 3 hosts are alive')


def test_a_host_in_maintenance_is_suspected_only_after_its_time_is_over(fleet):
    declare(fleet, 'h3', maintenance_until=fleet['h1'].clock.wall() + 60000, maintenance_for_s=60)
    fleet['h3'].alive = False
    fleet.run(20)
    assert (status(fleet, 'h3'), suspects(fleet, 'h1')) == ('in maintenance', [])
    left = elapsed(fleet, lambda: suspects(fleet, 'h1') == ['h3'])
    assert 38 <= left <= 42


def test_a_host_that_restarts_is_no_longer_in_maintenance(fleet):
    declare(fleet, 'h3', maintenance_until=fleet['h1'].clock.wall() + 600000, maintenance_for_s=600)
    fleet['h3'].boot()
    fleet.run(3)
    assert fleet.tables.rows[HostRow]['h3'].maintenance_until == 0


def test_suspect_after_s_is_a_setting(fleet):
    fleet['h1'].settings = {'suspect_after_s': 12.0}
    fleet['h1'].boot()
    fleet.run(20)
    fleet['h3'].alive = False
    fleet.run_until(lambda: suspects(fleet, 'h2') == ['h3'])
    assert (suspects(fleet, 'h1'), status(fleet, 'h3')) == ([], 'alive')
    assert elapsed(fleet, lambda: suspects(fleet, 'h1') == ['h3']) >= 4


def test_the_answer_has_the_documented_keys_and_types(fleet):
    tree = ast.parse(HOST_INFO.read_text(encoding='utf-8'))
    text = next(node.value.value for node in tree.body if isinstance(node, ast.Assign) and node.targets[0].id == 'RETURN')
    documented, answer = yaml.safe_load(text), iso_times(fleet['h1'].call('host.info'))
    assert set(answer) == set(documented)
    kinds = {'str': str, 'int': int, 'list': list, 'dict': dict}
    for each in answer['hosts']:
        assert set(each) == set(documented['hosts']['contains'])
        assert all(isinstance(each[key], kinds[about['type']]) for key, about in documented['hosts']['contains'].items())
