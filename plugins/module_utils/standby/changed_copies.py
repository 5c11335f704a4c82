# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Marks standby copies on this host that somebody has changed, so that no failover starts them.

A changed copy stays until the next one is complete. It may be the last good data, for example if a
person has opened it because the original is damaged.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from ..cluster.standby_copies import StandbyCopies, change_copies
from ..migration.standby_data import arrived_since, folder_of

_PROBLEM = ('somebody has changed the copy of the data of %s in %s. A failover does not use it '
            'until it has been replaced')


class ChangedCopies:
    """:param parts: migration.context.Context."""

    def __init__(self, parts: Any) -> None:
        self._parts = parts
        # {folder of a complete copy: since when it should be unchanged, in nanoseconds}
        self._since: dict[str, int] = {}
        self._problems: list[str] = []

    def problems(self) -> list[str]:
        """A sentence about each changed copy, as of the last check."""
        return self._problems

    def check(self, known: Mapping[str, StandbyCopies]) -> None:
        """Slow with many files. Raises as store and engine do. :param known: by workload."""
        parts, since, problems = self._parts, {}, []
        for name, copies in sorted(known.items()):
            if parts.host not in copies.hosts:
                continue
            copy = copies.hosts[parts.host]
            folder = folder_of(parts.engine, name, copy.slot)
            at_ns, is_changed = self._since.get(folder), copy.is_changed
            # New data repairs a copy.
            if at_ns is None or arrived_since(parts, name, at_ns):
                at_ns = self._now_ns()
            elif not is_changed and self._is_changed(folder, at_ns):
                is_changed = not arrived_since(parts, name, at_ns)
                if is_changed:
                    change_copies(parts.store, name,
                                  partial(StandbyCopies.marked_changed, host=parts.host, copy=copy))
            if is_changed:
                problems.append(_PROBLEM % (name, folder))
            since[folder] = at_ns
        self._since, self._problems = since, problems

    def _is_changed(self, folder: str, at_ns: int) -> bool:
        changed_since = self._parts.records.changed_since
        # A file with a time in the future always looks changed.
        return bool(changed_since(folder, at_ns)) and not changed_since(folder, self._now_ns())

    def _now_ns(self) -> int:
        return int(self._parts.clock.wall()) * 10**6
