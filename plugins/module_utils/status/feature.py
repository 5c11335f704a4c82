# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the API methods for status and fleet-wide settings, the page, and the metrics of the watcher itself."""
from __future__ import annotations

from ..cluster.lookups import changed_files, row_of
from ..observability.prometheus import Gauge
from .api import UNCOPIED, StatusApi
from .fleet_api import FleetApi
from .logs import Logs
from .page import Page
from .task_failures import TaskFailures


def install(core):
    """Adds ``page`` and ``logs``."""
    core.page, core.logs = Page(core), Logs(core)
    core.loop.every(1.0, 'metrics', core.metrics.measure)
    core.metrics.watch(lambda: _gauges(core))
    core.own_problems.watch(lambda: core.reconciler.problems().values())
    core.own_problems.watch(core.leases.problems)
    core.own_problems.watch(lambda: _unchecked(core))
    core.own_problems.watch(TaskFailures(core.loop.failures, core.engine_watch.silent_s, core.clock).problems)
    core.api.register(StatusApi(core))
    core.peer_api.add(UNCOPIED, lambda name: changed_files(core, row_of(core, name)), {'name': str})
    core.api.register(FleetApi(core))
    core.api.register(core.page)
    core.api.register(core.logs)


def _unchecked(core):
    """After a reboot without the ring, this host does not know which of its workloads should run."""
    if core.reconciler.last_run_at is None and 'workloads' in core.loop.failures() and not core.engine_watch.silent_s():
        yield 'its applications were not checked since its watcher started. Those without a restart policy may be down until the ring answers'


def _gauges(core):
    failures = core.loop.failures()
    yield Gauge('ringfleet_task_failing', 'Whether the last run of a task of the loop failed.', ('task',), tuple(
        ((name,), name in failures) for name in core.loop.names))
    yield Gauge('ringfleet_watcher_info', 'Name and version of this watcher.', ('host', 'version'), (((core.host, core.version), 1),))
