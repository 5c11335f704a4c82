# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the reconciler, which compares this host's workloads with their rows, and the tasks that act on the differences."""
from __future__ import annotations

import contextlib
import math
from collections import Counter
from dataclasses import replace

from ..cluster.workload_status import OURS
from ..engine.last_run import LastRun
from ..errors import EngineUnavailable, FilesError, StoreError
from ..model import WorkloadRow
from ..monitoring.condition import GRACE_S
from ..monitoring.waiting_starts import WaitingStarts
from ..names import workload_of
from ..observability.prometheus import Gauge
from .adopt_release import AdoptRelease
from .adoption import Adoption
from .api import WorkloadApi
from .controller import Reconciler
from .duplicates import Duplicates
from .garbage_collector import GarbageCollector
from .inspector import Inspector
from .recreate_missing import MissingWorkloads
from .replica_check import ReplicaCheck
from .restart_failed import FailedStarts
from .takeover import Takeovers

# Pause between passes while the Docker engine is slow: each pass may take as long as the engine's timeout.
_SLOW_S = 10.0
_SLOW_PASS_S = 2.0
# How soon a folder to which a container writes for the first time counts as data.
_WRITES_S = 2.0
# Time between two reads of the rows while Docker does not answer.
_ROWS_S = 5.0
# In a drain, one pass covers what the moves have changed in this time.
_DRAIN_S = 4.0


def install(core):
    """Adds ``reconciler``, ``passes``, ``inspector``, ``last_run``, ``replica_check``, ``garbage`` and ``duplicates``."""
    settings, jobs = core.settings, core.pool('starts', 4)
    adoption = Adoption(core.store, core.events, core.host)
    core.inspector = inspector = Inspector(core.store, core.workloads, core.clock, core.key, core.pool('inspections', 2), core.look_again,
                                           core.surroundings)
    takeovers = Takeovers(core.store, core.workloads, core.clock, adoption, inspector, core.start_gate, core.pool('takeovers', 4), core.host,
                          core.look_again, core.log)
    core.reconciler = Reconciler(core.store, core.workloads, core.clock, adoption, inspector, core.start_gate, takeovers, core.host, settings.recreate_s)
    core.replica_check = ReplicaCheck(core.store, core.workloads, core.heartbeats, core.clock, core.host)
    core.garbage = GarbageCollector(core, core.pool('leftover copies', 4))
    core.duplicates = duplicates = Duplicates(core, core.pool('duplicates', 4))

    def bring(name, image):
        # The feature images is installed later.
        return core.peer_pull.bring(name, image)

    missing = MissingWorkloads(core, bring, jobs)
    core.last_run = last_run = LastRun(core.records, core.clock)
    failed = FailedStarts(core, last_run, jobs)
    core.start_refusal = failed.refusal
    waiting = WaitingStarts(core.workloads.list, core.engine.inspect, last_run.interrupted)
    core.own_problems.watch(waiting.problems)
    core.own_problems.watch(inspector.problems)
    core.passes = passes = _Passes(core, duplicates, last_run, waiting)

    core.loop.every(passes.period_s, 'workloads', passes.run)
    core.loop.every(_WRITES_S, 'writes', lambda: inspector.forget_writers(core.workloads.data.written.take()))
    core.loop.after('workloads', 'takeovers', lambda: takeovers.run(core.reconciler.view))
    core.loop.after('workloads', 'leftover copies', core.garbage.run)
    core.loop.after('workloads', 'duplicates', duplicates.run)
    core.loop.after('workloads', 'missing workloads', missing.run)
    core.loop.after('workloads', 'failed starts', failed.run)
    core.reconciler.more_problems = lambda: {**failed.problems(), **duplicates.problems()}
    core.reconciler.dependents = core.leases.dependents
    core.applications.explained = lambda: set(core.reconciler.more_problems()) | core.leases.dependents()
    core.applications.missing_reasons, core.applications.ran = missing.reasons, last_run.ran
    core.loop.status(lambda: _status(core.reconciler, missing.reasons))
    core.metrics.watch(lambda: _gauges(core.reconciler.view))
    adopt_release = AdoptRelease(core.store, core.workloads, core.clock, adoption, core.reconciler, core.leases, core.host)
    core.api.register(WorkloadApi(core, adopt_release))
    core.api.register(core.garbage)
    core.peer_api.register(adopt_release)


