# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The format of the datagrams between hosts. Pure.

A message has 33 bytes: its kind, a sequence number, a subject, and an HMAC. The HMAC also covers
what both sides know from the ring: their names, and the start of the sending watcher. So a recorded
message is useless for another host, or after a restart of its sender.
"""

from __future__ import annotations

import hashlib
import hmac
import struct

from ...keyring import keyring

# Signs of life: frequent ones for the backups of a host, and rare ones for all members.
HEARTBEAT, GREETING = 1, 2
# Each of these names the rows that the receiver should read now.
MOVES, HOSTS, WORKLOADS, HEARTBEATS = 3, 4, 5, 6
# The receiver must not skip the reads of its next heartbeat round.
NEWS = 7
# The subject of a message that concerns all rows of its kind.
ALL = 0

_BODY = struct.Struct('!BQQ')
_CODE_BYTES = 16
SIZE = _BODY.size + _CODE_BYTES

# (sender, Heartbeat.started_at of the sender, receiver)
Route = tuple[str, int, str]


def subject_of(ident: str) -> int:
    """The subject of a message about the row with this id."""
    return int.from_bytes(hashlib.sha256(ident.encode()).digest()[:8], 'big')


def encode(key: bytes, route: Route, kind: int, sequence: int, subject: int = ALL) -> bytes:
    """The datagram for a message."""
    body = _BODY.pack(kind, sequence, subject)
    return body + _code(keyring(key).writing, route, body)


def decode(key: bytes, route: Route, data: bytes) -> tuple[int, int, int] | None:
    """(kind, sequence number, subject), or None unless a member has made it for this route."""
    body, code = data[:_BODY.size], data[_BODY.size:]
    for each in keyring(key).accepted:
        if hmac.compare_digest(code, _code(each, route, body)):
            return _BODY.unpack(body)
    return None


def _code(key: bytes, route: Route, body: bytes) -> bytes:
    return hmac.digest(key, ('hint %s %d %s ' % route).encode() + body, 'sha256')[:_CODE_BYTES]
