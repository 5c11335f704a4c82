# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive container is taken over after the lease of its host has expired. Two copies never run at the same time."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import LABELS, CheckedFleet, adopted, cut_off, power_off, power_on, reconnect
from simulator.crash_injection import Crash
from simulator.fixtures.host_down import ALWAYS, assert_no_open_moves


@pytest.fixture
def fleet():
    return adopted()


def test_a_container_is_taken_over_only_after_the_lease_of_its_dead_host_has_expired(fleet):
    power_off(fleet['h1'])
    fleet.run(20)
    # The host is marked down and its other containers run elsewhere. This one waits and shows the reason.
    assert fleet.lease('h1').state == 'down'
    assert fleet.row('db').owner == 'h1'
    pending = [host.watcher.failover.pending.get('db', '') for host in fleet.hosts.values()]
    assert any('its lease runs out within' in why for why in pending)
    began = fleet.time.now
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    assert 10.0 <= fleet.time.now - began <= 25.0
    assert (fleet.row('db').epoch, fleet.row('db').previous, fleet.row('db').moved_for) == (2, 'h1', 'down')
    holder = fleet.row('db').owner
    assert fleet.lease(holder).renewals > 0
    assert fleet.row('db').instance in fleet[holder].guard.files.orders().deadlines
    assert fleet[holder].engine.inspect('db')['HostConfig']['RestartPolicy']['Name'] == 'no'
    assert 'expired' in {each['kind'] for each in fleet['h2'].call('event.info')['events']}


def test_the_copy_on_a_returned_host_is_a_leftover_and_cannot_be_started(fleet):
    power_off(fleet['h1'])
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    fleet['h1'].settings = dict(fleet['h1'].settings, leftover_grace_s=200.0)
    power_on(fleet['h1'])
    fleet.run(60)
    assert fleet['h1'].call('workload.info', name='db')['workloads'][0]['local_status'] == 'leftover copy'
    assert fleet.settled() and fleet.row('db').epoch == 2
    assert not fleet.lease('h1').lease_expired
    # The guard must stop the old copy if a user starts it.
    assert fleet['h1'].guard.files.orders().deadlines == {fleet.ident: 0.0}
    fleet['h1'].engine.start(fleet.ident)
    fleet.fleet.run(1.0)
    assert fleet['h1'].engine.inspect(fleet.ident)['State']['Status'] == 'exited'
    fleet.run(300)
    assert [each[0] for each in fleet.copies('db')] == [fleet.row('db').owner]


def test_a_host_whose_watcher_is_down_loses_its_exclusive_containers(fleet):
    fleet['h1'].up = False
    fleet.run(18)
    assert fleet.running() == ['h1']
    fleet.run(4)
    assert fleet.running() == []
    assert fleet.row('db').owner == 'h1'
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    assert (fleet.lease('h1').state, fleet.lease('h1').lease_expired) == ('normal', True)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: not fleet.lease('h1').lease_expired, 30)
    fleet.run(30)
    assert fleet.settled() and fleet.row('db').epoch == 2
    assert_no_open_moves(fleet)


def test_a_host_that_is_cut_off_stops_its_container_before_another_host_starts_it(fleet):
    cut_off(fleet['h1'])
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled(), 120)
    reconnect(fleet['h1'])
    fleet.run(60)
    assert fleet.settled() and fleet.row('db').epoch == 2
    assert not fleet.lease('h1').lease_expired


@pytest.mark.parametrize('watched', [True, False])
def test_a_copy_on_a_frozen_host_is_stopped_within_a_second_after_it_thaws(fleet, watched):
    # A known limit: the container thaws together with its guard.
    fleet['h1'].alive = False
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    fleet['h1'].alive, fleet['h1'].up = True, watched
    fleet.fleet.run(1.0)
    assert fleet.settled()
    fleet['h1'].up = True
    fleet.run(60)
    assert fleet.settled() and fleet.row('db').epoch == 2


def test_a_container_can_be_taken_over_again_and_again():
    fleet = adopted(5)
    holders = ['h1']
    for _loss in range(2):
        power_off(fleet[holders[-1]])
        fleet.run_until(lambda: fleet.row('db').owner not in holders and fleet.settled())  # noqa: B023
        holders.append(fleet.row('db').owner)
    for name in holders[:-1]:
        power_on(fleet[name])
    fleet.run(60)
    assert fleet.settled(holders[-1]) and fleet.row('db').epoch == 3


def test_a_lease_that_is_renewed_in_time_is_not_taken_over(fleet):
    fleet['h1'].up = False
    fleet.run(28)
    assert fleet.running() == []
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.settled('h1'), 10)
    fleet.run(60)
    assert fleet.settled('h1') and fleet.row('db').epoch == 1
    assert not fleet.lease('h1').lease_expired


def test_an_owner_that_returns_before_the_claim_keeps_the_container(fleet):
    # The takeover waits because no host has room. Meanwhile the owner returns.
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run(10)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.lease('h1').lease_expired, 60)
    # The next try follows ten seconds after the first.
    fleet.run(2)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.settled('h1'), 20)
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 100
    fleet.run(60)
    assert fleet.settled('h1') and fleet.row('db').epoch == 1
    assert_no_open_moves(fleet)


def test_an_owner_that_returns_after_the_claim_leaves_the_container_alone(fleet):
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.row('db').move, 60)
    target = fleet.row('db').move_to
    # The target pauses during the takeover.
    fleet[target].up = False
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run(10)
    assert not fleet.lease('h1').lease_expired
    assert fleet.running() == []
    fleet[target].up = True
    fleet.run_until(fleet.settled)
    fleet.run(30)
    assert fleet.settled()
    assert_no_open_moves(fleet)


