# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leases: when a host must have stopped its exclusive workloads, and when other hosts may take them over. Pure.

A host counts its renewals in its own row. Its fence deadline counts from the *start* of the last renewal that was applied. Another host counts from
when it *first saw* that renewal, which is later. Each of them uses its own clock only, so the clocks need not agree:

    the host      start---applied              fence: 2/3 ttl   TERM, 2 s, KILL       ttl
                  |--------x--------------------------|-------------------|------------|
    another host               first seen, later         ttl, the longer of both            margin
                               |-------------------------------------------------------------|-----| may mark it expired

The mark is a conditional write on the row that still has this renewal. If it is applied, the host has not renewed its lease since, and no longer can.
By then its guard has long stopped the containers.
"""
from __future__ import annotations

import math
from dataclasses import dataclass, replace

FENCE_SHARE = 2.0 / 3.0


@dataclass(frozen=True)
class Seen:
    """What this host knows of another host's lease: the number of ``renewals``, and ``since`` when it has seen no further one (monotonic seconds)."""
    renewals: int
    since: float


def has_lease(row):
    """Whether a HostRow has a lease, expired or not. Only then can other hosts take over its exclusive workloads."""
    return row.lease_ttl_s > 0


def fence_at(start, ttl_s):
    """The second at which the guard stops exclusive workloads, on the clock of ``start``, the begin of the last renewal."""
    return start + ttl_s * FENCE_SHARE


def short_terms(settings):
    """For a host with a fence agent: (seconds that its exclusive workloads may run after a contact with a majority, seconds after a renewal)."""
    return settings.suspect_after_s + 1.0, settings.lease_renew_s + 2.0


def renewed(row, ttl_s):
    """The HostRow with one more renewal. The first lease, and a new one after it expired, are written in the same way."""
    return replace(row, renewals=row.renewals + 1, lease_ttl_s=ttl_s, lease_expired=False)


def given_up(row):
    """The HostRow without a lease, for a host without exclusive workloads. It counts as a renewal, or others would take the row for outdated."""
    return replace(row, renewals=row.renewals + 1, lease_ttl_s=0.0, lease_expired=False)


def expired(row, coordinator):
    """The HostRow with its lease marked as expired. ``coordinator`` is the host that takes over the exclusive workloads."""
    return replace(row, lease_expired=True, coordinator=coordinator, failover_epoch=row.failover_epoch + 1)


def seen(before, row, now):
    """The Seen after a read of ``row`` at ``now``. ``before`` is the last one, or None. An outdated read changes nothing."""
    return before if before is not None and row.renewals <= before.renewals else Seen(row.renewals, now)


def age_s(known, now):
    """Seconds since this host first saw the last renewal."""
    return max(0.0, now - known.since)


def runs_out_s(known, row, own_ttl_s, margin_s, now):
    """Seconds until this host may mark the lease as expired, 0 if it may now."""
    return max(0.0, max(row.lease_ttl_s, own_ttl_s) + margin_s - age_s(known, now))


def in_words(seconds):
    """``runs_out_s`` as text, in steps of ten seconds: a text that changed every second would fill the log."""
    return 'its lease runs out within %d s' % (10 * math.ceil(seconds / 10.0)) if seconds > 0 else 'its lease is about to be marked as expired'
