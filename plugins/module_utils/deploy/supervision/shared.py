# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings what is unsettled about a deployment to the next host of its application."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from ...engine.create_request import name_of
from ...engine.interface import Inspected
from ...from_dict import FromDict
from ...model import WorkloadRow
from ...store.interface import Store
from ...store.values import change_value, value_at
from .baseline import Baseline, fingerprints_of, service_of
from .standings import Standings

_KEY = 'deployment:'


@dataclass(frozen=True)
class SharedStanding(FromDict):
    """Fields of a Standing, without secrets. ``epoch``: that of the WorkloadRow."""

    epoch: int = 0
    unproven: tuple[str, ...] = ()
    pinned: tuple[str, ...] = ()
    pending: dict[str, dict[str, Any]] = field(default_factory=dict)
    good: dict[str, Any] = field(default_factory=dict)
    report: str = ''
    stopped: tuple[str, ...] = ()
    outdated: tuple[str, ...] = ()
    excused: tuple[str, ...] = ()
    passed: dict[str, str] = field(default_factory=dict)
    fingerprints: dict[str, str] = field(default_factory=dict)


class SharedStandings:
    """Rows of the table ``fleet``. Methods raise as the store does."""

    def __init__(self, standings: Standings, store: Store) -> None:
        self._standings = standings
        self._store = store
        self._written: dict[str, SharedStanding] = {}

    def publish(self, row: WorkloadRow) -> None:
        """Write what has changed. Makes no request for a project that is settled."""
        name, known = row.name, self._standings.of(row.name)
        is_open = bool(known.unproven or known.pinned)
        value = SharedStanding(row.epoch, pinned=known.pinned)
        if known.unproven:
            value = SharedStanding(
                row.epoch, known.unproven, known.pinned, dict(known.pending), known.good.to_dict(),
                known.report, known.stopped, known.outdated, known.excused, dict(known.passed),
                dict(known.fingerprints))
        if (is_open or known.is_shared) and self._written.get(name) != value:
            # A write that fails may still be applied.
            self._written.pop(name, None)
            self._standings.change(name, is_shared=True)
            change_value(self._store, _KEY + name, SharedStanding,
                         lambda stored: stored if stored.epoch > row.epoch else value)
            self._written[name] = value
            self._standings.change(name, is_shared=is_open)

    def inherit(self, row: WorkloadRow, containers: Sequence[Inspected], has_moved: bool) -> None:
        """Go on where the previous host has stopped, or this one before it lost its record."""
        found = value_at(self._store, _KEY + row.name, SharedStanding)
        # "down" and "up" begin another epoch without a move.
        is_here = found.epoch == row.epoch or found.epoch < row.epoch and not has_moved
        is_own = is_here and found.fingerprints == fingerprints_of(containers)
        if not (is_own or has_moved and found.epoch + 1 == row.epoch):
            return
        self._standings.change(
            row.name, good=Baseline.from_dict(found.good), unproven=found.unproven,
            pinned=found.pinned, pending=found.pending, report=found.report, stopped=found.stopped,
            outdated=found.outdated, excused=found.excused, passed=found.passed)
        if not is_own:
            # A failover may have started the former version.
            idle = {service_of(each) for each in containers if name_of(each) in row.stopped}
            proven = self._standings.of(row.name).proven_by_return(containers)
            self._standings.settle(row.name, containers, proven - idle)
