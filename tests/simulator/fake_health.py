# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health checks of the fake engine."""

from __future__ import annotations

from typing import Any

# Docker's defaults for a health check.
_INTERVAL_S, _RETRIES = 30.0, 3


class FakeHealth:
    """``health_s``: seconds from the start of a container until its check has a result."""

    clock: Any
    boxes: dict[str, dict[str, Any]]
    health_s: float

    def __init__(self) -> None:
        super().__init__()
        # {name of a container that hangs: after how many starts it works again}
        self._hangs: dict[str, int] = {}
        # {id: the last result that an event reported}, for those that have hung.
        self._reported: dict[str, str] = {}

    def hang(self, name: str, starts: int = 1) -> None:
        """Let the check of a container fail until the container was started so many times."""
        self._reported.setdefault(self._box(name)["Id"], "")
        self.report_health()
        self._hangs[name] = starts
        self.report_health()

    def signal(self, name: str) -> None:
        """Send a signal that does not end the container, as the first step of ``docker stop`` does with one that hangs."""
        self._emit("kill", self._box(name))

    def note_start(self, box: dict[str, Any]) -> None:
        """A container starts."""
        name = box["Name"].lstrip("/")
        box.pop("resumed", None)
        if name in self._hangs:
            self._hangs[name] -= 1
            if not self._hangs[name]:
                del self._hangs[name]

    def health_of(self, box: dict[str, Any]) -> str:
        """The result of the check of a running or paused container, '' if it has none."""
        test = (box["Config"].get("Healthcheck") or {}).get("Test")
        if not test or box["State"]["Status"] not in ("running", "paused"):
            return ""
        if self.clock.monotonic() - box["since"] < self.health_s:
            return "starting"
        return "unhealthy" if test == ["CMD", "false"] or box["Name"].lstrip("/") in self._hangs else "healthy"

    def health_state(self, box: dict[str, Any]) -> dict[str, Any]:
        """``Health`` for the State of an inspected container, or nothing.

        Docker calls a container unhealthy when it stops, and from a pause until its next check passes.
        """
        if not (box["Config"].get("Healthcheck") or {}).get("Test") or box["since"] is None:
            return {}
        result = self.health_of(box)
        is_checked = box["State"]["Status"] == "running" and self.clock.monotonic() - box.get("resumed", float("-inf")) >= _INTERVAL_S
        return {"Health": {
            "Status": result if is_checked else "unhealthy", "FailingStreak": _RETRIES * (result == "unhealthy"),
            "Log": [{"Start": box["State"]["StartedAt"], "ExitCode": 0}] * (result == "healthy")}}

    def report_health(self) -> None:
        """Send the events of the checks whose result has changed."""
        for ident, before in self._reported.items():
            result = self.health_of(self.boxes[ident]) if ident in self.boxes else ""
            if result != before:
                self._reported[ident] = result
                if result in ("healthy", "unhealthy"):
                    self._emit("health_status", self.boxes[ident], result)

    def restart(self, ref: str, timeout_s: float) -> None:
        """``docker restart``."""
        self.stop(ref, timeout_s)
        self.start(ref)

    def _box(self, ref: str) -> dict[str, Any]:
        raise NotImplementedError

    def _emit(self, action: str, box: dict[str, Any], health: str = "") -> None:
        raise NotImplementedError

    def stop(self, ref: str, timeout_s: float) -> None:
        """As in the engine."""
        raise NotImplementedError

    def start(self, ref: str) -> None:
        """As in the engine."""
        raise NotImplementedError
