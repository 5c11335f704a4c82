# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recreates missing containers: this host owns them and their users did not remove them, but the engine has lost them, for example with its disk.

A workload is recreated from its stored spec. Every step can be repeated: the copy carries the id of this recovery as a label, so a copy that a
crash left behind is found and used.
"""
from __future__ import annotations

from dataclasses import replace
from logging import Logger

from ...cluster.last_pass import LastPass
from ...cluster.spec_store import kept
from ...cluster.standby_copies import copies_of
from ...data import texts
from ...data.ledger import Ledger
from ...engine import images
from ...engine.failover_label import has_lease
from ...engine.interface import Engine
from ...errors import Conflict, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.outcome import Step
from ...model import RUNNING, Placement, WorkloadRow
from ...names import LABEL_MOVE, is_replica
from ...settings import Settings
from ...store.interface import Store
from ...workloads.data import data_in
from ...workloads.idle import staying_down
from ...workloads.pinned import is_pinned
from ...workloads.workloads import Workloads
from ..starter import Starter
from .adoption import recovery_of
from .controller import Reconciler

_RETRY_S = 10.0
_REMEDY = '%sBring the data back, and run "ringfleet accept-data %s"; or deploy it again to begin without data'


class MissingWorkloads:
    """Recreates each missing workload in a job of its own.

    :param bring: as moves.images.peer_pull.PeerPull.bring. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, bring, jobs, *, clock: Clock, engine: Engine, host: str, key: bytes, last_pass: LastPass, ledger: Ledger, log: Logger,
                 reconciler: Reconciler, settings: Settings, starter: Starter, store: Store, workloads: Workloads):
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._reconciler = reconciler
        self._starter = starter
        self._store = store
        self._engine = engine
        self._workloads = workloads
        self._clock = clock
        self._host = host
        # Wait this long first: the user may be about to recreate the workload.
        self._after_s = settings.recreate_s
        self._bring = bring
        self._jobs = jobs
        self._due = {}
        self._reasons = Notes()

    def reasons(self):
        """{workload: why it was not recreated}."""
        return self._reasons.all()

    def run(self):
        """Start the recoveries that are due."""
        missing, now = self._reconciler.missing(), self._clock.monotonic()
        self._due = {name: self._due.get(name, now + self._after_s) for name in missing if not is_replica(name)}
        self._reasons.retain(missing)
        for name, due in self._due.items():
            if now >= due and self._jobs.start('recover ' + name, lambda name=name: self._recover(name)):
                self._due[name] = now + _RETRY_S

    def _recover(self, name):
        try:
            reason = self._recreate(name)
        except StoreError:
            # The ring is at fault, not the workload: keep the last reason and try again later.
            return
        except RingfleetError as exc:
            reason = str(exc)
        if reason:
            self._reasons.put(name, reason)
        self._last_pass.dirty = True

    def _recreate(self, name):
        """Recreate a workload. Returns why that is not possible now, or ''."""
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != self._host or row.move:
            return ''
        if row.desired_state != RUNNING:
            return 'its user stopped it'
        if not row.spec_hash:
            return 'its spec was never stored'
        ident = recovery_of(row)
        here = [each for each in self._workloads.list() if each.name == name or each.id == row.instance]
        if any(each.labels.get(LABEL_MOVE) != ident for each in here):
            return ''
        spec = kept(self._store, self._key, name, row.spec_hash)
        if is_pinned(spec.request):
            # The ledger cannot tell whether its devices and the folders of its host are still what they were.
            return 'it depends on its host, so only a deployment or "ringfleet restore" creates it again'
        if row.exclusive != has_lease(spec.labels, row):
            return 'its row and its spec differ in whether it is exclusive'
        unmounted = self._workloads.data.storage.unmounted(name)
        if unmounted:
            return '; '.join(unmounted)
        verdict = self._ledger.check_remains(name, data_in(spec.request))
        if not verdict.may_start:
            copies = ', '.join(sorted(copies_of(self._store, name).hosts))
            return 'a new container would not get its old data back: %s. %s' % (texts.reason(verdict), _REMEDY % (
                'Copies of it are on %s, and "ringfleet use-copy %s" on %s starts one. ' % (copies, name, self._host) if copies else '', name))
        for wanted, image in spec.images.items():
            if images.is_here(self._engine, wanted, image.id, image.layers) or images.fetch(self._engine, wanted, image.digest, image.layers):
                continue
            waits = self._bring(wanted, image)
            if waits:
                return 'its image %s is not here, and no registry has it: %s' % (wanted, waits)
        made = self._workloads.create(spec.request, ident, spec.images, spec.host_names)
        # Write the index first. If a failover was faster, this copy is then known as a leftover copy.
        self._store.put_placement(Placement(self._host, name, made, row.epoch))
        if not row.exclusive:
            # An exclusive workload must only be started under the lease, after the row names it (runner/controller.py).
            outcome = self._starter.start_at_once(name, made, staying_down(spec.request, row))
            if outcome.step is Step.REFUSE:
                return outcome.reason
            self._workloads.set_restart(made, self._workloads.restart_policies(spec.request))
        try:
            self._store.swap(row, replace(row, instance=made))
        except Conflict:
            return ''
        self._log.warning('application %s was missing here and has been recreated as %s', name, made[:12])
        return ''
