# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces a workload with data by a version that its user has deployed on another host.

1. This host stops the new version, which would begin with an empty volume.
2. It asks the owner for a move that creates the new version here instead of the old one. What the
   new version has written so far is put aside.
3. The old version goes on until the last changes are copied. It also goes on if the move fails.

The containers that wait here are removed when the move is admitted. If it fails after that, the
user must deploy again: nobody else knows whether the new version is still wanted.
"""

from __future__ import annotations

from collections.abc import Callable
from logging import Logger
from typing import Any

from ...cluster.host_states import DOWN, LEFT, PARTING
from ...cluster.last_pass import LastPass
from ...cluster.leases.start_gate import StartGate
from ...cluster.locks.lock import lock_of
from ...cluster.membership import Membership
from ...cluster.name_conflict import Rival, is_same_project
from ...cluster.scheduler.placement_labels import replaces
from ...cluster.spec_store import kept
from ...cluster.takeover import misfit
from ...cluster.workload_status import DUPLICATE
from ...engine.failover_label import has_lease
from ...errors import MoveRefused, RingfleetError, StoreError
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...names import UP
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ...workloads.workload import Workload
from ...workloads.workloads import Workloads
from ..migration.request import MoveRequest, send
from ..migration.state_machine import SOURCE_ENDS
from .new_version import store_version

_RECORD = 'replacements'
# "docker compose up" may still start containers for a moment.
_FIRST_S, _LONGEST_S = 5.0, 300.0
# A version that has run for longer may have data of value.
_NEW_S = 120
# How long a failed replacement is shown.
_SHOWN_MS = 86400000
# How long after a replacement "status" says how to undo it.
_UNDONE_MS = 7 * 86400000
_WAITS = 'Application %s here waits to replace the one on %s: %s'
_SOON = 'it gets the data soon'
_ON_THE_WAY = 'its data is on the way. "ringfleet moves" shows the progress'
_OLD = (
    'Application %s was stopped here, because %s owns it and has other data. What this one has '
    'written is kept. To replace the one on %s, remove this one and deploy again'
)
_FAILED = (
    'The new version of application %s did not replace the one on %s, which goes on with its data: '
    '%s'
)
_BY_HAND = 'Remove this one, run "ringfleet move %s %s", and deploy again'


class Replacements:
    """The replacements to this host.

    Their record survives the watcher: {workload: {``instance``: id of the new version, ``owner``
    and ``replaces``: host and id of the old one, ``move``: id of the last move, ``at``: wall-clock
    millisecond of the deployment}}. After the replacement it has ``instance`` and ``at`` only.

    :param jobs: as lib.workers.Workers.
    """

    def __init__(self, jobs: Any, *, clock: Clock, host: str,
                 key: bytes, last_pass: LastPass, log: Logger, members: Membership,
                 new_id: Callable[[], str], records: HostFiles,
                 rival: Callable[[WorkloadRow], Rival], start_gate: StartGate, store: Store,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._log = log
        self._members = members
        self._new_id = new_id
        self._rival = rival
        self._start_gate = start_gate
        self._store = store
        self._workloads = workloads
        self._jobs = jobs
        self._record = Record(records, _RECORD)
        self._problems = Notes()
        self._listed: set[str] = set()
        self._backoff = Backoff(clock.monotonic, _FIRST_S, _LONGEST_S)

    def problems(self) -> dict[str, Problem]:
        """{workload: what its new version here waits for}."""
        found: dict[str, Problem] = self._problems.all()
        return found

    def before_stop(self, workload: Workload, row: Any) -> Problem | None:
        """Note that the user has started a new version of a workload with data here, which is about
        to be stopped. Returns what the user must know; None if it must not replace the old one.
        """
        if not replaces(workload.labels):
            return None
        newest_s = max(each.created for each in workload.containers)
        if self._clock.wall() / 1000 - newest_s > _NEW_S:
            # It may have run while the owner was down. Only its user knows which data is right.
            return Problem(kinds.NAME_CONFLICT, _OLD % (workload.name, row.owner, row.owner),
                           application=workload.name)
        self._note(workload, row)
        return _under_way(workload.name, row.owner, _SOON)

    def _note(self, workload: Workload, row: Any) -> None:
        entry = {
            'instance': workload.id,
            'owner': row.owner,
            'replaces': row.instance,
            'move': '',
            'at': self._clock.wall(),
        }
        self._record.put(workload.name, entry)
        self._backoff.begin(workload.name)

    def run(self) -> None:
        """Continue all replacements. Raises as store and engine do."""
        view, known = self._last_pass.view, self._record.entries()
        for workload in view.managed:
            is_known = known.get(workload.name, {}).get('instance') == workload.id
            if is_known or view.statuses.get(workload.name) != DUPLICATE:
                continue
            if self._is_held(workload, view.rows[workload.name]):
                self._note(workload, view.rows[workload.name])
        known = self._record.entries()
        self._problems.retain(known)
        self._backoff.retain(known.__contains__)
        for name, entry in known.items():
            if 'replaces' in entry:
                self._jobs.start('replace ' + name, lambda name=name: self._advance(name))
            elif self._has_ended(name, entry):
                self._record.drop(name)

    def hint(self, name: str) -> str:
        """How to undo the last replacement of a workload, as monitoring.applications needs it."""
        entry = self._record.entries().get(name)
        if entry is None or 'replaces' in entry or self._has_ended(name, entry):
            return ''
        return 'To run the version before it again: ringfleet move %s --undo' % name

    def _has_ended(self, name: str, entry: dict[str, Any]) -> bool:
        """Whether nobody will undo a replacement any more."""
        row = self._last_pass.view.rows.get(name)
        is_old = self._clock.wall() - entry['at'] > _UNDONE_MS
        return is_old or row is not None and row.instance != entry['instance']

    def _is_held(self, workload: Workload, row: Any) -> bool:
        """Whether the guard has stopped a new version, because the old one is exclusive."""
        if workload.state in UP or workload.is_changing or not replaces(workload.labels):
            return False
        is_blocked = bool(self._start_gate.is_blocked(workload.id))
        return is_blocked and is_same_project(workload.labels, self._rival(row)) is True

    def _advance(self, name: str) -> None:
        entry = self._record.entries().get(name)
        if entry is None:
            return
        try:
            problem = self._next(name, entry)
        except StoreError:
            # Without the ring nothing is decided. The last problem is still true.
            return
        except RingfleetError as exc:
            problem = _blocked(name, entry['owner'], exc)
            self._backoff.failed(name)
        if problem:
            self._problems.put(name, problem)
        else:
            self._problems.drop(name)

    def _next(self, name: str, entry: dict[str, Any]) -> Problem | None:
        """Take the next step. Returns what it waits for; None if the replacement has ended."""
        # First: if it has ended, the row is final.
        move = self._store.move(entry['move']) if entry['move'] else None
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner in ('', self._host):
            self._end(name, entry, row)
            return None
        is_ours = bool(row.move) and row.move == entry['move']
        is_asked = move is not None and move.source_step not in SOURCE_ENDS
        if is_ours or is_asked and row.owner == entry['owner']:
            self._list(move, row)
            return _under_way(name, row.owner, _ON_THE_WAY)
        here = next((each for each in self._workloads.list() if each.id == entry['instance']), None)
        if here is None:
            return self._failure(name, entry, row, move)
        if move is not None:
            # Keep the reason until the next attempt.
            self._put(name, entry, move='')
            self._backoff.failed(name)
            return _blocked(name, row.owner, move.source_note)
        if row.instance != entry['replaces'] and row.moved_for:
            # It has only moved.
            entry = self._put(name, entry, owner=row.owner, replaces=row.instance)
        reason = self._reason_to_wait(here, entry, row)
        if reason:
            return _blocked(name, row.owner, reason)
        if not self._backoff.ready(name):
            return self._problems.get(name) or _under_way(name, row.owner, _SOON)
        self._ask(here, entry, row)
        return _under_way(name, row.owner, _ON_THE_WAY)

    def _end(self, name: str, entry: dict[str, Any], row: Any) -> None:
        """The workload is on this host now, or on none. Remember if it is the new version."""
        move = self._store.move(entry['move']) if entry['move'] else None
        if move is not None and row is not None and row.instance == move.instance:
            self._record.put(name, {'instance': row.instance, 'at': entry['at']})
        else:
            self._record.drop(name)

    def _list(self, move: Any, row: Any) -> None:
        """Add a move to the open moves of the owner once more if this host may have crashed before
        it did that.
        """
        if move is not None and not move.source_step and move.id not in self._listed:
            self._store.index_move(row.owner, move.id, row.name)
            self._listed.add(move.id)

    def _failure(self, name: str, entry: dict[str, Any], row: Any, move: Any) -> Problem | None:
        """What to say about a replacement whose containers are gone."""
        is_old = self._clock.wall() - entry['at'] > _SHOWN_MS
        if move is None or is_old or row.instance != entry['replaces']:
            # The user has removed them, or has deployed or moved the workload since.
            self._record.drop(name)
            return None
        return Problem(kinds.REPLACEMENT_BLOCKED, _FAILED % (name, row.owner, move.source_note),
                       'Deploy it here again', name)

    def _ask(self, here: Workload, entry: dict[str, Any], row: Any) -> None:
        """Request the move. :raises RingfleetError: the new version cannot have the data."""
        name = row.name
        old = kept(self._store, self._key, name, row.spec_hash)
        version = store_version(self._workloads, self._store, self._key, here, old)
        reason = misfit(old.request, version.request)
        if reason:
            raise MoveRefused(reason, _BY_HAND % (name, self._host))
        ident = self._new_id()
        # First, so that a crash in between does not lead to two moves.
        self._put(name, entry, move=ident)
        by = 'a deployment on %s' % self._host
        request = MoveRequest(
            name, row.owner, self._host, by, version=version.digest, deployed=here.id
        )
        send(self._store, ident, request)
        self._listed.add(ident)
        self._log.info('application %s: ask %s for its data (move %s)', name, row.owner, ident)

    def _reason_to_wait(self, here: Workload, entry: dict[str, Any], row: Any) -> str:
        """What has to end before this host can ask for the data, or ''."""
        lock = lock_of(row, self._clock.wall())
        states = {each.host: each.state for each in self._members.hosts()}
        if here.state in UP:
            return 'it has to stop first'
        if row.instance != entry['replaces']:
            return 'a newer version was deployed on %s. Remove this one' % row.owner
        if lock is not None:
            return 'it is %s' % lock
        if row.move:
            return 'it is in move %s' % row.move
        if states.get(row.owner) in (DOWN, LEFT):
            return '%s has the data and is %s' % (row.owner, states[row.owner])
        if states.get(self._host) in PARTING:
            return '%s is being drained. Deploy on another host' % self._host
        if has_lease(here.labels, row) != row.exclusive:
            return 'only one of the two is exclusive. ' + _BY_HAND % (row.name, self._host)
        if not row.spec_hash or self._rival(row).is_pinned:
            return 'that one cannot move. "ringfleet why %s" shows the reasons' % row.name
        return ''

    def _put(self, name: str, entry: dict[str, Any], **changes: str) -> dict[str, Any]:
        found = {**entry, **changes}
        if self._record.entries().get(name, {}).get('instance') == entry['instance']:
            # Otherwise its user has just deployed another version.
            self._record.put(name, found)
        return found


def _blocked(name: str, owner: str, reason: object) -> Problem:
    return Problem(kinds.REPLACEMENT_BLOCKED, _WAITS % (name, owner, reason), application=name,
                   peers=(owner,))


def _under_way(name: str, owner: str, step: str) -> Problem:
    return Problem(kinds.REPLACEMENT_UNDER_WAY, _WAITS % (name, owner, step), application=name)
