# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the pauses of periodic copies, failed ones too, within a share of the time.

It is a token bucket. An application saves up for one longest pause, so that a backup host that
dies in a pause does not end its copies for half an hour.
"""

from __future__ import annotations

import math
import threading
from collections.abc import Collection
from typing import NamedTuple

from ...cluster.standby_copies import StandbyCopies
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import WorkloadRow
from ...settings import Settings

_SHARE = 0.02
# One failed pause may be bad luck.
_FUTILE = 2


def period_for(pause_ms: int) -> float:
    """The seconds that pay for a pause."""
    return pause_ms / 1000 / _SHARE


def may_rest(copies: StandbyCopies, row: WorkloadRow, host: str, now: int, failed: int) -> bool:
    """Whether the next copy for a host waits until the last pause is paid for. Pure.

    A rest must not cost a failover, so the host needs a copy with half of its time left. Only if
    pauses keep failing is it better to leave the application in peace.

    :param now: wall-clock milliseconds. :param failed: the pauses for that host since its copy.
    """
    copy = copies.hosts.get(host)
    if failed >= _FUTILE:
        return True
    if copy is None or (copy.instance, copy.spec_hash, copy.revision) != (
            row.instance, row.spec_hash, row.revision):
        return False
    return not copies.flaw(row, copy, now + copies.max_age_s * 1000 // 2)


class _Account(NamedTuple):
    """Monotonic seconds: when the last pause ended, and when all pauses are paid for."""

    ended: float = -math.inf
    paid: float = -math.inf


class PauseBudget:
    """Any thread may call. ``ident`` is the id of an application on this host."""

    def __init__(self, clock: Clock, settings: Settings) -> None:
        self._clock = clock
        self._settings = settings
        # {application that is paused: since which monotonic second}
        self._began: dict[str, float] = {}
        # {application: its _Account}
        self._accounts = Notes()
        self._lock = threading.Lock()

    def begin(self, ident: str) -> None:
        """An application is being paused."""
        self._began = {ident: self._clock.monotonic()}

    def end(self) -> None:
        """No application is paused any more. Can be repeated."""
        now = self._clock.monotonic()
        with self._lock:
            ended, self._began = self._began, {}
        for ident, began in ended.items():
            saved_s = began - self._accounts.get(ident, _Account(paid=began)).paid
            # Only a pause that is not periodic begins in debt. Such pauses must not add up.
            saved_s = min(max(0.0, saved_s), self._settings.standby_pause_s / _SHARE)
            self._accounts.put(ident, _Account(now, began - saved_s + (now - began) / _SHARE))

    def rests_until(self, ident: str) -> float:
        """The monotonic second before which no periodic copy begins."""
        return float(self._accounts.get(ident, _Account()).paid)

    def stretched_s(self, ident: str, period_s: float) -> int:
        """The period that follows the last pause, or 0 if this one is long enough."""
        last: _Account = self._accounts.get(ident, _Account(0.0, 0.0))
        return math.ceil(last.paid - last.ended) if last.paid - last.ended > period_s else 0

    def retain(self, idents: Collection[str]) -> None:
        """Forget all other applications."""
        self._accounts.retain(idents)
