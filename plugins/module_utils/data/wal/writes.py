# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for writes to the files of some folders, with inotify."""

from __future__ import annotations

import contextlib
import ctypes
import os
import select
from collections.abc import Iterable

# Constants of linux/inotify.h.
_MODIFY, _ONLY_FOLDER = 0x2, 0x1000000


class Writes:
    """For one thread. :param folders: descriptors, None for a folder that is missing.

    ``is_watching`` is False if one is missing, or the kernel's limits of inotify are reached.
    """

    def __init__(self, folders: Iterable[int | None]) -> None:
        libc = ctypes.CDLL(None)
        self._events = int(libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC))
        self.is_watching = self._events >= 0 and all(
            each is not None and libc.inotify_add_watch(
                self._events, b'/proc/self/fd/%d' % each, _MODIFY | _ONLY_FOLDER) >= 0
            for each in folders)
        if not self.is_watching:
            self.close()

    def wait(self, limit_s: float) -> None:
        """Return when a file has been written since the last call, or the time is over."""
        if not self.is_watching:
            return
        ready = select.poll()
        ready.register(self._events, select.POLLIN)
        ready.poll(max(0.0, limit_s) * 1000)
        # Events that are left only end the next wait early.
        with contextlib.suppress(BlockingIOError):
            os.read(self._events, 1 << 16)

    def close(self) -> None:
        """Give the watches back to the kernel. Can be repeated."""
        events, self._events, self.is_watching = self._events, -1, False
        if events >= 0:
            os.close(events)
