# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive container on its own host: adopted under a lease, stopped when the lease expires, and restarted."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import LABELS, CheckedFleet, adopted, cut_off, power_off, power_on, reconnect
from simulator.fake_guard import exit_process
from simulator.fixtures.host_down import ALWAYS
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    return adopted()


def test_adoption_needs_a_lease_and_switches_off_docker_s_restart_policy(fleet):
    row, lease = fleet.row('db'), fleet.lease('h1')
    assert row.exclusive and row.instance == fleet.ident
    assert (lease.lease_ttl_s, lease.lease_expired) == (30.0, False)
    assert lease.renewals >= 4
    orders = fleet['h1'].guard.files.orders()
    assert orders.deadlines[fleet.ident] == pytest.approx(fleet['h1'].clock.boottime() + 20.0, abs=2.5)
    assert fleet['h1'].engine.inspect('db')['HostConfig']['RestartPolicy']['Name'] == 'no'
    # Hosts without exclusive containers have no lease.
    assert {fleet.lease(name).renewals for name in ('h2', 'h3')} == {0}
    spec = fleet['h2'].watcher.store.spec('db', row.spec_hash)
    assert spec is not None


def test_adoption_waits_until_the_guard_has_acknowledged_the_container():
    fleet = CheckedFleet()
    fleet['h1'].guard.up = False
    fleet.run(20)
    assert fleet.row('db') is None
    assert 'not adopted yet: the guard has not acknowledged the container yet' in fleet['h1'].watcher.loop.message
    assert 'the guard has not acknowledged its orders' in fleet['h1'].watcher.loop.message
    fleet['h1'].guard.up = True
    fleet.run_until(lambda: fleet.settled('h1'), 10)


