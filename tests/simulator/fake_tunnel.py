# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of the tunnel on a simulated host. Packets are not simulated, but pings are answered."""

from __future__ import annotations

import typing

from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device import DEVICE, Interface

if typing.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping

    from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers import Peer
    from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset import Plan

    from simulator.fleet import SimulatedHost


class FakeTunnel:
    """Like tunnel.device.Device.

    ``loaded``: the plan of its tables. ``peers``: the hosts to which it leads, None without a tunnel.
    ``filters``: interfaces that the firewall of the host names. ``blocked``: hosts to which and from which no packet passes.
    ``lacks``: why the host cannot encrypt.
    """

    def __init__(self, host: SimulatedHost) -> None:
        self._host = host
        self.loaded: Plan | None = None
        self.peers: tuple[Peer, ...] | None = None
        self.blocked: set[str] = set()
        self.lacks = ""
        self._pinged: Collection[str] | None = None

    def interfaces(self) -> list[Interface]:
        own = [Interface(DEVICE, self.loaded.mtu, (), "vxlan")] if self.loaded else []
        return [Interface("eth0", 1500, (self._host.address,)), *own]

    def numbers(self) -> dict[str, int]:
        return {hop: each.number for each in self.peers or () for hop in map(each.next_hop, (4, 6)) if hop}

    def own_key(self, port: int, _mtu: int) -> str:
        if self.lacks:
            raise NetworkError(self.lacks)
        return f"key of {self._host.name} for {port}"

    def keys(self) -> Mapping[str, str]:
        return self.loaded.keys if self.loaded else {}

    def load(self, plan: Plan) -> None:
        self.loaded = plan

    def connect(self, plan: Plan) -> None:
        self.peers = plan.peers

    def ping(self, _sources: Iterable[str], targets: Mapping[str, int], _size: int) -> None:
        self._pinged = list(targets)

    def answered(self) -> set[str] | None:
        if self._pinged is None:
            return None
        hosts = {each.address: each for each in self._host.fleet.hosts.values()}
        return {each for each in self._pinged if each in hosts and self._passes(hosts[each])}

    def remove(self) -> None:
        self.loaded = self.peers = None

    def _passes(self, other: SimulatedHost) -> bool:
        """Whether packets pass to another host, and it accepts them."""
        return (self.peers is not None and not self._host.alone and other.alive and not other.alone
                and other.tunnel.peers is not None
                and (other.address in self.loaded.keys or not (self.loaded.encrypts or other.tunnel.loaded.encrypts))
                and (other.address in self.loaded.keys) == (self._host.address in other.tunnel.loaded.keys)
                and other.name not in self.blocked and self._host.name not in other.tunnel.blocked)
