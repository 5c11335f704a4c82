# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Pauses containers, and lets them continue although Docker 20.10 cannot always unpause them.

If a command, such as a health check, starts in a container while that is being paused, Docker and
containerd wait for the frozen command with locks held. The next inspect of the container hangs, and
so does each attempt to unpause it. Only runc still works.
"""

from __future__ import annotations

import copy
import glob
import os
import subprocess
import time
from collections.abc import Callable
from typing import Any

from ..errors import EngineError, EngineUnavailable
from .daemon.container_locks import ContainerLocks

# Where runc keeps the state of Docker's containers; the first name depends on the runtime.
_ROOTS = ('/run/docker/runtime-*/moby', '/run/containerd/runc/moby')
_TIMEOUT_S = 10
# Seconds that the frozen commands get to start.
_START_S = 1.0


class Pauses:
    """The containers that this process has paused.

    :param unpause: asks Docker to unpause a container. Raises as the engine does, also if Docker
        hangs. :param is_paused: whether Docker lists a container as paused.
    """

    def __init__(self, unpause: Callable[[str], None], is_paused: Callable[[str], bool],
                 locks: ContainerLocks) -> None:
        self._locks = locks
        self._unpause = unpause
        self._is_paused = is_paused
        self._inspected: dict[str, dict[str, Any]] = {}

    def add(self, ident: str, before: dict[str, Any]) -> None:
        """Note a paused container. :param before: its inspect from before."""
        state = dict(before['State'], Status='paused', Paused=True)
        self._inspected[ident] = dict(before, State=state)

    def inspected(self, ident: str) -> dict[str, Any] | None:
        """The inspect of a paused container, None for others."""
        return copy.deepcopy(self._inspected.get(ident))

    def end(self, ident: str) -> None:
        """Let a container continue. Raises as the engine does if Docker still lists it as paused.
        The call must then be repeated."""
        try:
            with self._locks.asking(ident):
                self._end(ident)
        except EngineUnavailable:
            # A "docker cp" that began during the pause may take hours.
            _runc('resume', ident)
            raise
        finally:
            self._inspected.pop(ident, None)

    def _end(self, ident: str) -> None:
        try:
            self._unpause(ident)
        except EngineError:
            if not _thaw(ident):
                raise
            try:
                self._unpause(ident)
            except EngineError:
                # The first attempt may have succeeded after all.
                if self._is_paused(ident):
                    raise


def _thaw(ident: str) -> bool:
    """Let the frozen commands of a container start, and pause it again: Docker cannot unpause one
    that runs. Returns whether it is paused now.

    :param ident: the whole id.
    """
    if _runc('resume', ident):
        time.sleep(_START_S)
    return _runc('pause', ident)


def _runc(command: str, ident: str) -> bool:
    roots = (root for pattern in _ROOTS for root in glob.glob(pattern))
    root = next((each for each in roots if os.path.exists(os.path.join(each, ident))), None)
    if root is None:
        return False
    try:
        done = subprocess.run(('runc', '--root', root, command, ident), capture_output=True,
                              timeout=_TIMEOUT_S, check=False)
    except (OSError, subprocess.TimeoutExpired):
        return False
    return done.returncode == 0
