# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts the containers of exclusive workloads in the order of ``depends_on``."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

from ..errors import EngineError, EngineUnavailable, RingfleetError
from ..lib.notes import Notes
from ..workloads import start_order
from ..workloads.mounts import mounted_only_by_others

# For so many seconds after these events, Docker may still report a stop. A "kill" is any signal.
_STOP_FOLLOWS_S = {'kill': 30.0, 'die': 1.0}


class OrderedStarts:
    """``reasons``: why containers do not run. ``dependents``: those that wait for their turn.

    :param core: watcher.core.Core. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, core: Any, jobs: Any) -> None:
        self._core = core
        self._jobs = jobs
        self._stop_until: dict[str, float] = {}
        self.reasons = Notes()
        self.dependents = Notes()

    def event(self, event: Any) -> None:
        """Take note of an engine's event."""
        if event.action in _STOP_FOLLOWS_S:
            now = self._core.clock.boottime()
            self._stop_until = {ident: at for ident, at in self._stop_until.items() if at > now}
            self._stop_until[event.id] = now + _STOP_FOLLOWS_S[event.action]

    def retain(self, names: Collection[str]) -> None:
        """Forget all other containers."""
        self.reasons.retain(names)
        self.dependents.retain(names)

    def drop(self, name: str) -> None:
        """A container runs, or is not to be started."""
        self.reasons.drop(name)
        self.dependents.drop(name)

    def start(self, workload: Any, due: dict[str, str], crashed: Collection[str]) -> None:
        """Start containers of a Workload in a job, or note why they wait.

        :param due: {id: name}. :param crashed: ids of those that ended by themselves.
        """
        if self._may_be_stopping(workload):
            due = {ident: name for ident, name in due.items() if not self.dependents.get(name)}
        if due:
            self._jobs.start('resume ' + workload.id, lambda: self._start(workload, due, crashed))

    def _may_be_stopping(self, workload: Any) -> bool:
        """Whether a person may be stopping a project. Waiting containers get no event of that."""
        now = self._core.clock.boottime()
        return any(
            self._core.reconciler.stopping(each.name) or now < self._stop_until.get(each.id, 0.0)
            for each in workload.containers)

    def _start(self, workload: Any, due: dict[str, str], crashed: Collection[str]) -> None:
        workloads, gate = self._core.workloads, self._core.start_gate

        def in_order(allowed: Callable[[], bool]) -> str:
            turns = start_order.in_turn(lambda: workloads.inspect(workload.id), due, crashed)
            for container, waits in turns:
                name = due[container['Id']]
                if waits:
                    self.dependents.put(name, waits)
                    self.reasons.put(name, 'it waits for %s (depends_on)' % waits)
                elif allowed():
                    self._start_one(container['Id'], name)
                else:
                    return 'the lease ended while its project was starting'
            return ''

        try:
            unused = mounted_only_by_others(workload, due)
            reason = workloads.data.refusal(workload.name, workload.id, unused=unused)
            reason = reason or gate.start(workload.name, workload.id, in_order)
        except RingfleetError as exc:
            reason = str(exc)
        for name in due.values() if reason else ():
            self.reasons.put(name, reason)

    def _start_one(self, ident: str, name: str) -> None:
        self.dependents.drop(name)
        try:
            self._core.engine.start(ident)
        except EngineUnavailable:
            raise
        except EngineError as exc:
            self.reasons.put(name, str(exc))
            return
        self.reasons.drop(name)
        self._core.log.info('container %s restarted', name)
        self._core.reconciler.dirty = True
