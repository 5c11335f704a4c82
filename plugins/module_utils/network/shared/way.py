# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The path of a packet between containers on different hosts. Pure.

    container -> ambassador -> gateway ===> gateway -> container

All four are attached to the shared network of their host. The tunnel between the gateways ends in
their network namespaces, so it needs no routes and no firewall rules on the hosts. Each container
on a shared network has a *fleet address*, which is used on this path only, and accepts packets for
no other one. If Docker gives the address of a stopped container to another container, the packets
are dropped there.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Network

from ..kernel.nftables import in_turn, removal

# Each host has addresses for 509 containers on shared networks.
_BITS = 9
MOST_ENDPOINTS = (1 << _BITS) - 3
# The device of the tunnel in the namespace of a gateway.
DEVICE = 'ringfleet'
# Drops new connections while an application moves. The clients repeat their first packet until the
# new copy answers.
HOLD = 'drop'
# An ambassador refuses connections from its start until it has its rules. Clients recognise these
# refusals by their time to live, ignore them, and try again.
AMBASSADOR_TTL = 1
_REPLACE = removal('ringfleet', ('ip',)) + '''table ip ringfleet {
  %s
}
'''
# Answers go back the same way: the client of a container has the address of its gateway.
_NFT = _REPLACE % '''chain answer { type nat hook postrouting priority 100; masquerade; }
  chain fit {
    type filter hook forward priority 0;
    tcp flags syn tcp option maxseg size set rt mtu;
  }
  %s'''


def most_hosts(fleet_range: IPv4Network) -> int:
    """For how many hosts a range of fleet addresses is enough."""
    return fleet_range.num_addresses >> _BITS


def fleet_address(fleet_range: IPv4Network, host: int, number: int = 0) -> str:
    """The address of a container. :param host, number: both begin with 0, which is the gateway."""
    return str(fleet_range[(host << _BITS) + number + 1])


def tunnel_id(network: str) -> int:
    """The number of the tunnel of a shared network, in 24 bits."""
    return int.from_bytes(hashlib.sha256(network.encode('utf-8')).digest()[:3], 'big')


@dataclass(frozen=True)
class Rules:
    """What the network namespace of a container gets.

    ``tunnel``: the number of the tunnel that ends in it, 0 for none. ``ip``, ``bridge``, ``nft``:
    input for ``ip -batch``, ``bridge -batch`` and ``nft -f``. Each can be applied again.
    ``redirects``: the rule that flows of datagrams and unanswered connections have to follow, or
    ''. ``ended``: networks to which they end open connections. ``serving``: the addresses to which
    flows may lead. They need not follow as long as none of these is withdrawn.
    """

    tunnel: int = 0
    ip: str = ''
    bridge: str = ''
    nft: str = ''
    redirects: str = ''
    ended: tuple[str, ...] = ()
    serving: frozenset[str] = frozenset()


def gateway(fleet_range: IPv4Network, network: str, host: int, others: Iterable[str],
            routes: Mapping[int, str], mtu: int) -> Rules:
    """Connects the gateway of a shared network with those on the other hosts.

    :param host: the number of this host. :param others: the addresses of the other hosts.
    :param routes: {number of a container of this host: its address on the network, '' if it does
        not run, HOLD if it has stopped for a move}.
    :param mtu: bytes of the largest packet that passes through a tunnel.
    """
    # The gateway answers for all containers behind it, without the kernel's usual delay.
    ip = ''.join('ntable change name arp_cache dev %s proxy_delay 0\n' % each
                 for each in ('eth0', DEVICE))
    ip += 'address replace %s/%d dev %s\nlink set %s mtu %d up\n' % (
        fleet_address(fleet_range, host), fleet_range.prefixlen, DEVICE, DEVICE, mtu)
    for number, address in sorted(routes.items()):
        way = {'': 'unreachable %s', HOLD: 'blackhole %s'}.get(
            address, '%%s via %s dev eth0' % address)
        ip += 'route replace %s\n' % (way % fleet_address(fleet_range, host, number))
    # Without a known destination, a packet goes to all of them.
    bridge = ''.join('fdb append 00:00:00:00:00:00 dev %s dst %s\n' % (DEVICE, each)
                     for each in others)
    return Rules(tunnel_id(network), ip, bridge, _NFT % '')


