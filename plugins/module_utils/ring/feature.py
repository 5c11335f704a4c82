# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers what looks after the ring node of this host."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from .monitor import PERIOD_S, Monitor, Ports
from .peers import KEY, Guards
from .splits import Report
from .view import canonical

# Two days after the weekly repair was due. The alert RingfleetRepairOverdue has the same limit.
_OVERDUE_DAYS = 9
_DAY_MS = 86400 * 1000


def install(core: Any) -> None:
    """Adds ``ring``."""
    def publish(report: Report | None) -> None:
        core.notice.publish(KEY, {KEY: report.to_dict()} if report else {})

    settings = core.settings
    core.ring = Monitor(
        Ports(canonical(settings.address), settings.storage_port, settings.native_port),
        core.ring_node, Guards(core), publish, core.clock.monotonic, core.log)
    core.loop.every(PERIOD_S, 'ring', core.ring.run, core.pool('ring', 1))
    core.own_problems.watch(core.ring.problems)
    core.own_problems.watch(lambda: _overdue(core.ring_node.complete_at(), core.clock.wall()))


def _overdue(complete_at: int, now: int) -> Iterator[str]:
    if complete_at and (days := (now - complete_at) // _DAY_MS) >= _OVERDUE_DAYS:
        yield ('its ring node was not repaired for %d days. A repair needs all ring nodes, and is '
               'tried every hour. Check "journalctl -u ringfleet-repair"' % days)
