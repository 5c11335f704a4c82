# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The UDP socket for messages between hosts."""

from __future__ import annotations

import contextlib
import socket
import threading
from collections.abc import Callable

from ...errors import NetworkError
from .message import SIZE


class Datagrams:
    """:param address: that of this host. :param port: the same on every host."""

    def __init__(self, address: str, port: int) -> None:
        self._address = address
        self._port = port
        self._socket: socket.socket | None = None

    def listen(self, receive: Callable[[bytes, str], None]) -> None:
        """Call ``receive(data, address)`` on another thread from now on. Can be repeated.

        :raises NetworkError: the port is in use, or this host does not have its address.
        """
        if self._socket is not None:
            return
        made = socket.socket(socket.AF_INET6 if ':' in self._address else socket.AF_INET,
                             socket.SOCK_DGRAM)
        try:
            made.bind((self._address, self._port))
        except OSError as exc:
            made.close()
            raise NetworkError('UDP port %d cannot be used: %s' % (self._port, exc.strerror),
                               'Until it is free, moves and failovers take longer.') from exc
        self._socket = made
        threading.Thread(target=self._read, args=(made, receive), name='datagrams',
                         daemon=True).start()

    def send(self, data: bytes, address: str) -> None:
        """Never blocks. A datagram that cannot be sent is lost like any other."""
        opened = self._socket
        if opened is not None:
            with contextlib.suppress(OSError):
                opened.sendto(data, socket.MSG_DONTWAIT, (address, self._port))

    def _read(self, opened: socket.socket, receive: Callable[[bytes, str], None]) -> None:
        try:
            while True:
                # One byte more, so that a longer datagram is not cut to a valid one.
                data, sender = opened.recvfrom(SIZE + 1)
                receive(data, sender[0])
        finally:
            # The thread prints its exception, and the next call of listen starts another one.
            opened.close()
            self._socket = None
