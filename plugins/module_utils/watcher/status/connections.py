# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits the connections of a server, so that silent clients cannot use up threads and files."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import sys
import threading
from typing import Any

MOST = 64
IDLE_S = 10.0


class LimitedServer(socketserver.ThreadingTCPServer):
    """Has at most MOST connections, and closes those that are silent for IDLE_S.

    A further connection ends the oldest one. Refusing it would let silent clients lock others out.
    """

    daemon_threads = True
    request_queue_size = MOST

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._open: list[socket.socket] = []
        self._changed = threading.Condition()

    def process_request(self, request: Any, client_address: Any) -> None:
        """Start the thread of a connection as soon as there is room for it."""
        request.settimeout(IDLE_S)
        with self._changed:
            if len(self._open) >= MOST:
                # Its client may have ended it already.
                with contextlib.suppress(OSError):
                    self._open[0].shutdown(socket.SHUT_RDWR)
            self._changed.wait_for(lambda: len(self._open) < MOST)
            self._open.append(request)
        super().process_request(request, client_address)

    def shutdown_request(self, request: Any) -> None:
        """Close a connection, and make room for the next one."""
        with self._changed:
            self._open = [each for each in self._open if each is not request]
            self._changed.notify()
        super().shutdown_request(request)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Report errors, except for clients that are silent or gone."""
        if not isinstance(sys.exc_info()[1], (socket.timeout, ConnectionError)):
            super().handle_error(request, client_address)
