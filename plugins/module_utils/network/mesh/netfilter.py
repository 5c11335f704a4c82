# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's packet filter and connection tracking, through the commands nft, iptables, conntrack and ss."""
from __future__ import annotations

import contextlib
import ipaddress
import os
import re
import socket
import time
from collections import Counter

from ...errors import NetworkError
from ..kernel.commands import Commands
from ..kernel.filter_cache import FilterCache
from ..kernel.sessions import end_sessions
from ..switch.diverter import remove_rules
from ..tunnel.device import Device
from . import localhost
from .held_packets import QUEUE, HeldPackets
from .node_filter import REMOVE as REMOVE_NODES
from .ruleset import HELD, LOCALHOST, MARK, REMOVE, UPDATE, holds

_CONNECT_S = 0.5
_PAUSE_S = 0.1
# ringfleet-mesh.service loads it when the host starts, because the ring node starts before the watcher knows the fleet.
_NODES_FILE = '/var/lib/ringfleet/blocked_nodes.nft'


def _rule(table, chain, mark, *target):
    return table, (chain, '-m', 'mark', '--mark', '%#x/%#x' % (mark, mark), '-m', 'comment', '--comment', 'ringfleet', '-j', *target)


def _bridged(side, fleet_range):
    """Docker drops these packets on internal networks. Its rules come after those in DOCKER-USER."""
    return 'filter', ('DOCKER-USER', side, fleet_range, '-m', 'physdev', '--physdev-is-bridged', '-m', 'comment', '--comment', 'ringfleet', '-j', 'ACCEPT')


# Rules of iptables: (table, chain and the rest).
_ACCEPT = _rule('filter', 'FORWARD', MARK, 'ACCEPT')
_IS_ACCEPT = re.compile(r'-A FORWARD -m mark .* --comment "?ringfleet"? -j ACCEPT')
_REFUSES_ALL = re.compile(r'-A FORWARD( -m comment --comment ("[^"]*"|\S+))? -j (DROP|REJECT( --reject-with \S+)?)')
_HOLD = tuple(_rule('mangle', chain, HELD, 'NFQUEUE', '--queue-num', str(QUEUE)) for chain in ('PREROUTING', 'OUTPUT'))
_COMMANDS = ('iptables', 'ip6tables')
_PROGRAMS = Commands('nftables, iptables, conntrack and iproute2')
_execute, _run = _PROGRAMS.execute, _PROGRAMS.run


