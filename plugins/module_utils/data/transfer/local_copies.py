# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs the programs that copy data within this host, and shows whether they make progress."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Sequence


class LocalCopies:
    """Several threads may use it at once."""

    def __init__(self) -> None:
        self._running: set[int] = set()
        self._completed = 0

    def run(self, command: Sequence[str]) -> tuple[int, str]:
        """Returns the exit status, and the first line of the errors."""
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True, errors='replace') as process:
            self._running.add(process.pid)
            try:
                errors = process.communicate()[1]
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
