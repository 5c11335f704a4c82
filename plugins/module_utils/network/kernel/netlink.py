# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The attributes of netlink messages. Pure."""

from __future__ import annotations

import struct
from collections.abc import Iterator


def attribute(kind: int, value: bytes) -> bytes:
    """An attribute, with its padding."""
    return struct.pack('=HH', 4 + len(value), kind) + value + bytes(-len(value) % 4)


def attributes(data: bytes) -> Iterator[tuple[int, bytes]]:
    """(type, value) of each attribute."""
    while len(data) >= 4:
        length, kind = struct.unpack_from('=HH', data)
        yield kind, data[4:length]
        data = data[length + 3 & ~3:]
