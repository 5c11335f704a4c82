# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real files of a host and those of the simulator, as a user changes them."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles


class RealFiles:
    """Real files below a temporary folder, with the methods of the simulator's files that stand for a user."""

    def __init__(self, folder: Path) -> None:
        self.files = HostFiles(str(folder))

    def write(self, path: str, text: str) -> None:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, 'w', encoding='utf-8') as stream:
            stream.write(text)

    def restore(self, path: str, text: str) -> None:
        self.write(path, text)
        os.utime(path, (10 ** 9, 10 ** 9))

    def read(self, path: str) -> str:
        with open(path, encoding='utf-8') as stream:
            return stream.read()

    def remove(self, path: str) -> None:
        os.unlink(path)


class FakeFiles:
    """The same in memory."""

    def __init__(self, _folder: Path) -> None:
        self.time = VirtualTime()
        self.files = FakeHostFiles(VirtualClock(self.time))

    def write(self, path: str, text: str) -> None:
        self.time.pass_(0.01)
        self.files.write(path, text)

    def restore(self, path: str, text: str) -> None:
        self.time.pass_(0.01)
        self.files.restore(path, text)

    def read(self, path: str) -> str:
        return self.files.content[path]

    def remove(self, path: str) -> None:
        del self.files.content[path]
