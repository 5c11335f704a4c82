# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host whose clock was ahead for a while goes on receiving the events of the others."""

from __future__ import annotations

from simulator.fixtures.host_down import fleet_of


def test_new_workloads_are_seen_soon_without_hints():
    fleet = fleet_of(3)
    host = fleet["h2"]
    host.blocks_udp = True
    for step_ms in (3600_000, -3600_000):
        host.clock.jump(step_ms)
        fleet.run(20)
    for name in "abc":
        fleet["h1"].engine.run(name, "web:1", {"ringfleet.managed": "true"})
        fleet.run(15)
        assert name in host.watcher.last_pass.view.rows
