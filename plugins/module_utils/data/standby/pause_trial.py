# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does the work of a pause while the application runs, to see whether it would end in time.

An ordinary round is no measure: it also compares all files, and waits for both disks.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from logging import Logger

from ...lib.clock import Clock
from ...model import HostRow, WorkloadRow
from ...settings import Settings
from ..sender import FOR_A_COPY, Sender
from .quiesce import Quiescer
from .shipment import Shipment, TooLong

# After a round that takes this share of the longest pause, the pause is tried out.
_DOUBTED_SHARE = 0.5

Paths = Mapping[int, str]


class PauseTrial:
    """:param to_all: calls a step for all open Shipments at the same time."""

    def __init__(self, *, clock: Clock, log: Logger, quiescer: Quiescer, sender: Sender,
                 settings: Settings,
                 to_all: Callable[[Sequence[Shipment], Callable[[Shipment], None]], None]) -> None:
        self._clock = clock
        self._log = log
        self._quiescer = quiescer
        self._sender = sender
        self._settings = settings
        self._to_all = to_all

    def after(self, shipments: Sequence[Shipment], row: WorkloadRow,
              changed_since: Callable[[int], Paths], began_ns: int, round_s: float) -> int:
        """Fail the Shipments whose pause would be too long. Returns when the last round began.

        :param began_ns: that time so far, in nanoseconds since the epoch.
        :param round_s: the duration of that round.
        """
        def send(since_ns: int) -> int:
            began, changed = self._clock.monotonic(), changed_since(since_ns)
            search_s = self._clock.monotonic() - began
            paths = self._quiescer.without_snapshots(changed)
            others = {number: path for number, path in changed.items() if number not in paths}
            self._to_all(shipments, lambda each: self._try(
                each.backup, row, paths, others, since_ns, search_s))
            return 0

        if round_s < _DOUBTED_SHARE * self._settings.standby_pause_s or (
                not self._quiescer.without_snapshots(changed_since(began_ns))):
            return began_ns
        # As a round of its own. Otherwise the pause would have to read more than the trial has.
        return self._sender.converge(FOR_A_COPY, send, since_ns=began_ns)[0]

    def _try(self, backup: HostRow, row: WorkloadRow, paths: Paths, others: Paths, since_ns: int,
             search_s: float) -> None:
        """:param paths: what a pause sends. :param others: what it takes snapshots of."""
        began = self._clock.monotonic()
        self._sender.send(backup, row.instance, paths, since_ns, is_paused=True, syncs_later=True)
        took_s = search_s + self._clock.monotonic() - began
        self._log.info('application %s: a pause for %s would take %.1f s', row.name, backup.host,
                       took_s)
        if took_s > self._settings.standby_pause_s:
            raise TooLong(self._quiescer.too_long(took_s), took_s)
        if paths:
            self._sender.sync(backup, row.instance)
        self._sender.send(backup, row.instance, others, since_ns)
