# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive container is deployed again on another host. The new copy starts after the old one has stopped.

The copy that the user starts runs until the guard knows it. From then on two copies never run at the same time.
"""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import NEVER
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.exclusive import LABELS, adopted, cut_off, exclusive_overlaps, power_off, power_on, reconnect
from simulator.fixtures.host_down import assert_no_open_moves

REPLACE = dict(LABELS, **{'ringfleet.on_conflict': 'replace'})
_GUARD_S = 3.0


def deploy(fleet, host, labels=None):
    """Deploy like Compose. The check for overlaps starts after the guard knows the new copy."""
    engine = fleet[host].engine
    if any(each.name == 'db' for each in engine.containers()):
        engine.stop('db', 1)
        engine.remove('db')
    made = engine.run('db', 'db:1', REPLACE if labels is None else labels)
    fleet.fleet.run(_GUARD_S)
    assert exclusive_overlaps(fleet) == []
    return made


def problem(fleet, host):
    return fleet[host].call('workload.info')['problems'].get('db', '')


def state(fleet, host, ident):
    return fleet[host].engine.inspect(ident)['State']['Status']


@pytest.fixture
def fleet():
    return adopted()


def test_the_new_copy_starts_only_after_the_old_one_has_stopped(fleet, monkeypatch):
    old, engine, guard, armed = fleet.row('db').instance, fleet['h1'].engine, fleet['h1'].guard, []
    real = engine.stop

    def stop(ref, timeout_s):
        armed.extend([guard.files.orders().deadlines[ref] > NEVER] if ref == old else ())
        real(ref, timeout_s)

    monkeypatch.setattr(engine, 'stop', stop)
    made = deploy(fleet, 'h2')
    fleet.run_until(lambda: fleet.settled('h2'), 30)
    row = fleet.row('db')
    assert (row.epoch, row.instance, row.previous, row.exclusive, bool(row.spec_hash)) == (2, made, 'h1', True, True)
    fleet.run(10)
    assert fleet['h1'].call('workload.info', name='db')['workloads'][0]['local_status'] == 'leftover copy'
    assert old in guard.files.receipt().down
    # The watcher stopped it normally before it ordered the guard to kill it.
    assert armed == [True]
    engine.start(old)
    fleet.fleet.run(_GUARD_S)
    assert fleet.settled('h2')
    fleet.run(70)
    assert not fleet.lease('h1').lease_ttl_s


def test_a_container_can_be_redeployed_on_other_hosts_repeatedly(fleet):
    for number, host in enumerate(('h2', 'h1', 'h3'), 2):
        made = deploy(fleet, host)
        fleet.run_until(lambda host=host: fleet.settled(host), 40)
        assert (fleet.row('db').epoch, fleet.row('db').instance) == (number, made)


def test_a_deployment_on_another_host_is_refused_by_default(fleet):
    fleet['h2'].engine.run('db', 'db:1', LABELS)
    fleet.fleet.run(10)
    assert 'Application db here is a duplicate: h1 owns the one of this name' in problem(fleet, 'h2')
    assert fleet.row('db').owner == 'h1'


def test_if_the_old_host_is_cut_off_the_new_copy_waits_for_its_lease_to_expire(fleet):
    cut_off(fleet['h1'])
    made = deploy(fleet, 'h2')
    assert (fleet.row('db').owner, fleet.row('db').move.startswith('replace-2-')) == ('h2', True)
    waits = fleet['h2'].call('watcher.status')['exclusive']
    assert waits == ['db does not run: it replaces the copy on h1, which may still be running']
    assert fleet.running() == ['h1']
    fleet.run_until(lambda: fleet.settled('h2'), 60)
    assert (fleet.lease('h1').lease_expired, fleet.row('db').instance) == (True, made)
    reconnect(fleet['h1'])
    fleet.run(40)
    assert fleet.settled('h2')
    assert not fleet.lease('h1').lease_expired


def test_if_the_old_host_is_down_the_new_copy_waits_for_its_lease_to_expire(fleet):
    power_off(fleet['h1'])
    deploy(fleet, 'h2')
    assert fleet.running() == []
    fleet.run_until(lambda: fleet.settled('h2'), 60)
    power_on(fleet['h1'])
    fleet.run(40)
    assert fleet.settled('h2')


def test_if_the_old_host_has_no_lease_the_new_copy_waits_for_its_return():
    fleet = adopted(2)
    power_off(fleet['h1'])
    fleet.run(60)
    made = deploy(fleet, 'h2')
    fleet.run(120)
    assert (fleet.row('db').instance, fleet.running()) == (made, [])
    power_on(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h2'), 60)


def test_a_replacement_waits_for_the_end_of_a_move(fleet):
    fleet['h3'].up = False
    fleet['h1'].call('move.ask', name='db', target='h3')
    fleet.run_until(lambda: fleet.row('db').move)
    made = deploy(fleet, 'h2')
    assert problem(fleet, 'h2') == 'Application db here waits to replace the one on h1: it is in move %s' % fleet.row('db').move
    assert state(fleet, 'h2', made) == 'exited'
    fleet['h3'].up = True
    fleet.run_until(lambda: fleet.row('db').instance == made and fleet.settled('h2'), 200)
    fleet.run(10)
    assert_no_open_moves(fleet)


def test_a_replacement_waits_for_the_guard_of_the_new_host(fleet):
    fleet['h2'].guard.up = False
    made = fleet['h2'].engine.run('db', 'db:1', REPLACE)
    fleet.fleet.run(10)
    assert problem(fleet, 'h2') == 'Application db here waits to replace the one on h1: the guard has not confirmed yet that it has stopped'
    assert (fleet.row('db').owner, fleet.row('db').epoch) == ('h1', 1)
    fleet['h2'].guard.up = True
    fleet['h2'].guard.boot()
    fleet.fleet.run(_GUARD_S)
    fleet.run_until(lambda: fleet.row('db').instance == made and fleet.settled('h2'), 40)


def test_if_the_new_host_dies_the_container_still_waits_for_the_old_copy_to_stop(fleet):
    fleet['h1'].up = False
    deploy(fleet, 'h2')
    assert fleet.row('db').move.startswith('replace-')
    power_off(fleet['h2'])
    fleet['h1'].up = True
    # The old host must confirm that its copy has stopped, or its lease must expire.
    fleet.run_until(lambda: fleet.settled('h3') or fleet.settled('h1'), 120)
    assert fleet.row('db').epoch == 3
    power_on(fleet['h2'])
    fleet.run(40)
    assert fleet.settled()


def test_a_failover_of_the_new_host_waits_until_the_old_copy_is_known_to_be_stopped(fleet):
    fleet['h1'].guard.up = False
    deploy(fleet, 'h2')
    fleet.run(5)
    power_off(fleet['h2'])
    fleet.run_until(lambda: fleet.lease('h2').lease_expired, 60)
    fleet.run(60)
    assert (fleet.row('db').owner, fleet.row('db').epoch) == ('h2', 2)
    pending = [host.watcher.failover.pending.get('db', '') for host in fleet.hosts.values()]
    assert [why for why in pending if 'it replaces the copy on h1, which may still be running' in why]
    fleet['h1'].guard.up = True
    fleet['h1'].guard.boot()
    fleet.run_until(lambda: fleet.settled() and fleet.row('db').epoch == 3, 60)


def test_if_both_hosts_die_a_third_one_waits_for_both_leases():
    fleet = adopted(5)
    cut_off(fleet['h1'])
    deploy(fleet, 'h2')
    power_off(fleet['h2'])
    fleet.run_until(lambda: fleet.settled() and fleet.row('db').owner not in ('h1', 'h2'), 150)
    assert fleet.lease('h1').lease_expired and fleet.lease('h2').lease_expired


def test_of_two_simultaneous_deployments_the_last_write_wins(fleet):
    for host in ('h2', 'h3'):
        fleet[host].engine.run('db', 'db:1', REPLACE)
    fleet.fleet.run(_GUARD_S)
    assert exclusive_overlaps(fleet) == []
    fleet.run_until(lambda: fleet.row('db').epoch == 3 and fleet.settled(), 60)
    fleet.run(70)
    assert (fleet.row('db').epoch, fleet.settled()) == (3, True)


def test_a_second_deployment_replaces_one_that_still_waits(fleet):
    cut_off(fleet['h1'])
    deploy(fleet, 'h2')
    made = deploy(fleet, 'h2')
    fleet.run(5)
    assert (fleet.row('db').instance, fleet.row('db').previous, fleet.running()) == (made, 'h1', ['h1'])
    fleet.run_until(lambda: fleet.settled('h2'), 60)


def test_a_replacement_starts_at_once_if_the_old_copy_was_removed(fleet):
    fleet['h1'].up = False
    deploy(fleet, 'h2')
    fleet['h1'].engine.stop('db', 1)
    fleet['h1'].engine.remove('db')
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.settled('h2'), 15)


@pytest.mark.parametrize('labels', [{'ringfleet.managed': 'true', 'ringfleet.on_conflict': 'replace'}])
def test_a_replacement_is_refused_if_only_one_copy_is_exclusive(fleet, labels):
    made = fleet['h2'].engine.run('db', 'db:1', labels)
    fleet.fleet.run(10)
    assert 'only one of the two is exclusive. Remove the one on h1 first' in problem(fleet, 'h2')
    assert (fleet.row('db').owner, state(fleet, 'h2', made)) == ('h1', 'running')


def test_a_waiting_replacement_that_is_pruned_is_recreated(fleet):
    cut_off(fleet['h1'])
    made = deploy(fleet, 'h2')
    fleet['h2'].engine.prune()
    fleet.run_until(lambda: fleet.settled('h2'), 200)
    assert fleet.row('db').instance != made
    assert fleet.tables.rows[HostRow]['h1'].lease_expired


def test_a_fenced_container_that_is_pruned_is_recreated(fleet):
    old = fleet.row('db').instance
    cut_off(fleet['h1'])
    fleet['h2'].up = fleet['h3'].up = False
    fleet.run_until(lambda: state(fleet, 'h1', old) == 'exited', 60)
    fleet['h1'].engine.prune()
    reconnect(fleet['h1'])
    fleet['h2'].up = fleet['h3'].up = True
    fleet.run_until(lambda: fleet.settled('h1'), 120)
    assert fleet.row('db').instance != old


def test_a_replacement_waits_for_a_start_that_is_under_way_on_the_old_host(fleet):
    with fleet['h1'].watcher.lease.starting():
        deploy(fleet, 'h2')
        fleet.run(15)
        assert (fleet.row('db').owner, fleet.row('db').move != '', fleet.running()) == ('h2', True, [])
    fleet.run_until(lambda: fleet.settled('h2'), 15)
