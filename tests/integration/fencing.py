# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns power fencing on for one test or benchmark."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager

from lab import inventory, power

from integration.fleet import Fleet, Host


@contextmanager
def power_fencing(fleet: Fleet, host: Host, **settings: float) -> Iterator[None]:
    """All hosts have agents, that of ``host`` is tested, and copies of data are used without delay."""
    def join(variables: dict[str, object]) -> None:
        code, output = fleet.playbook("join", "-e", json.dumps(variables))
        assert code == 0, output

    def is_ready(other: Host) -> bool:
        lines = other.sh("curl", "-s", "http://127.0.0.1:9044/metrics").splitlines()
        return {f'ringfleet_fence_agent_works{{host="{host.name}"}} 1.0', "ringfleet_detector_suspended 0.0"} <= set(lines)

    power.connect([each.name for each in fleet.hosts])
    try:
        join({**power.VARIABLES, "ringfleet_settings": {**inventory.SETTINGS, "standby_delay_s": 0, **settings}})
        fleet.until(lambda: all(is_ready(each) for each in fleet.hosts if each is not host), "the tests of the agent")
        yield
    finally:
        join({})


def wait_for_copies(fleet: Fleet, name: str) -> None:
    """Wait until two hosts have the data of a workload."""
    fleet.until(lambda: sum(each["name"] == name for each in fleet[1].call("standby.info")["copies"]) == 2, "copies of the data")
