# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether the exclusive workloads of a lost host will have room after their wait."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..cluster.config import ClusterConfig
from ..cluster.detector.detector import FailureDetector
from ..cluster.membership import Membership
from ..cluster.scheduler.evacuate import Leaver
from ..cluster.scheduler.rehearse import Rehearsal
from ..cluster.standby_copies import StandbyCopies, all_copies
from ..model import RUNNING, HostRow, WorkloadRow
from ..moves.migration.cluster_snapshot import FEW_REPORTS, ClusterSnapshot
from ..names import is_replica
from ..store.interface import Store
from .forecast import leaver_of
from .rehearsal.refusals import FleetRefusals


class Room:
    """Its methods raise as the store does."""

    def __init__(self, *, config: ClusterConfig, detector: FailureDetector, members: Membership,
                 refusals: FleetRefusals, scheduler: ClusterSnapshot, store: Store) -> None:
        self._config = config
        self._detector = detector
        self._members = members
        self._refusals = refusals
        self._scheduler = scheduler
        self._store = store
        # {host: (which of its failures, the result of Rehearsal.held_back)}
        self._held: dict[str, tuple[tuple[int, int], frozenset[str]]] = {}

    def has_place_for_exclusive(self, host: str) -> bool:
        """Whether any exclusive workload of a host can start elsewhere."""
        rehearsal, leavers = self._rehearse(host)
        departures, _load = rehearsal.of(self._scheduler.origin(host), leavers)
        placed = {each.name for each in departures if each.target}
        return any(each.exclusive and each.need.name in placed for each in leavers)

    def reserve(self, hosts: Mapping[str, HostRow], rows: Sequence[WorkloadRow]) -> None:
        """Decide which workloads of lost hosts are held back. Once for each failure, before its
        first move: a workload that has just arrived may count twice or not at all.

        :param rows: their workloads, highest priority first.
        """
        lowest = {row.owner: row.priority for row in rows}
        for row in rows:
            failure = hosts[row.owner].generation, hosts[row.owner].failover_epoch
            is_decided = row.owner in self._held and self._held[row.owner][0] == failure
            if row.exclusive and row.priority > lowest[row.owner] and not is_decided:
                rehearsal, leavers = self._rehearse(row.owner)
                origin = self._scheduler.origin(row.owner)
                self._held[row.owner] = failure, rehearsal.held_back(origin, leavers)

    def holds_back(self, row: WorkloadRow) -> bool:
        """Whether a workload would take the room of an exclusive one with a higher priority."""
        return row.owner in self._held and row.name in self._held[row.owner][1]

    def release(self, host: str) -> None:
        """The exclusive workloads have had their turn. If they fail, they block no others."""
        if host in self._held:
            self._held[host] = self._held[host][0], frozenset()

    def _rehearse(self, host: str) -> tuple[Rehearsal, list[Leaver]]:
        rows, hosts = self._store.scan(WorkloadRow), {row.host: row
                                                      for row in self._members.hosts()}
        copies, reports = all_copies(self._store), self._scheduler.reports(host)
        refusals, backups = self._refusals.all(), self._detector.backups().get(host, ())
        leavers = [
            leaver_of(row, reports.get(row.name), hosts, copies.get(row.name, StandbyCopies()),
                      refusals.against(row.name, backups))
            for row in rows if row.owner == host and row.desired_state == RUNNING
            # The views count what is moving already.
            if row.exclusive or not (row.move_to or is_replica(row.name))]
        views = self._scheduler.views('', self._scheduler.moving(host, FEW_REPORTS, rows))
        return Rehearsal(views, self._config.weights()), leavers
