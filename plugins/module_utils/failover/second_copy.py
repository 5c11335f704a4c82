# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the target of a failover whether this host could step in with its own copy."""

from __future__ import annotations

from collections.abc import Callable

from ..cluster.standby_copies import copies_of
from ..data.standby.loans import CONFIRM
from ..data.standby.received import ReceivedCopies
from ..model import WorkloadRow
from ..moves.migration.cluster_snapshot import ClusterSnapshot, need_of
from ..moves.migration.planner import choice_for
from ..rpc.registry import method
from ..store.interface import Store
from .rehearsal.refusals import FleetRefusals, Refusals, version_of
from .reschedule import request_for


class SecondCopy:
    """:param heard_at: as Heartbeats.heard_at."""

    def __init__(self, *, heard_at: Callable[[str], int], host: str, received: ReceivedCopies,
                 refusals: FleetRefusals, scheduler: ClusterSnapshot, store: Store) -> None:
        self._heard_at = heard_at
        self._host = host
        self._received = received
        self._refusals = refusals
        self._scheduler = scheduler
        self._store = store

    # The registry reads the plain types.
    @method(CONFIRM)
    def confirm(self, name: str, generation: int, wanted: list) -> bool:  # type: ignore[type-arg]
        """Whether a failover could start a copy of this generation here. Slow with many files.

        :param wanted: its parts, as texts.
        """
        row, copies = self._store.read(WorkloadRow, name), copies_of(self._store, name)
        copy = copies.hosts.get(self._host)
        if row is None or copy is None or copy.generation != generation:
            return False
        report = self._scheduler.report(name, row.owner)
        ran_until = max(report.sampled_at if report else row.moved_at, self._heard_at(row.owner))
        rehearsed = self._refusals.all().hosts.get(self._host, Refusals())
        if copies.flaw(row, copy, ran_until) or name in rehearsed.reasons or (
                rehearsed.checked.get(name) != version_of(row)):
            return False
        choice = choice_for(request_for(self._host, name, row.owner),
                            need_of(report, name, row.owner, (self._host,)),
                            self._scheduler.views(row.owner), self._scheduler.weights())
        return bool(choice.host) and not self._received.mark_if_changed(name, copy) and bool(
            self._received.has_complete_copy(name, wanted))
