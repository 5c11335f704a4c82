# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the SSH server of a host will let the other hosts log in, to send images and data."""

from __future__ import annotations

import fnmatch
import os
import re
import socket
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

# The name of the user and of its group.
_USER = 'ringfleet'
_DROP_IN = '/etc/ssh/sshd_config.d/ringfleet.conf'
_KEYS = '/var/lib/ringfleet/transfer/authorized_keys'
_GREETING_S = 5.0
_OPTIONS = ('AllowUsers', 'AllowGroups', 'DenyUsers', 'DenyGroups')

# This file also runs on a Python that is too old, to say so.
if TYPE_CHECKING:
    # [(option in lower case, its value)]
    Rules = list[tuple[str, str]]


def gather(address: str, port: int, peers: Mapping[str, str], root: str,
           output: Callable[..., str | None]) -> dict[str, Any]:
    """The facts about the server.

    :param port: 0 to check only the rules about users. :param peers: {host: its address}.
    :param root: the folder with the host's files. :param output: of a command, None if it fails.
    """
    def settings(peer: str) -> Rules:
        connection = 'user=%s,host=%s,addr=%s,laddr=%s,lport=%d' % (
            _USER, peer, peer, address, port or 22)
        # Newer versions print the names in mixed case.
        return [(name.lower(), value) for name, value in re.findall(
            r'^(\w+) (.*)$', output('sshd', '-T', '-C', connection) or '', re.MULTILINE)]

    seen = [settings(peer) for peer in sorted(peers.values()) or [address]]
    is_needed = bool(port and peers)
    has_keys = any(name == 'authorizedkeysfile' and _KEYS in value for name, value in seen[0])
    return {
        'ssh_rules': next((each for each in seen if any(_refusals(each))), []),
        'ssh_silent_at': port if is_needed and not _greets(address, port) else 0,
        'ssh_ports': [value for name, value in seen[0] if name == 'port'],
        'ssh_lacks_include': is_needed and not has_keys and _lacks_include(root),
        'ssh_unit': 'ssh.service' if output('systemctl', 'cat', 'ssh.service') else 'sshd.service',
    }


def problems(facts: Mapping[str, Any]) -> Iterator[str]:
    """What keeps the other hosts out, each with its remedy. Pure."""
    yield from _refusals(facts['ssh_rules'])
    if port := facts['ssh_silent_at']:
        others = [each for each in facts['ssh_ports'] if each != str(port)]
        yield ('no SSH server answers at port %d of this host, through which the other hosts send '
               'images and data. %s' % (port, 'Set ringfleet_ssh_port to %s' % others[0] if others
                                        else 'Start sshd, and check its ListenAddress'))
    if facts['ssh_lacks_include']:
        yield ('sshd does not read %s, so it would refuse the keys of the other hosts. Add the '
               'line "Include %s" at the top of /etc/ssh/sshd_config' % (_DROP_IN, _DROP_IN))


def _refusals(rules: Rules) -> Iterator[str]:
    for option in _OPTIONS:
        patterns = [each for name, value in rules if name == option.lower()
                    for each in value.split()]
        is_named = any(fnmatch.fnmatch(_USER, each.partition('@')[0]) for each in patterns)
        allows = option.startswith('Allow')
        if patterns and is_named != allows:
            yield ('sshd does not let the user ringfleet log in, as which the other hosts send '
                   'images and data. %s %s in /etc/ssh/sshd_config'
                   % ('Add it to' if allows else 'Exclude it from', option))


def _greets(address: str, port: int) -> bool:
    try:
        with socket.create_connection((address, port), _GREETING_S) as connection:
            # While passwords are being guessed, sshd turns some connections away like this.
            return re.search(b'SSH-|MaxStartups|Not allowed at', connection.recv(1024)) is not None
    except TimeoutError:
        # A busy server. The checks of the other hosts find a port that a firewall blocks.
        return True
    except OSError:
        return False


def _lacks_include(root: str) -> bool:
    """Whether sshd's configuration is at its usual place, and nothing there names the drop-in."""
    folder = Path(root, 'etc/ssh')
    files = [each for each in (folder / 'sshd_config', *folder.glob('sshd_config.d/*'))
             if each.is_file()]
    lines = [line for each in files for line in re.findall(
        r'^\s*include[\s=]+(.*)', each.read_text('utf-8', 'replace'), re.MULTILINE | re.IGNORECASE)]
    return folder / 'sshd_config' in files and not any(
        fnmatch.fnmatch(_DROP_IN, os.path.join('/etc/ssh', pattern.strip('"\'')))
        for line in lines for pattern in line.split())
