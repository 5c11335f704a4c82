# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices changes of the network configuration without running a program. See rtnetlink(7)."""

from __future__ import annotations

import socket
import struct

# RTNLGRP_*: links, neighbours, and the addresses, routes and rules of IPv4 and IPv6.
_GROUPS = sum(1 << (group - 1) for group in (1, 3, 5, 7, 8, 9, 11, 19))
# The type of a message, and the state of a neighbour.
_HEAD = struct.Struct('=4xH18xH')
_RTM_NEWNEIGH, _NUD_PERMANENT = 28, 0x80


class Changes:
    """Listens to the kernel from the first call on."""

    def __init__(self) -> None:
        self._socket: socket.socket | None = None

    def take(self) -> bool:
        """Whether anything may have changed since the last call."""
        found = self._socket is None
        try:
            if self._socket is None:
                self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
                self._socket.bind((0, _GROUPS))
            while True:
                kind, state = _HEAD.unpack(self._socket.recv(_HEAD.size, socket.MSG_DONTWAIT))
                # The neighbours that ARP finds change their state all the time.
                found = found or kind != _RTM_NEWNEIGH or bool(state & _NUD_PERMANENT)
        except BlockingIOError:
            return found
        except (OSError, struct.error):
            # Messages were lost.
            if self._socket is not None:
                self._socket.close()
            self._socket = None
            return True
