# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to new TCP connections in one network namespace, and the table for it. Pure."""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from ..kernel.nftables import elements, removal
from ..mesh.ruleset import HELD, HOLD_S, MARK

ANY_V4, ANY_V6, LOOPBACK = '0.0.0.0/0', '::/0', '127.0.0.0/8'
REMOVE = removal('ringfleet_switch', ('inet',))
# The table is emptied and not replaced, because the kernel would drop the packets that wait. It
# has no effect once the element of "renewed" has expired. iptables queues marked packets at -300,
# before connection tracking. The mesh translates addresses at -105, and Docker at -100.
_TABLE = '''table inet ringfleet_switch {
  set renewed { type inet_proto; flags timeout; }
  set twins { type ipv4_addr; }
}
flush table inet ringfleet_switch
flush set inet ringfleet_switch renewed
flush set inet ringfleet_switch twins
table inet ringfleet_switch {
  set renewed { type inet_proto; flags timeout; elements = { tcp timeout %(seconds)ds } }
  set twins { type ipv4_addr; %(twins)s }
  chain hold {
    meta l4proto != @renewed accept
    %(hold)s
  }
  chain direct {
    meta l4proto != @renewed accept
    %(direct)s
  }
  chain hold_incoming { type filter hook prerouting priority -305; %(new)s jump hold; }
  chain hold_outgoing { type filter hook output priority -305; %(new)s jump hold; }
  chain drop_incoming { type filter hook prerouting priority -295; %(unqueued)s drop; }
  chain drop_outgoing { type filter hook output priority -295; %(unqueued)s drop; }
  chain direct_incoming {
    type nat hook prerouting priority -102;
    ip daddr != 127.0.0.0/8 %(new)s jump direct;
  }
  chain direct_outgoing { type nat hook output priority -102; %(new)s jump direct; }
  chain admit {
    type filter hook forward priority -5;
    meta l4proto @renewed ct status dnat ip daddr @twins meta mark set meta mark or %(mark)#x;
  }
  chain from_localhost {
    type nat hook postrouting priority 95;
    ip saddr 127.0.0.0/8 ip daddr @twins masquerade;
  }
}
'''
_NEW = 'tcp flags & (syn | ack) == syn'


class Flow(NamedTuple):
    """The addresses and ports of a connection."""

    source: str
    destination: str
    source_port: int
    port: int


def flow_of(packet: bytes) -> Flow:
    """The connection to which an IP packet belongs."""
    if packet[0] >> 4 == 4:
        source, destination, start = packet[12:16], packet[16:20], (packet[0] & 15) * 4
    else:
        source, destination, start = packet[8:24], packet[24:40], 40
    return Flow(str(ip_address(source)), str(ip_address(destination)),
                *struct.unpack_from('>HH', packet, start))


@dataclass(frozen=True)
class Diversion:
    """A rule for new connections. The first one that matches decides.

    ``destinations``, ``sources``: addresses or networks. ``targets``: get the connections in turn,
    as ``address`` or ``address:port``. Connections wait if it is empty, and pass if it is None.
    """

    destinations: tuple[str, ...]
    targets: tuple[str, ...] | None
    port: int = 0
    sources: tuple[str, ...] = ()
    source_port: int = 0

    def matches(self, flow: Flow) -> bool:
        """Whether the rule applies to a connection."""
        if self.port not in (0, flow.port) or self.source_port not in (0, flow.source_port):
            return False
        return _is_in(flow.destination, self.destinations) and (
            not self.sources or _is_in(flow.source, self.sources))


@lru_cache(maxsize=1024)
def _is_in(address: str, networks: tuple[str, ...]) -> bool:
    return any(ip_address(address) in ip_network(each, strict=False) for each in networks)


def targets_of(flow: Flow, diversions: Iterable[Diversion]) -> tuple[str, ...] | None:
    """Where the table sends a connection, as in a Diversion."""
    return next((each.targets for each in diversions if each.matches(flow)), None)


def table(diversions: Sequence[Diversion], is_host: bool) -> str:
    """Input for ``nft -f``. On a host, it concerns only connections to the host's own addresses."""
    wait = 'meta mark set meta mark or %#x accept' % HELD
    twins = {target.partition(':')[0] for each in diversions for target in each.targets or ()}
    return _TABLE % {
        'seconds': HOLD_S, 'mark': MARK, 'twins': elements(sorted(twins)) if is_host else '',
        'new': _NEW + ' fib daddr type local' if is_host else _NEW,
        'unqueued': '%s meta mark and %#x != 0' % (_NEW, HELD),
        'hold': '\n    '.join('%s %s' % (_match(each), wait if each.targets == () else 'accept')
                              for each in diversions),
        'direct': '\n    '.join('%s %s' % (_match(each), verdict)
                                for each in diversions for verdict in _verdicts(each.targets))}


def _match(diversion: Diversion) -> str:
    family = 'ip6' if ':' in diversion.destinations[0] else 'ip'
    text = 'meta l4proto tcp %s daddr { %s }' % (family, ', '.join(diversion.destinations))
    if diversion.sources:
        text += ' %s saddr { %s }' % (family, ', '.join(diversion.sources))
    if diversion.port:
        text += ' tcp dport %d' % diversion.port
    if diversion.source_port:
        text += ' tcp sport %d' % diversion.source_port
    return text


def _verdicts(targets: tuple[str, ...] | None) -> Iterator[str]:
    if not targets:
        yield 'accept'
        return
    for number, target in enumerate(targets):
        yield 'numgen inc mod %d 0 dnat ip to %s' % (len(targets) - number, target)
