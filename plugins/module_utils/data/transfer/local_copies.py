# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs the programs that copy data within this host, and shows whether they make progress."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from collections.abc import Sequence

from ...lib.files.disk import MOST_UNWRITTEN, room, sync_disk_of

_POLL_S = 0.02


class LocalCopies:
    """Several threads may use it at once."""

    def __init__(self) -> None:
        self._running: set[int] = set()
        self._completed = 0

    def run(self, command: Sequence[str], target: str = '') -> tuple[int, str]:
        """Returns the exit status, and the first line of the errors.

        :param target: a path on the disk with which the program must keep pace.
        """
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True, errors='replace',
                              start_new_session=bool(target)) as process:
            self._running.add(process.pid)
            try:
                errors = _paced(process, target) if target else process.communicate()[1]
            finally:
                self._running.discard(process.pid)
        self._completed += process.returncode == 0
        return process.returncode, errors.partition('\n')[0]

    def progress(self) -> object:
        """A value that changes whenever one of the programs reads, writes or succeeds."""
        counters = {}
        for pid in self._running.copy():
            with contextlib.suppress(OSError), open('/proc/%d/io' % pid, 'rb') as stream:
                counters[pid] = stream.read()
        return self._completed, counters


def _paced(process: subprocess.Popen[str], target: str) -> str:
    """Wait for a program, and suspend it whenever it is ahead of the disk. Returns its errors.

    Neither cp nor rsync has an option for this. Reflinks take no space, and so are never held up.
    """
    free = _free(target)
    while True:
        with contextlib.suppress(subprocess.TimeoutExpired):
            return process.communicate(timeout=_POLL_S)[1]
        free = max(free, now := _free(target))
        if free - now >= MOST_UNWRITTEN:
            os.killpg(process.pid, signal.SIGSTOP)
            try:
                sync_disk_of(target)
                free = _free(target)
            finally:
                os.killpg(process.pid, signal.SIGCONT)


def _free(path: str) -> int:
    found = room(path)
    return found.free if found else 0
