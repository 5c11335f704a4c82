# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes into the rows of this host's workloads which ports they publish. A port that another workload has claimed before stays with that one."""
from __future__ import annotations

from dataclasses import replace

from ...cluster.workload_status import OURS
from ...engine.labels import is_true
from ...errors import Conflict, ContainerLocked, NoSuchContainer
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.time_slice import TimeSlice
from ...model import RELEASED
from ...names import LABEL_MESH, same_application
from ..surroundings import databases
from .port_users import REDEPLOY_S
from .routes import claims, published

# The claim of an application that was just removed ends within this time.
_RIVAL_S = 60.0


class Claims:
    """Claims the ports of one host.

    :param last_pass: cluster.last_pass.LastPass. :param workloads: workloads.workloads.Workloads.
    :param is_recorded: as in network.surroundings.controller.Surroundings. :param announce: tells the other hosts of new ports.
    """

    def __init__(self, store, last_pass, workloads, clock, is_recorded, announce):
        self._clock = clock
        self._is_recorded = is_recorded
        self._announce = announce
        self._store = store
        self._last_pass = last_pass
        self._workloads = workloads
        # {ids of the containers of a workload: its ports}
        self._known = {}
        self._time = TimeSlice(clock)
        # {(workload, its port that another application has claimed): (that one's row, when this was first seen, when last)}
        self._rivals = {}

    def problems(self):
        """A Problem for each port that a workload of this host and another application both publish, and for each invalid label about clients."""
        now = self._clock.monotonic()
        invalid = [Problem(kinds.LABEL_INVALID, text, databases.REMEDY, workload.name, each.name) for workload in self._last_pass.view.managed
                   for each in workload.containers for text in databases.label_problems(each.name, each.labels)]
        found = [Problem(kinds.PORT_CONFLICT,
                         '%s and %s on %s both publish port %s, and the other hosts lead it to %s' % (name, other.name, other.owner, port, other.name),
                         'Publish another port, or set the label %s=false on %s' % (LABEL_MESH, name), name, port)
                 for (name, port), (other, first, last) in sorted(self._rivals.items()) if last - first >= _RIVAL_S and now - last < _RIVAL_S]
        return invalid + found

    def run(self):
        """Claim the ports of new workloads, and release those that are no longer published. Raises as store and engine do."""
        view, known = self._last_pass.view, {}
        self._time.begin()
        owners, now = claims(view.rows.values()), self._clock.monotonic()
        # A rival that is deployed again must find its port as it was.
        rivals = {key: (other, first, last) for key, (other, first, last) in self._rivals.items()
                  if now - last < (REDEPLOY_S if last - first >= _RIVAL_S else _RIVAL_S) and view.statuses.get(key[0]) == OURS}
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
            free = {port for port in known[key] if self._is_free(port, row, owners, rivals, now)}
            rivals = {(name, port): each for (name, port), each in rivals.items() if name != row.name or port in known[key] - free} if rivals else {}
            if free != set(row.ports) and (free < set(row.ports) or self._is_recorded(row.name)) and self._time.take():
                try:
                    view.rows[row.name] = self._store.swap(row, replace(row, ports=tuple(sorted(free))))
                    self._announce()
                except Conflict:
                    # The next pass reads the new row.
                    self._last_pass.dirty = True
        self._known, self._rivals = known, rivals
        if self._time.is_cut:
            # The next pass does the rest.
            self._last_pass.dirty = True

    def _is_free(self, port, row, owners, rivals, now):
        """Whether a workload may claim a port. Updates ``rivals``."""
        other, first, last = rivals.get((row.name, port), (None, now, now))
        if port in owners and not same_application(owners[port].name, row.name):
            rivals[row.name, port] = (owners[port], first if other and other.name == owners[port].name else now, now)
            return False
        rival = self._last_pass.view.rows.get(other.name) if other else None
        is_removed = rival is not None and not rival.owner and rival.desired_state != RELEASED
        return not (is_removed and last - first >= _RIVAL_S)

    def _published(self, workload):
        if not is_true(workload.labels.get(LABEL_MESH, 'true')):
            return set()
        try:
            return {port for each in self._workloads.inspect(workload.id) for port in published(each)}
        except NoSuchContainer:
            return set()
