# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on workloads. While somebody has the lock, nobody else can move or remove the workload. A lock expires at its deadline.

It is part of the row of the workload, so one conditional write takes or releases it. The deadline is by the clock of the host that wrote it.
A person's lock has one holder. Commands such as "ringfleet compose exec" share theirs, also with a person.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from ...errors import LockRefused
from ...lib.timestamps import time_of

LONGEST_S = 7 * 86400
LONGEST_TEXT = 200
# Do not extend a lock for the same user while this share of the requested time is left. A repeated task then reports no change.
_STILL_GOOD = 0.9


@dataclass(frozen=True)
class Lock:
    """``by``: who has it. ``reason``: why. ``until``: its deadline in wall-clock milliseconds. ``left_s``: the remaining whole seconds."""
    by: str = ''
    reason: str = ''
    until: int = 0
    left_s: int = 0

    def __str__(self):
        return 'locked by %s (%s) until %s' % (self.by, self.reason, time_of(self.until))


def lock_of(row, now, but=''):
    """The Lock in a WorkloadRow at wall-clock millisecond ``now``, or None. A person's comes first. :param but: a holder that does not count."""
    found = [(row.locked_by, row.locked_for, row.locked_until), *((by, *each) for by, each in sorted(row.holders.items()))]
    return next((Lock(by, reason, until, (until - now) // 1000) for by, reason, until in found if by not in ('', but) and until > now), None)


def shared(row, lock, now):
    """Like ``taken``, for a command. Other locks do not matter."""
    taken(row, lock_of(row, now) or lock, now)
    return replace(row, holders={**{by: each for by, each in row.holders.items() if each[1] > now}, lock.by: [lock.reason, lock.until]})


def unshared(row, by):
    """The WorkloadRow after the end of a command."""
    return replace(row, holders={name: each for name, each in row.holders.items() if name != by})


def taken(row, lock, now):
    """The WorkloadRow with the Lock. Returns the same row if the lock is there already and needs no extension.

    :param lock: the requested Lock; its ``left_s`` is the whole duration. :param now: wall-clock milliseconds.
    :raises LockRefused: somebody else has a lock, the workload is moving, or it is on no host.
    """
    before = lock_of(row, now)
    if before is not None and before.by != lock.by:
        raise LockRefused('Application %s is %s, for %d s more' % (row.name, before, before.left_s), 'Wait until the lock expires, or ask %s.' % before.by)
    if before is None and row.move:
        raise LockRefused('Application %s is in move %s' % (row.name, row.move), 'Wait until the move has ended; see "ringfleet moves".')
    if not row.owner:
        raise LockRefused('Application %s is on no host' % row.name, 'Start it on a host of the fleet first.')
    until = lock.until
    if before is not None and before.until - now >= _STILL_GOOD * lock.left_s * 1000:
        until = before.until
    return replace(row, locked_by=lock.by, locked_for=lock.reason, locked_until=until)


def released(row):
    """The WorkloadRow without a lock."""
    return replace(row, locked_by='', locked_for='', locked_until=0, holders={})


def check_releases(row, by, now):
    """:raises LockRefused: somebody other than ``by`` has the lock."""
    before = lock_of(row, now)
    if before is not None and before.by != by:
        raise LockRefused('Application %s is %s, not by %s' % (row.name, before, by), 'Ask %s, or release the lock with force.' % before.by)
