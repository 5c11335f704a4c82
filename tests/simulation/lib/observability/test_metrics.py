# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics of a simulated watcher, in normal operation and during failures."""
from __future__ import annotations

import socket
import urllib.request
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server import serve
from ansible_collections.ringfleet.core.plugins.module_utils.version import VERSION
from simulator.fixtures.host_down import add_pinned_and_stopped, coordinator_of, die, fleet_of, recover, runs
from simulator.fixtures.metrics import number, scraped


def pending(fleet, at, name):
    """The kinds of reasons for which a container waits, as a host exports them."""
    return {dict(labels)['kind'] for (metric, labels), _number in scraped(fleet, at).items()
            if metric == 'ringfleet_failover_pending' and dict(labels)['workload'] == name}


@pytest.fixture
def fleet():
    return fleet_of(4)


def test_metrics_of_a_quiet_fleet(fleet):
    fleet.run(5)
    for state, result in (('normal', 1), ('down', 0), ('left', 0)):
        assert number(fleet, 'h2', 'host_state', host='h1', state=state) == result
    assert number(fleet, 'h2', 'host_liveness', host='h1', status='alive') == 1
    assert number(fleet, 'h2', 'host_suspected', host='h1') == 0
    assert number(fleet, 'h2', 'host_heartbeat_age_seconds', host='h1') < 3
    assert number(fleet, 'h2', 'detector_suspended') == 0
    assert (number(fleet, 'h1', 'workloads', status='ours'), number(fleet, 'h2', 'workloads', status='ours')) == (1, 0)
    assert number(fleet, 'h2', 'failover_armed') == number(fleet, 'h2', 'store_up') == number(fleet, 'h2', 'watcher_registered') == 1
    assert number(fleet, 'h2', 'fleet_paused') == number(fleet, 'h2', 'moves_open') == number(fleet, 'h2', 'loop_overruns_total') == 0
    assert number(fleet, 'h2', 'task_failing', task='heartbeats') == 0
    assert number(fleet, 'h2', 'watcher_info', host='h2', version=VERSION) == 1
    assert number(fleet, 'h2', 'loop_seconds_count') > 30
    assert number(fleet, 'h2', 'store_call_seconds_count', call='put_heartbeat') > 5
    assert number(fleet, 'h2', 'events_heard_total', kind='adopted') == 1


