# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pings other hosts through the tunnel, with packets of full size.

Their kernels answer, also while their watchers are down.
"""
from __future__ import annotations

import contextlib
import os
import socket
import struct
from collections.abc import Iterable, Mapping
from ipaddress import ip_address

from .peers import DEVICE

# Options that Python does not name: IP_MTU_DISCOVER and IPV6_MTU_DISCOVER. With the value 3, the
# kernel never splits a packet.
_WHOLE = {4: (socket.IPPROTO_IP, 10, 3), 6: (socket.IPPROTO_IPV6, 23, 3)}
# ICMP_FILTER and ICMPV6_FILTER: a bit for each type that the socket does not receive.
_ALL = 0xffffffff
_ANSWERS = {4: (255, 1, struct.pack('=I', _ALL ^ 1)),
            6: (socket.IPPROTO_ICMPV6, 1, struct.pack('=8I', *[_ALL] * 4, _ALL ^ 2, *[_ALL] * 3))}
_TYPES = {4: (socket.AF_INET, socket.IPPROTO_ICMP, 8),
          6: (socket.AF_INET6, socket.IPPROTO_ICMPV6, 128)}
# Lengths of the headers of IP and ICMP.
_HEADERS = {4: 28, 6: 48}
# Sequence number of all pings.
_NUMBER = 7253
# Room for the answers of a large fleet until they are read.
_SO_RCVBUFFORCE, _BUFFER = 33, 1 << 21


class Pings:
    """Pings in rounds. A round ends when the next one begins."""

    def __init__(self) -> None:
        self._sockets: dict[int, socket.socket] = {}
        self._round = 0
        # Other programs of this host ping too.
        self._first = os.getpid()

    def send(self, sources: Iterable[str], targets: Mapping[str, int], size: int) -> None:
        """Begin a round.

        :param sources: addresses of this host. :param size: of the whole packets, in bytes.
        :param targets: {address: the mark that leads there through the tunnel}.
        """
        for each in self._sockets.values():
            each.close()
        self._sockets = {}
        self._round += 1
        for source in sources:
            version = ip_address(source).version
            if version not in self._sockets:
                # If the device was removed, nobody answers.
                with contextlib.suppress(OSError):
                    self._sockets[version] = _socket(source)
        for address, mark in targets.items():
            version = ip_address(address).version
            if version in self._sockets:
                with contextlib.suppress(OSError):
                    self._sockets[version].setsockopt(socket.SOL_SOCKET, socket.SO_MARK, mark)
                    self._sockets[version].sendto(self._request(version, size), (address, 0))

    def answered(self) -> set[str] | None:
        """The addresses that have answered in this round, None before the first one."""
        if not self._round:
            return None
        found: set[str] = set()
        for version, each in self._sockets.items():
            with contextlib.suppress(OSError):
                while True:
                    packet, sender = each.recvfrom(1 << 16)
                    start = (packet[0] & 15) * 4 if version == 4 else 0
                    if struct.unpack_from('>HH', packet, start + 4) == (self._ident(), _NUMBER):
                        found.add(sender[0])
        return found

    def _request(self, version: int, size: int) -> bytes:
        kind = _TYPES[version][2]
        # Only the header counts, because the rest is zero. The kernel computes the sum for IPv6.
        total = (kind << 8) + self._ident() + _NUMBER
        total = (total & 0xffff) + (total >> 16)
        total = (total & 0xffff) + (total >> 16)
        header = struct.pack('>BBHHH', kind, 0, total ^ 0xffff, self._ident(), _NUMBER)
        return header + bytes(size - _HEADERS[version])

    def _ident(self) -> int:
        """Another one in each round. The other host always accepts pings of an open connection."""
        return (self._first + self._round) & 0xffff


def _socket(source: str) -> socket.socket:
    """A socket that sends and receives through the tunnel only."""
    version = ip_address(source).version
    family, protocol, _kind = _TYPES[version]
    made = socket.socket(family, socket.SOCK_RAW, protocol)
    try:
        made.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, DEVICE.encode())
        made.setsockopt(socket.SOL_SOCKET, _SO_RCVBUFFORCE, _BUFFER)
        made.setsockopt(*_WHOLE[version])
        made.setsockopt(*_ANSWERS[version])
        made.bind((source, 0))
        made.setblocking(False)
    except OSError:
        made.close()
        raise
    return made
