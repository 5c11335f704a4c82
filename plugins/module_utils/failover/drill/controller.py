# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the drills that were requested on this host, and ends those whose coordinator is gone."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace
from logging import Logger
from typing import Any

from ...cluster.arming import Arming
from ...cluster.host_states import DOWN
from ...cluster.last_pass import LastPass
from ...cluster.load.engine_watch import EngineWatch
from ...cluster.lookups import Lookups
from ...errors import Conflict, DrillRefused, EngineError, FilesError, StoreError
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from ...model import HostRow
from ...names import DRILL
from ...operations.runner import OperationRunner, State, interrupted
from ...operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ...rpc import operation_record
from ...rpc.operation_record import DONE, FAILED, Operation
from ...rpc.registry import method, query
from ...store.interface import Store
from ...store.retry import tried
from ...store.values import change_value, value_at
from . import texts
from .participant import Participant
from .result import KEY, PASSED, SKIPPED, Drill, Step
from .script import Script


class Drills:
    """The API methods ``drill.*``, and the task that removes the traces of a drill."""

    def __init__(self, participant: Participant, *, arming: Arming, clock: Clock,
                 engine_watch: EngineWatch, host: str, last_pass: LastPass,
                 log: Logger, lookups: Lookups, new_id: Callable[[], str],
                 new_lock: Callable[[], Lock], new_script: Callable[[Collection[str], int], Script],
                 operations: OperationRunner, store: Store) -> None:
        self._arming = arming
        self._clock = clock
        self._engine_watch = engine_watch
        self._host = host
        self._operations = operations
        self._last_pass = last_pass
        self._log = log
        self._lookups = lookups
        self._new_id = new_id
        self._new_script = new_script
        self._store = store
        self._participant = participant
        self._lock = new_lock()
        # The id of the drill that this watcher coordinates, or ''.
        self._own = ''
        operations.on_restart(operation_record.DRILL, self._resume)
        # The nonce of the application's row. A change shows that a drill is running somewhere.
        self._seen = ''
        self._problem = ''

    @query('drill.info')
    def info(self) -> dict[str, Any]:
        """The running or last Drill, with its ``outcome``, a ``summary``, and ``lines``."""
        drill = self._read()
        row = self._store.read(HostRow, drill.coordinator) if drill.is_open else None
        if row is not None and row.state == DOWN:
            drill = self._interrupted(drill)
        return dict(drill.to_dict(), outcome=drill.outcome, summary=texts.summary(drill),
                    lines=[texts.line(each) for each in drill.steps])

    @method('drill.start')
    def start(self, by: str, hosts: list = (), port: int = 0  # type: ignore[type-arg,assignment]
              ) -> dict[str, str]:
        """Begin a drill, and return its ``id``. It goes on without the caller.

        :param hosts: those to try, by default all. :param port: to publish, by default a free one.
        :raises DrillRefused: another one is running, or the port is invalid.
        :raises UnknownHost: a host is not in the fleet.
        """
        if not 0 <= port <= 65535:
            raise DrillRefused('There is no port %d' % port, 'Choose a number from 1 to 65535.')
        for host in hosts:
            self._lookups.hosts_of(host)
        new = Drill(self._new_id(), self._host, by, tuple(sorted(set(hosts))), self._clock.wall())

        def begin(last: Drill) -> Drill:
            if self._is_running(last):
                raise DrillRefused(texts.summary(last), 'Wait for its end.')
            return new

        with self._lock:
            tried(lambda: change_value(self._store, KEY, Drill, begin))
            self._own = new.id
        self._operations.start(Operation(new.id, operation_record.DRILL), self._steps(new, port))
        return {'id': new.id}

    def problems(self) -> list[Problem]:
        """Why the traces of a drill cannot be removed from this host."""
        return [Problem(kinds.DRILL_LEFTOVERS, self._problem)] if self._problem else []

    def run(self) -> None:
        """Remove what a drill has left. Reads nothing without one. Raises as the store does."""
        if self._own:
            return
        row = self._last_pass.view.rows.get(DRILL)
        if row is not None and row.nonce != self._seen:
            self._seen, self._participant.may_have_traces = row.nonce, True
        if self._participant.may_have_traces and not self._engine_watch.silent_s():
            self._remove_traces()

    def _steps(self, drill: Drill, port: int) -> Steps[Ending]:
        try:
            for step in self._new_script(drill.hosts, port).steps():
                if isinstance(step, Step):
                    drill = replace(drill, steps=(*drill.steps, step))
                    yield from self._keep(drill)
                else:
                    yield replace(step, can_cancel=True) if isinstance(step, Progress) else step
            drill = replace(drill, ended_at=self._clock.wall())
            yield from self._keep(drill)
        except Cancelled:
            yield from self._keep(self._interrupted(drill))
            raise Cancelled('The hosts remove its test application.') from None
        finally:
            # After a bug, ``run`` ends the drill as interrupted.
            self._participant.may_have_traces = True
            if self._own == drill.id:
                self._own = ''
        return _ending(drill)

    def _resume(self, operation: Operation, _state: State) -> Steps[Ending]:
        """A drill cannot go on: only the former watcher knew what its application must answer."""
        while True:
            try:
                self._end_if_abandoned()
                drill = self._read()
                break
            except StoreError:
                yield Wait('the ring', 1.0)
        if drill.id != operation.id or drill.is_interrupted:
            raise interrupted(operation, 'Run "ringfleet drill".')
        return _ending(drill)

    def _interrupted(self, drill: Drill) -> Drill:
        return replace(drill, ended_at=self._clock.wall(), is_interrupted=True)

    def _keep(self, drill: Drill) -> Steps[None]:
        while True:
            try:
                if self._write(drill):
                    return
                raise DrillRefused('The other hosts have ended the drill, because %s was silent'
                                   % self._host, 'Run "ringfleet drill".')
            except StoreError:
                yield Wait('the ring', 1.0)

    def _write(self, drill: Drill) -> bool:
        """Store a new state of an open drill. Returns false if another host has ended it."""
        is_open = False

        def change(last: Drill) -> Drill:
            nonlocal is_open
            is_open = last.id == drill.id and last.is_open or last == drill
            return drill if is_open else last

        tried(lambda: change_value(self._store, KEY, Drill, change))
        return is_open

    def _remove_traces(self) -> None:
        # If the application has a row, there has been a drill.
        if not self._seen and not self._read().id:
            self._participant.may_have_traces = False
            return
        try:
            self._participant.remove_unless(self._end_if_abandoned)
            self._problem = ''
        except (EngineError, FilesError) as exc:
            self._problem = 'what a drill has left cannot be removed: %s' % exc
        except Conflict:
            self._log.info('another host is removing the drill, too')

    def _end_if_abandoned(self) -> bool:
        """Returns whether a drill is running."""
        drill = self._read()
        if self._is_running(drill):
            return True
        if drill.is_open:
            self._write(self._interrupted(drill))
        return False

    def _is_running(self, drill: Drill) -> bool:
        if drill.is_open and drill.coordinator == self._host:
            # A watcher that has restarted cannot go on.
            return drill.id == self._own
        return drill.is_open and drill.coordinator not in self._arming.gone()

    def _read(self) -> Drill:
        drill: Drill = value_at(self._store, KEY, Drill)
        return drill


def _ending(drill: Drill) -> Ending:
    return Ending(texts.summary(drill), DONE if drill.outcome in (PASSED, SKIPPED) else FAILED)
