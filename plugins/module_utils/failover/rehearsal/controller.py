# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rehearses failovers: checks which workloads of other hosts this host could start now.

A host checks the workloads of the hosts that it is a backup of, and those whose data it has a copy
of. It also checks those that all their backups refuse, and those of hosts that are down.
"""
from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ...cluster.detector.detector import FailureDetector
from ...cluster.host_states import DOWN, DRAINED, NORMAL
from ...cluster.last_pass import LastPass
from ...cluster.load.engine_watch import EngineWatch
from ...cluster.membership import Membership
from ...cluster.standby_copies import copies_of
from ...data.standby.folders import folder_of
from ...engine.interface import Engine
from ...errors import Conflict
from ...lib.clock import Clock
from ...lib.fingerprint import without_sizes
from ...model import RUNNING, HostLoad, WorkloadRow
from ...moves.migration.controller import MigrationController
from ...names import DRILL, WITNESS, is_replica
from ...settings import Settings
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from .check import Check, Specs
from .creation import Creations
from .refusals import NO_COPY, FleetRefusals, Refusals, version_of

# Everything is checked this often, and earlier if something has changed on this host.
_ALL_S = 60.0
_CHANGED_S = 10.0


class Rehearsal:
    """The rehearsals of one host. ``number``: that of the last published result, 0 before it."""

    def __init__(self, *, are_replicas_starting: Callable[[], bool], clock: Clock,
                 creations: Creations, detector: FailureDetector, engine: Engine,
                 engine_watch: EngineWatch, host: str, last_pass: LastPass, members: Membership,
                 migrations: MigrationController, new_check: Callable[[Specs, Creations], Check],
                 records: HostFiles, refusals: FleetRefusals, settings: Settings,
                 store: Store, load_of: Callable[[str], HostLoad]) -> None:
        self._load_of = load_of
        self._are_replicas_starting = are_replicas_starting
        self._clock = clock
        self._detector = detector
        self._engine = engine
        self._engine_watch = engine_watch
        self._host = host
        self._last_pass = last_pass
        self._members = members
        self._migrations = migrations
        self._new_check = new_check
        self._records = records
        self._refusals = refusals
        self._settings = settings
        self._store = store
        self._specs = Specs(store)
        self.creations = creations
        self._result: Refusals | None = None
        # {workload: its row when it was checked}, and the reasons that were found.
        self._checked: dict[str, tuple[str, ...]] = {}
        self._found: dict[str, list[str]] = {}
        self._awaiting: set[str] = set()
        # Refusals.checked, and {host: its last HostLoad.versions}.
        self._versions: dict[str, str] = {}
        self._announced: dict[str, int] = {}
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
        if not self._settings.docker_url:
            return
        if self._result is None:
            # After a restart of the watcher, the last result holds until everything is checked.
            self._result = self._refusals.values.read(self._host)
            self.number = self._result.number
        view, now = self._last_pass.view, self._clock.monotonic()
        if self._last_pass.last_run_at is None or self._engine_watch.silent_s():
            return
        if self._are_replicas_starting():
            return
        self.creations.tidy()
        if self._backups is None or now - self._backups[0] >= _CHANGED_S:
            self._backups = now, self._detector.backups()
        backups, copies = self._backups[1], self._copies()
        self._follow(owner for owner, its in backups.items() if self._host in its)
        single = [row for row in view.rows.values()
                  if not is_replica(row.name) and row.name != DRILL]
        rows = {row.name: row for row in self._rows(single, backups, copies)}
        age_s = _ALL_S if self._all_at is None else now - self._all_at
        # Moves change the view every second, and need Docker more urgently.
        can_wait = view is self._view or self._migrations.active
        is_complete = age_s >= (_ALL_S if can_wait else _CHANGED_S)
        # During a move, its own copy would seem to be in the way.
        due = [row for row in rows.values()
               if not row.move and (is_complete or self._is_due(row))]
        if due:
            check = self._new_check(self._specs, self.creations)
            found = {row.name: check.reasons(row, row.name in copies) for row in due}
            self._found.update((name, each or []) for name, each in found.items())
            self._awaiting = self._awaiting.difference(found) | check.awaiting
            # A copy may arrive at any moment, and must not count before it has been checked.
            self._versions.update((row.name, version_of(row)) for row in due)
            self._versions.update(dict.fromkeys(check.without_copy, NO_COPY))
            again = check.postponed | check.without_copy
            self._checked.update((row.name, () if row.name in again else _state_of(row))
                                 for row in due)
        if is_complete:
            self._all_at, self._view = now, view
        self._checked = {name: each for name, each in self._checked.items() if name in rows}
        self._versions = {name: each for name, each in self._versions.items() if name in rows}
        self._found = {name: each for name, each in self._found.items() if each and name in rows}
        self._awaiting.intersection_update(self._found)
        self._specs.retain(rows)
        self.creations.retain(rows, {row.name for row in single if row.owner})
        self._publish(tuple(sorted(
            name for name, row in rows.items()
            if name not in self._found and self._host not in backups.get(row.owner, ()))))

    def _follow(self, owners: Iterable[str]) -> None:
        """Have the rows read if one of these hosts has another version of a workload."""
        announced = {each: self._load_of(each).versions for each in owners}
        news, self._announced = announced.items() - self._announced.items(), announced
        # The end of a move causes a pass too.
        if not self._migrations.open and any(
                self._last_pass.view.versions_of(owner) != each for owner, each in news):
            self._last_pass.look_again()

    def _is_due(self, row: WorkloadRow) -> bool:
        """Whether this host refuses a workload, or the workload has changed since its check."""
        return row.name in self._found or self._checked.get(row.name) != _state_of(row)

    def _copies(self) -> set[str]:
        """Names of the workloads of which this host may have standby copies."""
        return {path.rpartition('/')[2] for path in self._records.children(folder_of(self._engine))}

    def _rows(self, rows: Any, backups: dict[str, tuple[str, ...]],
              copies: set[str]) -> Iterator[WorkloadRow]:
        """The rows of the workloads that this host checks."""
        states = {each.host: each.state for each in self._members.hosts()}
        known, own = self._refusals.all(), backups.get(self._host, ())
        mine = [row for row in rows if row.owner == self._host and row.desired_state == RUNNING]
        self._alone = sorted(
            row.name for row in mine if self._is_alone(row, set(known.against(row.name, own))))
        for row in rows:
            if row.owner in ('', self._host) or row.desired_state != RUNNING or not row.spec_hash:
                continue
            its_backups = backups.get(row.owner, ())
            if self._host in its_backups or row.name in copies or states.get(row.owner) == DOWN \
                    or known.refused_by_all(row.name, its_backups):
                yield row

    def _is_alone(self, row: WorkloadRow, refusing: set[str]) -> bool:
        """Whether these are all the hosts that could take a workload of this one."""
        others = [each for each in self._members.hosts()
                  if each.host != self._host and WITNESS not in each.facts]
        able = {each.host for each in others if each.state == NORMAL}
        if not able:
            # Hosts that are down have their own alert.
            return any(each.state == DRAINED for each in others)
        if not refusing:
            return False
        able = able.intersection(copies_of(self._store, row.name).hosts) or able
        return able <= refusing

    def _publish(self, accepted: tuple[str, ...]) -> None:
        before = self._result or Refusals()
        awaiting = tuple(sorted(self._awaiting))
        is_known = self.number and self._versions.items() <= before.checked.items()
        if is_known and (accepted, awaiting, _bare(self._found)) == (
                before.accepted, before.awaiting, _bare(before.reasons)):
            return
        result = Refusals(before.number + 1, dict(self._found), accepted, awaiting,
                          dict(self._versions))
        try:
            self._refusals.values.write(self._host, result)
        except Conflict:
            # An earlier write of this host was still on its way. The next pass writes again.
            return
        self._result, self.number = result, result.number


def _state_of(row: WorkloadRow) -> tuple[str, ...]:
    """What decides whether a workload must be checked again."""
    return row.owner, row.instance, row.spec_hash


def _bare(reasons: dict[str, list[str]]) -> dict[str, list[str]]:
    """The reasons without free memory and space, which change all the time."""
    return {name: [without_sizes(text) for text in texts] for name, texts in reasons.items()}
