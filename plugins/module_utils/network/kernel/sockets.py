# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and ends the TCP sockets of this thread's network namespace, as in sock_diag(7).

Between two runs of ``ss``, an idle connection could receive its next request.
"""

from __future__ import annotations

import os
import socket
import struct
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv6Address

from .netlink import attributes

ESTABLISHED, SYN_RECV, FIN_WAIT1, LISTEN = 1, 3, 4, 10
_NETLINK_SOCK_DIAG, _INET_DIAG_INFO = 4, 2
_ERROR, _DONE, _BY_FAMILY, _DESTROY = 2, 3, 20, 21
_REQUEST, _ACKNOWLEDGE, _DUMP = 1, 4, 0x300
# The fields of inet_diag_msg and tcp_info that a TcpSocket has.
_MESSAGE, _INFO = struct.Struct('=BB2x48s4xII8x'), struct.Struct('=44xI4xI96xII')


@dataclass(frozen=True)
class TcpSocket:
    """``key``: its family and its id in the kernel. ``queued``: bytes that one side has not read.
    ``*_ms``: time since the last data. ``received``, ``sent``: data segments."""

    key: tuple[int, bytes]
    state: int
    address: IPv4Address | IPv6Address
    port: int
    peer: str
    peer_port: int
    queued: int
    sent_ms: int
    received_ms: int
    received: int
    sent: int


def tcp_sockets(*states: int) -> list[TcpSocket]:
    """All sockets in these states. :raises OSError: the kernel refuses."""
    with _kernel() as kernel:
        return [each for family in (socket.AF_INET, socket.AF_INET6) for each in _ask(
            kernel, _BY_FAMILY, _DUMP, (family, bytes(48)), sum(1 << state for state in states))]


def end_if_unchanged(seen: TcpSocket) -> bool:
    """Reset a connection. Returns False instead if it has carried data since it was listed."""
    # The connection may have ended, or the kernel may lack the option INET_DIAG_DESTROY.
    with _kernel() as kernel, suppress(OSError):
        for now in list(_ask(kernel, _BY_FAMILY, _ACKNOWLEDGE, seen.key)):
            if (now.received, now.sent) != (seen.received, seen.sent):
                return False
            list(_ask(kernel, _DESTROY, _ACKNOWLEDGE, seen.key))
    return True


def _kernel() -> socket.socket:
    return socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETLINK_SOCK_DIAG)


def _ask(kernel: socket.socket, kind: int, flags: int, key: tuple[int, bytes],
         states: int = 0) -> Iterator[TcpSocket]:
    kernel.send(struct.pack('=IHH8xBBBxI48s', 72, kind, _REQUEST | flags, key[0],
                            socket.IPPROTO_TCP, 1 << _INET_DIAG_INFO - 1, states, key[1]))
    data = b''
    while True:
        data = data or kernel.recv(1 << 16)
        length, answer, error = struct.unpack_from('=IH10xi', data)
        if answer in (_ERROR, _DONE):
            if error:
                raise OSError(-error, os.strerror(-error))
            return
        yield _parsed(data[16:length])
        data = data[length:]


def _parsed(message: bytes) -> TcpSocket:
    family, state, ident, unread, unsent = _MESSAGE.unpack_from(message)
    port, peer_port, own, peer = struct.unpack_from('>HH16s16s', ident)
    info = dict(attributes(message[_MESSAGE.size:])).get(_INET_DIAG_INFO, bytes(_INFO.size))
    return TcpSocket((family, ident), state, _address(family, own), port,
                     str(_address(family, peer)), peer_port, unread + unsent,
                     *_INFO.unpack_from(info))


def _address(family: int, packed: bytes) -> IPv4Address | IPv6Address:
    if family == socket.AF_INET:
        return IPv4Address(packed[:4])
    return IPv6Address(packed).ipv4_mapped or IPv6Address(packed)
