# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends SSH sessions of the user ringfleet. sshd checks a key only at the login."""

from __future__ import annotations

import contextlib
import os
import re
import signal
from collections.abc import Collection
from ipaddress import ip_address
from pathlib import Path

from ...errors import NetworkError
from ...lib.ssh import USER
from .commands import Commands

_run = Commands('iproute2').run
_TITLE = re.compile(r'sshd(-session)?: %s(@| |\0|$)' % USER)


def end_sessions(kept: Collection[str]) -> None:
    """End all but those from these addresses: a stolen key works from any address.

    :raises NetworkError: ss fails, or a process cannot be ended.
    """
    members = set(map(ip_address, kept))
    for line in _run('ss', '-Htnp', 'state', 'established').splitlines():
        peer = line.split()[3].rpartition(':')[0].partition('%')[0].strip('[]')
        if ip_address(peer.replace('::ffff:', '') if '.' in peer else peer) not in members:
            for pid in re.findall(r'"sshd(?:-session)?",pid=(\d+)', line):
                _end(int(pid))


def _end(pid: int) -> None:
    try:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if _TITLE.match(Path('/proc/%d/cmdline' % pid).read_text('utf-8', 'replace')):
                os.kill(pid, signal.SIGTERM)
    except OSError as exc:
        raise NetworkError('The SSH session of a removed host (process %d) cannot be ended: %s' % (
            pid, exc.strerror), 'Run the playbook join.') from exc
