# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How hosts of the fleet reach each other over SSH: with their own keys, and without the settings
of any user.
"""

from __future__ import annotations

from ..errors import EngineError
from ..model import HostRow

USER = 'ringfleet'
_SSH_FAILED = 255


def known_host(row: HostRow) -> str:
    """The line for the file of known hosts with which only this host is accepted.

    :raises EngineError: its key is not known.
    """
    if not row.ssh_host_key:
        raise EngineError(
            'Host %s has not reported its SSH host key' % row.host,
            'Run ringfleet.core.join on it again.',
        )
    port = '' if row.ssh_port == 22 else ':%d' % row.ssh_port
    return '%s %s\n' % ('[%s]%s' % (row.address, port) if port else row.address, row.ssh_host_key)


def ssh_command(row: HostRow, key_file: str, known_file: str, control_path: str) -> list[str]:
    """The ssh command with all options for a host, but without its address.

    :param known_file: a file with the line of ``known_host``. :param control_path: socket of the
        connection that several commands share.
    """
    options = (
        'BatchMode=yes',
        'IdentitiesOnly=yes',
        'StrictHostKeyChecking=yes',
        'UserKnownHostsFile=%s' % known_file,
        'GlobalKnownHostsFile=/dev/null',
        'HostKeyAlgorithms=%s' % row.ssh_host_key.split(' ', 1)[0],
        'ConnectTimeout=10',
        'ServerAliveInterval=5',
        'LogLevel=ERROR',
        'ControlPath=%s' % control_path,
    )
    command = ['ssh', '-F', '/dev/null', '-T', '-p', str(row.ssh_port), '-i', key_file]
    return command + [word for each in options for word in ('-o', each)]


def refusal(host: str, output: str, status: int) -> EngineError:
    """The error for a command that failed on a host. :param output: what ssh and the host wrote."""
    last = output.strip().rpartition('\n')[2]
    if status == _SSH_FAILED:
        return EngineError(
            '%s cannot be reached: %s' % (host, last or 'no answer'),
            'Check that %s is up, and that its SSH server is open to this host.' % host,
        )
    return EngineError('%s refuses: %s' % (host, last or 'exit status %d' % status))
