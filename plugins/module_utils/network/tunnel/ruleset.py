# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the nftables tables that choose which connections use the tunnel. Pure.

    client --> entry host ==tunnel==> owner --> container
    client <-- entry host <==tunnel== owner <-- container

On the entry host, network/mesh/ruleset.py has already replaced the destination by the owner's
address. Here the connection gets a mark that leads its packets through the tunnel. It keeps the
client's address unless the owner could not answer that. The owner remembers through which host a
connection came, and sends the answers back that way. Connections keep their marks, so a change of
the tables affects new ones only.
"""
from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ..kernel.nftables import FAMILIES, elements, of_version, port_key, removal
from .peers import DEVICE, GOING, HIDDEN, MASK, Peer, mac

REMOVE = removal('ringfleet_tunnel')
# A client may use one source port for connections through several hosts. Connections in different
# zones are different ones, and the kernel gives all but the first another source port.
_ZONES = 7253
_ZONE = 'iifname "%s" ct original zone set ether saddr map { %s };'
_OTHERS = ~MASK & 0xffffffff
# The bits of Peer.coming. After a move, a connection may both come and go through the tunnel.
_COMING = 0x11000fff
# Marks packets of clients whose address seems to belong to a network of Docker. The container would
# look for them there, so it sees the address of its host instead.
_OVERLAP = 0x13000000

# Docker and network/mesh/ruleset.py replace the destination at -100. Connections are tracked from
# -200 on. At 10, firewalld checks whether an answer would leave by the device through which the
# packet came in. It uses the mark of the packet for this. So until then, a packet has the mark of
# an answer.
_TABLE = '''table %(ip)s ringfleet_tunnel {
  set members { type ipv%(version)d_addr; %(members)s }
  set encrypted { type ipv%(version)d_addr; %(encrypted)s }
  set addresses { type ipv%(version)d_addr; %(addresses)s }
  set published { type inet_proto . inet_service; %(published)s }
  set guarded { type inet_proto . inet_service; %(guarded)s }
%(chains)s
  chain only_members {
    type filter hook input priority -310;
    udp dport %(port)d %(ip)s saddr != @members drop;
    udp dport %(port)d %(ip)s saddr @encrypted iifname != "ringfleet-*" drop;
  }
  chain only_encrypted {
    type filter hook postrouting priority -310;
    udp dport %(port)d %(ip)s daddr @encrypted oifname != "ringfleet-*" drop;
  }
  chain before_tracking {
    type filter hook prerouting priority -300;
    %(zones)s
    udp dport %(port)d %(ip)s saddr @members notrack;
  }
  chain own_before_tracking {
    type filter hook output priority -300;
    udp dport %(port)d %(ip)s daddr @members notrack;
  }
  chain receive {
    type filter hook prerouting priority -190;
    iifname != "%(device)s" return;
    ct state established,related return;
    ct state != new drop;
    %(ip)s daddr != @addresses drop;
    meta l4proto { tcp, udp } meta l4proto . th dport != @published drop;
    meta l4proto { tcp, udp } meta l4proto . th dport @guarded drop;
    meta l4proto != { tcp, udp, %(icmp)s } drop;
    %(senders)s
    drop;
  }
  chain mark_sender { type filter hook prerouting priority -180; iifname "%(device)s" %(marks)s }
  chain forget_sender {
    meta mark set meta mark and %(others)#x;
    ct state new fib saddr oifname "docker*" jump mark_overlap;
    ct state new fib saddr oifname "br-*" jump mark_overlap;
  }
  chain choose {
    meta l4proto . th dport != @published return;
    %(owners)s
  }
  chain hide { ct mark set ct mark or %(hidden)#x; }
  chain lead {
    ct state new ct status dnat ct mark and %(going)#x != %(going)#x jump choose;
    %(passed_on)s
    %(answers)s
  }
  chain lead_forwarded {
    type filter hook prerouting priority 300;
    iifname "%(device)s" jump forget_sender;
    jump lead;
  }
  chain lead_own { type route hook output priority -90; jump lead; }
  chain mark_overlap { meta mark set meta mark and %(others)#x or %(overlap)#x; }
  chain masquerade_overlap {
    type nat hook postrouting priority 95;
    meta mark and %(mask)#x == %(overlap)#x masquerade;
    oifname "%(device)s" ct mark and %(hidden)#x != 0 %(hide)s;
  }
  chain fit {
    type filter hook postrouting priority -150;
    oifname "%(device)s" tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu;
  }
  chain encapsulate {
    type filter hook postrouting priority 200;
    oifname "%(device)s" meta mark set meta mark and %(others)#x;
    oifname != "%(device)s" ct direction original ct mark and %(going)#x == %(going)#x drop;
  }
}
'''
# For each other host. It would refuse packets that seem to come from itself, and may have no route
# to the containers of this host, or to the clients of its further networks, such as Tailscale's.
_CHAINS = '''
  chain from_%(number)d { ct mark set ct mark and %(others)#x or %(coming)#x; }
  chain through_%(number)d {
    ct mark set ct mark or %(going)#x;
    %(ip)s saddr { %(addresses)s } goto hide;
    ct original %(ip)s daddr != @addresses goto hide;
    iifname != { %(interfaces)s } meta iifkind { "bridge", "veth" } goto hide;
    fib saddr type local goto hide;
  }
  chain to_%(number)d { meta mark set meta mark and %(others)#x or %(packets)#x; }'''


@dataclass(frozen=True)
class Plan:
    """What the tunnel of a host has to do.

    ``port``: UDP port of the tunnel. ``mtu``: bytes of its largest packet. ``addresses``: those of
    this host at which published ports answer; the tunnel ends at the first one. ``interfaces``:
    those with these addresses. The others may belong to containers, whose addresses mean nothing on
    other hosts. ``published``: the ports of the fleet, such as ``8080/tcp``; nothing else may come
    through the tunnel, except pings. ``open``: addresses of other hosts to which new connections
    use it. ``sources``: {other host: further addresses that its own connections may have}.
    ``guarded``: published ports that must not come through it. ``keys``: {address of another host:
    its public key}. All packets between them are encrypted. ``encrypts``: whether no packet may
    pass to or from a host without a key, also none of a shared network.
    """
    port: int
    mtu: int
    addresses: tuple[str, ...]
    interfaces: tuple[str, ...]
    peers: tuple[Peer, ...]
    published: frozenset[str] = frozenset()
    open: frozenset[str] = frozenset()
    sources: Mapping[str, Collection[str]] = field(default_factory=dict)
    guarded: frozenset[str] = frozenset()
    keys: Mapping[str, str] = field(default_factory=dict)
    encrypts: bool = False


def ruleset(plan: Plan) -> str:
    """The tables, as input for ``nft -f -``. They replace the present ones in one transaction."""
    return REMOVE + ''.join(_table(plan, version) for version in FAMILIES)


def renewal(plan: Plan) -> str:
    """The same for tables that were loaded from this plan. Fails if they are gone.

    It keeps the chains. When one is deleted, the kernel drops the packets of all held connections.
    """
    return ''.join('flush table %s ringfleet_tunnel\n%s' % (name, _table(plan, version))
                   for version, name in FAMILIES.items())


def _table(plan: Plan, version: int) -> str:
    name, peers = FAMILIES[version], [each for each in plan.peers if each.first(version)]
    own = of_version(version, plan.addresses)
    members = sorted(of_version(version, [each.address for each in plan.peers]))
    chains = ''.join(_CHAINS % {
        'ip': name, 'number': each.number, 'others': _OTHERS,
        'coming': each.coming, 'going': GOING, 'packets': each.packets,
        'interfaces': ', '.join('"%s"' % one for one in plan.interfaces),
        'addresses': ', '.join(sorted(of_version(
            version, {*each.addresses, *plan.sources.get(each.host, ())}))),
    } for each in peers)
    macs = {mac(each.address): each.number for each in peers}
    zones = ', '.join('%s : %d' % (each, _ZONES + number) for each, number in macs.items())
    return _TABLE % {
        'ip': name, 'version': version, 'icmp': 'icmp' if version == 4 else 'icmpv6',
        'device': DEVICE, 'port': plan.port, 'mask': MASK, 'others': _OTHERS, 'chains': chains,
        'overlap': _OVERLAP, 'going': GOING, 'hidden': HIDDEN,
        'hide': 'snat to %s' % own[0] if own else 'drop',
        'members': elements(members),
        'encrypted': elements(members if plan.encrypts else sorted(of_version(version, plan.keys))),
        'addresses': elements(sorted(own)),
        'published': elements(sorted(port_key(each) for each in plan.published)),
        'guarded': elements(sorted(port_key(each) for each in plan.guarded)),
        'zones': _ZONE % (DEVICE, zones) if zones else '',
        'senders': _goto('ether saddr', 'from', macs),
        'marks': _goto('ether saddr', 'to', macs) or 'accept;',
        'owners': _goto('%s daddr' % name, 'through', {
            each.first(version): each.number for each in peers
            if each.first(version) in plan.open}),
        'passed_on': _goto(
            'ct direction original ct mark and %#x == %#x %s daddr' % (GOING, GOING, name), 'to',
            {each.first(version): each.number for each in peers}),
        'answers': _goto('ct direction reply ct mark and %#x' % _COMING, 'to', {
            '%#x' % each.coming: each.number for each in peers})}


def _goto(key: str, chain: str, numbers: Mapping[str, int]) -> str:
    """A rule that goes to the chain of a host, by its number. An empty map would be an error."""
    listed = ', '.join('%s : goto %s_%d' % (each, chain, number)
                       for each, number in numbers.items())
    return '%s vmap { %s };' % (key, listed) if listed else ''
