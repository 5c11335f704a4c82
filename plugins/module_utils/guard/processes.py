# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes of containers, as the kernel knows them (proc(5)). /proc/PID/cgroup names the container's id with every cgroup version and driver.
This works without dockerd, which may be down or hang.
"""
from __future__ import annotations

import os
import signal as signals

# Docker's ids have 64 hexadecimal digits. A shorter text could match other containers.
ID_LENGTH = 64


class Processes:
    """Finds processes and sends signals to them.

    :param proc: where procfs is mounted; tests use a folder of their own. :param thaw: called with the id of a container before each signal.
    """

    def __init__(self, proc='/proc', thaw=lambda ident: None):
        self._proc = proc
        self._thaw = thaw

    def of(self, idents):
        """{container id: process ids} for those of ``idents`` that have processes. Zombies do not count."""
        wanted, found = [ident for ident in idents if len(ident) == ID_LENGTH], {}
        for name in os.listdir(self._proc) if wanted else ():
            text = self._text(name, 'cgroup') if name.isdigit() else ''
            for ident in wanted:
                if ident in text and not self._is_zombie(name):
                    found.setdefault(ident, []).append(int(name))
        return found

    def signal(self, ident, pid, number):
        """Send a signal to a process of a container, unless the process has ended or its id belongs to another process by now."""
        try:
            descriptor = os.pidfd_open(pid)
        except ProcessLookupError:
            return
        try:
            # With the descriptor open, the signal cannot reach a new process that got the same id after this check.
            if ident in self._text(str(pid), 'cgroup'):
                self._thaw(ident)
                signals.pidfd_send_signal(descriptor, number)
        except ProcessLookupError:
            # The process ended by itself.
            pass
        finally:
            os.close(descriptor)

    def _is_zombie(self, name):
        # The format is "pid (comm) state ...", and comm may contain parentheses itself.
        state = self._text(name, 'stat').rpartition(')')[2].split()
        return not state or state[0] in ('Z', 'X')

    def _text(self, name, what):
        try:
            with open(os.path.join(self._proc, name, what), encoding='utf-8', errors='replace') as stream:
                return stream.read()
        except (FileNotFoundError, ProcessLookupError):
            return ''
