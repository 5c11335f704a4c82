# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the ledger up to date with what happens to data while no container uses it, and reports
what a failover or a move has left behind.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ..cluster.last_pass import LastPass
from ..cluster.workload_status import LEFTOVER
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..model import WorkloadRow
from ..names import DRILL, UP
from ..workloads.local_data import LocalData
from . import texts
from .entries import Holding
from .ledger import Ledger
from .verdict import Kind

_STILL_USED = ('application %s runs on %s, but another container here still mounts its old data in '
               '%s')


class Upkeep:
    """Asks the ring only about applications for which something has changed.

    :param flushed_before: StandbyCopier.flushed_before. :param shipped: Streamer.shipped.
    """

    def __init__(self, host: str, ledger: Ledger, local: LocalData, last_pass: LastPass,
                 flushed_before: Callable[[str, int], int],
                 shipped: Callable[[], dict[str, object]]) -> None:
        self._shipped = shipped
        # What ``shipped`` returned for each application before its last generation.
        self._counted: dict[str, object] = {}
        self._flushed_before = flushed_before
        self._host = host
        self._ledger = ledger
        self._local = local
        self._last_pass = last_pass
        # {application: its circumstances when it was last in order}
        self._settled: dict[str, object] = {}
        self._problems: list[Problem] = []
        # {application: (what its present parts were found from, the parts)}
        self._present: dict[str, tuple[object, tuple[str, ...]]] = {}

    def problems(self) -> list[Problem]:
        """What a person should know about data that was left behind."""
        return list(self._problems)

    def run(self) -> None:
        """Slow when a failed host has returned. Raises as store and engine do."""
        if self._last_pass.last_run_at is None:
            return
        view, problems = self._last_pass.view, []
        rows, here = view.rows, {each.name for each in view.managed}
        up = {each.name for each in view.managed if each.state in UP}
        for name in self._ledger.holdings.names():
            holding, row = self._ledger.holdings.of(name), rows.get(name, WorkloadRow(name))
            if holding is None or row.move or name == DRILL:
                continue
            if name in up and row.owner not in ('', self._host) and view.statuses.get(
                    name) == LEFTOVER:
                # Without a lease, the original may write until this host has stopped it.
                continue
            is_deployed = row.owner == self._host and name in here
            now = (row.owner, row.epoch, row.instance, holding.instance, name in here,
                   is_deployed or self._parts_of(name, holding))
            if self._settled.get(name) == now:
                continue
            if found := self._sync(holding, row, is_deployed, name in here):
                problems += found
            else:
                self._settled[name] = now
        self._problems = problems
        self._count_logs({name: row for name, row in rows.items() if name in here})

    def _count_logs(self, rows: Mapping[str, WorkloadRow]) -> None:
        """Begin a generation for streamed commits. Otherwise a host that is rolled back to a
        snapshot since the last copy would look current. A stream may have grown before its end.

        :param rows: of the applications with containers here.
        """
        shipped = self._shipped()
        for name in sorted({*shipped, *self._counted}):
            row = rows.get(name, WorkloadRow(name))
            if shipped.get(name) != self._counted.get(name) and not row.move:
                if row.owner == self._host:
                    self._ledger.advance(name)
                self._counted[name] = shipped.get(name)

    def _parts_of(self, name: str, holding: Holding) -> tuple[str, ...]:
        """The parts that are still here. Looks closely only if a path is gone, or if data was put
        aside: a placeholder then takes its path.
        """
        signs = (holding, self._ledger.observer.existing(holding), self._local.aside.changes)
        if self._present.get(name, (None,))[0] != signs:
            self._present[name] = signs, self._ledger.observer.present(holding)
        return self._present[name][1]

    def _sync(self, holding: Holding, row: WorkloadRow, is_deployed: bool,
              is_here: bool) -> list[Problem]:
        """Returns the problems of an application."""
        ledger, name = self._ledger, row.name
        entry = ledger.sync(name, is_deployed)
        if is_deployed:
            return texts.left_behind(name, entry)
        present, forks = ledger.observer.present(holding), entry.forks
        if not present or ledger.check(name, holding.instance).kind is not Kind.OLDER:
            return []
        if self._host in forks and not ledger.observer.has_changed(
                holding, self._flushed_before(name, forks[self._host])):
            ledger.dismiss(name, [self._host])
        used = [part for part in present if self._local.is_used(holding.places[part].path)]
        is_stale = used and row.owner and holding.number and not is_here
        if not is_stale:
            return []
        return [Problem(kinds.OLD_DATA_IN_USE, _STILL_USED % (name, row.owner, ', '.join(used)),
                        'Remove that container, and rename or delete the old data', name)]
