# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One connection on which another host patches the large files of a folder."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, ContextManager

from ...errors import EngineError, TransferTimeout
from .channel import Channel, Message

# For the disk of the other host. ssh notices a dead host much sooner.
_SILENT_S = 3600.0
# The other host ends a connection that is idle for a minute.
_AWAKE_S = 20.0


class Patching:
    """A context, which ends when the other host has done what it does after rsync.

    :param progress: gets ``sent``, in bytes. :param ends_at: a monotonic second, or None.
    :param kib_s: the greatest rate, or 0.
    """

    def __init__(self, host: str, command: Callable[[], ContextManager[list[str]]],
                 progress: Callable[[int], None], ends_at: float | None, kib_s: int) -> None:
        self._began = time.monotonic()
        self._ends_at = self._began + 1e9 if ends_at is None else ends_at
        left_s = max(1.0, self._ends_at - self._began)
        self._channel = Channel(host, command, min(_SILENT_S, left_s))
        self._host, self._progress, self._kib_s = host, progress, kib_s
        self.sent = 0

    def __enter__(self) -> Patching:
        return self

    def __exit__(self, kind: object, *_error: object) -> None:
        try:
            if kind is None:
                self.ask({'verb': 'end'})
        finally:
            self._channel.close()

    def ask(self, request: dict[str, Any], data: bytes = b'') -> Message:
        """As Channel.ask. :raises TransferTimeout: the time is over."""
        try:
            self._keep_rate()
            check_time(self._host, self._ends_at)
            answer = self._channel.ask(request, data)
        except EngineError:
            check_time(self._host, self._ends_at)
            raise
        self.sent += len(data)
        self._progress(self.sent)
        return answer

    def _keep_rate(self) -> None:
        if self._kib_s:
            allowed_at = min(self._began + self.sent / 1024 / self._kib_s, self._ends_at)
            while allowed_at - time.monotonic() > _AWAKE_S:
                time.sleep(_AWAKE_S)
                self._channel.ask({'verb': 'wait'})
            time.sleep(max(0.0, allowed_at - time.monotonic()))


def check_time(host: str, ends_at: float | None) -> None:
    """:raises TransferTimeout: the time of a transfer is over."""
    if ends_at is not None and time.monotonic() >= ends_at:
        raise TransferTimeout('Data could not be copied to %s: it took too long' % host)
