# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes into the rows of this host's workloads which ports they publish. A port that another workload has claimed before stays with that one."""
from __future__ import annotations

from dataclasses import replace

from ..cluster.workload_status import OURS
from ..engine.labels import is_true
from ..errors import Conflict, ContainerLocked, NoSuchContainer
from ..lib.time_slice import TimeSlice
from ..names import LABEL_MESH, same_application
from .routes import claims, published


class Claims:
    """Claims the ports of one host.

    :param reconciler: reconcile.controller.Reconciler. :param workloads: workloads.workloads.Workloads.
    """

    def __init__(self, store, reconciler, workloads, clock):
        self._store = store
        self._reconciler = reconciler
        self._workloads = workloads
        # {ids of the containers of a workload: its ports}
        self._known = {}
        self._time = TimeSlice(clock)

    def run(self):
        """Claim the ports of new workloads, and release those that are no longer published. Raises as store and engine do."""
        view, known = self._reconciler.view, {}
        self._time.begin()
        owners = claims(view.rows.values())
        for workload in view.managed:
            row = view.rows.get(workload.name)
            if view.statuses.get(workload.name) != OURS or row.move:
                continue
            key = tuple(each.id for each in workload.containers)
            if key not in self._known and not self._time.take():
                continue
            try:
                known[key] = self._known[key] if key in self._known else self._published(workload)
            except ContainerLocked:
                # It keeps its ports until a later pass can inspect it.
                continue
            free = {port for port in known[key] if same_application(owners.get(port, row).name, row.name)}
            if free != set(row.ports) and self._time.take():
                try:
                    view.rows[row.name] = self._store.swap(row, replace(row, ports=tuple(sorted(free))))
                except Conflict:
                    # The next pass reads the new row.
                    self._reconciler.dirty = True
        self._known = known
        if self._time.is_cut:
            # The next pass does the rest.
            self._reconciler.dirty = True

    def _published(self, workload):
        if not is_true(workload.labels.get(LABEL_MESH, 'true')):
            return set()
        try:
            return {port for each in self._workloads.inspect(workload.id) for port in published(each)}
        except NoSuchContainer:
            return set()