class _Passes:
    """Passes the engine's events on, and runs the reconciler when something changed or its last pass is old."""

    def __init__(self, core, duplicates, last_run, waiting):
        self._core = core
        self._waiting = waiting
        self._last_run = last_run
        self._duplicates = duplicates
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
        return _SLOW_S if self._slow else self._core.settings.poll_s

    def run(self):
        """One pass. Raises as store and engine do."""
        core, now = self._core, self._core.clock.monotonic()
        events, self._events = self._events + core.engine_events.take(), []
        for event in events:
            if event is None:
                self._stream_broke(max(0.0, now - self._unanswered_since))
            else:
                self._pass_on(event)
        with contextlib.suppress(FilesError):
            # The task "failed starts" reports this error. It does not run while the ring is out of reach.
            self._last_run.save()
        if now >= self._postponed_until:
            core.reconciler.dirty = True
        self.is_behind = core.reconciler.dirty or self._postponed_until < math.inf
        if (core.reconciler.dirty or core.reconciler.pending() or now >= self._reread_due) and not core.replicas.are_starting():
            self._postponed_until = math.inf
            try:
                core.reconciler.run(self._list)
                self.is_behind = False
                core.engine_watch.answered()
                self._waiting.ring_answered()
            except StoreError:
                # A pass asks the engine first.
                core.engine_watch.answered()
                self._waiting.ring_failed()
                raise
            except EngineUnavailable:
                core.engine_watch.failed()
                self._read_rows(now)
                raise
            finally:
                if core.reconciler.time.is_cut:
                    core.loop.hurry('workloads')
                self._slow = core.clock.monotonic() - now > _SLOW_PASS_S
            if now >= self._reread_due:
                core.config.pause()
            self._reread_due = now + core.settings.reread_s
        if core.reconciler.settled() and self._postponed_until == math.inf and not self._events:
            core.engine_events.settle()

    def _pass_on(self, event):
        core = self._core
        if self._last_run.is_interruption(event):
            # This stop must not count as a user's.
            core.reconciler.dirty = True
            return
        can_wait = self._can_wait(workload_of(event.name, event.labels))
        if can_wait:
            self._postpone()
        core.reconciler.event(event, can_wait)
        for each in (core.leases, core.unhealthy, self._last_run, core.load, core.workloads.data, core.replicas, core.migrations, core.standby,
                     self._duplicates):
            each.event(event)

    def _stream_broke(self, shutdown_s):
        self._core.reconciler.stream_broke()
        self._core.unhealthy.stream_broke()
        self._core.leases.stream_broke(shutdown_s)
        self._last_run.stream_broke(shutdown_s)

    def _list(self):
        """The Workloads, as listed by the daemon that has sent the events. Its answer proves that it did not stop containers for its own shutdown.

        dockerd stops listening, then stops the containers, and ends the event stream last. docker.socket keeps a request for the next daemon.
        """
        self._unanswered_since = min(self._unanswered_since, self._core.clock.monotonic())
        listed = self._core.workloads.list()
        self._events = self._core.engine_events.take()
        if None in self._events:
            raise EngineUnavailable('The Docker engine has just been restarted')
        self._unanswered_since = math.inf
        return listed

    def move_ended(self, drained):
        """Cause a pass. In a drain, one covers several moves. :param drained: the workload if a drain has moved it plainly, otherwise ''."""
        core = self._core
        if drained and core.migrations.open and not core.shared_networks.concerns(drained):
            self._postpone()
        else:
            core.reconciler.dirty = True

    def _postpone(self):
        self._postponed_until = min(self._postponed_until, self._core.clock.monotonic() + _DRAIN_S)

    def _can_wait(self, name):
        """Whether nothing waits for a pass after an event of a workload. Its move updates the mesh itself, and causes a pass when it ends."""
        return name in self._core.migrations.plain_drains().values() and not self._core.shared_networks.concerns(name)

    def _read_rows(self, now):
        """Without Docker, this host still passes on connections, and its own workloads may have left."""
        if self._core.engine_watch.silent_s() >= GRACE_S and now >= self._rows_due:
            self._rows_due = now + _ROWS_S
            with contextlib.suppress(StoreError):
                rows = {row.name: row for row in self._core.store.scan(WorkloadRow)}
                self._core.reconciler.view = replace(self._core.reconciler.view, rows={**self._core.reconciler.view.rows, **rows})


def _status(containers, reasons):
    view = containers.view
    ours = sum(1 for status in view.statuses.values() if status == OURS)
    yield '%d application%s here' % (ours, '' if ours == 1 else 's')
    missing = containers.missing()
    if missing:
        why = reasons()
        yield 'missing: %s' % ', '.join('%s (%s)' % (name, why[name]) if name in why else name for name in missing)
    others = sorted('%s (%s)' % (name, status) for name, status in view.statuses.items() if status != OURS)
    if others:
        yield 'not ours: %s' % ', '.join(others)
    yield from sorted(containers.problems().values())


def _gauges(view):
    counts = Counter(view.statuses.values())
    yield Gauge('ringfleet_workloads', 'Managed workloads of this host by status.', ('status',), tuple(
        ((status,), counts[status]) for status in sorted({OURS, *counts})))
    yield Gauge('ringfleet_workloads_pinned', 'Managed workloads of this host that cannot move.', (), (((), len(view.pinned)),))
    yield Gauge('ringfleet_workload_missing', 'Workloads of this host that are missing, 1 for each.', ('workload',), tuple(
        ((name,), 1) for name in view.missing))
