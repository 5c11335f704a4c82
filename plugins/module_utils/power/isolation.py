# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops the exclusive workloads of a host that is about to be switched off.

Nobody can check an agent that reports "off" for a host that is cut off. So that host does not rely
on its lease: it stops them as soon as the others could mark it down.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from ..cluster.host_states import DOWN, LEFT
from ..detector.probes import TIMEOUT_S

# So long after a host was marked down, its guard has sent SIGTERM, waited 2 s, and sent SIGKILL.
STOPPED_S = 3.5
_POLL_S, _LATE_S = 0.25, 0.5


class Isolation:
    """For a host with a fence agent. :param core: watcher.core.Core."""

    def __init__(self, core: Any) -> None:
        self._core = core
        self._probes = core.pool('isolation', 16)
        self._late_since: float | None = None

    def run(self) -> float:
        """Returns the seconds until the next run. Raises EngineError as the lease does."""
        core, settings = self._core, self._core.settings
        age_s, now = core.lease.age_s() or 0.0, core.clock.monotonic()
        if not core.lease.valid() or age_s < min(settings.lease_renew_s + _LATE_S,
                                                 settings.suspect_after_s / 2):
            self._late_since = None
            return _POLL_S
        self._late_since = since = self._late_since or now
        others = [row for row in core.members.hosts()
                  if row.host != core.host and row.state not in (DOWN, LEFT)]
        silent = 0
        for row in others:
            answers = core.routes.answers_of(row.host)
            quiet_s = now - (answers.answered or 0.0)
            silent += answers.unanswered is not None and quiet_s >= settings.suspect_after_s
            if quiet_s >= 1.0:
                self._probes.start('probe ' + row.host, partial(core.routes.ask, row))
        # After a freeze, all answers are old. The new probes get their time first.
        is_overdue = age_s >= settings.suspect_after_s and now - since >= TIMEOUT_S
        if is_overdue and 2 * silent > len(others) + 1:
            core.log.warning('cut off from the majority: exclusive workloads are stopped')
            core.lease.cut_short()
        return _POLL_S
