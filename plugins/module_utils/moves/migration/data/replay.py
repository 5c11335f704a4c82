# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the databases of a failover from the time of their copy to the end of their logs."""

from __future__ import annotations

from collections.abc import Callable
from logging import Logger
from typing import Any

from ....cluster.standby_copies import StandbyCopy, change_copies, copies_of
from ....cluster.streams import Stream
from ....data.entries import Replay
from ....data.wal.patience import Patience
from ....data.wal.replay.replayer import Duplicate, Replayer
from ....data.wal.replay.timeline import next_timeline, note_timeline
from ....engine.images import ImageIdentity
from ....errors import EngineUnavailable, ReplayFailed, RingfleetError, StoreError
from ....lib.clock import Clock
from ....lib.notes import Notes
from ....model import MovePlan
from ....operations.steps import Wait
from ....store.interface import Store
from ....workloads.data import data_in
from ....workloads.workloads import Workloads
from .arriving import ArrivingData


class FailoverData:
    """``replaying``: {id of a move: True}. The Replayer itself ends a replay that hangs."""

    def __init__(self, *, arriving: ArrivingData, clock: Clock, log: Logger, replayer: Replayer,
                 sleep: Callable[[float], None], store: Store, workloads: Workloads) -> None:
        self._clock = clock
        self._store = store
        self._arriving = arriving
        self._log = log
        self._replayer = replayer
        self._sleep = sleep
        self._workloads = workloads
        self.replaying = Notes()

    def fill(self, plan: MovePlan, request: dict[str, Any], instance: str,
             copy: StandbyCopy) -> Replay | None:
        """Give new containers the copy on this host, with its logs. Can be repeated after a crash.
        None if the copy has no streams. Raises as ArrivingData.restore.

        :raises ReplayFailed: the plain copy may lose commits, and no person has accepted that.
        """
        self._restore(plan, request, instance)
        if not copy.streams:
            return None
        containers = self._workloads.inspect(instance)
        duplicate = Duplicate(
            plan.name, request,
            {name: ImageIdentity.from_dict(each) for name, each in plan.images.items()},
            lambda data: data.on_host(containers))
        others = [host for host, each in copies_of(self._store, plan.name).hosts.items()
                  if host != plan.target and copy.streams[0].id in [one.id for one in each.streams]]
        patience, failure, has_log = Patience(others, self._clock, self._sleep), '', False
        # The log on this host may be damaged, and that of the other backup host whole.
        for without in [(plan.source,), *([(plan.source, plan.target)] if others else [])]:
            self.replaying.put(plan.id, True)
            times: list[int] | None = None
            try:
                times = [self._replay(duplicate, each, without, patience) for each in copy.streams]
                if not all(times):
                    # The other databases of the application must not be ahead of this one.
                    raise ReplayFailed('No host had a log of %s that continues the copy'
                                       % copy.streams[times.index(0)].container)
                paths = [duplicate.place(each) for each in data_in(request)]
                self._workloads.data.flush()
            except (StoreError, EngineUnavailable):
                # The next pass begins again, and loses nothing.
                raise
            except RingfleetError as exc:
                self._log.warning('application %s: %s', plan.name, exc)
                failure = failure or exc.message[:200]
                has_log |= times is None or any(times)
                self._restore(plan, request, instance)
                continue
            finally:
                self.replaying.drop(plan.id)
            for path in paths:
                self._arriving.note_filled(plan.id, path)
            has_files = any(each.has_other_data for each in copy.streams)
            return Replay(copy.taken_at, min(times), has_files, '', tuple(sorted(patience.silent)))
        if (has_log or patience.silent) and not (copy.may_lack_log or plan.updates_copy):
            change_copies(self._store, plan.name,
                          lambda copies: copies.marked_unreplayable(plan.target, copy, failure))
            raise ReplayFailed(failure)
        return Replay(copy.taken_at, failure=failure, silent=tuple(sorted(patience.silent)))

    def _restore(self, plan: MovePlan, request: dict[str, Any], instance: str) -> None:
        # A former replay may still be writing to the volumes.
        self._replayer.tidy()
        self._arriving.restore(plan, request, instance)

    def _replay(self, duplicate: Duplicate, stream: Stream, without: tuple[str, ...],
                patience: Patience) -> int:
        copies = copies_of(self._store, duplicate.name).hosts.values()
        timeline = next_timeline(self._store, stream,
                                 [each for copy in copies for each in copy.streams])
        steps = self._replayer.replay(duplicate, stream, without=without, patience=patience,
                                      timeline=timeline)
        try:
            while True:
                if isinstance(step := next(steps), Wait):
                    self._sleep(step.seconds)
        except StopIteration as end:
            if reached_at := int(end.value):
                note_timeline(self._store, stream, timeline)
            return reached_at
