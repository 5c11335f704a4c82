# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a lost host time to return with its newest data before a copy is used elsewhere."""

from __future__ import annotations

import math
from collections.abc import Container

from ..cluster.detector import outage
from ..cluster.detector.detector import FailureDetector
from ..cluster.host_states import DOWN
from ..cluster.membership import Membership
from ..cluster.standby_copies import StandbyCopies
from ..engine.failover_label import IMMEDIATE, WAIT, mode_in_force
from ..lib.clock import Clock
from ..model import WorkloadRow
from ..settings import Settings
from .pending import ITS_HOST, NEWER_DATA, Wait

# After its own boot, this host waits so many times longer, also for a host that it has seen since.
_OUTAGES = 5
_AWAY = 'it waits for %s, which is in maintenance and has newer data'
_REMEDY = '. The host may be booting after an outage. If it is not, run "ringfleet use-copy %s"'


def boot_wait_until(clock: Clock, settings: Settings) -> int:
    """The wall-clock millisecond at which the longer wait after this host's boot ends, or 0."""
    left_s = _boot_wait_left_s(clock, settings.standby_delay_s)
    return clock.wall() + round(left_s * 1000) if left_s > 0 else 0


def _boot_wait_left_s(clock: Clock, delay_s: float) -> float:
    return _OUTAGES * delay_s - clock.boottime()


class CopyDelay:
    """The waits in the failovers that this host coordinates."""

    def __init__(self, *, clock: Clock, detector: FailureDetector, members: Membership,
                 settings: Settings) -> None:
        self._clock = clock
        self._detector = detector
        self._members = members
        self._settings = settings
        # {(host, workload): when its usual wait and that after an outage end, in monotonic seconds}
        self._ends: dict[tuple[str, str], tuple[float, float]] = {}

    def retain(self, hosts: Container[str]) -> None:
        """The workloads of all other hosts wait from the beginning at their next failure."""
        self._ends = {key: ends for key, ends in self._ends.items() if key[0] in hosts}

    def wait_of(self, row: WorkloadRow, copies: StandbyCopies) -> Wait | None:
        """None if the workload has no copies, or may start with one now."""
        mode = mode_in_force(row, copies.failover)
        if not copies.hosts or mode == IMMEDIATE:
            return None
        host = self._members.of(row.owner)
        is_away = host is not None and host.state != DOWN and self._members.maintenance_left_s(host)
        if is_away and not copies.is_forced:
            # Its lease expired before the maintenance. The usual wait begins again after it.
            self._ends.pop((row.owner, row.name), None)
            return Wait(row.owner, _AWAY % row.owner, ITS_HOST)
        now = self._clock.monotonic()
        delay_s = self._settings.standby_delay_s if mode == WAIT else 0.0
        usual, longer = self._ends.get((row.owner, row.name), (now + delay_s, -math.inf))
        # It never shrinks: a host that returns sends heartbeats before it has its lease again.
        longer = max(longer, now + _boot_wait_left_s(self._clock, delay_s),
                     now + outage.WAIT_S - self._detector.awaited_s(row.owner))
        self._ends[row.owner, row.name] = usual, longer
        left_s, remedy = usual - now, ''
        if longer > usual and not copies.is_forced:
            left_s, remedy = longer - now, _REMEDY % row.name
        if left_s <= 0:
            return None
        reason = NEWER_DATA % (10 * math.ceil(left_s / 10)) + remedy
        return Wait(row.owner, reason, ITS_HOST, is_timed=True)
