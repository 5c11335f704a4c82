# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lease renewal that arrives through a slow read never counts from a time before it was made."""
from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.expiry_watch import ExpiryWatch
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow

TTL_S, MARGIN_S = 30.0, 5.0
LEASED = HostRow(host='h1', state='normal', renewals=1, lease_ttl_s=TTL_S)


class Observer:
    """h3 watches the lease of h1, which is last renewed at ``renewed``. Time passes only in reads and between runs."""

    def __init__(self, renewed):
        self.now = 0.0
        self.renewed = renewed
        self.slow_s = 0.0
        self.marked = None
        self.watch = ExpiryWatch(
            host='h3', lease=None, clock=SimpleNamespace(monotonic=lambda: self.now), store=self,
            settings=SimpleNamespace(host='h3', lease_ttl_s=TTL_S, lease_margin_s=MARGIN_S),
            members=SimpleNamespace(hosts=lambda: [LEASED], refresh=list, maintenance_left_s=lambda _row: 0.0),
            events=SimpleNamespace(send=lambda *_args, **_more: None),
            detector=SimpleNamespace(detector_suspended=lambda: '', backups=lambda: {'h1': ('h2', 'h3')}),
            arming=SimpleNamespace(not_armed_reason=lambda: '', gone=set))

    def read(self, _kind, _host):
        self.now += self.slow_s
        return replace(LEASED, renewals=9) if self.now >= self.renewed else LEASED

    def swap(self, _before, _after):
        self.marked = self.marked or self.now

    def run_until(self, when):
        while self.now < when and self.marked is None:
            self.watch.run()
            self.now += 1.0


@pytest.mark.parametrize('slow_s', [0.0, 3.0, 12.0])
def test_a_lease_expires_no_earlier_than_a_full_ttl_after_its_last_renewal(slow_s):
    observer = Observer(renewed=16.0 + slow_s)
    observer.run_until(16.0)
    observer.slow_s = slow_s
    observer.run_until(17.0)
    observer.slow_s = 0.0
    observer.run_until(200.0)
    assert observer.renewed + TTL_S + MARGIN_S <= observer.marked <= observer.renewed + TTL_S + MARGIN_S + 2.0
