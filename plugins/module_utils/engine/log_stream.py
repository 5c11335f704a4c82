# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the log of a container without a thread.

Lines that nobody has read wait in Docker, which keeps the file open. So the last lines of a
container arrive even after its removal.
"""

from __future__ import annotations

import contextlib
import socket
import time
from collections.abc import Sequence
from http import HTTPStatus
from urllib.parse import urlencode

from ..errors import EngineError, EngineUnavailable, NoSuchContainer
from .layer import ns_of
from .reader import REMEDY

# (nanoseconds, text)
Line = tuple[int, str]
# As until_ns, it ends a log with its present last line. It is in the year 2255.
PRESENT = 9 * 10 ** 18
_CONNECT_S = 5.0
_CHUNK, _LINE_BYTES = 1 << 20, 26
# The first byte of a message about an error of Docker.
_ERRORS = 3
# The socket holds only a few hundred lines, so Docker gets a moment to refill it.
_GAP_S, _BURST_S = 0.005, 0.2
# Without a terminal, each message has a header that ends with its length in four bytes.
_HEADER = 8
_LONGEST_LINE = 1 << 16


def open_log(url: str, ident: str, has_terminal: bool, since_ns: int, limit: int,
             until_ns: int = 0) -> LogStream:
    """As Engine.follow_log. :param url: of the engine's Unix socket."""
    query = {'stdout': 1, 'stderr': 1, 'timestamps': 1, 'tail': limit or 'all',
             'since': '%d.%09d' % divmod(since_ns + 1, 10 ** 9),
             **({'until': '%d.%09d' % divmod(until_ns, 10 ** 9)} if until_ns else {'follow': 1})}
    connection = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    try:
        connection.settimeout(_CONNECT_S)
        connection.connect('/' + url.partition('://')[2].lstrip('/'))
        # The answer to HTTP/1.0 has no chunks.
        connection.sendall(
            ('GET /containers/%s/logs?%s HTTP/1.0\r\n\r\n' % (ident, urlencode(query))).encode())
    except OSError as exc:
        connection.close()
        raise EngineUnavailable('The Docker engine cannot be reached: %s' % exc, REMEDY) from exc
    return LogStream(connection, has_terminal)


def last_within(lines: Sequence[Line], count: int, size: int) -> list[Line]:
    """The last lines, as many as fit into so many bytes."""
    lines = lines[-count:]
    for at in reversed(range(len(lines))):
        size -= size_of(lines[at])
        if size < 0:
            return list(lines[at + 1:])
    return list(lines)


def size_of(line: Line) -> int:
    """Its bytes as JSON, about."""
    return _LINE_BYTES + len(line[1].encode())


def last_lines(stream: LogStream, count: int, size: int,
               within_s: float) -> tuple[list[Line], bool]:
    """Read a log to its end. Returns them as ``last_within``, and whether there were more.

    :raises EngineError: as LogStream.read, or that takes too long.
    """
    found: list[Line] = []
    deadline, total = time.monotonic() + within_s, 0
    with contextlib.closing(stream):
        while stream.is_open:
            if time.monotonic() > deadline:
                raise EngineError('It is too long to be searched in time. Name a later time to '
                                  'begin with')
            if lines := stream.read(_CHUNK):
                found, total = last_within(found + lines, count, size), total + len(lines)
            elif stream.is_open:
                time.sleep(_GAP_S)
    return found, total > len(found)


def without_headers(stream: bytes) -> bytes:
    """What a program without a terminal has printed. :param stream: all that Docker has sent."""
    parts, end = [], 0
    while (start := end + _HEADER) <= len(stream):
        end = _end_of(stream, end)
        parts.append(stream[start:end])
    return b''.join(parts)


def _end_of(stream: bytes | bytearray, header: int) -> int:
    """Where the message ends whose header begins at this offset."""
    return header + _HEADER + int.from_bytes(stream[header + 4:header + _HEADER], 'big')


class LogStream:
    """Docker's answer to a request for a log. ``is_open`` until all lines are read.

    ``error``: why Docker has ended it early, or ''. ``was_cut``: the connection has broken.
    """

    def __init__(self, connection: socket.socket, has_terminal: bool) -> None:
        self._connection = connection
        self._has_terminal = has_terminal
        self._buffer = bytearray()
        self._has_begun = False
        self._at = 0
        self.error = ''
        self.is_open, self.was_cut = True, False

    def read(self, size: int) -> list[tuple[int, str]]:
        """The (nanoseconds, text) of the lines in the next ``size`` bytes. Does not wait for any.

        :raises EngineError: Docker cannot read this log.
        """
        self._receive(size)
        if not self._has_begun:
            head, gap, body = self._buffer.partition(b'\r\n\r\n')
            if not gap:
                self.was_cut = not self.is_open
                return []
            if int(head.split()[1]) != HTTPStatus.OK:
                self.close()
                is_gone = int(head.split()[1]) in (HTTPStatus.NOT_FOUND, HTTPStatus.CONFLICT)
                raise (NoSuchContainer if is_gone else EngineError)(
                    'Docker refused: %s' % body.decode('utf-8', 'replace').strip())
            self._buffer, self._has_begun = body, True
        lines = [self._line(each) for each in iter(self._next_message, None)]
        self.was_cut = self.was_cut or bool(self._buffer) and not self.is_open
        return lines

    def close(self) -> None:
        """End the request."""
        self.is_open = False
        self._connection.close()

    def _receive(self, size: int) -> None:
        deadline, wait_s = time.monotonic() + _BURST_S, 0.0
        while self.is_open and size > 0 and time.monotonic() < deadline:
            try:
                self._connection.settimeout(wait_s)
                chunk = self._connection.recv(size)
            except (BlockingIOError, socket.timeout):
                break
            except OSError:
                chunk, self.was_cut = b'', True
            if not chunk:
                self.close()
                return
            self._buffer += chunk
            size, wait_s = size - len(chunk), _GAP_S

    def _next_message(self) -> bytes | None:
        buffer = self._buffer
        if self._has_terminal:
            start, end = 0, buffer.find(b'\n') + 1
            if not end and (len(buffer) > _LONGEST_LINE or not self.is_open):
                end = len(buffer)
        else:
            start, end = _HEADER, _end_of(buffer, 0)
        if not 0 < end <= len(buffer):
            return None
        message = bytes(buffer[start:end])
        is_error = not self._has_terminal and buffer[0] == _ERRORS
        del buffer[:end]
        if is_error:
            self.error = message.decode('utf-8', 'replace').strip()
            return None
        return message

    def _line(self, message: bytes) -> tuple[int, str]:
        line = message.decode('utf-8', 'replace').rstrip('\n')
        stamp, _space, text = line.partition(' ')
        try:
            self._at = ns_of(stamp)
        except ValueError:
            # The rest of a long line.
            return self._at, line
        return self._at, text
