# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops duplicates with data that were deployed by habit: "docker compose up" on the host that the workload has left starts a second, empty database.

Only a workload that was created here while another host owned its name is stopped. One that existed before is a name conflict, and is only reported. So is
a Compose project whose files are not in the same folder as those on the other host: two projects may have the same name.
"""
from __future__ import annotations

from ..cluster.name_conflict import has_own_data, is_same_project, rival_of
from ..cluster.workload_status import DUPLICATE
from ..errors import NoSuchContainer
from ..model import WorkloadRow
from ..names import UP, workload_of
from ..scheduler.placement_labels import replaces

# By how much the clocks of two hosts may differ.
_CLOCKS_MS = 5000
# A watcher that restarts reads earlier events again. For how many seconds a deployment counts as new then.
_EARLY_S = 60


class Duplicates:
    """Stops each duplicate in a job of its own. Its containers and volumes stay.

    :param core: watcher.core.Core. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, core, jobs):
        self._core = core
        self._jobs = jobs
        # Ids of the containers that were created while another host owned the workload.
        self._late = set()
        # The same, created before this watcher has read who owns what. With a label, their user has said what to do.
        self._early = set()
        self._stopped = {}
        # (Workload, row) is called before a duplicate is stopped. Returns what to tell its user about it, or ''.
        self.before_stop = lambda workload, row: ''

    def event(self, event):
        """Take note of an engine's event."""
        row = self._core.reconciler.view.rows.get(workload_of(event.name, event.labels))
        if event.action == 'create' and row is not None and row.owner not in ('', self._core.host):
            self._late.add(event.id)
        elif event.action == 'create' and self._core.reconciler.last_run_at is None and self._core.clock.wall() // 1000 - event.at < _EARLY_S:
            self._early.add(event.id)
        elif event.action == 'destroy':
            self._late.discard(event.id)
            self._early.discard(event.id)

    def problems(self):
        """{workload: problem} for the duplicates that were stopped."""
        return dict(self._stopped)

    def run(self):
        """Stop the duplicates that run."""
        view = self._core.reconciler.view
        duplicates = [each for each in view.managed if view.statuses.get(each.name) == DUPLICATE]
        found = [each for each in duplicates if all(self._is_late(one, each) or self._is_newer(one, view.rows[each.name]) for one in each.containers)]
        self._stopped = {name: problem for name, problem in self._stopped.items() if any(each.name == name for each in found)}
        for workload in found:
            if workload.state in UP:
                self._jobs.start('stop duplicate ' + workload.id, lambda workload=workload: self._stop(workload, view.rows[workload.name].owner))

    def _is_late(self, container, workload):
        return container.id in self._late or container.id in self._early and replaces(workload.labels)

    def _is_newer(self, container, row):
        """Whether a container was created after the workload has left this host, also if no watcher saw that."""
        return row.previous == self._core.host and bool(row.moved_at) and container.created * 1000 > row.moved_at + _CLOCKS_MS

    def _stop(self, workload, owner):
        core, row = self._core, self._core.store.read(WorkloadRow, workload.name)
        # Its user may be about to move it here by hand: without a copy on its owner, this one has the data.
        if row is None or row.owner != owner or core.replica_check.unverified_reason(row):
            return
        if has_own_data(workload, core.workloads.data.places, row, core.host):
            return
        try:
            if not is_same_project(workload.labels, rival_of(core.store, core.key, row)) or not any(map(_has_data, core.workloads.inspect(workload.id))):
                return
            problem = self.before_stop(workload, row)
            core.start_gate.note_stop(workload.id)
            core.workloads.disable_restart(workload.id)
            core.workloads.stop(workload.id)
        except NoSuchContainer:
            # Its user removed it meanwhile.
            return
        self._stopped[workload.name] = problem or (
            'Application %s was stopped here, because %s owns it and has its data. Deploy on %s, and remove this copy' % (workload.name, owner, owner))
        core.log.warning('%s', self._stopped[workload.name])
        core.reconciler.dirty = True


def _has_data(inspected):
    """Whether a container writes to a volume or to a folder of its host."""
    return any(mount.get('Type') in ('volume', 'bind') and mount.get('RW') for mount in inspected.get('Mounts') or ())
