# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database waits for the return of its host once for each failure of that host."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off


def test_a_failed_start_does_not_begin_the_wait_again(monkeypatch):
    fleet, failures = standby.fleet_with(), []
    fleet.run(600)
    power_off(fleet["h1"])

    def fail_once(name, instance, start):
        if not failures:
            failures.append(fleet.time.now)
        if fleet.time.now < failures[0] + 10:
            return "Docker"
        monkeypatch.undo()
        raise EngineError("No such device")

    for name in ("h2", "h3"):
        monkeypatch.setattr(fleet[name].watcher.start_gate, "start", fail_once)
    fleet.run_until(lambda: failures)
    fleet.run_until(lambda: fleet.row("db").owner == "h1")
    fleet.run_until(lambda: fleet.row("db").owner != "h1" and not fleet.row("db").move, 60)
    assert standby.state(fleet[fleet.row("db").owner]) == "running"
