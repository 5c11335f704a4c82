# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts the packets between the hosts with a WireGuard device.

The tunnels of a host send all their packets to one UDP port. A rule leads those to hosts with a
known key into the device. Only the device has the private key: after a reboot, it is another one.
"""

from __future__ import annotations

import time
from collections.abc import Mapping

from ...errors import NetworkError
from ..kernel.commands import Commands
from ..kernel.iproute import Entry, change, listed, set_option, versions

# Without any address, the kernel would drop what comes in. Nothing uses this one.
_ADDRESS = '127.72.53.2/32'
# Before the other rules of the tunnel.
_PREFERENCE, _TABLE = 5199, 7252999
_RULE = 'pref %d ipproto {ipproto} dport {dport} table {table} protocol kernel' % _PREFERENCE
_REMEDY = ('Load the module wireguard, install the package wireguard-go, '
           'or set ringfleet_tunnel_encryption_port to 0 and run the playbook join.')
_START_S = 5.0
# So long after the watcher's start, the tunnel knows its open paths, and other hosts accept hints.
_SETTLE_S = 15.0
_PROGRAMS = Commands('wireguard-tools and iproute2')
_execute, _run = _PROGRAMS.execute, _PROGRAMS.run


class Encryption:
    """The methods raise NetworkError if a command fails.

    :param device: the name of the network device.
    :param generation: that of the fleet's keys. The device gets a new key with each.
    """

    def __init__(self, device: str = 'ringfleet-wg', generation: int = 1) -> None:
        self._alias = 'generation-%d' % generation if generation > 1 else ''
        self._settled_at = time.monotonic() + _SETTLE_S
        self.device = device
        self._route = '{dst} dev %s table %d' % (device, _TABLE)

    def is_outdated(self) -> bool:
        """Whether the device exists, and has its key from a former generation."""
        return self._is_outdated(self._link())

    def _is_outdated(self, link: Entry) -> bool:
        return bool(link) and self._alias not in ('', link.get('ifalias'))

    def own_key(self, port: int, mtu: int) -> str:
        """The public key of this host. Creates the device, or changes what differs.

        :param port: UDP port of the encrypted packets. :param mtu: bytes of the largest packet that
            the device takes. :raises NetworkError: also if the kernel has no WireGuard.
        """
        link = self._link()
        if not link:
            self._create()
        (private, public, present, *_mark), *_others = self._dump()
        if private == '(none)' or time.monotonic() >= self._settled_at and self._is_outdated(link):
            _run('wg', 'set', self.device, 'private-key', '/dev/stdin', text=_run('wg', 'genkey'))
            public = self._dump()[0][1]
            if self._alias:
                _run('ip', 'link', 'set', self.device, 'alias', self._alias)
        if present != str(port):
            _run('wg', 'set', self.device, 'listen-port', str(port))
        if not link or link['mtu'] != mtu or 'UP' not in link['flags']:
            # Answers may leave by another device than that through which a packet came in.
            set_option('ipv4/conf/%s/rp_filter' % self.device, '2')
            _run('ip', 'address', 'replace', _ADDRESS, 'dev', self.device, 'scope', 'host')
            _run('ip', 'link', 'set', self.device, 'mtu', str(mtu), 'up')
        return public

    def keys(self) -> dict[str, str]:
        """{address of another host: its public key}, as the device has them."""
        peers = self._dump()[1:] if self._link() else []
        return {each[3].partition('/')[0]: each[0] for each in peers}

    def connect(self, port: int, wanted: Mapping[str, str]) -> None:
        """Encrypt the packets to these hosts, and no others.

        :param port: UDP port of the tunnels. :param wanted: {address of a host: its public key}.
        """
        if not self._link():
            return
        if wanted != self.keys():
            # Keeps the sessions with the hosts that stay.
            _run('wg', 'syncconf', self.device, '/dev/stdin', text=self._configuration(wanted))
        rule = {'ipproto': 'udp', 'dport': port, 'table': _TABLE}
        for version in versions():
            ip = ('ip', '-%d' % version)
            routes = [{'dst': each} for each in wanted if (':' in each) == (version == 6)]
            change(ip, 'route', 'replace', self._route, routes, self._routes(version))
            change(ip, 'rule', 'add', _RULE, [rule] if routes else [], _rules(version))

    def remove(self) -> None:
        """Remove everything that the other methods have added."""
        if self._link():
            # Its routes go with it.
            _run('ip', 'link', 'delete', self.device)
        for version in versions():
            change(('ip', '-%d' % version), 'rule', 'add', _RULE, (), _rules(version))

    def _create(self) -> None:
        if not _execute('ip', 'link', 'add', self.device, 'type', 'wireguard').returncode:
            return
        # This program does the same outside of the kernel. In a unit of its own, it runs on while
        # the watcher restarts. It ends with the device.
        started = _execute('systemd-run', '--collect', '--unit', self.device, 'wireguard-go', '-f',
                           self.device)
        until = time.monotonic() + _START_S
        while not started.returncode and time.monotonic() < until:
            if self._link():
                return
            time.sleep(0.1)
        raise NetworkError('the kernel has no WireGuard', _REMEDY)

    def _configuration(self, wanted: Mapping[str, str]) -> str:
        private, _public, port, *_mark = self._dump()[0]
        # All hosts use the same port.
        return '[Interface]\nPrivateKey = %s\nListenPort = %s\n' % (private, port) + ''.join(
            '[Peer]\nPublicKey = %s\nEndpoint = %s:%s\nAllowedIPs = %s\n' % (
                key, '[%s]' % address if ':' in address else address, port, address)
            for address, key in sorted(wanted.items()))

    def _dump(self) -> list[list[str]]:
        """(private key, public key, port, ...), then (key, -, endpoint, addresses, ...) of each
        other host."""
        text = _run('wg', 'show', self.device, 'dump')
        return [line.split('\t') for line in text.splitlines()]

    def _link(self) -> Entry:
        """The device as ip shows it, {} if there is none."""
        return next((each for each in listed('ip', 'link') if each['ifname'] == self.device), {})

    def _routes(self, version: int) -> list[Entry]:
        found = listed('ip', '-%d' % version, 'route', 'show', 'table', 'all', 'dev', self.device)
        return [each for each in found if each.get('table') == str(_TABLE)]


def _rules(version: int) -> list[Entry]:
    return [each for each in listed('ip', '-%d' % version, 'rule')
            if each['priority'] == _PREFERENCE and each['table'] == str(_TABLE)]
