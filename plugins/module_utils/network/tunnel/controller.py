# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the tunnel of this host in line with the fleet: its hosts, its ports, and which paths work.

Connections to other hosts have no other way, so they try the tunnel even while its pings get no
answer. Pings only decide what is reported, which replicas are used, and who has the virtual
address.
"""
from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from ipaddress import ip_address
from typing import Any

from ...errors import NetworkError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...model import HostRow
from .fleet import KnownFleet
from .paths import Path, after, with_new_key
from .peers import DEVICE, Peer, peers
from .ruleset import Plan

_PERIOD_S = 1.0
# Everything is checked this often, because another program may have changed it.
_AGAIN_S = 20.0
# Rounds of pings after which a closed path is a problem. A host may just be starting.
_LONG = 60
# Unanswered rounds after which a healthy host counts as blocked. Exchanging keys takes less time.
_BLOCKED = 15
# Bytes that the tunnel adds to each packet, by the version of IP between the hosts, and those that
# its encryption adds.
_ADDED = {4: 50, 6: 70}
_ENCRYPTION = {4: 60, 6: 80}
# IPv6 needs packets of this size. Between hosts that are connected by a VPN, they may be split.
_LEAST = 1280
# Interfaces of containers. Their addresses are masqueraded, unless the host itself uses one.
_OF_CONTAINERS = ('bridge', 'veth')
# Begins the texts about problems that concern all hosts, so that these do not report them too.
OWN_PROBLEM = 'the tunnel to the other hosts'


def _present_mtu(device: Any) -> int:
    """Gateways must not shrink their packets because the watcher has restarted."""
    try:
        return next((each.mtu for each in device.interfaces() if each.name == DEVICE), _LEAST)
    except NetworkError:
        # Tunnel.run lists the interfaces too, and reports the error.
        return _LEAST


class Tunnel:
    """The tunnel of one host.

    :param settings: settings.Settings. :param clock: ``monotonic()`` seconds.
    :param device: network.tunnel.device.Device.
    """

    def __init__(self, me: HostRow, settings: Any, fleet: KnownFleet, clock: Any,
                 device: Any) -> None:
        self._me = me
        self._own = (me.address, *me.more_addresses)
        self._port: int = settings.tunnel_port
        self._encryption_port: int = settings.tunnel_encryption_port
        self._virtual_ip = [settings.virtual_ip.partition('/')[0]] if settings.virtual_ip else []
        self._fleet = fleet
        self._clock = clock
        self._device = device
        self._hosts: list[tuple[str, str, tuple[str, ...]]] = []
        self._peers: tuple[Peer, ...] = ()
        # {next hop: number of its host}, None before it was read from the kernel.
        self._numbers: dict[str, int] | None = None
        # {address to which connections are passed on: the mark that leads there}
        self._targets: dict[str, int] = {}
        # {target: Path}, empty before the first round of pings.
        self._paths: dict[str, Path] = {}
        # {healthy host: rounds in a row in which none of its addresses has answered}
        self._unanswered: dict[str, int] = {}
        self._interfaces: tuple[str, ...] = ()
        # Bytes of the largest packet that passes through the tunnel.
        self.mtu = _present_mtu(device) if self._port else _LEAST
        # The public key of this host, '' if it does not encrypt.
        self.key = ''
        # {address of another host: its public key}
        self._keys: dict[str, str] = {}
        # Why this host cannot encrypt.
        self._plain = ''
        # KnownFleet.bypassed for the published ports. They do not come through the tunnel.
        self._guarded: dict[str, Collection[str]] = {}
        # Addresses that connections of this host may have, besides those in its row.
        self.addresses: tuple[str, ...] = ()
        # Whether ``key`` and ``addresses`` were determined since the watcher started.
        self.is_known = not self._port
        # What the kernel has, None if that is unknown.
        self._done: object = None
        self._due = 0.0
        self._error = ''

    def run(self) -> float:
        """Read the answers to the last pings, change what differs, and ping again.

        Returns the seconds until the next run.
        """
        try:
            if self._port:
                self._follow()
            elif self._numbers is None:
                self._device.remove()
                self._numbers = {}
            self._error = ''
        except NetworkError as exc:
            # The method problems reports it.
            is_first, self._error, self._done = not self._error, str(exc), None
            # One timeout on a busy host must not move the virtual address.
            return _PERIOD_S if is_first else _AGAIN_S
        return _PERIOD_S

    def problems(self) -> Iterable[Problem]:
        """Why connections do not reach other hosts. One host of a pair reports it."""
        if self._plain:
            yield Problem(kinds.NOT_ENCRYPTED, 'it cannot encrypt, and sends nothing through %s in '
                          'plain text: %s' % (OWN_PROBLEM, self._plain))
        if self._plain or not self._fleet.ports():
            return
        seen = 'published ports are not passed on'
        if guarded := self._guarded:
            interfaces = sorted({each for its in guarded.values() for each in its})
            yield Problem(kinds.TUNNEL_FAILED,
                          '%s is closed for %s: the firewall has rules for packets that come in '
                          'through %s' % (OWN_PROBLEM, listed(sorted(guarded)), listed(interfaces)),
                          'Add the same rules for the interface %s' % DEVICE)
        if self._error:
            yield Problem(kinds.TUNNEL_FAILED,
                          '%s does not work, so %s: %s' % (OWN_PROBLEM, seen, self._error))
        else:
            troubled = self._fleet.troubled()
            closed = [each.host for each in self._peers if self._is_closed(each)
                      if each.host > self._me.host and each.host not in troubled]
            if closed:
                ports = ['%d/udp' % each for each in (self._port, self._encryption_port) if each]
                yield Problem(kinds.TUNNEL_BLOCKED,
                              'the tunnel to %s does not let packets of %d bytes pass in both '
                              'directions, so %s' % (listed(closed), self.mtu, seen),
                              'Open %s %s between them, or set ringfleet_tunnel_port to 0' % (
                                  'ports' if len(ports) > 1 else 'port', listed(ports)),
                              peers=tuple(closed))

    def closed(self) -> set[str]:
        """The hosts to which connections cannot be passed on now. Any thread may call this."""
        if self._error and self._port:
            return {row.host for row in self._fleet.hosts()}
        return {each.host for each in self._peers
                if not self._paths.get(each.address, Path(True)).is_open}

    def blocked(self) -> set[str]:
        """The healthy hosts that cannot be reached through the tunnel."""
        return {host for host, rounds in self._unanswered.items() if rounds >= _BLOCKED}

    def _is_closed(self, peer: Peer) -> bool:
        return any(path.age >= _LONG and not path.is_open
                   for address, path in self._paths.items() if address in peer.addresses)

    def _follow(self) -> None:
        ports, now = self._fleet.ports(), self._clock.monotonic()
        if ports is None:
            return
        is_kept = False
        if self._numbers is None:
            self._numbers = self._device.numbers()
            # After a restart of the watcher, everything stays until the first answers.
            is_kept = bool(self._numbers)
            self._keys = self._device.keys()
        self._find_peers(self._numbers)
        self._read_answers()
        own, others = self.key, self._keys
        if now >= self._due:
            self._look_around()
        self._find_keys()
        self._paths.update({
            address: with_new_key(self._paths[address]) for each in self._peers
            if each.address in others
            if (own, others[each.address]) != (self.key, self._keys.get(each.address))
            for address in each.addresses if address in self._paths})
        bypassed = self._fleet.bypassed()
        self._guarded = {port: its for port, its in (bypassed or {}).items() if port in ports}
        open_ = (address for each in self._peers for address in each.addresses
                 if each.address in self._keys or not self._encryption_port)
        plan = Plan(
            self._port, self.mtu, (*self._own, *self._virtual_ip), self._interfaces, self._peers,
            frozenset(ports), frozenset(open_), self._fleet.sources(), frozenset(self._guarded),
            dict(self._keys), bool(self._encryption_port))
        if not is_kept and bypassed is not None and (plan != self._done or now >= self._due):
            self._done = None
            # The tables come first, because they keep other machines out.
            self._device.load(plan)
            self._device.connect(plan)
            self._done, self._due = plan, now + _AGAIN_S
        self._device.ping(self._own, self._targets, self.mtu)

    def _find_peers(self, numbers: dict[str, int]) -> None:
        hosts = [(row.host, row.address, row.more_addresses) for row in self._fleet.hosts()]
        if hosts == self._hosts:
            return
        self._hosts, self._peers = hosts, peers(hosts, self._me.address, numbers)
        self._numbers = {hop: each.number for each in self._peers
                         for hop in map(each.next_hop, (4, 6)) if hop}
        versions = {ip_address(each).version for each in self._own}
        self._targets = {each.first(version): each.packets
                         for each in self._peers for version in versions if each.first(version)}

    def _find_keys(self) -> None:
        """Update the keys of the other hosts. What is not known now stays as it is."""
        known = self._fleet.keys()
        before = {each.address: self._keys.get(each.address, '') for each in self._peers}
        self._keys = {each.address: key for each in self._peers
                      if (key := known.get(each.host, before[each.address])) and self.key}

    def _read_answers(self) -> None:
        """Update the paths after a round of pings."""
        answered, before = self._device.answered(), self._paths
        if answered is None:
            return
        self._paths = {each: after(before.get(each), each in answered) for each in self._targets}
        silent = [each.host for each in self._peers if not answered.intersection(each.addresses)]
        troubled = self._fleet.troubled() if silent else ()
        # The time in which a host was down says nothing about its firewall.
        self._paths.update({address: replace(self._paths[address], age=0)
                            for each in self._peers if each.host in troubled and each.host in silent
                            for address in each.addresses if address in self._paths})
        self._unanswered = {host: self._unanswered.get(host, 0) + 1
                            for host in silent if host not in troubled}

    def _look_around(self) -> None:
        """Find the interfaces with the addresses of this host, and firewall rules for them."""
        found = self._device.interfaces()
        outside = next((each for each in found if self._me.address in each.addresses), None)
        if outside is None:
            raise NetworkError('No interface has the address %s' % self._me.address,
                               'Correct ringfleet_address and run the playbook join.')
        own = [each for each in found if set(self._own).intersection(each.addresses)]
        self._interfaces = tuple(sorted(each.name for each in own))
        self._measure(outside.mtu)
        self.addresses = tuple(sorted(
            address for each in found if each in own or each.kind not in _OF_CONTAINERS
            for address in each.addresses if address not in self._own))
        self.is_known = True

    def _measure(self, outside: int) -> None:
        """Find the size of packets, and the key of this host. :param outside: as Interface.mtu."""
        version = ip_address(self._me.address).version
        self._plain = ''
        mtu = max(_LEAST, outside - _ADDED[version] - _ENCRYPTION[version])
        if self._encryption_port:
            try:
                self.key = self._device.own_key(self._encryption_port, mtu + _ADDED[version])
            except NetworkError as exc:
                # A key that the device has stays in use.
                self._plain = str(exc)
        self.mtu = mtu if self.key else max(_LEAST, outside - _ADDED[version])
