# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the operations of this host. See docs/contributing/operations.md.

The disk of this host has each operation before its first step. The ring gets a copy from another
thread, so that no step waits for it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from logging import Logger
from typing import Any

from ..errors import FilesError, OperationRefused, RingfleetError, StoreError
from ..lib.clock import Clock
from ..lib.files.record import RecordFiles
from ..lib.notes import Notes
from ..lib.workers import Hurry, Lock, Workers
from ..rpc.operation_record import CANCELLED, FAILED, Operation
from ..store.interface import Store
from ..store.values import put_value, value_at
from .published import KEY, HostOperations
from .steps import Cancelled, Ending, Meter, Progress, Steps, Wait

TASK = _RECORD = 'operations'
_REMEMBERED = 50
_BUSY_S, _PUBLISH_S = 0.2, 2.0
# What an operation needs to go on after a restart, as JSON. It stays on this host.
State = Mapping[str, Any]


@dataclass
class _Run:
    operation: Operation
    # What no other operation may work on meanwhile, or ''.
    claim: str = ''
    state: State = field(default_factory=dict)
    is_cancelled: bool = False
    # None after a restart.
    steps: Steps[str | Ending] | None = None
    meter: Meter | None = None
    due: float = 0.0

    def shown(self) -> Operation:
        operation, meter = self.operation, self.meter
        if meter is None or not (meter.total and operation.is_open):
            return operation
        # The total is the last measured size, and data may have grown since.
        return operation._replace(done_bytes=meter.done,
                                  total_bytes=meter.total if meter.done <= meter.total else 0)


