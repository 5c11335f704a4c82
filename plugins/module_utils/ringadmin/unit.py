# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Notices that the ring node of this host fails to start, and says why."""

from __future__ import annotations

import re
import socket
import subprocess
import time

from .config import Config, RingAdminError

_POLL_S = 0.5
# The first failure may pass, for example if the seeds of a new ring start later than this node.
_FAILURES = 2
_SHOWN_LINES, _SHOWN_CHARACTERS = 15, 400
# Routine messages, and the frames of Java's stack traces.
_NOISE = re.compile(r'INFO |\s*at [\w$./<>]+\(|\s*\.\.\. \d+ ')


class Start:
    """The start of a unit, from the moment at which this object is made."""

    def __init__(self, unit: str) -> None:
        self._unit = unit
        self._restarts = int(self._shown().get('NRestarts') or 0)

    def check(self) -> None:
        """:raises RingAdminError: the unit has stopped or fails again and again."""
        shown = self._shown()
        failures = int(shown.get('NRestarts') or 0) - self._restarts + (
            shown.get('SubState') == 'auto-restart')
        if shown.get('ActiveState') in ('failed', 'inactive') or failures >= _FAILURES:
            raise self.error('the ring node stopped')

    def error(self, problem: str) -> RingAdminError:
        """An error with the end of the unit's journal."""
        text = _output('journalctl', '-u', self._unit, '-b', '-n', '1000', '-o', 'cat', '-q')
        lines = [line[:_SHOWN_CHARACTERS] for line in text.splitlines()
                 if line.strip() and not _NOISE.match(line)]
        return RingAdminError('\n'.join([f'{problem}. From "journalctl -u {self._unit}":',
                                         *lines[-_SHOWN_LINES:]]))

    def _shown(self) -> dict[str, str]:
        text = _output('systemctl', 'show', '-p', 'ActiveState,SubState,NRestarts', self._unit)
        return dict(line.split('=', 1) for line in text.splitlines())


def listens(config: Config) -> dict[str, bool]:
    """Wait until the node accepts clients, which needs no other node to be well.

    :raises RingAdminError: it fails, or is not there after ``config.timeout`` seconds.
    """
    start, deadline = Start(config.unit), time.monotonic() + config.timeout
    while True:
        try:
            socket.create_connection((config.address, config.port), _POLL_S).close()
            return {'changed': False}
        except OSError as error:
            start.check()
            if time.monotonic() > deadline:
                raise start.error(
                    f'the ring node is not up after {config.timeout:.0f} s: {error}') from error
        time.sleep(_POLL_S)


def _output(*argv: str) -> str:
    return subprocess.run(argv, stdout=subprocess.PIPE, encoding='utf-8', errors='replace',
                          check=False).stdout
