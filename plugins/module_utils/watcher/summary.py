# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of the message that "systemctl status ringfleet-watcher" shows, and problems of this host
that no single part finds.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..cluster.config import ClusterConfig
from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.last_pass import LastPass
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.membership import Membership
from ..cluster.snapshot import Snapshot
from ..cluster.workload_status import OURS
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.timestamps import time_of
from ..runner.reconcile.controller import Reconciler
from .loop import Loop

# Two days after the weekly repair was due. The alert RingfleetRepairOverdue has the same limit.
_OVERDUE_DAYS = 9
_DAY_MS = 86400 * 1000


def of_maintenance(members: Membership) -> Iterator[str]:
    """The hosts in maintenance."""
    for row in members.in_maintenance():
        yield 'in maintenance: %s until %s' % (row.host, time_of(row.maintenance_until))


def of_pause(config: ClusterConfig) -> Iterator[str]:
    """Why the fleet is paused."""
    if config.known_pause.reason:
        yield 'the fleet is paused: %s' % config.known_pause.reason


def of_liveness(detector: FailureDetector, heartbeats: Heartbeats) -> Iterator[str]:
    """Hosts that this one has doubts about."""
    for what, hosts in (('suspected', detector.suspects()), ('clock off', heartbeats.clocks_off())):
        if hosts:
            yield '%s: %s' % (what, ', '.join(hosts))


def of_workloads(view: Snapshot, reconciler: Reconciler, why: Mapping[str, str]) -> Iterator[str]:
    """The applications of this host. :param why: {missing application: why it stays so}."""
    ours = sum(1 for status in view.statuses.values() if status == OURS)
    yield '%d application%s here' % (ours, '' if ours == 1 else 's')
    if missing := reconciler.missing():
        yield 'missing: %s' % ', '.join(
            '%s (%s)' % (name, why[name]) if name in why else name for name in missing)


def of_foreign(view: Snapshot) -> Iterator[str]:
    """The applications on this host that it does not own."""
    if others := sorted('%s (%s)' % item for item in view.statuses.items() if item[1] != OURS):
        yield 'not ours: %s' % ', '.join(others)


def overdue_repair(complete_at: int, now: int) -> Iterator[Problem]:
    """The problem of a ring node without a repair. Times are wall-clock milliseconds."""
    if complete_at and (days := (now - complete_at) // _DAY_MS) >= _OVERDUE_DAYS:
        yield Problem(kinds.REPAIR_OVERDUE, 'its ring node was not repaired for %d days' % days,
                      'A repair needs all ring nodes, and is tried every hour. Check "journalctl '
                      '-u ringfleet-repair"')


def unchecked(last_pass: LastPass, loop: Loop, engine_watch: EngineWatch) -> Iterator[Problem]:
    """After a reboot without the ring, this host does not know which applications should run."""
    is_failing = 'workloads' in loop.failures() and not engine_watch.silent_s()
    if last_pass.last_run_at is None and is_failing:
        yield Problem(kinds.START_WAITS_FOR_RING,
                      'its applications were not checked since its watcher started. Those without '
                      'a restart policy may be down until the ring answers')
