# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The other hosts, as this one reaches them through the tunnel. Pure.

Each host computes the MAC address of every other one, so nothing has to be agreed upon. The numbers
of the hosts are different on each host. They choose a routing table and are part of the marks of
packets and connections, so a number must not change while a connection is open.
"""
from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from ipaddress import IPv4Address, IPv6Address, ip_address

# The network device of the tunnel.
DEVICE = 'ringfleet'
# The routing table of the host with the number 0.
_TABLES = 7253000
# The bits of a mark that belong to the tunnel: a kind and a number. Others use other bits:
# Tailscale 0xff0000, Kubernetes 0xc000, and network/mesh/ruleset.py 0x60000000.
MASK = 0x1f000fff
_TO, _FROM = 0x10000000, 0x11000000
# Added to the mark of a connection that this host passes on through the tunnel, and of one that
# gets the address of this host there.
GOING, HIDDEN = 0x12000000, 0x04000000
_MOST = 0xfff


@dataclass(frozen=True)
class Peer:
    """Another host. ``address``: where the tunnel ends. ``addresses``: all that the fleet knows."""
    host: str
    number: int
    address: str
    addresses: tuple[str, ...]

    @property
    def table(self) -> int:
        """The routing table that leads to the host."""
        return _TABLES + self.number

    @property
    def packets(self) -> int:
        """Marks a packet that must go to the host through the tunnel."""
        return _TO | self.number

    @property
    def coming(self) -> int:
        """Marks a connection that came through the tunnel. Its answers go back to the host."""
        return _FROM | self.number

    def first(self, version: int) -> str:
        """The address to which connections with this version of IP are passed on, or ''."""
        return next((each for each in self.addresses if (':' in each) == (version == 6)), '')

    def next_hop(self, version: int) -> str:
        """The address of the host on the device of the tunnel, or '' if it has none.

        IPv6 refuses an address that belongs to the network of another device.
        """
        if version == 4 or not self.first(version):
            return self.first(version)
        return link_local(self.address)


def mac(address: str) -> str:
    """The MAC address of the host whose end of the tunnel has this address."""
    return ':'.join('%02x' % each for each in b'\x02\x52' + _four_bytes(address))


def link_local(address: str) -> str:
    """The IPv6 address of the same host on the device of the tunnel."""
    return str(IPv6Address(b'\xfe\x80' + bytes(8) + b'\x02\x52' + _four_bytes(address)))


def peers(hosts: Iterable[tuple[str, str, tuple[str, ...]]], own: str,
          used: Mapping[str, int]) -> tuple[Peer, ...]:
    """The hosts that this one can reach through the tunnel.

    :param hosts: (name, address, further addresses) of the others. :param own: address of this
        host. The tunnel uses its version of IP, and leaves out hosts with one of the other version.
    :param used: {next hop: number} of the hosts that already have a number.
    """
    found = []
    taken = set(used.values())
    version = ip_address(own).version
    for host, address, more in sorted(hosts):
        if not address or ip_address(address).version != version:
            continue
        new = Peer(host, 0, address, (address, *more))
        known = [used[hop] for hop in map(new.next_hop, (4, 6)) if hop in used]
        number = known[0] if known else next(each for each in range(1, _MOST) if each not in taken)
        taken.add(number)
        found.append(replace(new, number=number))
    return tuple(found)


def number_of(table: int) -> int:
    """The number of the host to which a routing table leads, 0 if it does not belong here."""
    return table - _TABLES if _TABLES < table <= _TABLES + _MOST else 0


def _four_bytes(address: str) -> bytes:
    parsed = ip_address(address)
    if isinstance(parsed, IPv4Address):
        return parsed.packed
    return hashlib.sha256(parsed.packed).digest()[:4]
