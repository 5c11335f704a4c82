# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the first packets of new connections while their port is held, and lets them go on when it is released.

The kernel stores the packets in a queue (nfnetlink_queue) until this program decides. If it dropped them, the clients would repeat them only after 1, 3 and
7 s, and so wait longer than the workload is down. If this program ends, the kernel drops them after all.
"""
from __future__ import annotations

import contextlib
import os
import socket
import struct

QUEUE = 7253
_NETFILTER = 12
# If the buffer of the socket is full, the kernel drops further packets, which is no error.
_NO_ENOBUFS = (270, 5)
# Types of messages: a packet, what happens to it, and settings of the queue.
_PACKET, _VERDICT, _CONFIG = 0x300, 0x301, 0x302
_REQUEST, _ACKNOWLEDGE = 1, 4
# Types of attributes of settings, packets and verdicts.
_COMMAND, _PARAMETERS, _HEADER, _VERDICT_HEADER, _MARK, _PAYLOAD = 1, 2, 1, 2, 3, 10
_BIND, _COPY_PACKET, _ACCEPT = 1, 2, 1
# Bytes of each packet that are read. The ports follow the header of IPv4, with up to 60 bytes, or that of IPv6 with 40.
_COPIED = 64
_PROTOCOLS = {socket.IPPROTO_TCP: 'tcp', socket.IPPROTO_UDP: 'udp'}


class HeldPackets:
    """The queue of this host. Rules of the packet filter put packets there.

    :param mark: the bit by which the rules know a packet. It is removed when the packet goes on.
    :raises OSError: the kernel has no such queue, or another program uses it.
    """

    def __init__(self, mark):
        self._mark = mark
        # {id of a packet: (its port, its mark)}
        self._packets = {}
        self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETFILTER)
        self._socket.setsockopt(*_NO_ENOBUFS, 1)
        self._socket.bind((0, 0))
        self._send(_CONFIG, _attribute(_COMMAND, struct.pack('>BxH', _BIND, 0)), _ACKNOWLEDGE)
        error = struct.unpack_from('=i', self._socket.recv(4096), 16)[0]
        if error:
            raise OSError(-error, os.strerror(-error))
        self._send(_CONFIG, _attribute(_PARAMETERS, struct.pack('>IB', _COPIED, _COPY_PACKET)))
        self._socket.setblocking(False)

    def release(self, held):
        """Let all packets go on except those to the ports in ``held``, which are texts such as ``8080/tcp``."""
        with contextlib.suppress(BlockingIOError):
            while True:
                self._read(self._socket.recv(1 << 16))
        for ident in [ident for ident, (port, _mark) in self._packets.items() if port not in held]:
            mark = self._packets.pop(ident)[1]
            self._send(_VERDICT, _attribute(_VERDICT_HEADER, struct.pack('>II', _ACCEPT, ident)) + _attribute(_MARK, struct.pack('>I', mark & ~self._mark)))

    def _read(self, message):
        if struct.unpack_from('=H', message, 4)[0] != _PACKET:
            return
        found = dict(_attributes(message[20:struct.unpack_from('=I', message)[0]]))
        self._packets[struct.unpack_from('>I', found[_HEADER])[0]] = (_port(found[_PAYLOAD]), struct.unpack('>I', found[_MARK])[0])

    def _send(self, kind, attributes, flags=0):
        # A netlink header, then one of netfilter with the number of the queue.
        self._socket.send(struct.pack('=IHHII', 20 + len(attributes), kind, _REQUEST | flags, 0, 0) + struct.pack('>BBH', 0, 0, QUEUE) + attributes)


def _attribute(kind, value):
    return struct.pack('=HH', 4 + len(value), kind) + value + bytes(-len(value) % 4)


def _attributes(data):
    """(type, value) of each attribute."""
    while len(data) >= 4:
        length, kind = struct.unpack_from('=HH', data)
        yield kind, data[4:length]
        data = data[length + 3 & ~3:]


def _port(packet):
    """The port to which a packet goes, such as ``8080/tcp``."""
    is_v4 = packet[0] >> 4 == 4
    start, protocol = ((packet[0] & 15) * 4, packet[9]) if is_v4 else (40, packet[6])
    return '%d/%s' % (struct.unpack_from('>H', packet, start + 2)[0], _PROTOCOLS.get(protocol))