def test_a_host_without_the_ring_stops_the_container_and_restarts_it_afterwards(fleet):
    cut_off(fleet['h1'])
    began = fleet.time.now
    fleet.run_until(lambda: not fleet.running(), 30)
    assert 17.0 <= fleet.time.now - began <= 20.5
    # Other hosts do not consider the lease expired yet.
    fleet.run(5)
    reconnect(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h1'), 5)
    assert fleet.row('db').epoch == 1
    assert not fleet.lease('h1').lease_expired


def test_a_container_that_ignores_sigterm_is_killed():
    fleet = CheckedFleet(labels={'simulator.term': 'ignore'})
    fleet.run(15)
    cut_off(fleet['h1'])
    fleet.run(18)
    assert fleet.running() == ['h1']
    fleet.run(5)
    assert fleet.running() == []


def test_a_container_that_ignores_sigterm_is_killed_at_once_when_its_host_thaws():
    fleet = CheckedFleet(labels={'simulator.term': 'ignore'})
    fleet.run(15)
    fleet['h1'].alive = False
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    # Only its guard runs at first.
    fleet['h1'].alive, fleet['h1'].up = True, False
    fleet.fleet.run(1.0)
    assert fleet.settled()


def test_a_lease_that_is_renewed_while_the_container_is_being_stopped_restarts_it():
    fleet = CheckedFleet(labels={'simulator.term': 'ignore'})
    fleet['h1'].settings['lease_renew_s'] = 0.7
    fleet['h1'].boot()
    fleet.run(15)
    cut_off(fleet['h1'])
    fleet.run_until(lambda: fleet['h1'].guard.files.receipt().fenced, 30)
    reconnect(fleet['h1'])
    fleet.run_until(lambda: not fleet.running(), 5)
    fleet.run_until(lambda: fleet.settled('h1'), 10)
    fleet.run(60)
    assert fleet.settled('h1')


@variants('seconds', [60.0, 60.6, 61.2, 61.8], regular=(1,))
def test_after_an_outage_of_the_ring_all_containers_restart_on_their_hosts(seconds):
    fleet = CheckedFleet()
    fleet['h2'].engine.run('other', 'db:1', LABELS)
    # The other hosts have just read the last renewal, so the lease is expired for them as soon as the ring is back.
    fleet.run(16.4)
    for host in fleet.hosts.values():
        cut_off(host)
    fleet.run(seconds)
    assert fleet.running('db') == fleet.running('other') == []
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run_until(lambda: fleet.settled('h1') and fleet.settled('h2', 'other'), 15)
    fleet.run(30)
    assert {fleet.row('db').epoch, fleet.row('other').epoch} == {1}


def test_a_short_restart_of_the_watcher_does_not_stop_the_container(fleet):
    started = fleet['h1'].engine.inspect('db')['State']['StartedAt']
    fleet['h1'].up = False
    fleet.run(12)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run(60)
    assert fleet.settled('h1')
    assert fleet['h1'].engine.inspect('db')['State']['StartedAt'] == started


def test_a_restarted_guard_obeys_its_last_orders(fleet):
    fleet['h1'].up = False
    fleet.run(10)
    fleet['h1'].guard.boot()
    fleet.run(12)
    assert fleet.running() == []


def test_a_host_that_returns_before_its_lease_expires_keeps_the_container(fleet):
    power_off(fleet['h1'])
    fleet.run(15)
    power_on(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h1'), 15)
    assert fleet.row('db').epoch == 1


def test_a_container_that_its_user_stops_stays_stopped_until_its_user_starts_it(fleet):
    fleet['h1'].engine.stop('db', 1)
    fleet.run(30)
    assert fleet.row('db').desired_state == 'stopped' and fleet.running() == []
    assert not fleet.lease('h1').lease_expired
    fleet['h1'].engine.start('db')
    fleet.run(30)
    assert fleet.row('db').desired_state == 'running'
    assert fleet.settled('h1')


def test_a_container_that_exits_is_restarted_with_increasing_delay(fleet):
    engine, gaps = fleet['h1'].engine, []
    for _end in range(4):
        exit_process(engine, fleet.ident, 1)
        ended = fleet.time.now
        fleet.run_until(fleet.running, 30)
        gaps.append(fleet.time.now - ended)
    # The watcher checks every second.
    assert [gap for least, gap in zip((1, 2, 4, 8), gaps) if not least - 0.1 <= gap <= least + 1.3] == []
    fleet.run(15)
    exit_process(engine, fleet.ident, 1)
    ended = fleet.time.now
    fleet.run_until(fleet.running, 5)
    assert fleet.time.now - ended <= 2.3


@pytest.mark.parametrize('word, code, wanted', [
    ('no', 0, 'stopped'), ('no', 1, 'stopped'), ('on-failure', 0, 'stopped'), ('on-failure', 1, 'running'), ('always', 0, 'running')])
def test_the_restart_label_decides_whether_an_exited_container_is_restarted(word, code, wanted):
    fleet = CheckedFleet(labels={'ringfleet.restart': word})
    fleet.run(15)
    exit_process(fleet['h1'].engine, fleet.ident, code)
    fleet.run(20)
    assert fleet.row('db').desired_state == wanted
    assert bool(fleet.running()) == (wanted == 'running')


def test_a_fenced_container_is_restarted_whatever_its_restart_label_says():
    fleet = CheckedFleet(labels={'ringfleet.restart': 'no'})
    fleet.run(15)
    cut_off(fleet['h1'])
    fleet.run(24)
    assert fleet.running() == []
    reconnect(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h1'), 10)
    # If it exits later, it stays stopped.
    fleet.run(15)
    exit_process(fleet['h1'].engine, fleet.ident)
    fleet.run(20)
    assert fleet.row('db').desired_state == 'stopped'


def test_a_fleet_of_two_hosts_has_no_leases_and_shows_that():
    fleet = CheckedFleet(2)
    fleet.run(20)
    assert fleet.settled('h1')
    assert fleet.lease('h1').renewals == 0
    assert 'exclusive applications have no failover' in fleet['h1'].watcher.loop.message
    # The guard does not stop a container that no other host may start.
    cut_off(fleet['h1'])
    fleet.run(60)
    assert fleet.running() == ['h1']
    reconnect(fleet['h1'])
    fleet.run(10)
    exit_process(fleet['h1'].engine, fleet.ident)
    fleet.run(5)
    assert fleet.settled('h1')


def test_a_third_host_enables_leases_for_running_containers():
    fleet = CheckedFleet(3)
    fleet['h3'].up = False
    fleet.run(20)
    assert fleet.lease('h1').renewals == 0
    fleet['h3'].up = True
    fleet.run_until(lambda: fleet.lease('h1').renewals > 2, 20)
    assert fleet['h1'].guard.files.orders().deadlines[fleet.ident] > fleet['h1'].clock.boottime()
    cut_off(fleet['h1'])
    fleet.run(24)
    assert fleet.running() == []


def test_a_host_without_exclusive_containers_gives_up_its_lease(fleet):
    fleet['h1'].engine.stop('db', 1)
    fleet['h1'].engine.remove('db')
    fleet.run(40)
    assert fleet.row('db').owner == ''
    fleet.run(70)
    lease = fleet.lease('h1')
    assert (lease.lease_ttl_s, lease.lease_expired) == (0.0, False)
    fleet.run(60)
    assert fleet.lease('h1').nonce == lease.nonce
    fleet['h1'].engine.run('db', 'db:1', LABELS)
    fleet.run_until(lambda: fleet.settled('h1'), 10)
    assert fleet.lease('h1').lease_ttl_s == 30.0


def test_a_new_version_is_exclusive_too(fleet):
    fleet['h1'].engine.stop('db', 1)
    fleet['h1'].engine.remove('db')
    fleet.run(1)
    ident = fleet['h1'].engine.run('db', 'db:1', LABELS, restart=ALWAYS)
    fleet.run(10)
    assert (fleet.row('db').instance, fleet.row('db').epoch) == (ident, 1)
    assert list(fleet['h1'].guard.files.orders().deadlines) == [ident]


def test_contradicting_labels_are_reported_and_the_safer_one_applies():
    fleet = CheckedFleet(labels={'ringfleet.mode': 'start-first'})
    fleet.run(15)
    assert fleet.settled('h1')
    assert 'asks for two copies at once' in fleet['h1'].call('workload.info')['problems']['db']
    assert fleet['h1'].call('move.check', name='db', target='h2')['mode'] == 'stop-first'


@pytest.mark.parametrize('label, value', [('ringfleet.exclusive', 'perhaps'), ('ringfleet.restart', 'sometimes')])
def test_an_invalid_label_is_reported(label, value):
    fleet = CheckedFleet()
    fleet['h2'].engine.add_image(image_of('web:1'))
    fleet['h2'].engine.run('web', 'web:1', {'ringfleet.managed': 'true', label: value})
    fleet.run(15)
    result = fleet['h2'].call('workload.info')
    said = str(result['problems']) + str([each['pinned'] for each in result['workloads']])
    assert label in said and value in said


def test_a_missing_container_is_recreated_under_the_lease(fleet):
    fleet['h1'].up = False
    del fleet['h1'].engine.boxes[fleet.ident]
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.row('db').instance != fleet.ident and fleet.settled('h1'), 120)
    assert list(fleet['h1'].guard.files.orders().deadlines) == [fleet.row('db').instance]
    assert fleet['h1'].engine.inspect('db')['HostConfig']['RestartPolicy']['Name'] == 'no'


def test_a_container_that_an_older_version_adopted_becomes_exclusive(fleet):
    row = fleet.row('db')
    fleet.tables.rows[WorkloadRow]['db'] = replace(row, exclusive=False)
    fleet['h1'].watcher.last_pass.dirty = True
    fleet.run(5)
    assert fleet.row('db').exclusive and fleet.settled('h1')


def test_a_restart_policy_that_its_user_sets_is_switched_off_again(fleet):
    engine = fleet['h1'].engine
    engine.set_restart('db', ALWAYS)
    engine._emit('update', engine.boxes[fleet.ident])
    fleet.run(3)
    assert engine.inspect('db')['HostConfig']['RestartPolicy']['Name'] == 'no'
