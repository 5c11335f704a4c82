# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the engine's events on, and runs the reconciler when something has changed."""
from __future__ import annotations

import contextlib
import math
from collections.abc import Callable
from dataclasses import replace

from ..cluster.config import ClusterConfig
from ..cluster.last_pass import LastPass
from ..cluster.load.condition import GRACE_S
from ..cluster.load.engine_watch import EngineWatch
from ..engine.events import Events
from ..errors import EngineUnavailable, FilesError, StoreError
from ..lib.clock import Clock
from ..lib.workers import Hurry
from ..model import WorkloadRow
from ..moves.migration.controller import MigrationController
from ..names import workload_of
from ..network.shared.controller import SharedNetworks
from ..settings import Settings
from ..store.interface import Store
from ..workloads.workloads import Workloads
from .reconcile.controller import Reconciler
from .stops import Stops
from .unhealthy import Unhealthy

# Pause between passes while the Docker engine is slow: each pass may take as long as the engine's timeout.
_SLOW_S = 10.0
_SLOW_PASS_S = 2.0
# Time between two reads of the rows while Docker does not answer.
_ROWS_S = 5.0
# In a drain, one pass covers what the moves have changed in this time.
_DRAIN_S = 4.0


class Passes:
    """:param listeners: each is called with every event."""

    def __init__(self, waiting, listeners, *, are_replicas_starting: Callable[[], bool], clock: Clock, config: ClusterConfig, engine_events: Events,
                 engine_watch: EngineWatch, hurry: Hurry, last_pass: LastPass, migrations: MigrationController, reconciler: Reconciler, settings: Settings,
                 shared_networks: SharedNetworks, stops: Stops, store: Store, unhealthy: Unhealthy, workloads: Workloads):
        self._are_replicas_starting = are_replicas_starting
        self._clock = clock
        self._config = config
        self._engine_events = engine_events
        self._engine_watch = engine_watch
        self._hurry = hurry
        self._last_pass = last_pass
        self._migrations = migrations
        self._reconciler = reconciler
        self._settings = settings
        self._shared_networks = shared_networks
        self._stops = stops
        self._store = store
        self._unhealthy = unhealthy
        self._workloads = workloads
        self._waiting = waiting
        self._listeners = listeners
        self._reread_due = 0.0
        self._slow = False
        self._rows_due = 0.0
        # When the pass for postponed events is due.
        self._postponed_until = math.inf
        # Whether the reconciler's view lacks events that the other parts have received.
        self.is_behind = False
        # Events that were taken during the last pass.
        self._events = []
        # When the first pass began that Docker has not answered.
        self._unanswered_since = math.inf

    def period_s(self):
        """Seconds until the next pass."""
        return _SLOW_S if self._slow else self._settings.poll_s

    def run(self):
        """One pass. Raises as store and engine do."""
        now = self._clock.monotonic()
        events, self._events = self._events + self._engine_events.take(), []
        for event in events:
            if event is None:
                self._stream_broke(max(0.0, now - self._unanswered_since))
            else:
                self._pass_on(event)
        with contextlib.suppress(FilesError):
            # The task "running containers" reports this error. It does not run while the ring is out of reach.
            self._stops.save()
        if now >= self._postponed_until:
            self._last_pass.dirty = True
        self.is_behind = self._last_pass.dirty or self._postponed_until < math.inf
        if (self._last_pass.dirty or self._reconciler.pending() or now >= self._reread_due) and not self._are_replicas_starting():
            self._postponed_until = math.inf
            try:
                self._reconciler.run(self._list)
                self.is_behind = False
                self._engine_watch.answered()
                self._waiting.ring_answered()
            except StoreError:
                # A pass asks the engine first.
                self._engine_watch.answered()
                self._waiting.ring_failed()
                raise
            except EngineUnavailable:
                self._engine_watch.failed()
                self._read_rows(now)
                raise
            finally:
                if self._reconciler.time.is_cut:
                    self._hurry('workloads')
                self._slow = self._clock.monotonic() - now > _SLOW_PASS_S
            if now >= self._reread_due:
                self._config.pause()
            self._reread_due = now + self._settings.reread_s
        if self._reconciler.settled() and self._postponed_until == math.inf and not self._events:
            self._engine_events.settle()

    def _pass_on(self, event):
        if self._stops.is_interruption(event):
            # This stop must not count as a user's.
            self._last_pass.dirty = True
            return
        can_wait = self._can_wait(workload_of(event.name, event.labels))
        if can_wait:
            self._postpone()
        self._reconciler.event(event, can_wait)
        for listener in self._listeners:
            listener(event)

    def _stream_broke(self, shutdown_s):
        self._last_pass.dirty = True
        self._unhealthy.stream_broke()
        self._stops.stream_broke(shutdown_s)

    def _list(self):
        """The Workloads, as listed by the daemon that has sent the events. Its answer proves that it did not stop containers for its own shutdown.

        dockerd stops listening, then stops the containers, and ends the event stream last. docker.socket keeps a request for the next daemon.
        """
        self._unanswered_since = min(self._unanswered_since, self._clock.monotonic())
        listed = self._workloads.list()
        self._events = self._engine_events.take()
        if None in self._events:
            raise EngineUnavailable('The Docker engine has just been restarted')
        self._unanswered_since = math.inf
        return listed

    def move_ended(self, drained):
        """Cause a pass. In a drain, one covers several moves. :param drained: the workload if a drain has moved it plainly, otherwise ''."""
        if drained and self._migrations.open and not self._shared_networks.concerns(drained):
            self._postpone()
        else:
            self._last_pass.dirty = True

    def _postpone(self):
        self._postponed_until = min(self._postponed_until, self._clock.monotonic() + _DRAIN_S)

    def _can_wait(self, name):
        """Whether nothing waits for a pass after an event of a workload. Its move updates the mesh itself, and causes a pass when it ends."""
        return name in self._migrations.plain_drains().values() and not self._shared_networks.concerns(name)

    def _read_rows(self, now):
        """Without Docker, this host still passes on connections, and its own workloads may have left."""
        if self._engine_watch.silent_s() >= GRACE_S and now >= self._rows_due:
            self._rows_due = now + _ROWS_S
            with contextlib.suppress(StoreError):
                rows = {row.name: row for row in self._store.scan(WorkloadRow)}
                self._last_pass.view = replace(self._last_pass.view, rows={**self._last_pass.view.rows, **rows})
