# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the Routes of a host as nftables tables, one for IPv4 and one for IPv6. Pure.

Load UPDATE or REMOVE with them, in a single transaction.
"""
from __future__ import annotations

from ..kernel.nftables import FAMILIES, elements, in_turn, of_version, port_key, removal
from ..tunnel.peers import DEVICE

# Marks forwarded packets that Docker would drop. A rule of iptables accepts them (network/mesh/netfilter.py).
MARK = 0x20000000
# Marks held packets. Another rule of iptables queues them (network/mesh/held_packets.py).
HELD = 0x40000000
# If the watcher ends while connections are held, the kernel lets them through after this time.
HOLD_S = 30
_EXPIRY = ' timeout %ds' % HOLD_S
# The address at which many programs of a host ask for its published ports (network/mesh/localhost.py). The kernel has no such option for IPv6.
LOCALHOST = '127.0.0.1'
_LOOPBACK = {4: LOCALHOST, 6: '::1'}
# The clients that reach Routes.private, besides the members. Tailscale and similar networks use 100.64.0.0/10.
PRIVATE = ('10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8', '169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16', '::1', 'fc00::/7', 'fe80::/10')
_SETS = (('set', 'addresses'), ('set', 'own'), ('set', 'members'), ('set', 'sources'), ('map', 'routes'), ('set', 'held'))
# Removes the tables, whether they exist or not. The kernel then drops the held packets.
REMOVE = removal('ringfleet')
# Empties existing tables. Fails if there are none, or if those of another version differ in their chains.
UPDATE = ''.join('flush table %s ringfleet\n' % each + ''.join('flush %s %s ringfleet %s\n' % (kind, each, name) for kind, name in _SETS)
                 for each in FAMILIES.values())

# Priorities: iptables queues held packets at -150. Docker translates addresses at -100 and replaces the source at 100.
# The names appear in "nft list table ip ringfleet". Where the kernel has no queue, the chains "drop" drop the held packets.
_TABLE = '''table %(ip)s ringfleet {
  set addresses { type ipv%(version)d_addr; %(addresses)s }
  set own { type inet_proto . inet_service; %(own)s }
  set members { type ipv%(version)d_addr; %(members)s }
  set sources { type ipv%(version)d_addr; flags interval; auto-merge; %(sources)s }
  map routes { type inet_proto . inet_service : ipv%(version)d_addr; %(routes)s }
  set held { type inet_proto . inet_service; flags timeout; %(held)s }
  chain hold_from_outside {
    type filter hook prerouting priority -160;
    %(ip)s daddr %(loopback)s meta l4proto . th dport @own return;
    ct state new %(ip)s daddr @addresses meta l4proto . th dport @held counter meta mark set meta mark or %(held_mark)#x;
  }
  chain hold_from_host {
    type filter hook output priority -160;
    %(ip)s daddr %(loopback)s meta l4proto . th dport @own return;
    ct state new %(ip)s daddr @addresses meta l4proto . th dport @held counter meta mark set meta mark or %(held_mark)#x;
  }
  chain drop_from_outside { type filter hook prerouting priority -110; meta mark and %(held_mark)#x != 0 drop; }
  chain drop_from_host { type filter hook output priority -110; meta mark and %(held_mark)#x != 0 drop; }
  chain route_from_outside {
    type nat hook prerouting priority -105;%(private)s
    %(ip)s saddr @sources %(ip)s daddr @addresses dnat to meta l4proto . th dport map @routes;%(spread_from_outside)s
  }
  chain route_from_host {
    type nat hook output priority -105;
    %(ip)s daddr %(loopback)s meta l4proto . th dport @own return;
    %(ip)s daddr @addresses dnat to meta l4proto . th dport map @routes;%(spread_from_host)s
  }
  chain forward {
    type filter hook forward priority -5;
    ct status dnat ct original %(ip)s daddr @addresses ct reply %(ip)s saddr @members meta mark set meta mark or %(mark)#x;
  }
  chain answer_through_here {
    type nat hook postrouting priority 95;%(only_tunnel)s
    oifname != "%(tunnel)s" ct status dnat ct original %(ip)s daddr @addresses %(ip)s daddr @members masquerade;
  }
}
'''
# In this table, because it must also hold while the tables of the tunnel are missing.
_ONLY_TUNNEL = '\n    oifname != "%s" ct status dnat %s daddr @members meta l4proto . th dport { %s } drop;'


def ruleset(found, addresses, others, sources, own=(), has_tunnel=False):
    """The tables, as input for ``nft -f -``. Connections are passed on to the first address of the owner that has the version of IP that the client uses.

    :param found: network.mesh.routes.Routes. :param addresses: those of this host. :param others: {other host: its addresses}.
    :param sources: networks from which connections are passed on, such as ``10.0.0.0/8``, in addition to the other hosts.
    :param own: ports of programs that listen only at loopback addresses of this host. They stay with them there.
    :param has_tunnel: whether connections that do not take the tunnel are dropped. Otherwise they go in plain text, with the address of this host.
    """
    text, passed_on = '', ', '.join(port_key(port) for port in sorted({*found.to, *found.spread}))
    for version, name in FAMILIES.items():
        first = {host: theirs[0] for host, theirs in ((host, of_version(version, each)) for host, each in others.items()) if theirs}
        text += _TABLE % {
            'ip': name, 'version': version, 'loopback': _LOOPBACK[version], 'own': elements([port_key(port) for port in sorted(own)]),
            'addresses': elements(of_version(version, addresses)), 'members': elements(sorted(first.values())), 'tunnel': DEVICE,
            'sources': elements(of_version(version, (*sources, *first.values()))), 'mark': MARK, 'held_mark': HELD,
            'routes': elements(['%s : %s' % (port_key(port), first[host]) for port, host in sorted(found.to.items()) if host in first]),
            'spread_from_outside': _spread(name, found.spread, first, True), 'spread_from_host': _spread(name, found.spread, first, False),
            'private': _private(name, version, found.private, others),
            'only_tunnel': _ONLY_TUNNEL % (DEVICE, name, passed_on) if has_tunnel and passed_on else '',
            'held': elements([port_key(port) + _EXPIRY for port in found.held])}
    return text


def holds(tables):
    """Whether a result of ``ruleset`` holds connections. That expires unless it is loaded again."""
    return _EXPIRY in tables


def _private(family, version, ports, others):
    """The rule for Routes.private. Other clients get what they would get from this host without the fleet."""
    if not ports:
        return ''
    members = of_version(version, sorted({each for its in others.values() for each in its}))
    return '\n    meta l4proto . th dport { %s } %s return;' % (', '.join(map(port_key, ports)), ' '.join(
        '%s saddr != { %s }' % (family, ', '.join(each)) for each in (of_version(version, PRIVATE), members) if each))


def _spread(family, spread, first, from_outside):
    """The rules for Routes.spread. :param first: {other host: its address in this family}."""
    text = ''
    for port, hosts in sorted(spread.items()):
        turns = [first.get(host, '') for host in hosts if not host or host in first]
        match = '%s saddr @sources ' % family if from_outside else ''
        if from_outside and '' in hosts:
            # Another host has chosen the replica of this one already.
            match += '%s saddr != @members iifname != "%s" ' % (family, DEVICE)
        if any(turns):
            number, _slash, protocol = port.partition('/')
            text += '\n    %s%s daddr @addresses %s dport %s dnat to %s;' % (match, family, protocol, number, in_turn(turns))
    return text
