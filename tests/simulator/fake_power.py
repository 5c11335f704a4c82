# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power switch with fence agents that work, fail, lie, hang or answer late."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

WORKS, FAILS, HANGS, ANSWERS_LATE = "works", "fails", "hangs", "answers late"
# It reports success and does nothing. The next kind also reports the matching status, like an agent for the wrong plug.
IGNORES, LIES = "ignores", "lies"
# The command takes effect long after the agent was killed.
ACTS_LATE = "acts late"
BEHAVIOURS = (WORKS, FAILS, HANGS, ANSWERS_LATE, IGNORES, LIES, ACTS_LATE)
PASSWORD = "secret-of-the-switch"


class PowerSwitch:
    """Gives every host an agent. ``switched``: [(caller, "off" or "on", host)] of all commands.

    :param off, on: change the power of a host. Behaviours that take time need a SeededFleet.
    """

    def __init__(self, fleet: Any, off: Callable[[Any], None], on: Callable[[Any], None]) -> None:
        self._fleet, self._off, self._on = fleet, off, on
        self.behaviour = WORKS
        self.switched: list[tuple[str, str, str]] = []
        # Hosts whose status is "off" in any case.
        self.seem_off: set[str] = set()
        # (caller, host) of the commands to switch off that have yet to take effect.
        self.under_way: list[tuple[str, str]] = []
        for host in fleet.hosts.values():
            host.fence = {"agent": "fence_simulated", "plug": host.name, "password": PASSWORD}
            host.run_agent = partial(self._execute, host)

    def _execute(self, caller: Any, _argv: Sequence[str], text: str, _environment: Mapping[str, str], timeout_s: float) -> tuple[int | None, str]:
        options = dict(line.split("=", 1) for line in text.splitlines())
        action, host = options["action"], self._fleet[options["plug"]]
        if self.behaviour == FAILS:
            return 1, f"exited with status 1: cannot log in with {options['password']}"
        if action == "status":
            return (0, "") if host.alive and host.name not in self.seem_off else (2, "exited with status 2")
        self.switched.append((caller.name, action, host.name))
        if action == "off":
            return self._switch_off(caller, host, timeout_s)
        self.seem_off.discard(host.name)
        if not host.alive:
            self._on(host)
        return 0, ""

    def _switch_off(self, caller: Any, host: Any, timeout_s: float) -> tuple[int | None, str]:
        def act() -> None:
            self.under_way.remove((caller.name, host.name))
            self._off(host)

        behaviour = self.behaviour
        if behaviour == LIES:
            self.seem_off.add(host.name)
        elif behaviour == WORKS:
            self._off(host)
        elif behaviour != IGNORES:
            seconds = self._fleet.chance.uniform(5, 50) if behaviour == ANSWERS_LATE else timeout_s
            if behaviour != HANGS:
                self.under_way.append((caller.name, host.name))
                self._fleet.tasks.at(self._fleet.time.now + seconds * (self._fleet.chance.random() + (behaviour == ACTS_LATE)), act)
            caller.sleep(seconds)
            if behaviour != ANSWERS_LATE:
                return None, "was killed"
        return 0, ""
