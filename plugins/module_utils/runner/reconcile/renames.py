# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases the old names of renamed containers. A user may have renamed them, or compose while it deployed a new version.

A container is known by its name, and a copy by the engine's id. Two rows with the same id would be moved, failed over and started as two containers.
"""
from __future__ import annotations

from dataclasses import replace

from ...model import GIVEN_UP, RELEASED, Placement, WorkloadRow
from ...names import application_of, has_leftover_name, same_application


class Renames:
    """Releases the old names of this host's workloads.

    :param adoption: runner.reconcile.adoption.Adoption.
    """

    def __init__(self, store, adoption, host, time):
        self._store = store
        self._adoption = adoption
        self._host = host
        self._time = time

    def release(self, summaries, rows, placements):
        """Release the rows with old names and drop their Placements, in the store and in ``rows`` and ``placements``.

        With an old Placement, a workload that gets its name back would count as a leftover copy.

        :return: ids of the workloads whose old row is still there, because a move is open or another host changed it. They must not be adopted
            under the new name yet.
        """
        named = [each for each in summaries if not has_leftover_name(each.name, each.id) and not each.is_changing]
        waiting, names = set(), {each.id: each.name for each in named}
        for row in list(rows.values()):
            if row.owner != self._host or names.get(row.instance, row.name) == row.name:
                continue
            if not self._time.take():
                waiting.add(row.instance)
                continue
            now = self._store.read(WorkloadRow, row.name)
            if now is None or (now.owner, now.instance) != (self._host, row.instance):
                continue
            if not now.move and same_application(names[row.instance], row.name):
                rows[names[row.instance]] = self._carry_over(now, names[row.instance])
                waiting.add(row.instance)
            released = self._adoption.release(now, 'it is called %s now' % names[row.instance]) if not now.move else None
            if released is None:
                waiting.add(row.instance)
                continue
            rows[row.name] = released
        for name, placement in list(placements.items()):
            row = rows.get(name)
            needed = row is not None and row.instance == placement.instance and (row.owner == self._host or row.desired_state == RELEASED)
            # A released replica gets the name of its application just after this note.
            needed = needed or placement.epoch == GIVEN_UP and application_of(names.get(placement.instance, '')) == name
            if placement.instance and names.get(placement.instance, name) != name and not needed and self._time.take():
                self._store.drop_placement(self._host, name)
                del placements[name]
        return waiting

    def _carry_over(self, row, name):
        """A workload has become a replica, or the other way round. Its ports must answer throughout, so the new row comes first. Returns it."""
        before = self._store.read(WorkloadRow, name)
        if before is not None and before.owner:
            return before
        epoch = (before.epoch if before else 0) + 1
        self._store.put_placement(Placement(self._host, name, row.instance, epoch))
        return self._store.swap(before, replace(row, name=name, epoch=epoch, spec_hash='', previous='', change='', good={}, watch={},
                                                revision=before.revision if before else 0, data_since=before.data_since if before else 0))
