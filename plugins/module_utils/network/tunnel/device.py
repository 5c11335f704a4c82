# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tunnel of this host in the kernel: a VXLAN device, routes and tables of the packet filter.

Everything stays there while the watcher restarts, and the watcher reads it again.
"""
from __future__ import annotations

from dataclasses import dataclass

from ..kernel.commands import Commands
from ..kernel.filter_cache import FilterCache
from ..kernel.iproute import Entry, change, listed, set_option, versions
from .changes import Changes
from .encryption import Encryption
from .peers import DEVICE, MASK, mac, number_of
from .pings import Pings
from .ruleset import REMOVE, Plan, renewal, ruleset
from .steering import steer

_ID = 7253
_KINDS = ('bridge', 'veth')
_ADDRESS = '127.72.53.1/32'
# Before the rules of Tailscale, which begin at 5210.
_PREFERENCE = 5200
_PROGRAMS = Commands('nftables, conntrack, iptables and iproute2')
_execute, _run = _PROGRAMS.execute, _PROGRAMS.run

# What belongs to the tunnel in the kernel, in the words of ip and bridge.
_FORWARDING = '{mac} dev %s dst {dst}' % DEVICE
_NEIGHBOUR = '{dst} lladdr {lladdr} dev %s nud permanent' % DEVICE
_ROUTE = 'default via {gateway} dev %s onlink table {table}' % DEVICE
# networkd deletes other rules that it does not know.
_RULE = 'pref %d fwmark {fwmark}/{fwmask} table {table} protocol kernel' % _PREFERENCE


@dataclass(frozen=True)
class Interface:
    """A network interface of this host.

    ``mtu``: bytes of its largest packet. ``kind``: ``bridge``, ``veth`` or ''.
    """
    name: str
    mtu: int
    addresses: tuple[str, ...]
    kind: str = ''


class Device:
    """Sets up and removes the tunnel. Its methods raise NetworkError if a command fails."""

    def __init__(self, encryption: Encryption | None = None,
                 cache: FilterCache | None = None) -> None:
        self._cache = cache or FilterCache()
        self._tables = ''
        self._pings = Pings()
        self.ping, self.answered = self._pings.send, self._pings.answered
        self._encryption = encryption or Encryption()
        self.own_key, self.keys = self._encryption.own_key, self._encryption.keys
        self._changes = Changes()
        self._connected: Plan | None = None

    @staticmethod
    def interfaces() -> list[Interface]:
        """The interfaces of this host, with addresses that other hosts can reach."""
        # Without "-d": with it, ip of Ubuntu 24.04 crashes at a VXLAN device of kernel 6.14.
        kinds = {each.get('ifname'): kind for kind in _KINDS
                 for each in listed('ip', 'link', 'show', 'type', kind)}
        found = []
        for each in listed('ip', 'address'):
            addresses = (one['local'] for one in each['addr_info'] if one['scope'] == 'global')
            kind = kinds.get(each['ifname'], '')
            found.append(Interface(each['ifname'], each['mtu'], tuple(addresses), kind))
        return found

    @staticmethod
    def numbers() -> dict[str, int]:
        """{next hop: number} of the hosts to which the tunnel leads."""
        return {each['gateway']: number_of(int(each['table']))
                for version in versions() for each in _routes(version)}

    def load(self, plan: Plan) -> None:
        """Replace the tables of ruleset.py."""
        tables = ruleset(plan)

        def commit() -> None:
            if tables != self._tables or _execute('nft', '-f', '-', text=renewal(plan)).returncode:
                _run('nft', '-f', '-', text=tables)
            self._tables = tables

        self._cache.load('tunnel', tables, commit)

    def connect(self, plan: Plan) -> None:
        """Let the tunnel lead to the hosts in the plan and no others. Changes only what differs."""
        # Comparing everything runs 16 programs. The kernel reports all changes but those of keys.
        if self._changes.take() or plan != self._connected or plan.keys != self.keys():
            self._connected = None
            self._connect(plan)
            self._connected = plan

    def _connect(self, plan: Plan) -> None:
        self._encryption.connect(plan.port, plan.keys)
        _create(plan.addresses[0], plan.port, plan.mtu)
        steer(DEVICE)
        change(('bridge',), 'fdb', 'replace', _FORWARDING,
               ({'mac': mac(each.address), 'dst': each.address} for each in plan.peers),
               listed('bridge', 'fdb', 'show', 'dev', DEVICE))
        for version in versions():
            ip = ('ip', '-%d' % version)
            # A host may have switched off IPv6, for all devices or for new ones.
            is_used = any((':' in each) == (version == 6) for each in plan.addresses)
            if is_used and version == 6:
                set_option('ipv6/conf/%s/disable_ipv6' % DEVICE, '0')
            hops = {each.next_hop(version): each for each in plan.peers
                    if is_used and each.next_hop(version)}
            change(ip, 'neighbour', 'replace', _NEIGHBOUR,
                   ({'dst': hop, 'lladdr': mac(each.address)} for hop, each in hops.items()),
                   listed(*ip, 'neighbour', 'show', 'dev', DEVICE, 'nud', 'permanent'))
            change(ip, 'route', 'replace', _ROUTE,
                   ({'gateway': hop, 'table': each.table} for hop, each in hops.items()),
                   _routes(version))
            change(ip, 'rule', 'add', _RULE,
                   ({'fwmark': '%#x' % each.packets, 'fwmask': '%#x' % MASK, 'table': each.table}
                    for each in hops.values()), _rules(version))

    def remove(self) -> None:
        """Remove everything that the other methods have added."""
        if _link():
            # Its routes and neighbours go with it.
            _run('ip', 'link', 'delete', DEVICE)
        for version in versions():
            change(('ip', '-%d' % version), 'rule', 'add', _RULE, (), _rules(version))
        self._encryption.remove()
        _run('nft', '-f', '-', text=REMOVE)


def _create(address: str, port: int, mtu: int) -> None:
    """Create the device, or change it."""
    link, alias = _link(), '%s port %d' % (address, port)
    if link and link.get('ifalias', alias if _is_older(link, address, port) else '') != alias:
        _run('ip', 'link', 'delete', DEVICE)
        link = {}
    if not link:
        _run('ip', 'link', 'add', DEVICE, 'address', mac(address), 'type', 'vxlan', 'id', str(_ID),
             'dstport', str(port), 'local', address, 'nolearning')
        _run('ip', 'link', 'set', DEVICE, 'addrgenmode', 'none')
        # By default, the kernel drops packets from clients that this host reaches another way. The
        # larger one of this value and that for all devices counts, so 0 is not enough.
        set_option('ipv4/conf/%s/rp_filter' % DEVICE, '2')
        # Without any address, it would still drop them. Nothing uses this one.
        _run('ip', 'address', 'add', _ADDRESS, 'dev', DEVICE, 'scope', 'host')
    if not link or link['mtu'] != mtu or 'UP' not in link['flags'] or 'ifalias' not in link:
        _run('ip', 'link', 'set', DEVICE, 'alias', alias, 'mtu', str(mtu), 'up')


def _is_older(link: Entry, address: str, port: int) -> bool:
    """Whether a version that set no alias has created the device for this address and port."""
    return 'ifalias' not in link and link['address'] == mac(address) and bool(
        _run('ss', '-Huln', 'sport', '=', ':%d' % port).strip())


def _link() -> Entry:
    """The device of the tunnel, {} if there is none."""
    return next((each for each in listed('ip', 'link', 'show', 'type', 'vxlan')
                 if each.get('ifname') == DEVICE), {})


def _routes(version: int) -> list[Entry]:
    """The routes of the tunnel."""
    found = listed('ip', '-%d' % version, 'route', 'show', 'table', 'all', 'default')
    return [each for each in found if each.get('dev') == DEVICE and number_of(int(each['table']))]


def _rules(version: int) -> list[Entry]:
    """The rules that choose these routes."""
    return [each for each in listed('ip', '-%d' % version, 'rule')
            if each['priority'] == _PREFERENCE and number_of(int(each['table']))]
