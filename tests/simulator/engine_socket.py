# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way from a watcher to the engine of its host. It breaks when Docker stops or crashes."""

from __future__ import annotations

from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP


class EngineSocket:
    """The fake engine as the watcher reaches it. ``is_silent``: whether dockerd does not answer.
    ``is_shutting_down``: whether it still sends events meanwhile.

    Tests still see what containers do, because they ask the fake engine itself.
    """

    def __init__(self, engine: Any) -> None:
        self.engine = engine
        self.is_silent = self.is_shutting_down = False

    def __getattr__(self, name: str) -> Any:
        value = getattr(self.engine, name)

        def call(*args: Any, **kwargs: Any) -> Any:
            if self.is_silent:
                raise EngineUnavailable("The Docker engine is stopped on this host")
            return value(*args, **kwargs)

        return call if callable(value) else value


def crash_docker(host: Any) -> None:
    """``kill -9`` of dockerd. Its containers go on."""
    host.docker.is_silent = True


def stop_docker(host: Any) -> None:
    """``systemctl stop docker``. Its containers end first."""
    for box in host.engine.boxes.values():
        if box["State"]["Status"] in UP:
            host.engine._emit("kill", box)
    host.engine.halt()
    host.docker.is_silent = True


def start_docker(host: Any) -> None:
    """``systemctl start docker``. Restart policies decide which containers start."""
    host.docker.is_silent = False
    host.engine.come_up()