def test_a_claim_that_was_decided_before_the_owner_returned_is_not_applied(fleet):
    claims = []

    def slowly(host):
        swap = host.store.swap

        def slow(before, after):
            # Between the reads and the claim of this host, the owner returns and starts the container.
            if getattr(after, 'move', '') and not claims:
                claims.append(after)
                host.up, fleet['h1'].up = False, True
                fleet['h1'].boot()
                fleet.run_until(lambda: fleet.settled('h1'), 30)
                host.up = True
            return swap(before, after)

        host.store.swap = slow

    for name in ('h2', 'h3'):
        slowly(fleet[name])
    fleet['h1'].up = False
    fleet.run_until(lambda: claims, 60)
    fleet.run(60)
    assert fleet.settled('h1') and fleet.row('db').epoch == 1


def test_a_takeover_that_was_requested_before_the_owner_returned_is_not_planned(fleet):
    def falls_asleep(host):
        index = host.store.index_move

        def asleep(*args):
            index(*args)
            host.up = False
            raise Crash('asleep')

        host.store.index_move = asleep

    for name in ('h2', 'h3'):
        falls_asleep(fleet[name])
    fleet['h1'].up = False
    fleet.run_until(fleet.open_moves, 60)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.settled('h1'), 30)
    for name in ('h2', 'h3'):
        fleet[name].up = True
    fleet.run(60)
    assert fleet.settled('h1') and fleet.row('db').epoch == 1
    assert_no_open_moves(fleet)


def test_a_host_regains_its_lease_only_after_its_containers_have_stopped(fleet):
    # Watcher and guard fail together, so the copy keeps running. No other host has room.
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run(10)
    fleet['h1'].up = fleet['h1'].guard.up = False
    fleet.run_until(lambda: fleet.lease('h1').lease_expired, 60)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run(20)
    assert fleet.lease('h1').lease_expired and fleet.running() == ['h1']
    fleet['h1'].guard.up = True
    fleet.run_until(lambda: not fleet.running(), 10)
    fleet.run_until(lambda: fleet.settled('h1') and not fleet.lease('h1').lease_expired, 30)


def test_a_host_that_never_had_a_lease_is_never_taken_over():
    fleet = CheckedFleet(3)
    fleet['h3'].up = False
    fleet.run(20)
    fleet['h1'].up = False
    fleet['h3'].up = True
    fleet.run(20)
    power_off(fleet['h1'])
    fleet.run(120)
    assert fleet.row('db').owner == 'h1' and fleet.running() == []
    assert 'h1 has no lease, so no other host may start it' in str([host.watcher.failover.pending for host in fleet.hosts.values()])
    power_on(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h1'), 30)


def test_a_pause_of_the_fleet_stops_takeovers_but_not_leases(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    fleet.run(60)
    assert fleet.settled('h1')
    power_off(fleet['h1'])
    fleet.run(90)
    assert fleet.row('db').owner == 'h1' and not fleet.lease('h1').lease_expired
    fleet['h2'].call('fleet.pause', reason='')
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())


def test_a_pause_of_the_fleet_does_not_keep_a_fenced_container_down(fleet):
    fleet['h2'].call('fleet.pause', reason='new switches')
    cut_off(fleet['h1'])
    fleet.run(50)
    assert fleet.running() == []
    reconnect(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h1'), 10)


def test_a_dead_coordinator_is_replaced_while_the_owner_is_alive():
    fleet = adopted(5)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.row('db').move, 60)
    first = fleet.lease('h1').coordinator
    power_off(fleet[first])
    fleet.run_until(lambda: fleet.row('db').owner not in ('h1', first) and fleet.settled())
    assert fleet.lease('h1').state == 'normal'


def test_a_coordinator_whose_watcher_is_down_is_replaced():
    fleet = adopted(5)
    for host in fleet.hosts.values():
        if host.name != 'h1':
            host.cgroups.host_mib = 505
    fleet.run(10)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.lease('h1').lease_expired, 60)
    first = fleet.lease('h1').coordinator
    fleet[first].up = False
    for host in fleet.hosts.values():
        host.cgroups.host_mib = 100
    fleet.run_until(lambda: fleet.row('db').owner not in ('h1', first) and fleet.settled())


def test_a_returned_owner_finishes_the_takeover_of_a_dead_coordinator():
    fleet = adopted(5)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.row('db').move, 60)
    row, first = fleet.row('db'), fleet.lease('h1').coordinator
    for name in sorted({first, row.move_to}):
        fleet[name].up = False
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: not fleet.lease('h1').lease_expired, 60)
    for name in sorted({first, row.move_to}):
        power_off(fleet[name])
    fleet.run_until(fleet.settled, 200)


def test_a_duplicate_of_a_user_is_shown_and_left_alone(fleet):
    fleet['h2'].engine.run('db', 'db:1', LABELS, restart=ALWAYS)
    fleet.fleet.run(60)
    assert fleet['h2'].call('workload.info', name='db')['workloads'][0]['local_status'] == 'duplicate'
    assert fleet['h2'].engine.inspect('db')['State']['Status'] == 'running'
    assert fleet['h1'].engine.inspect('db')['State']['Status'] == 'running'


def test_other_containers_stay_on_a_host_that_is_alive(fleet):
    fleet['h1'].engine.run('free', 'db:1', {'ringfleet.managed': 'true'})
    fleet.run(10)
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    fleet.run(60)
    assert fleet.row('free').owner == 'h1'
    assert fleet.running('free') == ['h1']
