# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tunnel needs to know about the other hosts."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ...cluster.detector.detector import FailureDetector
from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...lib.problems import kinds
from ...lib.problems.heartbeat import decoded
from ...model import Heartbeat, HostRow
from ...names import WITNESS
from ...settings import Settings
from ..surroundings.controller import Surroundings


class KnownFleet:
    """What the other parts of the watcher know."""

    def __init__(self, *, detector: FailureDetector, heartbeats: Heartbeats,
                 last_pass: LastPass, members: Membership, settings: Settings,
                 surroundings: Surroundings) -> None:
        self._detector = detector
        self._heartbeats = heartbeats
        self._last_pass = last_pass
        self._members = members
        self._settings = settings
        # () to {port: the interfaces whose rules for it the tunnel lacks}, None until it is known.
        self.bypassed = surroundings.bypassed_ports

    def hosts(self) -> list[HostRow]:
        """The other hosts."""
        return self._members.others()

    def ports(self) -> Collection[str] | None:
        """The published ports, such as ``8080/tcp``. None before they are known."""
        last_pass, rows = self._last_pass, self._last_pass.view.rows.values()
        if last_pass.last_run_at is None and not rows or not self._members.hosts():
            return None
        return {port for row in rows for port in row.ports if self._settings.mesh_sources}

    def sources(self) -> Mapping[str, Collection[str]]:
        """{other host: further addresses that its connections may have}."""
        return {host: heartbeat.load.addresses for host, heartbeat in self._reports()}

    def keys(self) -> Mapping[str, str]:
        """{other host: its public key, '' if it does not encrypt}. Only those that are known."""
        return {host: heartbeat.load.tunnel_key for host, heartbeat in self._reports()}

    def troubled(self) -> Collection[str]:
        """Hosts that are silent, or report problems with the tunnel themselves."""
        silent = (row.host for row in self.hosts() if not self._detector.judgement(row).alive)
        loads = ((host, heartbeat.load) for host, heartbeat in self._reports())
        return {*silent, *(host for host, load in loads if any(
            each.kind in (kinds.TUNNEL_FAILED, kinds.NOT_ENCRYPTED)
            for each in decoded(load.problems, load.problem_fields)))}

    def unreached_ports(self, closed: Collection[str]) -> int:
        """The number of published ports that only these hosts answer. Silent ones do not count."""
        hosts = {row.host for row in self.hosts()
                 if row.host in closed and self._detector.judgement(row).alive}
        rows = [row for row in self._last_pass.view.rows.values() if row.owner] if hosts else []
        reached = {port for row in rows if row.owner not in hosts for port in row.ports}
        return len({port for row in rows for port in row.ports} - reached)

    def fewest_unreached(self) -> int | None:
        """The same of the best other host that can take the virtual address, if there is one."""
        able = {row.host for row in self.hosts() if WITNESS not in row.facts
                if 'heartbeat' not in self._detector.judgement(row).silent}
        return min((heartbeat.load.unreached_ports for host, heartbeat in self._reports()
                    if host in able and heartbeat.load.unreached_ports >= 0), default=None)

    def _reports(self) -> Iterable[tuple[str, Heartbeat]]:
        found = ((row.host, self._heartbeats.heartbeat_of(row.host)) for row in self.hosts())
        return ((host, heartbeat) for host, heartbeat in found if heartbeat is not None)
