# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher's socket. Answers each line with one line, on threads apart from the loop.

Root may call all methods, and members of one group those that only read."""
from __future__ import annotations

import os
import socket
import socketserver
import struct
import threading

from ..errors import ProtocolError
from ..lib.unix_server import UnixServer
from . import envelope

_IDLE_S = 30.0
# What "ringfleet compose", "once" and "jobs" call.
DEPLOYING = ('compose.', 'job.', 'lock.', 'replicas.hold', 'replicas.unhold', 'replicas.info', 'replicas.adopted')
# Members of the reader group must not be able to use up the memory or the threads of the watcher.
_READERS, _READER_BYTES = 8, 1 << 16


class _Handler(socketserver.StreamRequestHandler):
    timeout = _IDLE_S

    def handle(self):
        _pid, user, _group = struct.unpack('3i', self.connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, struct.calcsize('3i')))
        if user == os.getuid():
            self._serve(self.server.registry, envelope.MAX_BYTES)
        elif self.server.readers.acquire(timeout=_IDLE_S if self.server.allowed else 0):
            # Deployers wait for a slot, because cron starts many jobs at once.
            try:
                self._serve(self.server.registry.queries(self.server.allowed), _READER_BYTES)
            finally:
                self.server.readers.release()

    def _serve(self, registry, limit):
        """Answer the requests of one client. :param limit: the largest request in bytes."""
        while True:
            try:
                line = self.rfile.readline(limit + 1)
            except OSError:
                # The client closed the connection or was idle for too long.
                return
            if not line:
                return
            if len(line) > limit:
                text = envelope.failure(None, ProtocolError('The request is larger than %d bytes' % limit))
            else:
                text = registry.answer(line.decode('utf-8', 'replace'), self.server.on_bug)
            try:
                self.wfile.write(text.encode('utf-8') + b'\n')
            except OSError:
                return


class Server(UnixServer):
    """Serves a Registry on a Unix socket. ``reader_group``: id of the group whose members may read, None for none.

    ``allowed``: how the names of further methods begin that they may call.
    """

    def __init__(self, path, registry, on_bug, reader_group=None, allowed=()):
        self.allowed = allowed
        self.registry = registry
        self.readers = threading.BoundedSemaphore(_READERS)
        self.on_bug = on_bug
        super().__init__(path, _Handler, 'socket')
        if reader_group is not None:
            os.chown(path, -1, reader_group)
            os.chmod(path, 0o660)
