# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices which versions of applications run on this host, and which were removed from it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ...cluster.last_pass import LastPass
from ...cluster.workload_status import OURS
from ...engine.history_label import UNCLEAR, rule_of
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...names import LABEL_MOVE, application_of, selects
from ...workloads.workload import Workload

# Compose replaces one service after the other.
_SETTLED_S = 15.0
# "docker compose down" is often followed by "up".
_REMOVED_S = 600.0


@dataclass(frozen=True)
class Sighting:
    """``workload``: its name, with the host for a replica. ``spec_hash``: '' after its removal.
    ``at``: wall-clock millisecond of the first sighting. ``idle``: its stopped containers.
    ``brought_rule``: the rule of retention if the fleet has brought it, as in a restore, or ''.
    """

    workload: str
    spec_hash: str
    at: int
    idle: tuple[str, ...] = ()
    brought_rule: str = ''

    @property
    def name(self) -> str:
        """The name of the application."""
        return str(application_of(self.workload))


class Sightings:
    """Runs on the loop, so that no version is missed while restic works."""

    def __init__(self, host: str, last_pass: LastPass, clock: Clock) -> None:
        self._host = host
        self._last_pass = last_pass
        self._clock = clock
        # {workload: (its Sighting, the monotonic second from which it counts, or None after that)}
        self._seen: dict[str, tuple[Sighting, float | None]] = {}
        self._waiting = Notes()
        # {workload: Sighting.brought_rule}
        self._brought: dict[str, str] = {}

    def run(self) -> None:
        """Needs neither the ring nor Docker."""
        view, now, seen = self._last_pass.view, self._clock.monotonic(), {}
        owned = {application_of(row.name) for row in view.rows.values() if row.owner}
        self._note_rules(view.managed)
        for name, row in view.rows.items():
            is_removed = row.previous == self._host and application_of(name) not in owned
            if not selects('', application_of(name)) or not (is_removed or row.owner == self._host):
                continue
            digest, known = '' if is_removed else row.spec_hash, self._seen.get(name)
            if is_removed or digest and view.statuses.get(name) == OURS and not row.move:
                if known is None or known[0].spec_hash != digest:
                    known = (Sighting(name, digest, self._clock.wall(), row.stopped,
                                      self._brought.get(name, '')),
                             now + (_REMOVED_S if is_removed else _SETTLED_S))
                if known[1] is not None and now >= known[1]:
                    self._waiting.put(known[0], True)
                    known = (known[0], None)
            if known is not None:
                seen[name] = known
        self._seen = seen

    def _note_rules(self, workloads: Iterable[Workload]) -> None:
        """Compose may replace restored containers before their version is recorded."""
        for workload in workloads:
            labels = [each.labels for each in workload.containers]
            if (rule := rule_of(labels)) in ('', UNCLEAR):
                continue
            if all(LABEL_MOVE in each for each in labels):
                self._brought[workload.name] = rule
            elif rule != self._brought.get(workload.name):
                self._brought.pop(workload.name, None)

    def waiting(self) -> list[Sighting]:
        """Those that have lasted and are not done, oldest first."""
        return sorted(self._waiting.all(), key=lambda each: each.at)

    def done(self, sighting: Sighting) -> None:
        """A Sighting is recorded, or needs no point."""
        self._waiting.drop(sighting)
