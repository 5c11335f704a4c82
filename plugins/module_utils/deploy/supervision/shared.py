# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the last good version and the open watch in the row, so that they reach the next host."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ...cluster.last_pass import LastPass
from ...engine.create_request import name_of
from ...engine.interface import Inspected
from ...model import WorkloadRow
from ...store.interface import Store
from ...store.retry import tried
from .baseline import fingerprints_of, service_of
from .standings import Standing, Standings

# The fields of a Standing in WorkloadRow.watch. They have no secrets.
_WATCH = ('unproven', 'pending', 'report', 'stopped', 'outdated', 'excused', 'passed', 'pinned',
          'fingerprints')


class SharedStandings:
    """Methods raise as the store does."""

    def __init__(self, *, host: str, last_pass: LastPass, standings: Standings,
                 store: Store) -> None:
        self._host = host
        self._last_pass = last_pass
        self._standings = standings
        self._store = store

    def publish(self, name: str) -> None:
        """Write what has changed. Makes no request for a project that is settled."""
        def attempt() -> None:
            row = self._store.read(WorkloadRow, name)
            if row is not None and row.owner == self._host and self._updated(row) != row:
                self._store.swap(row, self._updated(row))

        row = self._last_pass.view.rows.get(name)
        if row is not None and row.owner == self._host and self._updated(row) != row:
            tried(attempt)
            self._last_pass.look_again()

    def _updated(self, row: WorkloadRow) -> WorkloadRow:
        known = self._standings.of(row.name)
        is_open = known.unproven or known.good.spec_hash and set(known.good.starts) != set(
            known.seen)
        if not (is_open or known.pinned):
            return replace(row, good={}, watch={})
        # As the store returns it.
        found: dict[str, Any] = json.loads(json.dumps(known.to_dict()))
        return replace(row, good=found['good'] if is_open else {},
                       watch={key: found[key] for key in _WATCH})

    def inherit(self, row: WorkloadRow, containers: Sequence[Inspected], has_moved: bool) -> None:
        """Go on where the previous host has stopped, or this one before it lost its record."""
        if not row.watch:
            return
        found = Standing.from_dict({**row.watch, 'good': row.good, 'failure': None})
        is_own = not has_moved and found.fingerprints == fingerprints_of(containers)
        if is_own or has_moved:
            self._standings.change(row.name, good=found.good,
                                   **{key: getattr(found, key) for key in _WATCH})
        if has_moved:
            # A failover may have started the former version.
            idle = {service_of(each) for each in containers if name_of(each) in row.stopped}
            proven = self._standings.of(row.name).proven_by_return(containers)
            self._standings.settle(row.name, containers, proven - idle)
