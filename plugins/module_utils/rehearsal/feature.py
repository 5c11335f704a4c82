# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the rehearsals of failovers."""
from __future__ import annotations

from typing import Any

from ..observability.prometheus import Gauge
from ..store.host_values import HostValues
from .controller import Rehearsal
from .refusals import KEY, FleetRefusals, Refusals

_PERIOD_S = 3.0


def install(core: Any) -> None:
    """Adds ``refusals`` and ``rehearsal``."""
    def number_of(host: str) -> int:
        if host == core.host:
            return core.rehearsal.number
        heartbeat = core.heartbeats.heartbeat_of(host)
        return heartbeat.load.rehearsed if heartbeat is not None else 0

    core.refusals = FleetRefusals(HostValues(
        core.store, KEY, Refusals, lambda: [row.host for row in core.members.hosts()], number_of))
    core.rehearsal = Rehearsal(core)
    core.own_problems.watch(core.rehearsal.creations.problems)
    core.loop.every(_PERIOD_S, 'rehearsal', core.members.only(core.rehearsal.run),
                    core.pool('rehearsal', 1))
    core.metrics.watch(lambda: [Gauge(
        'ringfleet_failover_impossible', 'Applications of this host that no other host could start '
        'now, 1 for each.', ('workload',), tuple(
            ((name,), 1) for name in core.rehearsal.without_backup()))])
    core.metrics.watch(lambda: [Gauge(
        'ringfleet_failover_refused', 'Why this host could not start an application of another '
        'host now, 1 for each.', ('workload', 'target', 'reason'), tuple(
            ((name, core.host, '; '.join(reasons)), 1)
            for name, reasons in sorted(core.rehearsal.reasons().items())))])
