# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A move that was open when its source failed does not count as a failover under way."""

from __future__ import annotations

from simulator.fixtures import standby
from simulator.fixtures.host_down import die


def test_status_says_that_the_application_waits():
    fleet = standby.fleet_with()
    fleet["h1"].call("move.ask", name="db", target="h2")
    fleet.run_until(lambda: fleet.row("db").move)
    die(fleet, "h1")
    fleet.run(70)
    assert fleet.row("db").move
    for host in ("h2", "h3"):
        assert "Still down: db (its host has newer data" in fleet[host].call("fleet.status")["headline"]
