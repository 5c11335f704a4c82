# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host marks a lease as expired, and when. h1 watches the lease of h2, which lasts 30 s, with a margin of 3 s."""
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.expiry_watch import ExpiryWatch
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow

from simulator.wiring import wired


class Observer:
    """``rows``: the members as they were last read. ``done``: what followed a mark."""

    def __init__(self, host):
        self.host, self.done = host, []
        self.backups, self.gone, self.not_armed, self.suspended = ('h1', 'h3'), set(), '', ''
        host.members = SimpleNamespace(hosts=lambda: self.rows, refresh=self.change, maintenance_left_s=lambda _row: 0.0)
        host.events = SimpleNamespace(send=lambda kind, detail: self.done.append((kind, detail)))
        host.detector = SimpleNamespace(detector_suspended=lambda: self.suspended, backups=lambda: {'h2': self.backups})
        host.arming = SimpleNamespace(not_armed_reason=lambda: self.not_armed, gone=lambda: self.gone)
        self.change(state='normal', renewals=7, lease_ttl_s=30.0)
        self.watch = wired(ExpiryWatch, host)
        self.watch.marked = self.done

    def change(self, **fields):
        self.row = self.host.store.change(HostRow, 'h2', **fields)
        self.rows = [self.host.row, self.row]

    def marked_after_s(self, limit_s=100):
        """Seconds until this host has marked the lease, or None."""
        for second in range(limit_s):
            self.watch.run()
            if self.host.store.tables.rows[HostRow]['h2'].coordinator == 'h1' and self.done:
                return second
            self.host.time.pass_(1)
        return None


@pytest.fixture
def observer(host):
    return Observer(host)


def test_the_host_that_marks_a_lease_takes_over_and_tells_the_others(observer):
    observer.change(coordinator='h3')
    assert observer.marked_after_s() == 33
    assert observer.done == [('expired', 'h2: its lease was not renewed for 33 s'), ('h2', 'h3')]
    assert observer.row.lease_expired


@pytest.mark.parametrize(('row', 'backups', 'gone', 'after_s'), [
    ({}, ('h3', 'h4'), {'h3'}, 63), ({}, ('h3', 'h4'), {'h3', 'h4'}, 33),
    ({'state': 'down', 'coordinator': 'h1'}, ('h3',), set(), 33), ({'state': 'down', 'coordinator': 'h3'}, ('h1',), set(), 63),
    ({'state': 'down', 'coordinator': 'h3'}, ('h1',), {'h3'}, 33), ({'coordinator': 'h3'}, ('h1',), set(), 33)])
def test_a_host_leaves_the_mark_to_the_coordinator_or_the_backups_for_half_a_minute(observer, row, backups, gone, after_s):
    observer.backups, observer.gone = backups, gone
    observer.change(**row)
    assert observer.marked_after_s() == after_s


@pytest.mark.parametrize('change', [{'lease_ttl_s': 0.0}, {'lease_expired': True}, {'state': 'left'}])
def test_a_host_without_a_running_lease_costs_no_reads(host, observer, change):
    observer.change(**change)
    assert (observer.marked_after_s(), host.store.reads) == (None, 0)


@pytest.mark.parametrize('change', [{'lease_ttl_s': 0.0}, {'lease_expired': True}])
def test_an_outdated_list_of_members_leads_to_no_mark(host, observer, change):
    host.store.change(HostRow, 'h2', **change)
    assert observer.marked_after_s() is None


def test_a_lease_is_read_every_second_from_half_of_its_time(host, observer):
    observer.marked_after_s(20)
    assert host.store.reads == 5


def test_a_paused_fleet_marks_nothing_and_checks_again_every_five_seconds(observer):
    observer.not_armed = 'the fleet is paused'
    assert observer.marked_after_s(34) is None
    observer.not_armed = ''
    assert observer.marked_after_s() == 4


def test_nothing_is_marked_while_the_failure_detector_is_suspended(observer):
    observer.suspended = 'the ring was out of reach'
    assert observer.marked_after_s() is None


def test_a_promise_restarts_the_wait(observer):
    observer.marked_after_s(20)
    assert (observer.watch.age_s(observer.row), observer.watch.runs_out_s(observer.row)) == (20, 13)
    assert observer.watch.renewed(observer.row, 0)
    assert observer.marked_after_s() == 33
    assert not observer.watch.renewed(observer.row, 8)


def test_no_promise_is_given_for_a_lease_that_this_host_has_tried_to_mark(host, observer):
    host.store.errors = [Conflict('changed')]
    assert (observer.marked_after_s(34), observer.done) == (None, [])
    assert not observer.watch.renewed(observer.row, 7)
    assert observer.watch.renewed(observer.row, 8)


def test_a_host_that_joins_again_starts_with_a_new_lease(observer):
    observer.marked_after_s(20)
    observer.change(state='left')
    observer.watch.run()
    assert observer.watch.age_s(observer.row) is None
    observer.change(state='normal')
    assert observer.marked_after_s() == 33


def test_the_age_of_the_own_lease_counts_from_its_renewal(host, observer):
    host.acquire()
    host.time.pass_(1.5)
    assert observer.watch.age_s(host.row) == 1.5


def test_with_a_slow_ring_a_pass_reads_only_some_leases(host, observer):
    observer.rows = [host.store.change(HostRow, 'h%d' % number, state='normal', renewals=1, lease_ttl_s=30.0) for number in range(2, 9)]
    observer.marked_after_s(15)
    observer.watch.run()
    assert host.store.reads == 7
    host.store.read_s = 0.5
    observer.watch.run()
    assert host.store.reads == 7 + 3
