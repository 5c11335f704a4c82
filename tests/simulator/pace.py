# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes idle virtual time cheap. Most of the time of a test passes while the fleet waits for a timer.

If nothing has happened for a while within one wait of a test, the fleet rests. Heartbeats, leases, guards and the mesh then run once a
second, and all other tasks every REST_S seconds or when a watcher is woken. So a timer may be noticed up to REST_S seconds late.
The rest ends as soon as something happens, and before the wait does.
"""

from __future__ import annotations

import contextlib
import math

from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow

REST_S = 5.0
# Longer than a failure takes to be suspected, so that a failover keeps its timing.
_QUIET_S = 8.0
# The same for a wait until something happens, because tests measure short delays that way.
ATTENTIVE_S = 30.0
# The end of a wait runs at the full pace, so that a test sees fresh results.
_FRESH_S = 3.0
# Each renewal of a lease makes these writes.
_ROUTINE = frozenset(("_cas", "give"))


class Pace:
    """Decides when a fleet rests. A test that counts runs of a task or measures their delays sets ``may_rest`` to False."""

    def __init__(self, fleet):
        self.may_rest = True
        self._fleet = fleet
        self._rests_from = self._rests_until = -math.inf
        self._is_waiting, self._quiet_s = False, _QUIET_S
        self._state = None
        self._writes = {}

    @contextlib.contextmanager
    def waiting(self, seconds, quiet_s=_QUIET_S):
        """A span in which the test leaves the fleet alone. Only the outermost one counts."""
        if self._is_waiting:
            yield
            return
        now = self._fleet.time.now
        self._is_waiting, self._quiet_s = True, quiet_s
        self._rests_from, self._rests_until = now + quiet_s, now + seconds - _FRESH_S
        try:
            yield
        finally:
            self._is_waiting = False

    def rests(self):
        """Whether the fleet rests in the present tick."""
        now = self._fleet.time.now
        if self._has_changed():
            self._rests_from = now + self._quiet_s
        return self.may_rest and self._rests_from < now < self._rests_until

    def _has_changed(self):
        """Whether a container, a workload or a host has changed, or a watcher has written, since the last call."""
        hosts, has_written = self._fleet.hosts.values(), False
        for host in hosts:
            calls = host.fuse.calls
            has_written |= not _ROUTINE.issuperset(calls[self._writes.get(host.name, 0):])
            self._writes[host.name] = len(calls)
        before, self._state = self._state, (
            list(self._fleet.tables.rows[WorkloadRow].values()), [(len(host.engine.queue), host.alive, host.up, host.alone) for host in hosts])
        return has_written or self._state != before
