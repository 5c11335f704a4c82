# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes old data on this host that is certainly not needed any more.

The proof names the very parts that are deleted. The present host of the workload must have just
confirmed that it has each of them, with a right verdict, and:

- for what a move left here: that its data descends from that move, and that the workload runs well
  with it. The old data has been here for ``data_grace_s``.
- for what a failed move brought, and no container used: that its data has the same identity. If it
  came from a standby copy, that copy must still be here instead.

All other old data stays until a person deletes it.
"""

from __future__ import annotations

from collections.abc import Callable
from logging import Logger
from typing import Any

from ...cluster.owner_check import ReplicaCheck
from ...engine.health import health_of
from ...engine.interface import Engine
from ...errors import MoveRefused, NoSuchContainer, RingfleetError, StoreError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import MovePlan, WorkloadRow
from ...rpc import peers
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ...workloads.mounts import ANONYMOUS
from ...workloads.workloads import Workloads
from ..ledger import Ledger
from ..standby.folders import folder_of
from ..standby.received import ReceivedCopies, is_copied
from .ages import Ages

METHOD = 'data.confirm'
_ANSWER_S = 300.0
# Measuring the data of a large database takes the other host minutes.
_AGAIN_S, _UNUSED_AGAIN_S = 6 * 3600.0, 60.0


class ProvenDeletion:
    """The deletions on one host, and its answers to other hosts."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str,
                 ledger: Ledger, log: Logger, new_id: Callable[[], str],
                 plan_of_move: Callable[[str], MovePlan | None], received: ReceivedCopies,
                 records: HostFiles, replica_check: ReplicaCheck, settings: Settings, store: Store,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._host = host
        self._ledger = ledger
        self._log = log
        self._new_id = new_id
        self._plan_of_move = plan_of_move
        self._received = received
        self._records = records
        self._replica_check = replica_check
        self._settings = settings
        self._store = store
        self._workloads = workloads
        # {copy: (present host, id of the request to it, monotonic second of its deadline)}, and
        # {copy: monotonic second of the next try}
        self._asked, self._due = Notes(), Notes()
        self._ages = Ages(records, settings.data_grace_s / 100)

    def run(self) -> None:
        """Delete what is proven, and ask other hosts for proofs. Raises as the store does."""
        listed = self._workloads.data.aside.listed()
        for notes in (self._asked, self._due):
            notes.retain(listed)
        ages = self._ages.count(listed, self._clock.monotonic())
        for ident, known in listed.items():
            at = delete_at(self._settings, known)
            is_old = 0 < at <= self._clock.wall() and ages[ident] >= self._settings.data_grace_s
            is_due = self._clock.monotonic() >= self._due.get(ident, 0.0)
            if (is_old or known.get('unused')) and is_due and not known['pending']:
                self._delete_if_proven(ident, known)
        # Last, because a full disk must not prevent a deletion.
        self._ages.save()

    def _delete_if_proven(self, ident: str, known: dict[str, Any]) -> None:
        again_s = _UNUSED_AGAIN_S if known.get('unused') else _AGAIN_S
        try:
            proof = self._proof(ident, known)
            if proof is None:
                return
            self._delete(ident, known, proof)
        except StoreError:
            raise
        except RingfleetError as exc:
            self._log.info('application %s: its old data stays here: %s', known['name'], exc)
        self._asked.drop(ident)
        self._due.put(ident, self._clock.monotonic() + again_s)

    def _proof(self, ident: str, known: dict[str, Any]) -> int | None:
        """Bytes that the original of old data has now. None while that is being found out.

        :raises RingfleetError: the old data may still be needed.
        """
        name = known['name']
        if not known.get('unused'):
            return self._ask(ident, name, move=known['sealed']['move'], parts=_parts_of(known))
        plan = self._plan_of_move(known['unused'])
        if plan is None:
            raise MoveRefused('the move that brought it is forgotten')
        if is_copied(plan):
            return self._ask(ident, name, identity=plan.lineage, parts=list(plan.data))
        if not self._received.has_complete_copy(name, plan.data):
            raise MoveRefused('the standby copy from which it came is not here any more')
        return int(self._records.disk_usage(folder_of(self._engine, name)))

    def _ask(self, ident: str, name: str, **question: Any) -> int | None:
        """The answer of ``confirm`` on the host of a workload, or None while there is none."""
        row = self._store.read(WorkloadRow, name)
        reason = 'no host owns it' if row is None else self._replica_check.unverified_reason(row)
        if reason:
            raise MoveRefused(reason)
        if row.owner == self._host:
            return int(self.confirm(name, **question))
        request = self._asked.get(ident)
        if request is None or request[0] != row.owner:
            until = self._clock.wall() + round(_ANSWER_S * 1000)
            sent = peers.send(
                self._store, self._new_id(), row.owner, METHOD, {'name': name, **question}, until
            )
            self._asked.put(ident, (row.owner, sent, self._clock.monotonic() + _ANSWER_S))
            return None
        answer = peers.answer(self._store, request[1])
        if self._clock.monotonic() > request[2]:
            raise MoveRefused('%s did not confirm in time that it has all of it' % row.owner)
        return None if answer is None else int(answer)

    def _delete(self, ident: str, known: dict[str, Any], size: int) -> None:
        """:param size: bytes of the original. :raises RingfleetError: the old data stays."""
        data = self._workloads.data
        paths = sorted(known['paths'].values())
        at_ns = known['sealed']['at_ns'] if known.get('sealed') else 0
        if at_ns and any(self._records.was_changed(path, at_ns) for path in paths):
            raise MoveRefused('it has changed since its application left')
        if any(data.is_used(path) for path in paths):
            raise MoveRefused('a container uses it')
        if 2 * size < sum(self._records.disk_usage(path) for path in paths):
            # Somebody may have emptied the present data by mistake.
            raise MoveRefused('the present data has less than half of its size')
        self._log.warning(
            'application %s: delete the data that it left here: %s', known['name'], ', '.join(paths)
        )
        data.aside.delete(ident)

    @method(METHOD)
    def confirm(self, name: str, move: str = '', identity: str = '',
                parts: list = ()) -> int:  # type: ignore[type-arg,assignment]
        """Confirm that this host has the right data of a workload. Returns its bytes.

        :param move: the data descends from this move, and the workload runs well with it.
        :param identity: otherwise, that of the data. :param parts: those that it must have.
        :raises MoveRefused: that is not so.
        """
        workloads = self._workloads
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != self._host or row.move:
            raise MoveRefused('Application %s is not on %s, or it is moving' % (name, self._host))
        try:
            containers = workloads.inspect(row.instance)
        except NoSuchContainer as exc:
            raise MoveRefused('Application %s is missing on %s' % (name, self._host)) from exc
        if move and not _runs_well(containers):
            raise MoveRefused('Application %s does not run well on %s' % (name, self._host))
        verdict = self._ledger.check_content(name, row.instance, containers)
        descends = move in verdict.history if move else verdict.identity == identity
        data = workloads.mounts(containers).data
        has_all = set(parts) <= set(map(str, data))
        if not (verdict.is_right and descends and has_all) or verdict.is_suspect:
            raise MoveRefused('Application %s has other data on %s' % (name, self._host))
        return int(workloads.data.size(data, containers))


def _runs_well(containers: list[dict[str, Any]]) -> bool:
    found = [health_of(each) for each in containers]
    return any(each.status == 'running' for each in found) and not any(
        each.status == 'restarting' or each.check in ('starting', 'unhealthy') for each in found)


def _parts_of(known: dict[str, Any]) -> list[str]:
    """The parts in an entry of Aside.listed. Its seal lacks the volumes without a container."""
    names = (each['Name'] for each in known['volumes'].values())
    return sorted({*(known['sealed'].get('parts') or ()),
                   *('volume ' + name for name in names if not ANONYMOUS.fullmatch(name))})


def delete_at(settings: Any, known: dict[str, Any]) -> int:
    """When data that was put aside may be deleted without a person, in wall-clock milliseconds. 0
    if only a person may do that.

    :param known: an entry of workloads.aside.Aside.listed.
    """
    # A witness cannot see whether a container uses the data.
    if not known.get('sealed') or known.get('layers') or not settings.docker_url:
        return 0
    return int(known['at']) + round(settings.data_grace_s * 1000)
