# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the pauses of copies away from deployments, and from the start of commands."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from ...lib.clock import Clock
from ...operations.runner import OperationRunner
from ...rpc.operation_record import DEPLOYMENT, SUPERVISION

# From the answer of ``admit`` until Compose has started its command.
_START_S = 3.0
# A deployment that hangs must not end the copies.
_LONGEST_DEPLOYMENT_MS = 3600_000


class PauseGate:
    """Any thread may call. Names are those of applications."""

    def __init__(self, *, clock: Clock, operations: OperationRunner) -> None:
        self._clock = clock
        self._operations = operations
        self._lock = threading.Condition()
        self._closed: set[str] = set()
        # {name: the monotonic second until which a command may be starting}
        self._admitted: dict[str, float] = {}
        # The ids of the deployments that allow pauses.
        self._allowing: set[str] = set()

    def allow_during(self, ident: str, is_allowed: bool) -> None:
        """Say whether pauses may begin although an operation is open."""
        if is_allowed:
            self._allowing.add(ident)
        else:
            self._allowing.discard(ident)

    def is_deployed(self, name: str) -> bool:
        """Whether a deployment is under way, so that no pause may begin."""
        oldest = self._clock.wall() - _LONGEST_DEPLOYMENT_MS
        return any(each.is_open and each.kind in (DEPLOYMENT, SUPERVISION) and each.subject == name
                   for each in self._operations.all()
                   if each.began_at > oldest and each.id not in self._allowing)

    def is_open(self, name: str) -> bool:
        """Whether it is neither paused nor about to be."""
        return name not in self._closed

    def admit(self, name: str) -> bool:
        """Whether a command can start now. If so, no pause begins for a few seconds."""
        with self._lock:
            if self.is_open(name):
                self._admitted[name] = self._clock.monotonic() + _START_S
            return self.is_open(name)

    @contextlib.contextmanager
    def closed(self, name: str) -> Iterator[None]:
        """Wraps a pause. It closes before it waits, so frequent commands cannot prevent a copy."""
        with self._lock:
            self._closed.add(name)
            if name in self._admitted:
                self._lock.wait(self._admitted.pop(name) - self._clock.monotonic())
        try:
            yield
        finally:
            self._closed.discard(name)