class OperationRunner:
    """Any thread may call. :param transfers: returns HostOperations.transfers."""

    def __init__(self, *, clock: Clock, host: str, hurry: Hurry, lock: Lock, log: Logger,
                 new_pool: Callable[[str, int], Workers], records: RecordFiles, store: Store,
                 transfers: Callable[[], Mapping[str, Sequence[int]]]) -> None:
        self._clock = clock
        self._host = host
        self._hurry = hurry
        self._lock = lock
        self._log = log
        self._files = records
        self._store = store
        self._transfers = transfers
        self._jobs, self._publishing = new_pool(TASK, 12), new_pool('records of operations', 1)
        self._resumers: dict[str, Callable[[Operation, State], Steps[str | Ending]]] = {}
        # What the ring has; None until it was read.
        self._published: HostOperations | None = None
        self._publish_at = 0.0
        self._is_saved = True
        self._runs = Notes()
        for each in records.read_record(_RECORD).get('runs', ()):
            operation = Operation.from_dict(each['operation'])._replace(can_cancel=False)
            self._runs.put(operation.id,
                           _Run(operation, each['claim'], each['state'], each['is_cancelled']))

    def on_restart(self, kind: str,
                   resume: Callable[[Operation, State], Steps[str | Ending]]) -> None:
        """Register how a kind goes on in a new watcher. Other kinds fail then."""
        self._resumers[kind] = resume

    def all(self) -> list[Operation]:
        """The open operations and the last ones that have ended, oldest first."""
        return [each.shown() for each in self._runs.all().values()]

    def get(self, ident: str) -> Operation:
        """The operation with an id. One that this host has no record of has failed."""
        run: _Run | None = self._runs.get(ident)
        return run.shown() if run else Operation(ident, host=self._host).ended(FAILED, (
            'The watcher of %s has no record of this operation. "ringfleet history" shows '
            'whether it had ended.' % self._host))

    def claims(self, kinds: Collection[str]) -> dict[str, str]:
        """{id: its claim} of the open operations of some kinds."""
        return {each.operation.id: each.claim for each in self._open()
                if each.operation.kind in kinds}

    def subjects(self, kinds: Collection[str]) -> set[str]:
        """What the open operations of some kinds are about."""
        return {each.operation.subject for each in self._open() if each.operation.kind in kinds}

    def holder(self, claim: str) -> Operation | None:
        """The open operation with a claim."""
        return next((each.operation for each in self._open() if each.claim == claim), None)

    def claim(self, ident: str, claim: str) -> None:
        """Give an open operation another claim, or none with ''. Raises as ``start``."""
        with self._lock:
            run = self._runs.get(ident)
            if run.claim == claim:
                return
            self.check_free(claim)
            run.claim = claim
        self._changed()

    def check_free(self, claim: str) -> None:
        """:raises OperationRefused: an operation has this claim."""
        if first := claim and self.holder(claim):
            raise OperationRefused('A %s is under way' % first.title,
                                   'Wait for its end: ringfleet operations --wait %s' % first.id)

    def start(self, operation: Operation, steps: Steps[str | Ending], claim: str = '',
              **state: object) -> None:
        """Begin an operation with an id, a kind and a subject.

        :raises OperationRefused: another one has the same claim.
        """
        with self._lock:
            self.check_free(claim)
            for ident in [each.id for each in self.all() if not each.is_open][:-_REMEMBERED]:
                self._runs.drop(ident)
            operation = operation._replace(host=self._host, began_at=self._clock.wall())
            self._runs.put(operation.id, _Run(operation, claim, state, steps=steps))
        self._changed()

    def remember(self, ident: str, **state: object) -> None:
        """Add to the State of an operation. :raises FilesError: it is not on the disk."""
        run = self._runs.get(ident)
        run.state = {**run.state, **state}
        self._save()

    def cancel(self, ident: str) -> None:
        """End an operation before its next step. :raises OperationRefused: that is not safe."""
        with self._lock:
            check_cancel(self.get(ident))
            run = self._runs.get(ident)
            run.is_cancelled, run.due = True, 0.0
            if run.meter is not None:
                run.meter.is_cancelled = True
        self._changed()

    def period_s(self) -> float:
        """Seconds until the next ``run``."""
        return _BUSY_S if self._open() else _PUBLISH_S

    def run(self) -> None:
        """Let each operation go on. Sends no request unless something has changed."""
        now = self._clock.monotonic()
        for each in self._open():
            if now >= each.due:
                self._jobs.start(each.operation.id, partial(self._advance, each))
        if now >= self._publish_at:
            self._publish_at = now + _PUBLISH_S
            if self._for_ring() != self._published or not self._is_saved:
                self._publishing.start(TASK, self._publish)

    def _open(self) -> list[_Run]:
        return [each for each in self._runs.all().values() if each.operation.is_open]

    def _advance(self, run: _Run) -> None:
        if not run.operation.is_open:
            return
        try:
            steps = run.steps = run.steps or self._resumed(run)
            while isinstance(step := self._next(run, steps), Progress):
                continue
            run.due = self._clock.monotonic() + step.seconds
        except StopIteration as end:
            self._end(run, Ending(end.value) if isinstance(end.value, str) else end.value)
        except Cancelled as exc:
            message = 'The %s was cancelled. %s' % (run.operation.title, exc)
            self._end(run, Ending(message.rstrip(), CANCELLED))
        except RingfleetError as exc:
            self._end(run, Ending(str(exc), FAILED))
        except Exception:
            self._end(run, Ending('An internal error. See "journalctl -u ringfleet-watcher" on %s.'
                                  % self._host, FAILED))
            raise

    def _next(self, run: _Run, steps: Steps[object]) -> Progress | Wait:
        step = next(steps)
        while not self._enter(run, step):
            step = steps.throw(Cancelled())
        return step

    def _enter(self, run: _Run, step: Progress | Wait) -> bool:
        """Returns False once after ``cancel``. The generator may take more steps to clean up."""
        with self._lock:
            if run.is_cancelled:
                run.is_cancelled = False
                run.operation = run.operation._replace(can_cancel=False)
                return False
            if isinstance(step, Wait):
                run.operation = run.operation._replace(waits_for=step.what)
            else:
                run.meter = step.meter
                run.operation = run.operation._replace(step=step.step, waits_for='',
                                                       can_cancel=step.can_cancel)
            return True

    def _resumed(self, run: _Run) -> Steps[str | Ending]:
        resume = self._resumers.get(run.operation.kind)
        if resume is None:
            raise interrupted(run.operation, 'Run it again.')
        return resume(run.operation, run.state)

    def _end(self, run: _Run, ending: Ending) -> None:
        ended = run.operation.ended(ending.outcome, ending.message, self._clock.wall())
        with self._lock:
            run.operation, run.state = ended._replace(result=ending.result), {}
        self._changed()
        log = self._log.warning if ending.outcome == FAILED else self._log.info
        log('%s: %s: %s', ended.title, ended.outcome, ended.message)

    def _changed(self) -> None:
        # A full disk must not prevent a backup. _publish tries again.
        with contextlib.suppress(FilesError):
            self._save()
        self._publish_at = 0.0
        self._hurry(TASK)

    def _save(self) -> None:
        with self._lock:
            self._is_saved = False
            self._files.write_record(_RECORD, {'runs': [
                {'operation': each.operation.to_dict(), 'claim': each.claim, 'state': each.state,
                 'is_cancelled': each.is_cancelled} for each in self._runs.all().values()]})
            self._is_saved = True

    def _for_ring(self) -> HostOperations:
        return HostOperations.of(self.all(), self._transfers())

    def _publish(self) -> None:
        if not self._is_saved:
            with contextlib.suppress(FilesError):
                self._save()
        key, value = KEY % self._host, self._for_ring()
        try:
            if value != (self._published or value_at(self._store, key, HostOperations)):
                put_value(self._store, key, value)
            self._published = value
        except StoreError:
            self._published = None


def interrupted(operation: Operation, remedy: str) -> RingfleetError:
    """The error of an operation that cannot go on after a restart."""
    return RingfleetError('The %s has ended early: the watcher of %s was restarted' % (
        operation.title, operation.host), remedy)


def check_cancel(operation: Operation) -> None:
    """:raises OperationRefused: it cannot be cancelled now."""
    if not operation.is_open:
        raise OperationRefused('The %s is no longer under way' % operation.title, operation.message)
    if not operation.can_cancel:
        raise OperationRefused(
            'The %s cannot be cancelled safely at this step (%s)' % (
                operation.title, operation.step or 'starting'),
            'Wait for its end: ringfleet operations --wait %s' % operation.id)
