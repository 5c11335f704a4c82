# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket methods that take and release locks on workloads. Any member answers them."""
from __future__ import annotations

from dataclasses import asdict, replace

from ...errors import LockRefused
from ...lib.clock import Clock
from ...rpc.registry import method
from ...store.interface import Store
from ...store.retry import tried
from ..lookups import Lookups
from .lock import LONGEST_S, LONGEST_TEXT, Lock, check_releases, lock_of, released, shared, taken, unshared


class LockApi:
    """The lock methods of this watcher."""

    def __init__(self, *, clock: Clock, lookups: Lookups, store: Store):
        self._clock = clock
        self._lookups = lookups
        self._store = store

    @method('lock.take')
    def lock_take(self, name: str, by: str, reason: str, for_s: int, check: bool = False, is_shared: bool = False):
        """Lock a workload for ``for_s`` seconds. :param is_shared: for a command, beside other locks.

        :raises LockRefused: somebody else has a lock, the workload is moving, or an argument is invalid.
        """
        if not 1 <= for_s <= LONGEST_S:
            raise LockRefused('A lock cannot last %d s' % for_s, 'Choose at least 1 s and at most %d s.' % LONGEST_S)
        for what, text in (('name of the user', by), ('reason', reason)):
            if not 0 < len(text.strip()) <= LONGEST_TEXT:
                raise LockRefused('Application %s cannot be locked: the %s has %d characters' % (name, what, len(text.strip())),
                                  'Use 1 to %d characters.' % LONGEST_TEXT)

        def change(row):
            now = self._clock.wall()
            return (shared if is_shared else taken)(row, Lock(by, reason, now + for_s * 1000, for_s), now)

        return self._changed(name, change, check)

    @method('lock.release')
    def lock_release(self, name: str, by: str, force: bool = False, check: bool = False):
        """Release the lock on a workload. Changes nothing if there is none or it has expired.

        :raises LockRefused: somebody else has the lock and ``force`` is not set.
        """
        def change(row):
            if not force and by in row.holders:
                return unshared(row, by)
            if not force:
                check_releases(row, by, self._clock.wall())
            # Leave an expired lock in the row, so that the answer reports no change.
            return replace(released(row), holders={} if force else row.holders) if lock_of(row, self._clock.wall()) is not None else row

        return self._changed(name, change, check)

    def _changed(self, name, change, check):
        """Apply ``change`` to the row and return the answer. Reads the row again if another host wrote it at the same time."""
        def attempt():
            before = self._lookups.row_of(name)
            after = change(before)
            if after != before and not check:
                self._store.swap(before, after)
            return {'name': name, 'changed': after != before, 'before': self._to_dict(before), 'lock': self._to_dict(after)}

        return tried(attempt)

    def _to_dict(self, row):
        return asdict(lock_of(row, self._clock.wall()) or Lock())
