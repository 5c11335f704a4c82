# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes connections from the loopback address of this host into a container that has no way out.

The watcher opens each connection inside the container's own network, so no route is needed.
"""

from __future__ import annotations

import contextlib
import selectors
import socket
import threading
from collections.abc import Callable

from ..errors import EngineError, NetworkError
from .kernel import netns

ADDRESS = '127.0.0.1'
_CHUNK, _POLL_S, _CONNECT_S = 1 << 16, 0.5, 5.0
# Each takes one of the watcher's threads. A browser opens six.
_SLOTS = threading.BoundedSemaphore(24)
# Returns the process of a container, its address, and the port.
Target = Callable[[], tuple[int, str, int]]


class Relay:
    """:param port: 0 for a free one. :raises NetworkError: it is taken."""

    def __init__(self, port: int, target: Target) -> None:
        try:
            self._listener = socket.create_server((ADDRESS, port))
        except OSError as exc:
            raise NetworkError('Port %d cannot be opened: %s' % (port, exc.strerror)) from exc
        self._listener.settimeout(_POLL_S)
        self.port: int = self._listener.getsockname()[1]
        self._target, self._closed = target, threading.Event()
        threading.Thread(target=self._accept, name='relay', daemon=True).start()

    def close(self) -> None:
        """End it, with its connections."""
        self._closed.set()

    def _accept(self) -> None:
        with self._listener:
            while not self._closed.is_set():
                if _SLOTS.acquire(timeout=_POLL_S):
                    try:
                        client = self._listener.accept()[0]
                    except (TimeoutError, ConnectionAbortedError):
                        _SLOTS.release()
                        continue
                    threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        try:
            # The client sees the end of its connection, as with any server that is down.
            with client, contextlib.suppress(OSError, EngineError, NetworkError):
                pid, address, port = self._target()
                with netns.entered(pid):
                    server = socket.socket()
                with server:
                    server.settimeout(_CONNECT_S)
                    server.connect((address, port))
                    self._pump(client, server)
        finally:
            _SLOTS.release()

    def _pump(self, client: socket.socket, server: socket.socket) -> None:
        other, reading = {client: server, server: client}, {client, server}
        unsent = dict.fromkeys(other, b'')
        for each in other:
            each.setblocking(False)
        while (reading or any(unsent.values())) and not self._closed.is_set():
            with selectors.PollSelector() as waits:
                for each in other:
                    if events := selectors.EVENT_WRITE * bool(unsent[each]) | (
                            selectors.EVENT_READ * (each in reading and not unsent[other[each]])):
                        waits.register(each, events, each)
                ready = waits.select(_POLL_S)
            for key, events in ready:
                each = key.data
                if events & selectors.EVENT_WRITE:
                    unsent[each] = unsent[each][each.send(unsent[each]):]
                if events & selectors.EVENT_READ:
                    unsent[other[each]] = each.recv(_CHUNK)
                    if not unsent[other[each]]:
                        reading.discard(each)
                        other[each].shutdown(socket.SHUT_WR)
