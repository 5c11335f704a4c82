# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database writes on for 6 minutes without the ring. Its copies may be 4 minutes old."""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.standby import fail_over, fleet_with, read, write


@pytest.fixture(name="fleet")
def fleet_without_ring():
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    fleet.run(700)
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    fleet.run(360)
    write(fleet["h1"], "orders")
    return fleet


def test_restarted_watchers_know_the_age_of_the_copies(fleet):
    power_off(fleet["h1"])
    for name in ("h2", "h3"):
        fleet[name].boot()
        reconnect(fleet[name])
    fleet.run(900)
    assert fleet.row("db").owner == "h1"
    assert "max_age" in fleet["h2"].call("fleet.status")["headline"]
    fleet["h2"].call("standby.use", name="db")
    assert read(fail_over(fleet)) == "row 1"


def test_neither_an_outage_that_has_ended_nor_a_power_failure_counts(fleet):
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run(120)
    for host in fleet.hosts.values():
        power_off(host)
    fleet.run(3600)
    for name in ("h2", "h3"):
        power_on(fleet[name])
    fleet.run(600)
    assert read(fail_over(fleet)) == "orders"
