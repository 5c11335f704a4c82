# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failsafe mode as one host sees it: the notices that it publishes, and what it makes of the notices of h2 and h3."""
from __future__ import annotations

import threading
from collections import defaultdict
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Answers
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.notice import Notice, signed, verified
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.expiry_watch import ExpiryWatch
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.failsafe import Failsafe
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fleet import KEY, InlineJobs

from simulator.wiring import wired


class Member:
    """The host h1. ``asked``: the hosts whose notices it has read in the last run."""

    def __init__(self, host):
        self.host, self.answers, self.asked = host, defaultdict(Answers), []
        host.store.change(HostRow, 'h2', state='normal', renewals=7, lease_ttl_s=30.0)
        host.store.change(HostRow, 'h3', state='normal')
        host.store.change(HostRow, 'h4', state='left')
        host.members = SimpleNamespace(maintenance_left_s=lambda _row: 0.0, hosts=lambda: host.store.scan(HostRow))
        self.watch = wired(ExpiryWatch, host, arming=None, detector=None, events=None)
        self.watch.run()
        routes = SimpleNamespace(ask=lambda row: self.asked.append(row.host), answers_of=self.answers.__getitem__)
        self.failsafe = Failsafe(host.settings, host.clock, KEY, host.members, host.lease, self.watch, routes,
                                 Notice(KEY, 'h1', self._write, threading.Lock()), InlineJobs(), lambda *_time: None)

    def _write(self, notice):
        self.host.files.publish(notice)

    def hear(self, name, boot_id='boot', **content):
        self.answers[name] = Answers(boot_id=boot_id, notice=signed(KEY, name, content))

    def notice_after(self, seconds):
        self.host.time.pass_(seconds)
        self.asked.clear()
        self.failsafe.run()
        return verified(KEY, 'h1', self.host.files.notice())

    def age_s(self):
        return self.watch.age_s(HostRow('h2'))


@pytest.fixture
def member(host):
    return Member(host)


def test_only_an_unchanged_notice_of_the_right_host_counts():
    notice = signed(KEY, 'h2', {'turn': 1, 'renewals': 7})
    assert verified(KEY, 'h2', dict(sorted(notice.items()))) == {'turn': 1, 'renewals': 7}
    for key, name, wrong in ((KEY, 'h3', notice), (b'other', 'h2', notice), (KEY, 'h2', dict(notice, turn=2)), (KEY, 'h2', None), (KEY, 'h2', {})):
        assert verified(key, name, wrong) == {}


def test_a_notice_is_read_after_a_quarter_of_the_lease_without_a_renewal(host, member):
    assert (member.notice_after(7), member.asked) == ({}, [])
    assert (member.notice_after(0.5), member.asked) == ({}, ['h2'])
    host.store.change(HostRow, 'h2', lease_ttl_s=0.0)
    assert (member.notice_after(1), member.asked) == ({}, [])


def test_a_promise_counts_as_a_renewal_and_is_published_for_the_length_of_a_lease(host, member):
    member.hear('h2', renewals=7, turn=500)
    assert (member.notice_after(10), member.age_s()) == ({'promises': {'h2': 500}, 'members': ['h2', 'h3']}, 0)
    assert member.notice_after(1) and member.asked == ['h2']
    assert member.notice_after(28.5) and member.age_s() == 29.5
    member.notice_after(0.5)
    assert host.files.notice() == {}


@pytest.mark.parametrize(('boot_id', 'turn', 'promised'), [('boot', 501, 501), ('boot', 499, 500), ('next boot', 3, 3)])
def test_only_a_newer_claim_gets_another_promise(member, boot_id, turn, promised):
    member.hear('h2', renewals=7, turn=500)
    member.notice_after(10)
    member.hear('h2', boot_id, renewals=7, turn=turn)
    assert member.notice_after(1)['promises'] == {'h2': promised}


def test_an_expired_lease_gets_no_promise(host, member):
    host.store.change(HostRow, 'h2', lease_expired=True)
    member.hear('h2', renewals=7, turn=500)
    assert member.notice_after(10) == {}


def test_a_host_that_cannot_renew_asks_all_members(host, member):
    host.acquire()
    assert member.notice_after(5) == {'renewals': 1, 'turn': host.clock.boottime() * 1000, 'promises': {}, 'members': ['h2', 'h3']}
    assert member.asked == ['h2', 'h3']


@pytest.mark.parametrize(('promised_to', 'members', 'fence_in_s'), [('h1', ['h1', 'h2'], 18), ('h2', ['h1', 'h2'], 14), ('h1', ['h1', 'h2', 'h5'], 14)])
def test_the_deadline_counts_from_the_oldest_turn_if_every_member_has_promised(host, member, promised_to, members, fence_in_s):
    host.acquire()
    turn = member.notice_after(5)['turn']
    member.hear('h2', promises={'h1': turn}, members=['h1', 'h3'])
    member.hear('h3', promises={promised_to: turn - 1000}, members=members)
    member.notice_after(1)
    assert host.lease.fence_in_s() == fence_in_s


def test_a_notice_is_written_only_when_it_changes_and_again_after_an_error(host, member):
    def refuse(_notice):
        raise OSError('No space left on device')

    member.notice_after(1)
    host.files.publish = refuse
    member.notice_after(10)
    member.hear('h2', renewals=7, turn=500)
    with pytest.raises(EngineError, match='The notice of this host cannot be written'):
        member.notice_after(1)
    del host.files.publish
    assert member.notice_after(1)['promises'] == {'h2': 500}
