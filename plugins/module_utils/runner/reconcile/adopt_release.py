# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands workloads over to the fleet and releases them, on the host where they run.

A released workload keeps running, and the fleet leaves it alone: its row and this host's index remember the instance. A workload that is
handed over is managed as it is, with or without the label. It is not recreated.
"""
from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from ...cluster.locks.lock import lock_of
from ...engine.labels import is_managed, parse
from ...errors import LabelError
from ...model import GIVEN_UP, RELEASED, Placement, WorkloadRow
from ...names import LABEL_MANAGED, check_workload_name, has_leftover_name
from ...rpc.registry import method

# The method that other hosts call.
METHOD = 'workload.to_state'
MANAGED = 'managed'
STATES = (MANAGED, RELEASED)
_TRIES = 3


@dataclass(frozen=True)
class Outcome:
    """Result for one workload: whether it was changed, or why the change was refused."""
    name: str
    host: str
    changed: bool = False
    refused: str = ''


class AdoptRelease:
    """Hands over and releases this host's workloads.

    :param reconciler: runner.reconcile.controller.Reconciler. :param leases: runner.exclusive.LeaseController. :param ledger: data.ledger.Ledger.
    """

    def __init__(self, store, workloads, clock, adoption, reconciler, leases, ledger, host, last_pass):
        self._last_pass = last_pass
        self._ledger = ledger
        self._store = store
        self._workloads = workloads
        self._clock = clock
        self._leases = leases
        self._adoption = adoption
        self._reconciler = reconciler
        self._host = host

    @method(METHOD)
    def set_state(self, names: list, state: str, check: bool = False):
        """Bring the workloads ``names`` into a state. With ``check``, only report what would change.

        :return: a list of Outcomes as dictionaries.
        """
        summaries = {each.name: each for each in self._workloads.list()}
        outcomes = []
        for name in names:
            summary = summaries.get(check_workload_name(name))
            change = partial(self._release, summary) if state == RELEASED else partial(self._adopt, name, summary)
            outcomes.append(self._retry(name, partial(change, check=check)))
        self._last_pass.dirty = True
        return [vars(each) for each in outcomes]

    def _retry(self, name, change):
        """Call ``change(row)`` until it returns (changed, refused). It returns None if another host changed the row meanwhile."""
        for _try in range(_TRIES):
            result = change(self._store.read(WorkloadRow, name))
            if result is not None:
                return Outcome(name, self._host, *result)
        return Outcome(name, self._host, False, 'its row is being changed by others; try again')

    def _release(self, summary, row, check):
        if row is None or row.owner != self._host:
            return False, ''
        reason = self.blocking_reason(row)
        if reason or check:
            return not reason, reason
        if summary is not None and summary.id == row.instance:
            result = self.give_up(row)
            if result is not None and row.exclusive:
                self._leases.release(summary)
            return result
        # The workload is missing, so there is no instance to remember.
        if self._adoption.release(row) is None:
            return None
        self._store.drop_placement(self._host, row.name)
        self._ledger.end(row.name)
        return True, ''

    def blocking_reason(self, row):
        """Why a workload cannot be released now, or ''."""
        lock = lock_of(row, self._clock.wall())
        if lock is not None:
            return 'it is %s' % lock
        return 'it is in move %s' % row.move if row.move else ''

    def give_up(self, row):
        """Release the instance in a row, also for a host that is down. Returns (True, ''), or None if the row was changed meanwhile."""
        # Write the note before the row: as soon as the row is released another workload can take the name, and without the note
        # this instance would then be stopped as a leftover copy.
        self._store.put_placement(Placement(row.owner, row.name, row.instance, GIVEN_UP))
        if self._adoption.give_up(row) is None:
            now = self._store.read(WorkloadRow, row.name)
            if now is not None and now.owner == row.owner:
                self._store.put_placement(Placement(now.owner, now.name, now.instance, now.epoch))
            return None
        self._ledger.end(row.name)
        return True, ''

    def _adopt(self, name, summary, row, check):
        reason = self._refusal(name, summary, row)
        if reason:
            return False, reason
        owned = row is not None and row.owner != ''
        if owned and (row.owner != self._host or row.instance == summary.id):
            return False, ''
        if owned and row.move:
            return False, 'it is in move %s' % row.move
        if check:
            return True, ''
        epoch = row.epoch if owned else (row.epoch if row else 0) + 1
        self._store.put_placement(Placement(self._host, name, summary.id, epoch))
        local = self._reconciler.inspected(summary, row)
        if local.exclusive and not owned:
            # An exclusive workload must not be adopted before lease and guard are ready. The reconciler waits for them and adopts it then.
            return (True, '') if row is None or self._adoption.offer(row) is not None else None
        made = self._adoption.new_version(local, row) if owned else self._adoption.adopt(local, row)
        return None if made is None else (True, '')

    def _refusal(self, name, summary, row):
        """Why this host cannot adopt a workload, or ''. Also '' if another host owns it: then there is nothing to do."""
        if row is not None and row.owner not in ('', self._host):
            return ''
        if summary is not None and has_leftover_name(name, summary.id):
            return 'it is a leftover copy'
        if summary is None:
            return 'there is no application of that name on %s' % self._host
        try:
            parse(summary.labels)
            if LABEL_MANAGED in summary.labels and not is_managed(summary.labels):
                return 'its label %s=%s excludes it from the fleet' % (LABEL_MANAGED, summary.labels[LABEL_MANAGED])
        except LabelError as exc:
            return str(exc)
        return ''
