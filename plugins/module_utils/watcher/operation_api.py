# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods ``operation.*``: what the whole fleet is working on. Any member answers."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable
from typing import Any

from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.host_states import DOWN, DRAINED, LEAVING, LEFT
from ..cluster.membership import Membership
from ..cluster.scheduler import cooldown
from ..data.transfer.ssh import SshTransfer
from ..errors import EngineError, StoreError, WatcherUnavailable
from ..model import FleetRow, WorkloadRow
from ..operations.published import KEY, HostOperations
from ..operations.runner import OperationRunner, check_cancel
from ..rpc import operation_record as record
from ..rpc.operation_record import CANCELLED, DRAIN, MOVE, REPLICAS, Operation
from ..rpc.operations import naming
from ..rpc.registry import Registry, method, query
from ..store.interface import Store
from ..store.values import value_at, value_in

# Until the silence of a host is shown, and until it cannot be a restart or a reboot any more.
_SILENT_S, _LOST_S = 10.0, 300.0
Answer = dict[str, Any]


class OperationApi:
    """:param replicated: returns the names of the applications that have replicas."""

    def __init__(self, runner: OperationRunner, *, api: Registry, heartbeats: Heartbeats, host: str,
                 members: Membership, replicated: Callable[[], Iterable[str]], store: Store,
                 transfer: SshTransfer) -> None:
        self._runner = runner
        self._api = api
        self._heartbeats = heartbeats
        self._host = host
        self._members = members
        self._replicated = replicated
        self._store = store
        self._transfer = transfer

    @query('operation.info')
    def info(self, name: str = '', ended: bool = False) -> Answer:
        """``operations``: the open ones, newest first. ``is_complete``: False without the ring,
        or without the host of the named application.

        :param name: only those with this id or subject.
        :param ended: also the last ones that have ended.
        """
        found, is_complete = self._runner.all(), True
        try:
            others, newest = self._in_ring(name, ended), self._at_owner(name)
            ids = {each.id for each in newest or ()}
            found += [*(each for each in others if each.id not in ids), *(newest or ())]
            is_complete = newest is not None
        except StoreError:
            is_complete = False
        return {'observer': self._host, 'is_complete': is_complete, 'operations': [
            each.to_dict() for each in _newest_first(found)
            if name in ('', each.id, each.subject) and (ended or each.is_open)]}

    @query('operation.own')
    def own(self, name: str) -> list[Answer]:
        """The operations of this host on an application."""
        return [each.to_dict() for each in self._runner.all() if each.subject == name]

    def _at_owner(self, name: str) -> list[Operation] | None:
        """The ring lacks an operation that has just begun. None if the owner does not answer."""
        row = self._store.read(WorkloadRow, name) if name else None
        if row is None or row.owner in ('', self._host):
            return []
        if self._silent_s(row.owner) >= _SILENT_S:
            return None
        try:
            found = self._transfer.call(self._members.row(row.owner), 'operation.own', name=name)
        except (EngineError, WatcherUnavailable):
            return None
        return list(map(Operation.from_dict, found))

    def _in_ring(self, name: str, ended: bool) -> list[Operation]:
        rows, found = {row.key: row for row in self._store.scan(FleetRow)}, []
        for row in self._members.hosts():
            if row.host != self._host:
                published = value_in(rows.get(KEY % row.host), HostOperations)
                found += [self._judged(each) for each in published.operations()]
            if row.state == LEAVING or ended and row.state == DRAINED or (
                    name == '%s:%s' % (DRAIN, row.host)):
                found.append(self._drain(row.host))
        moves = self._api.call('move.info', open=not ended, hours=24 if ended else 0)['moves']
        found += [self._move(each) for each in moves]
        # Replicas keep no record of past updates.
        return found + [each for each in map(self._replicas, self._replicated())
                        if each.outcome != record.DONE or name in (each.id, each.subject)]

    @query('operation.get')
    def get(self, ident: str, kind: str, subject: str, host: str) -> Answer:
        """The present record of an operation. Can be repeated every second."""
        return self._read(Operation(ident, kind, subject, host or self._host)).to_dict()

    @method('operation.cancel')
    def cancel(self, ident: str, kind: str, subject: str, host: str, by: str = 'unknown') -> Answer:
        """Ask an operation to end. Returns its record. :raises OperationRefused: it goes on."""
        found = self._read(Operation(ident, kind, subject, host or self._host))
        check_cancel(found)
        if kind == DRAIN:
            self._api.call('drain.cancel', host=subject, by=by)
            found = found.ended(CANCELLED, '%s is used again. Applications that have left it do '
                                'not return by themselves.' % subject)
        elif found.host == self._host:
            self._runner.cancel(ident)
        else:
            found = self._ask('operation.cancel', found)
        return found.to_dict()

    def _read(self, wanted: Operation) -> Operation:
        if wanted.kind == MOVE:
            move = self._api.call('move.info', id=wanted.id)['moves'][0]
            # If the target declines, the owner starts a new move to the next best host.
            return self._read(wanted._replace(id=move['next'])) if move['next'] else (
                self._move(move))
        if wanted.kind == DRAIN:
            return self._drain(wanted.subject)
        if wanted.kind == REPLICAS:
            return self._replicas(wanted.subject)
        if wanted.host == self._host:
            return self._runner.get(wanted.id)
        if not self._is_down(wanted.host):
            # The host knows more than the ring, and also answers while the ring does not.
            with contextlib.suppress(EngineError, WatcherUnavailable):
                return self._ask('operation.get', wanted)
        for each in self._published(wanted.host).operations():
            if each.id == wanted.id:
                return self._judged(each)
        if self._is_lost(wanted.host):
            return wanted.lost()
        raise EngineError('The watcher of %s does not answer' % wanted.host)

    def _ask(self, called: str, about: Operation) -> Operation:
        return Operation.from_dict(self._transfer.call(
            self._members.row(about.host), called, **naming(about)))

    def _published(self, host: str) -> HostOperations:
        return value_at(self._store, KEY % host, HostOperations)

    def _judged(self, found: Operation) -> Operation:
        """A host that has failed cannot correct its records."""
        if found.is_open and self._is_lost(found.host):
            return found.lost()
        if found.is_open and self._silent_s(found.host) >= _SILENT_S:
            return found._replace(waits_for='the watcher of %s, which is silent' % found.host)
        return found

    def _silent_s(self, host: str) -> float:
        return self._heartbeats.ages_of(host)[0] or 0.0

    def _is_lost(self, host: str) -> bool:
        return self._is_down(host) or self._silent_s(host) >= _LOST_S

    def _is_down(self, host: str) -> bool:
        row = self._members.of(host)
        return row is not None and row.state in (DOWN, LEFT)

    def _move(self, move: Answer) -> Operation:
        if move['outcome'] == 'open' and not move['mode'] and move['trigger'] != cooldown.DOWN:
            # Only its source plans a move, and no other host ends one without a plan.
            return self._judged(record.of_move(move))
        done = total = 0
        if record.is_sending(move):
            done, total = self._published(move['source']).transfers.get(move['id'], (0, 0))
        return record.of_move(move)._replace(done_bytes=done, total_bytes=total)

    def _drain(self, host: str) -> Operation:
        return record.of_drain(self._api.call('drain.status', host=host, brief=True))

    def _replicas(self, name: str) -> Operation:
        return record.of_replicas(self._api.call('replicas.info', name=name, recent=True))


def _newest_first(found: list[Operation]) -> list[Operation]:
    """Open ones first. Each host lists its own in their order, even if its clock was set back."""
    latest: dict[str, int] = {}
    ranks = {}
    for number, each in enumerate(found):
        at = each.began_at
        if each.kind not in (MOVE, DRAIN, REPLICAS):
            at = latest[each.host] = max(at, latest.get(each.host, 0))
        ranks[each.id] = each.is_open, at, number
    return sorted(found, key=lambda each: ranks[each.id], reverse=True)
