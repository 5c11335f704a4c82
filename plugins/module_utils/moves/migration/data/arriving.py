# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices what happens to the data of a move while it arrives on this host.

A container or a person may use it, or a disk may be mounted over it. The move must neither
overwrite such changes nor start the workload with them.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from typing import Any

from ....cluster.standby_copies import change_copies, copies_of
from ....data import texts
from ....data.ledger import Ledger
from ....data.standby.loans import Loans
from ....data.standby.received import ReceivedCopies, is_copied, now_ns
from ....engine.interface import Engine
from ....engine.layer import NEVER
from ....errors import EngineError, FilesError, MoveRefused, RingfleetError
from ....lib.clock import Clock
from ....lib.files.changes import QUICK
from ....lib.files.record import Record
from ....lib.notes import Notes
from ....model import MovePlan, MoveRow, WorkloadRow
from ....names import LABEL_MOVE, LABEL_PROJECT
from ....store.recent_rows import RecentRows
from ....workloads.data import data_in
from ....workloads.host_files import HostFiles
from ....workloads.local_data import overlap
from ....workloads.workload import merged_labels
from ....workloads.workloads import Workloads
from ..context import Requests
from ..state_machine import COMMIT, CREATED, STOPPED, Action, Copy, committed
from .reserved import ReservedFolders


