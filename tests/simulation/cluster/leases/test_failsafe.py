# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that loses the ring keeps its exclusive containers while every other member promises not to take them over."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.notice import signed, verified
from simulator.fixtures.exclusive import adopted, cut_off, reconnect

KEY = b'k' * 32


@pytest.fixture
def fleet():
    return adopted()


def test_an_outage_of_the_ring_for_all_hosts_stops_no_container(fleet):
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    for _second in range(600):
        fleet.run(1)
        assert fleet.running() == ['h1']
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run(60)
    assert fleet.settled('h1')
    assert (fleet.row('db').epoch, fleet.lease('h1').lease_expired) == (1, False)


def test_a_host_that_alone_loses_the_ring_keeps_its_containers(fleet):
    cut_off(fleet['h1'], alone=False)
    for _second in range(120):
        fleet.run(1)
        assert (fleet.running(), fleet.lease('h1').lease_expired) == (['h1'], False)
    reconnect(fleet['h1'])
    fleet.run(10)
    assert fleet.settled('h1')


def test_a_member_that_is_down_promises_nothing(fleet):
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    fleet.run(30)
    assert fleet.running() == ['h1']
    fleet['h3'].alive = False
    fleet.run(25)
    assert fleet.running() == []


def test_a_member_whose_watcher_is_down_promises_nothing(fleet):
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    fleet.run(30)
    fleet['h3'].up = False
    fleet.run(25)
    assert fleet.running() == []


def test_a_host_whose_watcher_dies_in_failsafe_mode_loses_its_containers(fleet):
    cut_off(fleet['h1'], alone=False)
    fleet.run(60)
    assert fleet.running() == ['h1']
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled(), 120)


def test_a_fleet_that_shrinks_to_two_hosts_gives_up_its_leases(fleet):
    fleet['h2'].call('drain.start', host='h3', by='test')
    fleet.run(10)
    fleet['h3'].call('exit.leave', host='h3', by='test', disarm=True)
    fleet.run(20)
    assert fleet.lease('h1').lease_ttl_s == 0
    cut_off(fleet['h1'])
    fleet.run(60)
    assert fleet.running() == ['h1']


def test_a_notice_is_valid_only_for_the_host_that_signed_it():
    notice = signed(KEY, 'h1', {'renewals': 7, 'turn': 9})
    assert verified(KEY, 'h1', notice) == {'renewals': 7, 'turn': 9}
    assert verified(KEY, 'h2', notice) == verified(b'x' * 32, 'h1', notice) == {}
    assert verified(KEY, 'h1', dict(notice, turn=10)) == verified(KEY, 'h1', {}) == verified(KEY, 'h1', {'code': ''}) == {}
