# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leases: for any renewals, reads, clocks and settings, no lease is marked expired while its host may still run a container."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils import settings
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import loss_vote
from ansible_collections.ringfleet.core.plugins.module_utils.engine import labels
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases import lease_rules
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from hypothesis import given
from hypothesis import strategies as st

ROW = HostRow('h1', 'normal', renewals=7, lease_ttl_s=30.0)
GRACE_S, POLL_S = 2.0, 0.25
SECONDS = st.floats(0.0, 60.0)


@given(st.lists(st.tuples(SECONDS, SECONDS, SECONDS, st.booleans()), max_size=30), st.floats(15.0, 120.0), st.floats(15.0, 120.0),
       st.floats(1.0, 10.0), st.floats(-1e6, 1e6))
def test_a_lease_is_never_marked_expired_before_the_containers_are_killed(steps, ttl, own_ttl, margin, skew):
    """The host renews its lease; the write takes time and may apply unseen. The observer reads, late or not, on a clock of its own."""
    now, row, fence, known = 0.0, replace(ROW, lease_ttl_s=ttl), lease_rules.fence_at(0.0, ttl), None
    for idle, writing, reading, renews in steps:
        now += idle
        if renews:
            start, now = now, now + writing
            row = lease_rules.renewed(row, ttl)
            fence = lease_rules.fence_at(start, ttl)
        seen_row = row
        # The answer may be old when it arrives.
        now += reading
        known = lease_rules.seen(known, seen_row, now + skew)
        if known.renewals == row.renewals and lease_rules.runs_out_s(known, row, own_ttl, margin, now + skew) <= 0:
            assert now >= fence + GRACE_S + POLL_S
            assert now >= start_of(fence, ttl) + ttl + margin - 1e-6


def start_of(fence, ttl):
    """When the renewal that set this fence deadline began."""
    return fence - ttl * lease_rules.FENCE_SHARE


def test_a_new_renewal_restarts_the_wait():
    known = lease_rules.seen(None, ROW, 100.0)
    assert lease_rules.runs_out_s(known, ROW, 30.0, 3.0, 120.0) == 13.0
    assert lease_rules.runs_out_s(known, ROW, 60.0, 3.0, 120.0) == 43.0
    newer = lease_rules.renewed(ROW, 30.0)
    assert lease_rules.seen(known, newer, 120.0) == lease_rules.Seen(8, 120.0)
    # A read that is older than the last one changes nothing.
    assert lease_rules.seen(lease_rules.Seen(8, 120.0), ROW, 125.0) == lease_rules.Seen(8, 120.0)


def test_other_writes_to_the_row_do_not_extend_the_lease():
    known = lease_rules.seen(None, ROW, 100.0)
    assert lease_rules.seen(known, replace(ROW, state='down', nonce='another'), 110.0) == known


def test_a_lease_can_expire_be_renewed_and_be_given_up():
    marked = lease_rules.expired(ROW, 'h2')
    assert (marked.lease_expired, marked.coordinator, marked.failover_epoch, marked.renewals) == (True, 'h2', 1, 7)
    again = lease_rules.renewed(marked, 40.0)
    assert (again.lease_expired, again.coordinator, again.renewals, again.lease_ttl_s) == (False, 'h2', 8, 40.0)
    none = lease_rules.given_up(again)
    assert (lease_rules.has_lease(none), none.renewals) == (False, 9)
    assert lease_rules.has_lease(lease_rules.renewed(none, 30.0))


@pytest.mark.parametrize('seconds, words', [(33.0, 'within 40 s'), (30.0, 'within 30 s'), (0.1, 'within 10 s'), (0.0, 'about to be marked')])
def test_the_remaining_time_is_put_into_words(seconds, words):
    assert words in lease_rules.in_words(seconds)


def test_failover_needs_three_hosts():
    rows = [HostRow('h1', 'normal'), HostRow('h2', 'down'), HostRow('h3', 'left')]
    assert loss_vote.too_few(rows) == 'failover needs at least 3 hosts, and the fleet has 2'
    assert loss_vote.too_few([*rows, HostRow('h4', 'normal')]) == ''


# -- settings and labels ----------------------------------------------------------------------------------------------

GOOD = {'host': 'h1', 'address': '10.0.0.1', 'contact_points': ['10.0.0.1']}


@pytest.mark.parametrize('change, words', [
    ({'lease_ttl_s': 14}, 'lease_ttl_s: is 14, must be at least 15: the guard stops applications in the last third of the lease and needs 5 s'),
    ({'lease_renew_s': 6}, 'lease_renew_s: is 6, must be at most 5: 4 renewals must fit into two thirds'),
    ({'lease_margin_s': 0.5}, 'lease_margin_s: is 0.5, must be at least 1.0'), ({'lease_ttl_s': 'long'}, 'lease_ttl_s: is str')])
def test_settings_that_leave_no_time_to_stop_containers_are_rejected(change, words):
    with pytest.raises(ConfigError, match=words):
        settings.from_dict(dict(GOOD, **change))


def test_settings_that_leave_enough_time_are_accepted():
    made = settings.from_dict(dict(GOOD, lease_ttl_s=15, lease_renew_s=2.5))
    assert (made.lease_ttl_s, made.lease_renew_s, made.lease_margin_s) == (15, 2.5, 3.0)


def test_exclusive_containers_are_always_stop_first_and_restart_by_default():
    parsed = labels.parse({'ringfleet.exclusive': 'yes', 'ringfleet.mode': 'start-first'})
    assert (parsed.exclusive, parsed.mode, parsed.restart) == (True, 'stop-first', 'unless-stopped')
    assert labels.parse({}).exclusive is False
    assert labels.contradiction({'ringfleet.exclusive': '0', 'ringfleet.mode': 'start-first'}) == ''
    with pytest.raises(LabelError, match='ringfleet.restart=\'sometimes\' is invalid. Use no, on-failure, always or unless-stopped'):
        labels.parse({'ringfleet.restart': 'sometimes'})
