# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commits that only the streamed log has make a host that was rolled back older."""

from __future__ import annotations

import pytest
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.ledger import roll_back, snapshot
from simulator.fixtures.standby import fail_over
from simulator.fixtures.streaming import database, fleet_with


def rolled_back(*rows, stops=False):
    """A fleet in which h1 has committed these rows after its snapshot."""
    fleet = fleet_with()
    host = fleet["h1"]
    database(host).commit("before the snapshot")
    fleet.run(10)
    taken = snapshot(host)
    database(host).commit(*rows)
    if stops:
        fleet.run(0.5)
        database(host).stop()
    fleet.run(10)
    roll_back(host, taken)
    fleet.run(200)
    return fleet


@pytest.mark.parametrize("stops", [False, True])
def test_the_database_does_not_start_and_use_copy_brings_the_commits_back(stops):
    fleet = rolled_back("paid order", stops=stops)
    assert "its data here is older" in str(fleet["h2"].call("fleet.status")["problems"])
    assert fleet["h1"].engine.inspect("db")["State"]["Status"] != "running"
    ringfleet(fleet["h1"], "use-copy", "db")
    assert database(fail_over(fleet)).rows() == ["before the snapshot", "paid order"]


def test_an_idle_database_is_not_older():
    assert rolled_back()["h2"].call("fleet.status")["headline"].startswith("All is well")
