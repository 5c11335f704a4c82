# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the last copy of a move on its source, and notices what outdates it before the commit."""

from __future__ import annotations

from typing import Any, NamedTuple

from ....lib.clock import STEP_MS, Clock, offset_ms
from ....lib.notes import Notes
from ....model import STOP_FIRST, MovePlan, MoveRow
from ....workloads.data import data_in
from ....workloads.host_files import HostFiles
from ....workloads.workloads import Workloads
from ..context import Requests
from ..copy_data import DataCopier
from ..state_machine import COPYING, HEALTHY, STOPPED, UNHEALTHY


def sealed_at(plan: MovePlan, move: MoveRow) -> int:
    """When the target had all data of the stopped workload, in the source's wall-clock
    milliseconds. 0 if its copy has not become healthy with it.
    """
    if plan.mode != STOP_FIRST or HEALTHY not in move.target_times:
        return 0
    return 0 if UNHEALTHY in move.target_times else move.source_times.get(STOPPED, 0)


class _Made(NamedTuple):
    """``starts``: the count of started containers at the last check. ``began_ns``: wall clock."""

    starts: int
    began_ns: int
    took_s: float = 0.0


class LastCopies:
    """The last copies of all moves that leave this host."""

    def __init__(self, *, clock: Clock, copier: DataCopier, records: HostFiles, requests: Requests,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._copier = copier
        self._records = records
        self._requests = requests
        self._workloads = workloads
        # {id of a move: lib.clock.offset_ms at its first copy}, and {the same: _Made}
        self._offsets, self._made = Notes(), Notes()
        self._starts = 0

    def expect(self, ident: str) -> None:
        """A move begins to copy data while its workload runs."""
        self._offsets.put(ident, offset_ms(self._clock))

    def make(self, plan: MovePlan, move: MoveRow, request: dict[str, Any]) -> str:
        """Copy the data of the stopped workload. Returns what a repetition must wait for, or ''.

        :raises EngineError: the copy failed.
        """
        clock = self._clock
        # If somebody has set the clock since the first copy, file times do not tell what changed.
        now_ms, first_ms = offset_ms(clock), self._offsets.get(plan.id)
        same_clock = first_ms is not None and abs(now_ms - first_ms) < STEP_MS
        back_ms = 0 if first_ms is None else max(0, first_ms - now_ms)
        since_ns = max(0, move.source_times.get(COPYING, 0) - back_ms) * 10**6
        before, began_ns, began = self._runs(plan, request), clock.wall() * 10**6, clock.monotonic()
        self._copier.copy(plan, request, since_ns, is_last=True, same_clock=same_clock)
        starts, now = self._starts, self._runs(plan, request)
        if now != before or any(is_up for is_up, _started in now.values()):
            # A person, a systemd unit or a scheduled job has started something.
            return 'containers to end that may have changed its data: %s' % ', '.join(sorted(now))
        changed = self._changed(plan, request, began_ns)
        if changed:
            return 'the changes of %s to end' % changed
        if plan.data:
            self._made.put(plan.id, _Made(starts, began_ns, clock.monotonic() - began))
        return ''

    def took_s(self, ident: str) -> float:
        """Duration of the last copy of a move; 0 if it is not known."""
        return self._made.get(ident, _Made(0, 0)).took_s

    def note_start(self) -> list[str]:
        """A container has started. Returns the ids of the moves that must call ``outdated``."""
        self._starts += 1
        return list(self._made.all())

    def outdated(self, plan: MovePlan, move: MoveRow) -> str:
        """Why the target must not commit the copy that it has received, or ''."""
        if move.source_step != STOPPED or not plan.data:
            return ''
        # After its own restart, the watcher may have missed a container.
        made = self._made.get(plan.id, _Made(-1, move.source_times[STOPPED] * 10**6))
        starts = self._starts
        if starts == made.starts:
            return ''
        request = self._requests.of(plan)
        for name, (is_up, _started) in sorted(self._runs(plan, request, False).items()):
            if is_up:
                return 'container %s was started after the last copy of its data' % name
        changed = self._changed(plan, request, made.began_ns)
        if changed:
            return '%s was changed after its last copy' % changed
        self._made.put(plan.id, made._replace(starts=starts))
        return ''

    def forget(self, ident: str) -> None:
        """A move has ended."""
        self._offsets.drop(ident)
        self._made.drop(ident)

    def _runs(self, plan: MovePlan, request: Any, with_readers: bool = True) -> dict[str, Any]:
        workloads = self._workloads
        return workloads.data.runs(data_in(request), workloads.inspect(plan.instance), with_readers)

    def _changed(self, plan: MovePlan, request: Any, at_ns: int) -> str:
        """The first path that has changed since a time. Its writer may have been removed."""
        data = data_in(request)
        if not data:
            return ''
        containers = self._workloads.inspect(plan.instance)
        paths = [each.on_host(containers) for each in data if not each.read_only]
        is_changed = self._records.changed_since
        return next((path for path in paths if path and is_changed(path, at_ns)), '')