def test_metrics_of_containers_by_status(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet['h2'].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(5)
    assert number(fleet, 'h2', 'workloads', status='duplicate') == 1
    assert number(fleet, 'h1', 'workloads_pinned') == 1
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    fleet.run(5)
    assert number(fleet, 'h1', 'workload_missing', workload='web') == 1


def test_metrics_of_a_host_loss_from_suspicion_to_return(fleet):
    fleet['h1'].engine.run('large', 'web:1', {'ringfleet.managed': 'true', 'simulator.memory': str(420 << 20)})
    add_pinned_and_stopped(fleet)
    die(fleet, 'h1')
    fleet.run_until(lambda: number(fleet, 'h2', 'host_suspected', host='h1') == 1)
    assert number(fleet, 'h2', 'host_liveness', host='h1', status='down') == 1
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(10)
    coordinator = coordinator_of(fleet, 'h1').name
    assert number(fleet, coordinator, 'host_state', host='h1', state='down') == 1
    for name, kind in (('pinned', 'its host'), ('large', 'no place'), ('stopped', 'stopped')):
        assert pending(fleet, coordinator, name) == {kind}
    assert pending(fleet, coordinator, 'web') == set()
    assert number(fleet, coordinator, 'decisions_total', trigger='down', outcome='move') == 1
    assert number(fleet, coordinator, 'decisions_total', trigger='down', outcome='stay') == 3
    assert number(fleet, coordinator, 'moves_total', trigger='down', outcome='done') == 1
    recover(fleet, 'h1')
    fleet.run(10)
    assert number(fleet, coordinator, 'host_state', host='h1', state='down') == 0
    assert pending(fleet, coordinator, 'pinned') == set()


def test_the_fault_tolerance_is_updated_every_minute(fleet):
    fleet.run(65)
    assert number(fleet, 'h2', 'failover_tolerance') == fleet['h2'].call('fleet.info')['failover']['tolerance']['hosts'] == 1
    die(fleet, 'h1')
    fleet.run(75)
    assert number(fleet, 'h2', 'failover_tolerance') == 0


def test_moves_are_counted_by_trigger_and_outcome(fleet):
    fleet['h3'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: number(fleet, 'h1', 'moves_open') == 1)
    assert 0 < number(fleet, 'h1', 'moves_open_oldest_age_seconds') < 10
    fleet.run_until(lambda: not fleet.open_moves())
    assert number(fleet, 'h1', 'moves_total', trigger='asked', outcome='done') == 1
    assert number(fleet, 'h2', 'moves_total', trigger='asked', outcome='done') is None
    # This move is aborted because the target declines.
    fleet['h3'].engine.run('web2', 'web:1', {'ringfleet.managed': 'true'})
    fleet['h4'].engine.run('web2', 'web:1')
    fleet.run(10)
    fleet['h3'].call('move.ask', name='web2', target='h4')
    fleet.run_until(lambda: number(fleet, 'h3', 'moves_total', trigger='asked', outcome='aborted') == 1)
    fleet.run(2)
    assert number(fleet, 'h3', 'moves_open_oldest_age_seconds') == 0


def test_a_refused_move_is_counted(fleet):
    fleet['h3'].call('move.ask', name='web', target='h2')
    fleet['h1'].engine._box('web')['SizeRw'] = 11 << 20
    fleet.run_until(lambda: number(fleet, 'h1', 'moves_total', trigger='asked', outcome='refused') == 1)


class UnavailableStore:
    """A store that cannot be reached."""

    def __getattr__(self, name):
        return self.refuse

    @staticmethod
    def refuse(*_args, **_kwargs):
        raise StoreUnavailable('The ring is out of reach')


def test_metrics_while_the_ring_is_out_of_reach(fleet):
    store = fleet['h2'].watcher.store._store
    inner, store._store = store._store, UnavailableStore()
    fleet.run(10)
    assert number(fleet, 'h2', 'store_up') == 0
    # The simulator calls this task twice in its period, and the other call does nothing.
    fleet.run_until(lambda: number(fleet, 'h2', 'task_failing', task='heartbeats') == 1, 1)
    assert number(fleet, 'h2', 'store_errors_total', kind='StoreUnavailable') > 5
    store._store = inner
    fleet.run(3)
    assert (number(fleet, 'h2', 'store_up'), number(fleet, 'h2', 'task_failing', task='heartbeats')) == (1, 0)


def test_the_fault_tolerance_is_zero_while_the_detector_is_suspended(fleet):
    store = fleet['h2'].watcher.store._store
    store._store = UnavailableStore()
    fleet.run(65)
    assert number(fleet, 'h2', 'failover_tolerance') == 0
    assert number(fleet, 'h2', 'detector_suspended') == 1


def test_a_ring_node_that_is_down_does_not_mean_that_the_store_is_down(fleet):
    # The last call of the watcher went to its own ring node, which is down.
    watcher, fleet['h2'].store.gossip = fleet['h2'].watcher, UnavailableStore.refuse
    watcher.metrics.store_answers = True
    with pytest.raises(StoreUnavailable):
        watcher.store.gossip()
    assert number(fleet, 'h2', 'store_up') == 1


def test_a_write_conflict_does_not_mean_that_the_store_is_down(fleet):
    watcher = fleet['h2'].watcher
    row = fleet.tables.rows[HostRow]['h2']
    with pytest.raises(Exception, match='changed by another writer'):
        watcher.store.swap(replace(row, nonce='old'), row)
    assert (number(fleet, 'h2', 'store_up'), number(fleet, 'h2', 'store_errors_total', kind='Conflict')) == (1, 1)


def test_metrics_of_a_paused_fleet(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    fleet.run(100)
    for host in ('h2', 'h3'):
        assert (number(fleet, host, 'fleet_paused'), number(fleet, host, 'failover_armed')) == (1, 0)
        assert 99 < number(fleet, host, 'fleet_pause_age_seconds') < 102
    fleet['h3'].call('fleet.pause', reason='')
    fleet.run(61)
    assert (number(fleet, 'h2', 'fleet_paused'), number(fleet, 'h2', 'fleet_pause_age_seconds')) == (0, 0)


def test_a_container_that_waits_for_the_end_of_a_pause_has_its_own_kind(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    die(fleet, 'h1')
    fleet.run(30)
    assert set().union(*(pending(fleet, at, 'web') for at in ('h2', 'h3', 'h4'))) == {'not armed'}


def test_failover_is_not_armed_with_two_hosts():
    assert number(fleet_of(2), 'h1', 'failover_armed') == 0


def test_the_age_of_a_lease_counts_from_its_last_renewal(fleet):
    rows = fleet.tables.rows[HostRow]
    assert number(fleet, 'h2', 'host_lease_age_seconds', host='h1') is None
    rows['h1'] = replace(rows['h1'], renewals=1, lease_ttl_s=30.0)
    fleet.run(20)
    assert 13 <= number(fleet, 'h2', 'host_lease_age_seconds', host='h1') <= 20
    rows['h1'] = replace(rows['h1'], renewals=2)
    fleet.run(6)
    assert number(fleet, 'h2', 'host_lease_age_seconds', host='h1') <= 6
    rows['h1'] = replace(rows['h1'], lease_expired=True)
    fleet.run(6)
    assert number(fleet, 'h2', 'host_lease_expired', host='h1') == 1


def test_a_slow_cycle_is_counted(fleet):
    host = fleet['h2']
    host.watcher.loop.every(1.0, 'slow', lambda: fleet.time.pass_(3.0))
    fleet.run(3)
    assert number(fleet, 'h2', 'loop_overruns_total') >= 1
    assert number(fleet, 'h2', 'loop_seconds_sum') >= 3


def free_port():
    with socket.socket() as sock:
        sock.bind(('127.0.0.1', 0))
        return sock.getsockname()[1]


def test_metrics_are_served_over_http(fleet):
    port, first, second = free_port(), fleet['h1'].watcher, fleet['h2'].watcher
    end = serve(first.page, first.metrics, '127.0.0.1', port)
    with urllib.request.urlopen('http://127.0.0.1:%d/metrics' % port, timeout=10) as answer:
        assert 'text/plain' in answer.headers['Content-Type']
        assert 'ringfleet_watcher_info{host="h1"' in answer.read().decode()
    with pytest.raises(ConfigError, match='The page and the metrics cannot be served at 127.0.0.1:%d' % port):
        serve(second.page, second.metrics, '127.0.0.1', port)
    end()
    serve(second.page, second.metrics, '127.0.0.1', port)()
