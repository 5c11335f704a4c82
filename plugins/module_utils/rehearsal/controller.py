# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rehearses failovers: checks which workloads of other hosts this host could start now.

A host checks the workloads of the hosts that it is a backup of, and those whose data it has a copy
of. It also checks those that all their backups refuse, and those of hosts that are down.
"""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..cluster.host_states import DOWN, DRAINED, NORMAL
from ..cluster.standby_copies import copies_of
from ..errors import Conflict
from ..lib.fingerprint import without_figures
from ..migration.standby_data import folder_of
from ..model import RUNNING, WorkloadRow
from ..names import DRILL, WITNESS, is_replica
from .check import Check, Specs
from .creation import Creations
from .refusals import Refusals

# Everything is checked this often, and earlier if something has changed on this host.
_ALL_S = 60.0
_CHANGED_S = 10.0


class Rehearsal:
    """The rehearsals of one host. ``number``: that of the last published result, 0 before it.

    :param core: watcher.core.Core.
    """

    def __init__(self, core: Any) -> None:
        self._core = core
        self._specs = Specs(core.store)
        self.creations = Creations(core)
        self._result: Refusals | None = None
        # {workload: its row when it was checked}, and the reasons that were found.
        self._checked: dict[str, tuple[str, ...]] = {}
        self._found: dict[str, list[str]] = {}
        self._view: Any = None
        self._all_at: float | None = None
        self._backups: tuple[float, dict[str, tuple[str, ...]]] | None = None
        self._alone: list[str] = []
        self.number = 0

    def without_backup(self) -> list[str]:
        """Names of the workloads of this host that no other host could start now."""
        return self._alone

    def reasons(self) -> dict[str, list[str]]:
        """{workload of another host: why this host could not start it}, as last published."""
        return self._result.reasons if self._result else {}

    def run(self) -> None:
        """Check what is due, and publish the result if it has changed. Raises as the store does."""
        core = self._core
        if not core.settings.docker_url:
            return
        if self._result is None:
            # After a restart of the watcher, the last result holds until everything is checked.
            self._result = core.refusals.values.read(core.host)
            self.number = self._result.number
        view, now = core.reconciler.view, core.clock.monotonic()
        if core.reconciler.last_run_at is None or core.engine_watch.silent_s():
            return
        if core.replicas.are_starting():
            return
        self.creations.tidy()
        if self._backups is None or now - self._backups[0] >= _CHANGED_S:
            self._backups = now, core.detector.backups()
        backups, copies = self._backups[1], self._copies()
        single = [row for row in view.rows.values()
                  if not is_replica(row.name) and row.name != DRILL]
        rows = {row.name: row for row in self._rows(single, backups, copies)}
        age_s = _ALL_S if self._all_at is None else now - self._all_at
        # Moves change the view every second, and need Docker more urgently.
        can_wait = view is self._view or core.migrations.active
        is_complete = age_s >= (_ALL_S if can_wait else _CHANGED_S)
        # During a move, its own copy would seem to be in the way.
        due = [row for row in rows.values()
               if not row.move and (is_complete or self._is_due(row))]
        if due:
            check = Check(core, self._specs, self.creations)
            found = {row.name: check.reasons(row, row.name in copies) for row in due}
            self._found.update((name, each or []) for name, each in found.items())
            self._checked.update((row.name, () if row.name in check.postponed else _state_of(row))
                                 for row in due)
        if is_complete:
            self._all_at, self._view = now, view
        self._checked = {name: each for name, each in self._checked.items() if name in rows}
        self._found = {name: each for name, each in self._found.items() if each and name in rows}
        self._specs.retain(rows)
        self.creations.retain(rows, {row.name for row in single if row.owner})
        self._publish(tuple(sorted(
            name for name, row in rows.items()
            if name not in self._found and core.host not in backups.get(row.owner, ()))))

    def _is_due(self, row: WorkloadRow) -> bool:
        """Whether this host refuses a workload, or the workload has changed since its check."""
        return row.name in self._found or self._checked.get(row.name) != _state_of(row)

    def _copies(self) -> set[str]:
        """Names of the workloads of which this host may have standby copies."""
        core = self._core
        return {path.rpartition('/')[2] for path in core.records.children(folder_of(core.engine))}

    def _rows(self, rows: Any, backups: dict[str, tuple[str, ...]],
              copies: set[str]) -> Iterator[WorkloadRow]:
        """The rows of the workloads that this host checks."""
        core = self._core
        states = {each.host: each.state for each in core.members.hosts()}
        known, own = core.refusals.all(), backups.get(core.host, ())
        mine = [row for row in rows if row.owner == core.host and row.desired_state == RUNNING]
        self._alone = sorted(
            row.name for row in mine if self._is_alone(row, set(known.against(row.name, own))))
        for row in rows:
            if row.owner in ('', core.host) or row.desired_state != RUNNING or not row.spec_hash:
                continue
            its_backups = backups.get(row.owner, ())
            if core.host in its_backups or row.name in copies or states.get(row.owner) == DOWN \
                    or known.refused_by_all(row.name, its_backups):
                yield row

    def _is_alone(self, row: WorkloadRow, refusing: set[str]) -> bool:
        """Whether these are all the hosts that could take a workload of this one."""
        core = self._core
        others = [each for each in core.members.hosts()
                  if each.host != core.host and WITNESS not in each.facts]
        able = {each.host for each in others if each.state == NORMAL}
        if not able:
            # Hosts that are down have their own alert.
            return any(each.state == DRAINED for each in others)
        if not refusing:
            return False
        if row.exclusive:
            able = able.intersection(copies_of(core.store, row.name).hosts) or able
        return able <= refusing

    def _publish(self, accepted: tuple[str, ...]) -> None:
        core, before = self._core, self._result or Refusals()
        if self.number and accepted == before.accepted \
                and _bare(self._found) == _bare(before.reasons):
            return
        result = Refusals(before.number + 1, dict(self._found), accepted)
        try:
            core.refusals.values.write(core.host, result)
        except Conflict:
            # An earlier write of this host was still on its way. The next pass writes again.
            return
        self._result, self.number = result, result.number


def _state_of(row: WorkloadRow) -> tuple[str, ...]:
    """What decides whether a workload must be checked again."""
    return row.owner, row.instance, row.spec_hash


def _bare(reasons: dict[str, list[str]]) -> dict[str, list[str]]:
    """The reasons without free memory and space, which change all the time."""
    return {name: [without_figures(text) if ' MiB ' in text else text for text in texts]
            for name, texts in reasons.items()}
