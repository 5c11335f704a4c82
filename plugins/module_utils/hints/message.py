# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The format of the datagrams between hosts. Pure.

A message has 25 bytes: its kind, a sequence number, and an HMAC. The HMAC also covers what both
sides know from the ring: their names, and the start of the sending watcher. So a recorded message
is useless for another host, or after a restart of its sender.
"""

from __future__ import annotations

import hmac
import struct

# Signs of life: frequent ones for the backups of a host, and rare ones for all members.
HEARTBEAT, GREETING = 1, 2
# Each of these names the rows that the receiver should read now.
MOVES, HOSTS, WORKLOADS, HEARTBEATS = 3, 4, 5, 6

_BODY = struct.Struct('!BQ')
_CODE_BYTES = 16
SIZE = _BODY.size + _CODE_BYTES

# (sender, Heartbeat.started_at of the sender, receiver)
Route = tuple[str, int, str]


def encode(key: bytes, route: Route, kind: int, sequence: int) -> bytes:
    """The datagram for a message."""
    body = _BODY.pack(kind, sequence)
    return body + _code(key, route, body)


def decode(key: bytes, route: Route, data: bytes) -> tuple[int, int] | None:
    """(kind, sequence number), or None unless a member has made the datagram for this route."""
    body, code = data[:_BODY.size], data[_BODY.size:]
    return _BODY.unpack(body) if hmac.compare_digest(code, _code(key, route, body)) else None


def _code(key: bytes, route: Route, body: bytes) -> bytes:
    return hmac.digest(key, ('hint %s %d %s ' % route).encode() + body, 'sha256')[:_CODE_BYTES]
