# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leads the trial of a new version, on the host of its application, and remembers a failure."""

from __future__ import annotations

import base64
import contextlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...cluster.host_states import NORMAL
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...cluster.spec_store import Spec, kept
from ...cluster.standby_copies import copies_of
from ...data.ledger import Ledger
from ...engine.interface import Engine, architecture_of
from ...engine.labels import standby_s
from ...errors import EngineError, FilesError, HistoryError, OperationRefused, WatcherUnavailable
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...model import WorkloadRow
from ...names import LABEL_PROJECT, LABEL_STANDBY, WITNESS
from ...operations.runner import OperationRunner
from ...operations.steps import Cancelled, Ending, Meter, Progress, Steps, Wait
from ...operations.waiting import Waiting
from ...rpc.operation_record import TRIAL, Operation
from ...rpc.trial import AGAIN, FAILED, NEW, NOT_TRIED, ONLY, PASSED, Proposal, may_deploy
from ...store.encryption import spec_hash
from ...store.interface import Store
from ...workloads.data import data_in
from ...workloads.host_files import HostFiles
from ..fresh_copy import FreshCopy
from ..supervision.lookout import Lookout
from ..supervision.supervisor import Supervisor
from . import texts
from .attempt import BEGIN, FOLLOW, Order
from .successor import Successor, Successors

_TURN_S, _SILENT_S = 600.0, 60.0
_REMEMBERED = 20
Ask = Callable[..., Any]


@dataclass(frozen=True)
class Refusal(FromDict):
    """The last trial of an application that has kept a version from it."""

    # Of the row. A deployment outdates the Refusal.
    revision: int
    # A keyed digest of the version if that has failed, otherwise ''.
    version: str
    at: int
    text: str
    is_problem: bool


@dataclass
class _Private:
    """What only the command may know. ``token``: its id."""

    token: str
    revision: int = -1
    # Tells whether this host still has the files that were tried.
    has_files: Callable[[], bool] = lambda: True
    log: str = ''


