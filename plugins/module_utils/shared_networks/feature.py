# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the shared networks."""

from __future__ import annotations

from typing import Any

from ..cluster.versions import all_have
from ..store.host_values import HostValues
from .bookkeeper import SealedBook
from .controller import SharedNetworks

_PERIOD_S = 1.0
# Hosts with an older version do not connect networks.
_SINCE = '1.3.0'


def install(core: Any) -> None:
    """Adds ``shared_networks``."""
    def number_of(host: str) -> int:
        if host == core.host:
            return int(core.shared_networks.number)
        heartbeat = core.heartbeats.heartbeat_of(host)
        return int(heartbeat.load.shared) if heartbeat is not None else 0

    books = HostValues(core.store, 'containers on shared networks of %s', SealedBook,
                       lambda: [row.host for row in core.members.hosts()], number_of)
    core.shared_networks = SharedNetworks(core, books)
    core.loop.every(_PERIOD_S, 'shared networks', core.members.only(core.shared_networks.run),
                    core.pool('shared networks', 1))
    core.loop.after('workloads', 'changed endpoints', lambda: core.loop.hurry('shared networks'))
    core.workloads.connects_hosts = lambda: bool(
        core.settings.tunnel_port) and all_have(core, _SINCE)
    core.own_problems.watch(core.shared_networks.problems)
