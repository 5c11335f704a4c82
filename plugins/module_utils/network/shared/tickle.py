# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes clients that wait for an answer send a packet, so that their connections can be reset.

A reset needs the sequence number of its connection. A client reveals it when it gets an unexpected
SYN (RFC 5961, section 4). Pacemaker and CTDB call this a tickle. This file runs as a program in the
network namespace of an ambassador, and reads lines of ``conntrack -L``.
"""

from __future__ import annotations

import re
import socket
import struct
import sys

_ORIGINAL = re.compile(r'ESTABLISHED src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+)')
# Connection tracking ignores a packet with both flags, and so does not change its port.
_SYN_ACK = 0x12
_HEADER_WORDS = 5


def segment(source: str, port: int, client: str, client_port: int) -> bytes:
    """The TCP header of a tickle."""
    header = struct.pack('!HHIIBBH', port, client_port, 0, 0, _HEADER_WORDS << 4, _SYN_ACK, 0)
    words = struct.unpack('!12H', socket.inet_aton(source) + socket.inet_aton(client) + header)
    checksum = -(sum(words) + socket.IPPROTO_TCP + 4 * _HEADER_WORDS) % 0xffff
    return header + struct.pack('!HH', checksum, 0)


def send(source: str, port: int, client: str, client_port: int) -> None:
    """Tickle one client over IPv4. :raises OSError: the packet cannot be sent."""
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        raw.bind((source, 0))
        raw.sendto(segment(source, port, client, client_port), (client, 0))


def main() -> None:
    """Tickle the client of each connection on the standard input."""
    for client, source, client_port, port in _ORIGINAL.findall(sys.stdin.read()):
        send(source, int(port), client, int(client_port))


if __name__ == '__main__':
    main()