_FIXED = 'eth0:fixed'
_NO_FIXED = 'address flush dev eth0 label %s' % _FIXED
_PATIENT = '''chain wait {
    type filter hook forward priority -1;
    tcp flags & rst == rst ct status & assured != assured drop;
    icmp type destination-unreachable icmp code host-unreachable drop;
  }
  '''
# Ends connections to a former host of the application. Without an answer, their clients would wait
# for many minutes.
_END = '''chain end {
    type filter hook forward priority -1;
    %s tcp flags & syn != syn reject with tcp reset;
  }
  '''


def ambassador(fleet_range: IPv4Network, targets: Sequence[str], fixed: str, own: str, *,
               patient: bool, down: Iterable[int] = (), keeps_open: bool = False,
               serving: frozenset[str] = frozenset()) -> Rules:
    """Sends on what comes to an ambassador.

    :param targets: addresses that get the connections in turn. Without any, the connections wait.
    :param fixed: the address that the container always has, or ''. Docker does not know that the
        ambassador answers for it, and gives it to the container when that starts here.
    :param own: the ambassador's address on its network.
    :param patient: whether to drop refusals of the container, so that clients try again.
    :param down: the numbers of the hosts whose open connections end.
    :param keeps_open: whether those to other former targets go on. :param serving: all replicas.
    """
    verdict = 'dnat to %s' % in_turn(targets) if targets else HOLD
    ended = tuple('%s/%d' % (fleet_range[each << _BITS], 32 - _BITS) for each in sorted(down))
    chains = _END % ('ip daddr { %s }' % ', '.join(ended)) if ended else ''
    if patient:
        # In a move, the old copy still answers its open connections.
        chains += _PATIENT
    elif targets and not keeps_open:
        chains += _END % ('ip daddr %s ip daddr != { %s }' % (fleet_range, ', '.join(targets)))
    ip = 'route replace %s dev eth0\n%s\n' % (fleet_range, _NO_FIXED)
    if fixed:
        ip += 'address replace %s/32 dev eth0 label %s\n' % (fixed, _FIXED)
    match = 'ip daddr { %s }' % ', '.join(filter(None, (own, fixed)))
    rule = '%s %s' % (match, verdict)
    return Rules(ip=ip, redirects=match if serving else rule, ended=ended,
                 serving=serving.union(targets), nft=_NFT % '''%schain send_on {
    type nat hook prerouting priority -100;
    %s;
  }''' % (chains, rule))


_CLOSE = '''
  chain close {
    type filter hook input priority 0;
    %s;
  }'''
_NEW = 'iif != lo tcp flags & (syn | ack) == syn %s'


UNMUTE = removal('ringfleet_keeper', ('bridge',))
_MUTE = '''table bridge ringfleet_keeper {
  set muted { type ipv4_addr; flags timeout; elements = { %s timeout 30s } }
  chain mute {
    type filter hook prerouting priority 0;
    ip saddr @muted tcp flags == rst | ack drop;
  }
}
'''


def mute(address: str) -> str:
    """Host rules that drop the TCP resets of a helper while it starts at this address.

    Docker before version 28 connects a container before it sets AMBASSADOR_TTL. If the watcher is
    killed before it loads UNMUTE, the rules lose their effect after 30 s.
    """
    return UNMUTE + _MUTE % address


def receiver(addresses: Sequence[str], closed: bool = False, withdrawn: bool = False,
             refusing: Sequence[str] = ()) -> Rules:
    """A container takes packets to its fleet addresses, one for each shared network.

    :param closed: it is about to stop, so it takes no new connections, but answers the others.
    :param withdrawn: the same for connections from other hosts, which then try another replica.
    :param refusing: its addresses at which it refuses connections. Clients then try the next
        address of its name.
    """
    close = '; '.join(_NEW % rule for wanted, rule in (
        (closed, 'drop'), (withdrawn, 'ct original ip daddr { %s } drop' % ', '.join(addresses)),
        (refusing, 'ip daddr { %s } reject with tcp reset' % ', '.join(refusing))) if wanted)
    return Rules(nft=_REPLACE % '''chain receive {
    type nat hook prerouting priority -100;
    ip daddr { %s } redirect;
  }
  chain again {
    type filter hook prerouting priority -300;
    ip ttl %d tcp flags == rst | ack drop;
  }%s''' % (', '.join(addresses), AMBASSADOR_TTL, _CLOSE % close if close else ''))
