# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keepalived of this host, and the command that claims its address from a provider."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...errors import FilesError, NetworkError
from ...lib.commands import execute
from ..kernel.iproute import listed

# The role member names both in the configuration.
_FAULT = Path('/var/lib/ringfleet/cannot-forward')
_PEERS = Path('/var/lib/ringfleet/unicast-peers.conf')
_RELOAD = ('systemctl', '--no-block', 'try-reload-or-restart', 'ringfleet-address.service')
_UNIT = Path('/etc/systemd/system/ringfleet-address.service')
_TIMEOUT_S = 30.0
CLAIM_UNIT = 'ringfleet-claim'
# With a user, it gets HOME. The levels keep a success out of the journal.
_CLAIM = ('Type=oneshot', 'User=root', 'TimeoutStartSec=%d' % _TIMEOUT_S, 'TimeoutStopSec=2',
          'StandardOutput=null', 'StandardError=journal', 'SyslogIdentifier=' + CLAIM_UNIT,
          'SyslogLevel=warning', 'LogLevelMax=notice')


class Keepalived:
    """Methods raise NetworkError if a program of the host fails."""

    def __init__(self) -> None:
        self._is_loaded = True

    @staticmethod
    def is_master(address: str) -> bool:
        """Whether a device has the address. A bind cannot tell that with ip_nonlocal_bind."""
        return any(any(device.get('addr_info', ()))
                   for device in listed('ip', 'address', 'show', 'to', address))

    @staticmethod
    def set_eligible(is_eligible: bool) -> None:
        """Let this host take part in elections, or make it give up the address.

        :raises FilesError: the file that keepalived tracks cannot be written.
        """
        wanted = b'0\n' if is_eligible else b'1\n'
        try:
            if not _FAULT.exists() or _FAULT.read_bytes() != wanted:
                # In place, so that it works on a full disk.
                with open(os.open(_FAULT, os.O_WRONLY | os.O_CREAT, 0o644), 'wb') as stream:
                    stream.write(wanted)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (_FAULT, exc)) from exc

    def set_peers(self, own: str, peers: Sequence[str]) -> None:
        """Send VRRP from one address to these. The master keeps the virtual address meanwhile.

        :raises FilesError: the configuration cannot be written.
        """
        lines = ['unicast_src_ip ' + own, 'unicast_peer {', *peers, '}'] if peers else []
        new, text = _PEERS.with_suffix('.new'), '\n'.join(['# Written by the watcher', *lines, ''])
        try:
            # A reload during the first election can leave two masters.
            if self._is_loaded and _PEERS.exists() and _PEERS.read_bytes() == text.encode():
                return
            new.write_text(text, encoding='utf-8')
            os.replace(new, _PEERS)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (_PEERS, exc)) from exc
        # A new host gets its watcher first.
        failure = execute(_RELOAD, '', {}, _TIMEOUT_S)[1] if _UNIT.exists() else ''
        self._is_loaded = not failure
        if failure:
            raise NetworkError('keepalived cannot be reloaded: systemctl ' + failure)

    @staticmethod
    def claim(command: Sequence[str], variables: Mapping[str, str]) -> str:
        """Run the user's command. Returns how it failed, or ''. Its errors go to the journal."""
        # As a service: sudo, snaps and the tools of providers fail in the watcher's sandbox.
        return execute([
            'systemd-run', '--quiet', '--collect', '--unit', CLAIM_UNIT, '--description',
            'Claim of the virtual IP address (ringfleet)', *('-p' + each for each in _CLAIM),
            *('--setenv=%s=%s' % each for each in variables.items()), '--',
            *(word.replace('$', '$$') for word in command)], '', {}, 2 * _TIMEOUT_S)[1]