class Updates:
    """Methods raise as the engine and the store do.

    :param ask: calls a method on a host, which may be this one. :param backups: of this host.
    """

    def __init__(self, ask: Ask, *, backups: Callable[[], Sequence[str]], clock: Clock,
                 engine: Engine, fresh_copy: FreshCopy, has_replicas: Callable[[str], bool],
                 host: str, key: bytes, last_pass: LastPass, ledger: Ledger, lookout: Lookout,
                 members: Membership, new_id: Callable[[], str], operations: OperationRunner,
                 records: HostFiles, store: Store, successors: Successors, supervisor: Supervisor,
                 waiting: Waiting) -> None:
        self._ask = ask
        self._backups = backups
        self._clock = clock
        self._engine = engine
        self._fresh_copy = fresh_copy
        self._has_replicas = has_replicas
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._lookout = lookout
        self._members = members
        self._new_id = new_id
        self._operations = operations
        self._files = records
        self._store = store
        self._successors = successors
        self._supervisor = supervisor
        self._waiting = waiting
        self._record = Record(records, 'refused-updates')
        # By the id of an operation.
        self._private = Notes()

    def begin(self, name: str, proposal: Proposal, mode: str, is_unwatched: bool,
              token: str) -> str:
        """Returns the id of the operation. :param is_unwatched: nothing else reports a failure."""
        ident, private = self._new_id(), _Private(token)
        self._operations.start(
            Operation(ident, TRIAL, name, can_cancel=True),
            self._steps(name, proposal, mode, is_unwatched, private), 'trial of ' + name)
        self._private.retain(list(self._private.all())[-_REMEMBERED:])
        self._private.put(ident, private)
        return ident

    def result(self, ident: str) -> dict[str, Any]:
        """``log``: as in Finding. ``is_current``: neither the application nor its files changed."""
        private = self._private.get(ident, _Private(''))
        row = self._row(self._operations.get(ident).subject)
        return {'log': private.log, 'is_current': (
            row.revision == private.revision and not row.change and private.has_files())}

    def cancel(self, token: str) -> None:
        """A command has ended."""
        for ident, private in self._private.all().items():
            if private.token == token:
                self._private.drop(ident)
                # It has ended, too.
                with contextlib.suppress(OperationRefused):
                    self._operations.cancel(ident)

    def forget(self, name: str) -> None:
        """No version waits for an application any more."""
        self._record.drop(name)

    def problems(self) -> list[Problem]:
        """The updates that a trial has kept back."""
        rows = self._last_pass.view.rows
        return [Problem(kinds.UPDATE_REFUSED, 'the update of %s was not deployed: %s' % (
            name, found.text.partition('\n')[0][:200]), application=name)
            for name in sorted(self._record.entries())
            if name in rows and (found := self._refusal(rows[name])) and found.is_problem]

    def _refusal(self, row: WorkloadRow) -> Refusal | None:
        entry = self._record.entries().get(row.name)
        is_valid = entry and (row.owner, row.revision) == (self._host, entry['revision'])
        return Refusal.from_dict(entry) if entry and is_valid else None

    def _row(self, name: str) -> WorkloadRow:
        return self._store.read(WorkloadRow, name) or WorkloadRow(name)

    def _steps(self, name: str, proposal: Proposal, mode: str, is_unwatched: bool,
               private: _Private) -> Steps[Ending]:
        row = yield from self._waiting.until(
            lambda: self._row(name), lambda now: not (now.change or self._operations.holder(name)),
            _TURN_S, 'the end of a deployment')
        private.revision, version, last = row.revision, '', self._refusal(row)
        if self._is_new(row):
            return texts.ending(NEW, '%s is new, so there is no data to try it on.' % name)
        try:
            spec = self._present(row)
            successor = self._successors.of(spec, proposal)
            version = self._digest(proposal, successor)
            order = self._order(row, spec, proposal, successor)
        except (HistoryError, FilesError) as exc:
            ending = texts.ending(NOT_TRIED, texts.not_tried(name, str(exc)))
        else:
            private.has_files = lambda: version == self._digest(
                proposal, self._successors.of(spec, proposal))
            if order and last and last.version == version and mode not in (AGAIN, ONLY):
                self._record.put(name, replace(last, is_problem=is_unwatched).to_dict())
                return texts.ending(FAILED, texts.failed_before(last.at, last.text))
            ending = (yield from self._try(row, order, private)) if order else (
                texts.ending(PASSED, '%s has nothing new to try.' % name))
        verdict = ending.result['verdict']
        if may_deploy(verdict, AGAIN if mode == ONLY else mode):
            self.forget(name)
        elif mode != ONLY:
            self._record.put(name, Refusal(row.revision, version * (verdict == FAILED),
                                           self._clock.wall(), ending.message,
                                           is_unwatched).to_dict())
        return ending

    def _is_new(self, row: WorkloadRow) -> bool:
        name = row.name
        if row.owner or self._has_replicas(name) or self._ledger.holder(name):
            return False
        return not (self._engine.matching(LABEL_PROJECT, name) or (
            self._engine.volume_names(LABEL_PROJECT, name)))

    def _present(self, row: WorkloadRow) -> Spec:
        name = row.name
        if self._has_replicas(name):
            raise HistoryError('it has replicas')
        if row.owner != self._host or not row.spec_hash or row.change:
            raise HistoryError('the fleet does not run it now, or a deployment of it is open')
        spec: Spec = kept(self._store, self._key, name, row.spec_hash)
        # The files of this host may have been edited for the new version.
        deployed = kept(self._store, self._key, name,
                        self._supervisor.deployed_spec(row) or row.spec_hash)
        return deployed if data_in(deployed.request) == data_in(spec.request) else spec

    def _order(self, row: WorkloadRow, spec: Spec, proposal: Proposal,
               successor: Successor) -> Order | None:
        """None if nothing is new. :raises HistoryError: it cannot be tried."""
        name = row.name
        if not any((proposal.changed, proposal.removed, proposal.archive, proposal.gone,
                    successor.is_edited)):
            return None
        if successor.obstacle:
            raise HistoryError(successor.obstacle)
        if data_in(spec.request) and not standby_s(spec.labels):
            raise HistoryError('its data has no copies', 'Add the label %s=15m.' % LABEL_STANDBY)
        before = self._lookout.baseline(name, spec.digest, sorted({*row.stopped, *row.finished}))
        memory = next((each.memory_used for each in self._store.loads(self._host)
                       if each.name == name), 0)
        return Order(name, self._host, architecture_of(self._engine),
                     replace(before, starts={}).to_dict(), successor.to_dict(), row.data_since,
                     listed(proposal.news) or 'its new configuration', memory=memory)

    def _digest(self, proposal: Proposal, successor: Successor) -> str:
        archive = base64.b64decode(successor.request['files'])
        return str(spec_hash(self._key, [proposal.model, proposal.digests, proposal.values,
                                         proposal.removed, self._files.packed_digests(archive)]))

    def _try(self, row: WorkloadRow, order: Order, private: _Private) -> Steps[Ending]:
        yield from self._fresh_copy.before_trial(row)
        copies = yield from self._waiting.result(lambda: copies_of(self._store, row.name))
        order, refusals = replace(order, size=copies.size), []
        able = {each.host for each in self._members.hosts()
                if each.state == NORMAL and WITNESS not in each.facts}
        yield Progress('choosing a host for the copy', True)
        for host in dict.fromkeys([*sorted(copies.hosts, key=lambda one: -copies.hosts[one].number),
                                   *self._backups(), self._host]):
            try:
                if host in able:
                    ident = self._ask(host, BEGIN, order=order.to_dict())
                    break
            except (EngineError, OperationRefused, WatcherUnavailable) as exc:
                refusals.append('%s: %s' % (host, exc.message))
        else:
            return texts.ending(NOT_TRIED, texts.not_tried(
                row.name, 'no host can run a copy (%s)' % '; '.join(refusals)))
        try:
            return (yield from self._follow(host, ident, private))
        except Cancelled:
            # Otherwise that host notices the silence.
            with contextlib.suppress(EngineError, WatcherUnavailable):
                self._ask(host, FOLLOW, ident=ident, cancel=True)
            raise

    def _follow(self, host: str, ident: str, private: _Private) -> Steps[Ending]:
        heard_at = self._clock.monotonic()
        while True:
            try:
                answer = self._ask(host, FOLLOW, ident=ident)
            except (EngineError, WatcherUnavailable) as exc:
                if self._clock.monotonic() > heard_at + _SILENT_S:
                    raise HistoryError('%s has stopped answering during the trial' % host,
                                       'Run it again.') from exc
                yield Wait('an answer of %s' % host, 1.0)
                continue
            found, heard_at = Operation.from_dict(answer['operation']), self._clock.monotonic()
            if not found.is_open:
                if 'verdict' not in found.result:
                    raise HistoryError(found.message)
                private.log = answer['log']
                return Ending(found.message, found.outcome, found.result)
            yield Progress(found.step, True, Meter(found.total_bytes, found.done_bytes))
            yield Wait(found.waits_for, 0.4)