class Netfilter:
    """The packet filter of this host. Its methods raise NetworkError if a command is missing or fails. :param cache: a FilterCache."""

    def __init__(self, cache=None):
        self._cache = cache or FilterCache()
        self._held = None
        self._is_flushed = False
        # The last rules of block_nodes.
        self._nodes = None

    def load(self, tables):
        """Replace the tables of network/mesh/ruleset.py in one transaction."""
        def commit():
            if _execute('nft', '-f', '-', text=UPDATE + tables).returncode:
                _run('nft', '-f', '-', text=REMOVE + tables)

        if holds(tables):
            self._cache.forget('ports')
        self._cache.load('ports', tables, commit)

    def block_nodes(self, rules):
        """Replace the rules of network/mesh/node_filter.py, also for the next start of this host."""
        self._cache.load('ring nodes', rules, lambda: _run('nft', '-f', '-', text=rules))
        if rules == self._nodes:
            return
        try:
            with open(_NODES_FILE + '.new', 'w', encoding='ascii') as stream:
                stream.write(rules)
            os.replace(_NODES_FILE + '.new', _NODES_FILE)
        except OSError as exc:
            raise NetworkError('%s cannot be written: %s' % (_NODES_FILE, exc.strerror), 'Check the disk.') from exc
        self._nodes = rules

    def accept_forwarded(self, fleet_range):
        """Accept the forwarded packets, which Docker would drop. The rule comes last, so that those of the user in DOCKER-USER apply first.
        Only a rule that refuses everything stays behind it, as it does behind Docker's own rules.

        Accept also those that containers on shared networks exchange with containers of other hosts, which have addresses in ``fleet_range``.
        """
        self._cache.result_of('forwarding', fleet_range, lambda: self._accept_forwarded(fleet_range))

    def _accept_forwarded(self, fleet_range):
        for command in _COMMANDS:
            if _place_accept(command):
                # A reload of firewalld removes all rules.
                self._is_flushed = True
        if self._held and self._is_flushed:
            self._is_flushed = not _add_queue_rules()
        _set_bridged([(side, fleet_range) for side in ('-s', '-d')])

    def release(self, held):
        """Let held packets go on, except those to the ports in ``held``. The first call makes the queue in which they wait."""
        if self._held is None:
            self._held = self._queue()
        if self._held:
            self._held.release(held)

    @staticmethod
    def _queue():
        """HeldPackets, or False if the kernel has no queue. It drops held packets then, and the clients repeat them."""
        try:
            queue = HeldPackets(HELD)
        except OSError:
            return False
        return queue if _add_queue_rules() else False

    def remove(self):
        """Remove everything that the other methods have added."""
        _run('nft', '-f', '-', text=REMOVE + REMOVE_NODES)
        with contextlib.suppress(FileNotFoundError):
            os.unlink(_NODES_FILE)
        _set_bridged([])
        for command in _COMMANDS:
            for rule in (_ACCEPT, *_HOLD):
                while _succeeds(*_iptables(command, '-D', rule)):
                    continue

    def addresses(self):
        """The addresses at which published ports answer, such as those of Docker's networks."""
        found = [address for each in Device.interfaces() for address in each.addresses]
        if localhost.is_open():
            # Another program may have flushed the table that protects it.
            self._cache.result_of('localhost', None, _protect_localhost)
            found.append(LOCALHOST)
        return found

    @staticmethod
    def listening():
        """{port on which programs of this host listen, such as ``22/tcp``: whether they listen only at loopback addresses}."""
        found = {}
        for line in _run('ss', '-Htuln').splitlines():
            protocol, address, port = re.match(r'(\w+) +\S+ +\S+ +\S+ +(\S+):(\d+) ', line).groups()
            plain = address.partition('%')[0].strip('[]')
            only_here = plain != '*' and ipaddress.ip_address(plain).is_loopback
            found['%s/%s' % (port, protocol)] = only_here and found.get('%s/%s' % (port, protocol), True)
        return found

    @staticmethod
    def accepts(address, port):
        """Whether a container accepts TCP connections."""
        try:
            socket.create_connection((address, port), _CONNECT_S).close()
        except OSError:
            return False
        return True

    @staticmethod
    def has_address(address):
        """Whether programs of this host can listen on an address."""
        try:
            with socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, socket.SOCK_DGRAM) as tried:
                tried.bind((address, 0))
        except OSError:
            return False
        return True

    def end_connections(self, address):
        """Forget the TCP connections that are passed on to an address, so that their clients notice at once that its host is down."""
        _succeeds('conntrack', '-D', '-f', 'ipv6' if ':' in address else 'ipv4', '-p', 'tcp', '--reply-src', address)

    end_sessions = staticmethod(end_sessions)

    def forget_datagrams(self, port):
        """Forget where datagrams for a port such as ``53/udp`` went. A steady flow would otherwise stay with the old host."""
        for family in ('ipv4', 'ipv6'):
            _succeeds('conntrack', '-D', '-f', family, '-p', 'udp', '--orig-port-dst', port.partition('/')[0])

    def connections(self):
        """{port: number of open TCP connections to it}, of all connections that this host knows."""
        listed = _run('conntrack', '-L', '-f', 'ipv4', '-p', 'tcp') + _run('conntrack', '-L', '-f', 'ipv6', '-p', 'tcp')
        return Counter('%s/tcp' % port for port in re.findall(r'ESTABLISHED .*? dport=(\d+)', listed))

    def wait_until_closed(self, addresses, limit_s):
        """Wait until no TCP connection to these addresses of containers is open, for at most ``limit_s`` seconds."""
        until = time.monotonic() + limit_s
        while time.monotonic() < until and any(' ESTABLISHED ' in _run('conntrack', '-L', '-p', 'tcp', '--reply-src', each) for each in addresses):
            time.sleep(_PAUSE_S)


def _place_accept(command):
    """Add the rule for forwarded packets unless they reach it already. Returns whether it was added."""
    rules = [line for line in _run(command, '-w', '-S', 'FORWARD').splitlines() if line.startswith('-A ')]
    end = next((number for number, line in enumerate(rules) if _REFUSES_ALL.fullmatch(line)), len(rules))
    if any(_IS_ACCEPT.fullmatch(line) for line in rules[:end]):
        return False
    while _succeeds(*_iptables(command, '-D', _ACCEPT)):
        continue
    table, (chain, *rest) = _ACCEPT
    _run(*(_iptables(command, '-A', _ACCEPT) if end == len(rules) else _iptables(command, '-I', (table, (chain, str(end + 1), *rest)))))
    return True


def _protect_localhost():
    if not _succeeds('nft', 'list', 'table', 'ip', localhost.TABLE):
        _run('nft', '-f', '-', text=localhost.GUARD)


def _add_queue_rules():
    """Add the rules that put held packets into their queue, unless they are there. Returns whether the kernel has accepted them."""
    return all(_succeeds(*_iptables(command, '-C', rule)) or _succeeds(*_iptables(command, '-A', rule)) for command in _COMMANDS for rule in _HOLD)


def _set_bridged(wanted):
    """Have exactly these rules of ``_bridged``, given by their arguments. Without Docker's chain this fails, but then nothing drops the packets."""
    found = re.findall(r'(-[sd]) (\S+) .*--physdev-is-bridged .*--comment "?ringfleet"? ', _execute('iptables', '-w', '-S', 'DOCKER-USER').stdout)
    for action, these, others in (('-I', wanted, found), ('-D', found, wanted)):
        for each in these:
            if each not in others:
                _succeeds(*_iptables('iptables', action, _bridged(*each)))


def _succeeds(*argv):
    return _execute(*argv).returncode == 0


def _iptables(command, action, rule):
    """The command line that checks (-C), appends (-A) or deletes (-D) a rule."""
    table, specification = rule
    return (command, '-w', '-t', table, action, *specification)


if __name__ == '__main__':
    # ringfleet-mesh.service runs this when it is stopped.
    Netfilter().remove()
    Device().remove()
    remove_rules()
