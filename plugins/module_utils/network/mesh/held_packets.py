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
import time

from ..kernel.netlink import attribute, attributes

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
# The verdict that passes a packet through the rules of its chain again.
REPEAT = 4
_DROP = 0
# Between two connections that go on, and for all of them.
_PAUSE_S, _RELEASE_S = 0.025, 2.0
# The setting for the length of the queue, and its value. A client that waits repeats its packet several times.
_LENGTH, _MOST_PACKETS = 3, 16384
# Bytes of each packet that are read. The ports follow the header of IPv4, with up to 60 bytes, or that of IPv6 with 40.
_COPIED = 64
_PROTOCOLS = {socket.IPPROTO_TCP: 'tcp', socket.IPPROTO_UDP: 'udp'}


class HeldPackets:
    """A queue in the network namespace of this thread. Rules of the packet filter put packets there.

    :param mark: the bit by which the rules know a packet. It is removed when the packet goes on.
    :param number: of the queue. :param describe: (packet) to what decides about it, by default its port. :param verdict: for packets that go on.
    :raises OSError: the kernel has no such queue, or another program uses it.
    """

    def __init__(self, mark, number=QUEUE, describe=None, verdict=_ACCEPT):
        self._mark = mark
        self._number = number
        self._describe = describe or _port
        self._verdict = verdict
        # {id of a packet: (its description, its mark)}
        self._packets = {}
        self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETFILTER)
        self._socket.setsockopt(*_NO_ENOBUFS, 1)
        self._socket.bind((0, 0))
        self._send(_CONFIG, attribute(_COMMAND, struct.pack('>BxH', _BIND, 0)), _ACKNOWLEDGE)
        error = struct.unpack_from('=i', self._socket.recv(4096), 16)[0]
        if error:
            raise OSError(-error, os.strerror(-error))
        self._send(_CONFIG, attribute(_PARAMETERS, struct.pack('>IB', _COPIED, _COPY_PACKET)) + attribute(_LENGTH, struct.pack('>I', _MOST_PACKETS)))
        self._socket.setblocking(False)

    def release(self, held):
        """Let all packets go on except those to the ports in ``held``, which are texts such as ``8080/tcp``."""
        self.waiting()
        for ident in [ident for ident, (port, _mark) in self._packets.items() if port not in held]:
            self._decide(ident, self._verdict)

    def release_connections(self, may_go):
        """Let one packet go on for each description for which a function returns true, and drop its repetitions. Takes up to two seconds.

        All at once, they would overflow the server's queue of new connections, which can be as short as five.
        """
        self.waiting()
        chosen = {ident: described for ident, (described, _mark) in self._packets.items() if may_go(described)}
        # The kernel drops the packets in a queue without notice when a chain is removed, so the last one is the safest.
        last = {described: ident for ident, described in chosen.items()}
        for ident in chosen.keys() - last.values():
            self._decide(ident, _DROP)
        for ident in last.values():
            self._decide(ident, self._verdict)
            time.sleep(min(_PAUSE_S, _RELEASE_S / len(last)))

    def _decide(self, ident, verdict):
        mark = self._packets.pop(ident)[1] & ~self._mark
        self._send(_VERDICT, attribute(_VERDICT_HEADER, struct.pack('>II', verdict, ident)) + attribute(_MARK, struct.pack('>I', mark)))

    def waiting(self):
        """The descriptions of the packets in the queue."""
        with contextlib.suppress(BlockingIOError):
            while True:
                self._read(self._socket.recv(1 << 16))
        return [described for described, _mark in self._packets.values()]

    def close(self):
        """Give up the queue. The kernel drops the packets in it."""
        self._socket.close()

    def _read(self, message):
        if struct.unpack_from('=H', message, 4)[0] != _PACKET:
            return
        found = dict(attributes(message[20:struct.unpack_from('=I', message)[0]]))
        self._packets[struct.unpack_from('>I', found[_HEADER])[0]] = (self._describe(found[_PAYLOAD]), struct.unpack('>I', found[_MARK])[0])

    def _send(self, kind, body, flags=0):
        # A netlink header, then one of netfilter with the number of the queue.
        self._socket.send(struct.pack('=IHHII', 20 + len(body), kind, _REQUEST | flags, 0, 0) + struct.pack('>BBH', 0, 0, self._number) + body)


def _port(packet):
    """The port to which a packet goes, such as ``8080/tcp``."""
    is_v4 = packet[0] >> 4 == 4
    start, protocol = ((packet[0] & 15) * 4, packet[9]) if is_v4 else (40, packet[6])
    return '%d/%s' % (struct.unpack_from('>H', packet, start + 2)[0], _PROTOCOLS.get(protocol))
