# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long other parts wait for the replicas."""

from __future__ import annotations

import math

from ..cluster.last_pass import LastPass
from ..lib.clock import Clock
from ..names import application_of, is_replica
from .replica_set import PLANNED
from .sets import Sets

# New replicas get this time for their start, before rows follow their containers.
_START_S = 4.0
# A set that cannot be read keeps a new watcher from routing other applications for this long.
_FIRST_READ_S = 20.0


class Patience:
    """``routed``: the applications whose sets the routes have. Times are monotonic seconds."""

    def __init__(self, clock: Clock, last_pass: LastPass, sets: Sets) -> None:
        self._clock = clock
        self._last_pass = last_pass
        self._sets = sets
        self._planned_at = self.starting_until = -math.inf
        self.routed: frozenset[str] = frozenset()
        self._awaited_until = math.inf

    def are_routed(self) -> bool:
        """Whether a new watcher may replace the routes of the former one. Without the sets, they
        would lead to one replica, healthy or not. Ask only after the workloads' rows were read."""
        now = self._clock.monotonic()
        self._awaited_until = min(self._awaited_until, now + _FIRST_READ_S)
        if now < self._awaited_until and self.routed.issuperset(
                application_of(name) for name, row in self._last_pass.view.rows.items()
                if is_replica(name) and row.owner):
            self._awaited_until = -math.inf
        return bool(now >= self._awaited_until)

    def note_plans(self) -> None:
        """Set ``starting_until`` if a known set has planned replicas."""
        now = self._clock.monotonic()
        if self._last_pass.last_run_at is None or now - self._planned_at < 2 * _START_S:
            return
        if any(one.state == PLANNED for found in self._sets.known.values()
               for one in found.replicas.values()):
            self._planned_at, self.starting_until = now, now + _START_S
