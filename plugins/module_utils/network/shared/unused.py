# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the connections to a container that have never carried a byte. Pure.

Reverse proxies open such connections in advance. When nginx is asked to stop, it waits for their
first request, until Docker kills it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..kernel.nftables import removal

# (own end, end of the client), each as address:port
Connection = tuple[str, str]

# Lists the TCP sockets of a network namespace with their counters, one per line.
LIST = ('ss', '--no-header', '--oneline', '--tcp', '--numeric', '--all', '--info')
UNBLOCK = removal('ringfleet_unused', ('inet',))
# The time-out ends the block if the watcher dies meanwhile.
_BLOCK = '''table inet ringfleet_unused {
  set ports { type inet_service . inet_service; timeout 5s; elements = { %s }; }
  chain block { type filter hook input priority 0; tcp dport . tcp sport @ports drop; }
}
'''
_LOOPBACK = re.compile(r'(\[::ffff:)?127\.|\[::1\]')


def unused(listing: str) -> dict[Connection, float]:
    """{connection from outside: seconds since it was opened}. :param listing: of ``LIST``."""
    lines = [line.split(None, 5) for line in listing.splitlines()]
    ports = {_port(each[3]) for each in lines if each[0] == 'LISTEN'}
    found = {}
    for state, _received, _sent, own, client, counters in (each for each in lines if each[5:]):
        is_inner = _LOOPBACK.match(own) or own.rpartition(':')[0] == client.rpartition(':')[0]
        # ss leaves out counters that are 0.
        if state == 'ESTAB' and _port(own) in ports and not (is_inner or 'data_segs_' in counters):
            age = re.search(r'lastrcv:(\d+)', counters)
            found[own, client] = int(age[1]) / 1000 if age else 0.0
    return found


def block(connections: Iterable[Connection]) -> str:
    """Input for ``nft -f`` that drops what the clients of these connections send."""
    return UNBLOCK + _BLOCK % ', '.join(sorted(
        {'%s . %s' % (_port(own), _port(client)) for own, client in connections}))


def kill(connection: Connection, *more: Connection) -> tuple[str, ...]:
    """The command that ends connections. It takes at least one: without any, ss would end all."""
    words = [word for own, client in (connection, *more)
             for word in ('or', '(', 'src', own, 'dst', client, ')')]
    return ('ss', '--kill', '--tcp', *words[1:])


def _port(end: str) -> str:
    return end.rpartition(':')[2]
