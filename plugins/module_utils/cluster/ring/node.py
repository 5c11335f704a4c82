# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ring node of this host, as a service of systemd."""

from __future__ import annotations

import os
import socket
from pathlib import Path

from ...errors import StoreUnavailable
from ...lib.commands import execute
from ...store.last_repair import repaired_at
from .view import View, parse

_UNIT = 'ringfleet-node.service'
# A unit of its own, because Java cannot run within the limits of the watcher.
_VIEW_UNIT = 'ringfleet-ring-view.service'
_VIEW_FILE = Path('/run/ringfleet-ring-view')
_JOINED_FILE = '/var/lib/ringfleet/node/joined'
_CONNECT_S = 2.0
_COMMAND_S = 120.0


class SystemdNode:
    """The node that the role member installs."""

    def __init__(self, repaired_file: str) -> None:
        self._repaired_file = repaired_file

    def view(self) -> View | None:
        """The ring as the node sees it, or None if it does not say. Takes seconds of CPU time."""
        _VIEW_FILE.unlink(missing_ok=True)
        if _systemctl('start', _VIEW_UNIT):
            # The watcher reports this. A failed unit would alert the host's monitoring for good.
            _systemctl('reset-failed', _VIEW_UNIT)
            return None
        try:
            return parse(_VIEW_FILE.read_text(encoding='utf-8', errors='replace'))
        except FileNotFoundError:
            # The former watcher had started the unit, which still wrote to the deleted file.
            return None

    def accepts(self, address: str, port: int) -> bool:
        """Whether a port of this or another node accepts connections."""
        try:
            socket.create_connection((address, port), _CONNECT_S).close()
        except OSError:
            return False
        return True

    def restart(self) -> None:
        """Begin a restart, unless the node is stopped. :raises StoreUnavailable: that failed."""
        if failure := _systemctl('try-restart', '--no-block', _UNIT):
            raise StoreUnavailable('The ring node cannot be restarted: systemctl %s' % failure,
                                   'Run "systemctl restart ringfleet-node".')

    def complete_at(self) -> int:
        """The wall-clock millisecond at which the node was last repaired or joined, or 0."""
        joined_s = os.path.getmtime(_JOINED_FILE) if os.path.exists(_JOINED_FILE) else 0
        return max(int(repaired_at(self._repaired_file)), int(joined_s * 1000))


def _systemctl(*arguments: str) -> str:
    """Why the command failed, or ''."""
    return execute(('systemctl', *arguments), '', {}, _COMMAND_S)[1]
