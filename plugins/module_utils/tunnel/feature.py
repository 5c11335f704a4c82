# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the tunnel, through which applications see the addresses of their clients."""
from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..cluster.host_states import LEFT
from ..cluster.versions import all_have
from ..model import HostRow
from .controller import OWN_PROBLEM, Tunnel

# The first version with the tunnel.
_SINCE = '1.3.0'


class _Fleet:
    """As controller.Fleet."""

    def __init__(self, core: Any) -> None:
        self._core = core

    def hosts(self) -> list[HostRow]:
        return [row for row in self._core.members.hosts()
                if row.host != self._core.host and row.state != LEFT]

    def ports(self) -> Collection[str] | None:
        reconciler, rows = self._core.reconciler, self._core.reconciler.view.rows.values()
        if reconciler.last_run_at is None and not rows or not self._core.members.hosts():
            return None
        return {port for row in rows for port in row.ports if self._core.settings.mesh_sources}

    def sources(self) -> Mapping[str, Collection[str]]:
        return {host: heartbeat.load.addresses for host, heartbeat in self._heartbeats()}

    def keys(self) -> Mapping[str, str]:
        return {host: heartbeat.load.tunnel_key for host, heartbeat in self._heartbeats()}

    def troubled(self) -> Collection[str]:
        silent = (row.host for row in self.hosts() if not self._core.detector.judgement(row).alive)
        loads = ((host, heartbeat.load) for host, heartbeat in self._heartbeats())
        return {*silent, *(host for host, load in loads if load.refuses_tunnel or any(
            OWN_PROBLEM in text for text in load.problems))}

    def _heartbeats(self) -> Iterable[tuple[str, Any]]:
        found = ((row.host, self._core.heartbeats.heartbeat_of(row.host)) for row in self.hosts())
        return ((host, heartbeat) for host, heartbeat in found if heartbeat is not None)


def install(core: Any) -> None:
    """Adds ``tunnel``."""
    core.tunnel = Tunnel(core.me, core.settings, _Fleet(core), core.clock, core.tunnel_device)

    def problems() -> Iterable[str]:
        found = list(core.tunnel.problems())
        # During an upgrade, the others cannot answer yet.
        return found if found and all_have(core, _SINCE) else []

    core.loop.apart('tunnel', core.tunnel.run)
    core.own_problems.watch(problems)
