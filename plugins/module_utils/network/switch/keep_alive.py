# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the connections to a container between two requests.

Under load, a proxy never leaves a connection idle, and a pause within an answer looks like its end.
But the next request proves that the answer was complete. If that is a GET, the connection is reset
before the application sees it, and the client repeats it on a new one (RFC 9112, section 9.3.1).
"""

from __future__ import annotations

import re
from collections.abc import Container, Sequence
from contextlib import suppress

from ..kernel.commands import Commands
from ..kernel.nftables import elements
from ..kernel.sockets import (
    ESTABLISHED,
    FIN_WAIT1,
    LISTEN,
    SYN_RECV,
    TcpSocket,
    end_if_unchanged,
    tcp_sockets,
)
from ..shared import tickle

_PROGRAMS = Commands('nftables')
# After this silence, the container may stop. The second is for clients that keep asking.
_IDLE_MS, _GAP_MS = 2000, 20
# A silent client may be within a transaction, so only the server ends these connections: SQL
# Server, Oracle, Firebird, MySQL, PostgreSQL, AMQP, Redis, PgBouncer, Neo4j, CockroachDB, MongoDB.
_DATABASES = frozenset({1433, 1521, 3050, 3306, 5432, 5672, 6379, 6432, 7687, 26257, 27017})
_TABLE = 'ringfleet_drain'
# The data begins with "GET /", after a TCP header without or with timestamps. The set "answered"
# has the connections on which "HTTP/1." and a final status have followed the last request. The
# rules outlast the drain, because a container may ignore its stop signal for ten seconds.
_RESET = '''table ip %(table)s { set used { type ipv4_addr . inet_service; timeout 30s; }; }
flush table ip %(table)s
flush set ip %(table)s used
table ip %(table)s {
  set used { type ipv4_addr . inet_service; timeout 30s; %(used)s }
  set ended { type ipv4_addr . inet_service; flags dynamic; timeout 5s; }
  set answered { type ipv4_addr . inet_service; flags dynamic; timeout 5s; }
  chain answer { ip daddr . tcp dport @used add @answered { ip daddr . tcp dport }; }
  chain answers {
    type filter hook output priority 0;
    tcp doff 5 @th,160,56 0x485454502f312e @th,232,8 != 0x31 goto answer;
    tcp doff 8 @th,256,56 0x485454502f312e @th,328,8 != 0x31 goto answer;
  }
  chain end { add @ended { ip saddr . tcp sport } reject with tcp reset; }
  chain requests {
    type filter hook input priority 0;
    ip saddr . tcp sport != @used accept;
    tcp flags & psh == psh delete @answered { ip saddr . tcp sport };
    ip length > 4096 accept;
    tcp flags & psh == psh tcp doff 5 @th,160,40 0x474554202f goto end;
    tcp flags & psh == psh tcp doff 8 @th,256,40 0x474554202f goto end;
  }
}
'''


def listening_ports() -> frozenset[int]:
    """The TCP ports of this thread's network namespace, without those at loopback addresses."""
    return frozenset(each.port for each in tcp_sockets(LISTEN) if not each.address.is_loopback)


def end_idle(own: Container[str], waited_s: float) -> bool:
    """End idle connections to this thread's network namespace. Returns whether none is in use.

    :param own: addresses of clients that do not count. :param waited_s: since the first call.
    """
    found = _from_outside(own)
    if not found:
        return True
    _reset_at_next_request(found)
    ended = _clients_in('ended')
    found = _from_outside(own)
    # After the listing, so that a later request shows as a change of the socket.
    answered = _clients_in('answered')
    busy = [each for each in found
            if not _finish(each, _client(each) in ended, _client(each) in answered, waited_s)]
    return not busy


def _from_outside(own: Container[str]) -> list[TcpSocket]:
    ports = listening_ports()
    return [each for each in tcp_sockets(SYN_RECV, ESTABLISHED, FIN_WAIT1)
            if each.port in ports and each.peer not in own and not each.address.is_loopback]


def _client(connection: TcpSocket) -> str:
    return '%s . %d' % (connection.peer, connection.peer_port)


def _reset_at_next_request(connections: Sequence[TcpSocket]) -> None:
    # Clients do not repeat the first request of a connection.
    used = {_client(each) for each in connections if each.sent and each.received
            if each.address.version == 4 and each.port not in _DATABASES}
    _PROGRAMS.run('nft', '-f', '-', text=_RESET % {'table': _TABLE, 'used': elements(sorted(used))})


def _clients_in(name: str) -> set[str]:
    listed = _PROGRAMS.run('nft', '-n', 'list', 'set', 'ip', _TABLE, name)
    return set(re.findall(r'[\d.]+ \. \d+', listed))


def _end_unaccepted(connection: TcpSocket) -> bool:
    """With TCP_DEFER_ACCEPT, as in Apache, a connection stays half open until its first request.

    The kernel ends it without a packet, also when the server stops. A proxy would keep it in its
    pool, and later send a request to an address that no container has.
    """
    if not end_if_unchanged(connection):
        return False
    if connection.address.version == 4:
        # A client without a route must not end the drain of the others.
        with suppress(OSError):
            tickle.send(str(connection.address), connection.port,
                        connection.peer, connection.peer_port)
    return True


def _finish(connection: TcpSocket, is_reset: bool, is_answered: bool, waited_s: float) -> bool:
    """End a connection if that is safe. Returns whether it allows the container to stop."""
    if connection.state == SYN_RECV:
        return waited_s * 1000 >= _IDLE_MS and _end_unaccepted(connection)
    if is_reset:
        return end_if_unchanged(connection)
    if connection.queued or connection.received and (
            not connection.sent or connection.received_ms < connection.sent_ms):
        return False
    is_idle = connection.sent_ms >= _IDLE_MS
    if connection.port in _DATABASES:
        return is_idle
    keeps_asking = waited_s * 1000 - connection.received_ms >= _IDLE_MS
    is_in_gap = keeps_asking and is_answered and connection.sent_ms >= _GAP_MS
    if is_in_gap or is_idle and not connection.sent:
        return end_if_unchanged(connection)
    # Silence proves nothing: with TLS or HTTP/2, a server sends data before it answers. Only the
    # server ends such a connection.
    return is_idle