class ArrivingData:
    """The data of all open moves to this host. ``folders``: their ReservedFolders."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str, ledger: Ledger,
                 received: ReceivedCopies, records: HostFiles, requests: Requests,
                 loans: Loans, store: RecentRows, workloads: Workloads) -> None:
        self.loans = loans
        self._clock = clock
        self._engine = engine
        self._host = host
        self._ledger = ledger
        self._received = received
        self._records = records
        self._requests = requests
        self._store = store
        self._workloads = workloads
        self.folders = ReservedFolders(host, records, workloads.data)
        # {id of a move: (name of its workload, a call of LocalData.runs, its first answer)}
        self._watched = Notes()
        # {id of a move: True} after something else has used its data
        self._used = Notes()
        # {id of a move: True} while no container has started here since its data began to arrive
        self._undisturbed = Notes()
        # {id of a move: {path: nanosecond since the epoch at which its last transfer ended}}
        self._arrivals = Record(records, 'arrivals')
        # {id of a move: True}
        self._recreated = Record(records, 'recreated')

    def prepare_recreation(self, plan: MovePlan, request: dict[str, Any]) -> None:
        """The copy of a move, or a part of it, has vanished after the commit.

        :raises EngineError: its data has vanished too.
        """
        left = {each.name for each in self._engine.containers()
                if each.labels.get(LABEL_MOVE) == plan.id}
        # A container that is left still has its anonymous volumes.
        data = [each for each in data_in(request) if each.volume or each.container not in left]
        verdict = self._ledger.check_remains(plan.name, data)
        if not verdict.may_start:
            raise EngineError('The copy vanished, and a new one would not get its data back: '
                              '%s' % texts.reason(verdict))
        if plan.data:
            self._recreated.put(plan.id, True)

    def is_recreated(self, plan: MovePlan) -> bool:
        """Whether a former copy of a move may have changed the data.

        Then the workload must not return to the older data of its source.
        """
        return plan.id in self._recreated.entries()

    def check_transfer(self, ident: str, path: str) -> None:
        """:raises MoveRefused: a transfer of a move would overwrite data of somebody else."""
        if self._ledger.observer.is_replaced(path):
            raise MoveRefused('on %s, %s has other data than before' % (self._host, path))
        # The workload may be down. A change that is overlooked here is undone by the transfer.
        changed = self._changed(ident, [path], QUICK)
        if changed:
            raise MoveRefused('on %s, %s' % (self._host, changed[0]))

    def _changed(self, ident: str, paths: Iterable[str], most: int | None = None) -> list[str]:
        arrivals, is_changed = self._arrived(ident), self._records.changed_here_since
        found = [path for path in paths
                 if path in arrivals and is_changed(path, arrivals[path], most)]
        if found:
            # What was written there must not be deleted as an unused copy.
            self._used.put(ident, True)
        return ['something has changed %s since it was copied' % path for path in found]

    def _arrived(self, ident: str) -> dict[str, int]:
        return self._arrivals.entries().get(ident, {})

    def note_arrival(self, ident: str, path: str) -> None:
        """A transfer of a move into a path has ended."""
        if path in self._ledger.holdings.folders():
            self._note(ident, path)
            self._ledger.note_update(ident)

    def finish(self, plan: MovePlan) -> None:
        """The application stays on this host. Tell the ledger, before the move ends."""
        # A full or failing disk must not keep the move from ending. The old host still compares
        # the sizes.
        with contextlib.suppress(FilesError, OSError):
            self._ledger.observer.note_content(plan.name)
        self._ledger.sync(plan.name, is_deployed=True)
        if not is_copied(plan) and copies_of(self._store, plan.name).is_forced:
            request = self._requests.of(plan)
            labels = merged_labels({each['name']: each['config'].get('Labels') or {}
                                    for each in request['containers']})[0]
            change_copies(self._store, plan.name,
                          lambda copies: copies.unforced(labels))

    def _note(self, ident: str, path: str) -> None:
        known, real = self._arrived(ident), self._records.real
        # The transfer has also changed data that is around this one, or inside it.
        nested = [each for each in known if overlap(real(each), real(path))]
        arrived = dict.fromkeys([path, *nested], now_ns(self._clock))
        self._arrivals.put(ident, {**known, **arrived})

    def restore(self, plan: MovePlan, request: dict[str, Any], instance: str) -> None:
        """Fill the new containers of a failover from the standby copy on this host.

        :raises EngineError: there is no complete and unchanged copy here, or a folder was replaced.
        """
        self._watch(plan, instance)
        self.folders.check(plan.id)
        self._received.restore(plan.name, request, instance, partial(self.note_filled, plan.id),
                               partial(self.loans.lend, plan), self.loans.copy(plan))

    def note_filled(self, ident: str, path: str) -> None:
        """A failover has written to a path. :raises EngineError: a folder was replaced."""
        self._note(ident, path)
        self.folders.check(ident)

    def checked(self, plan: MovePlan, row: WorkloadRow, move: MoveRow, copy: Copy) -> Copy:
        """The Copy of a move, which has run if another container has started with its data."""
        is_waiting = move.target_step == CREATED and copy.state == 'created'
        if committed(plan, row) or not plan.data or not is_waiting:
            self._watched.drop(move.id)
        elif self._watched.get(move.id) is None:
            self._watch(plan, copy.id)
        elif move.source_step == STOPPED or not (is_copied(plan) or plan.source_lives):
            self._compare(move.id)
        is_used = self._used.get(move.id) and not committed(plan, row)
        return replace(copy, ran=True) if self.is_recreated(plan) or is_used else copy

    def _watch(self, plan: MovePlan, instance: str) -> None:
        data = data_in(self._requests.of(plan))
        runs = partial(self._workloads.data.runs, data, self._workloads.inspect(instance),
                       with_readers=False)
        if not self._arrived(plan.id):
            self._undisturbed.put(plan.id, True)
        self._watched.put(plan.id, (plan.name, runs, runs()))

    def check_places(self, plan: MovePlan, action: Action, copy: Copy) -> None:
        """:raises EngineError: a commit would choose data that is gone, replaced or changed."""
        if action.name != COMMIT or copy.ran:
            return
        unmounted = self._workloads.data.storage.unmounted(plan.name)
        if unmounted:
            raise EngineError('%s on %s' % ('; '.join(unmounted), self._host))
        if not plan.data:
            return
        found = texts.reason(self._ledger.check_folders(plan.name, copy.id))
        # The workload is down, and a million files take ten seconds.
        most = QUICK if self._undisturbed.get(plan.id) else None
        found = found or '; '.join(self._changed(plan.id, self._arrived(plan.id), most))
        if found:
            raise EngineError('on %s, %s' % (self._host, found))

    def is_waiting(self) -> bool:
        """Whether data is arriving."""
        return bool(self._watched.all())

    def started(self, labels: dict[str, str]) -> None:
        """Check a started container immediately, because "docker run --rm" removes it soon."""
        for ident, (name, _runs, _before) in self._watched.all().items():
            self._undisturbed.drop(ident)
            if labels.get(LABEL_PROJECT) == name:
                self._used.put(ident, True)
            # The search before the commit finds what a container has changed that is gone already.
            with contextlib.suppress(RingfleetError):
                self._compare(ident)

    def _compare(self, ident: str) -> None:
        _name, runs, before = self._watched.get(ident, ('', dict, {}))
        for name, (_is_up, started) in runs().items():
            if started != before.get(name, (False, NEVER))[1]:
                self._used.put(ident, True)

    def forget(self, ident: str) -> None:
        """A move has ended."""
        self.folders.forget(ident)
        self.loans.forget(ident)
        for notes in (self._watched, self._used, self._undisturbed, self._arrivals,
                      self._recreated):
            notes.drop(ident)
