# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the network namespaces of containers with ip, bridge, ss, nft, conntrack and nsenter."""

from __future__ import annotations

import re
import sys
import time
from collections.abc import Container, Iterator
from contextlib import contextmanager
from ipaddress import ip_address, ip_network

from ..kernel.commands import Commands
from ..kernel.netns import entered
from ..switch import keep_alive
from ..switch.diverter import Diverter
from . import tickle, unused
from .way import DEVICE, UNMUTE, Rules, mute

_PROGRAMS = Commands('nftables, iproute2, conntrack and util-linux')
# A client that has just connected gets this time to send its request.
_REQUEST_S = 1.0
# The kernel limits the size of a filter.
_MOST_UNUSED = 500
# {line of "conntrack -L", with the address that answers: the options that select such flows}
_REDIRECTED = {r'^udp .* src=(\S+)': ('-p', 'udp'),
               r' SYN_SENT .* src=(\S+)': ('-p', 'tcp', '--state', 'SYN_SENT')}


class Namespaces:
    """:raises NetworkError: a command fails, for example because a container has ended.

    ``pid``: of any process of the container.
    """

    @staticmethod
    def wait(seconds: float) -> None:
        """Give other programs time to notice a change."""
        time.sleep(seconds)

    @staticmethod
    def ports(pid: int) -> frozenset[int]:
        """The TCP ports at which a container listens, not only at loopback addresses."""
        with entered(pid):
            return keep_alive.listening_ports()

    @staticmethod
    def end_idle(pid: int, own: Container[str], waited_s: float) -> bool:
        """As keep_alive.end_idle, for a container."""
        with entered(pid):
            return keep_alive.end_idle(own, waited_s)

    @staticmethod
    def diverter(pid: int) -> Diverter:
        """Prepare to hold or redirect the connections that a container opens."""
        return Diverter(pid)

    @staticmethod
    def end_unused(pid: int) -> None:
        """End the connections to a container that have never carried a byte. Takes up to a second.

        They stay if the kernel lacks the option INET_DIAG_DESTROY.
        """
        found = _unused(pid)
        if not found:
            return
        time.sleep(max(0.0, _REQUEST_S - min(found.values())))
        chosen = sorted(found)[:_MOST_UNUSED]
        # Otherwise the application could receive a request, and then be unable to answer it.
        _run(*_inside(pid, 'nft', '-f', '-'), text=unused.block(chosen))
        try:
            still = sorted(_unused(pid).keys() & chosen)
            if still:
                _PROGRAMS.execute(*_inside(pid, *unused.kill(*still)))
        finally:
            _run(*_inside(pid, 'nft', '-f', '-'), text=unused.UNBLOCK)

    @staticmethod
    @contextmanager
    def muted(address: str) -> Iterator[None]:
        """Drop TCP resets from an address while a helper starts there (way.mute)."""
        # Both commands fail if the kernel cannot filter bridges. The helper must still start.
        _PROGRAMS.execute('nft', '-f', '-', text=mute(address))
        try:
            yield
        finally:
            _PROGRAMS.execute('nft', '-f', '-', text=UNMUTE)

    def apply(self, pid: int, rules: Rules, port: int, address: str) -> None:
        """Apply the rules of a container.

        :param port: UDP port of the tunnel. :param address: that of this host.
        """
        if rules.tunnel and _PROGRAMS.execute(
                *_inside(pid, 'ip', 'link', 'show', DEVICE)).returncode:
            name = 'rf%x' % rules.tunnel
            # Left by a watcher that was killed before the last command.
            _PROGRAMS.execute('ip', 'link', 'delete', name)
            _run('ip', 'link', 'add', name, 'type', 'vxlan', 'id', str(rules.tunnel),
                 'dstport', str(port), 'local', address)
            _run('ip', 'link', 'set', name, 'netns', str(pid), 'name', DEVICE)
        if rules.ip:
            _run(*_inside(pid, 'ip', '-batch', '-'), text=rules.ip)
        if rules.bridge:
            # Entries that are already there are reported as errors.
            _PROGRAMS.execute(*_inside(pid, 'bridge', '-force', '-batch', '-'), text=rules.bridge)
        if rules.nft:
            _run(*_inside(pid, 'nft', '-f', '-'), text=rules.nft)
        if rules.redirects or rules.ended:
            flows = _PROGRAMS.run(*_inside(pid, 'conntrack', '-L', '-f', 'ipv4'))
            if rules.redirects:
                _redirect(pid, flows, rules.serving)
            if rules.ended:
                _wake_clients(pid, flows, rules.ended)


def _unused(pid: int) -> dict[unused.Connection, float]:
    return unused.unused(_PROGRAMS.execute(*_inside(pid, *unused.LIST)).stdout)


def _redirect(pid: int, listed: str, serving: frozenset[str]) -> None:
    """Forget the flows of datagrams and the unanswered connections that lead to other addresses.

    conntrack first finds a connection and then deletes it. One that is answered in between would
    hang until its time-out, so the flows to ``serving`` must not be touched.
    """
    for pattern, flows in _REDIRECTED.items():
        for address in sorted(set(re.findall(pattern, listed, re.MULTILINE)) - serving):
            # Reports an error if they have ended meanwhile.
            _PROGRAMS.execute(*_inside(pid, 'conntrack', '-D', *flows, '--reply-src', address))


def _wake_clients(pid: int, listed: str, networks: tuple[str, ...]) -> None:
    """Without this, a request that a lost host had received would wait for its time-out."""
    lost = [ip_network(each) for each in networks]
    lines = [found[1]
             for found in re.finditer(r'(?m)^tcp .* (ESTABLISHED .* src=(\S+))', listed)
             if any(ip_address(found[2]) in each for each in lost)]
    if lines:
        # It fails if the ambassador has just given up a fixed address. The rules apply anyway.
        _PROGRAMS.execute(*_inside(pid, sys.executable, '-IS', tickle.__file__),
                          text='\n'.join(lines))


def _inside(pid: int, *argv: str) -> tuple[str, ...]:
    """The command line that runs a command in the network namespace of a process."""
    return ('nsenter', '--target', str(pid), '--net', *argv)


def _run(*argv: str, text: str = '') -> None:
    _PROGRAMS.run(*argv, text=text, name=' '.join(argv[:8]))
