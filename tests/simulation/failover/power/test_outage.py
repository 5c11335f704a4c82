# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a power failure of most hosts, the one that boots last keeps its power and its data."""

from __future__ import annotations

import pytest
from simulator.fake_power import PowerSwitch
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.host_down import coordinator_of
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    made = standby.new_fleet()
    made.switch = PowerSwitch(made, power_off, lambda _host: None)
    for host in made.hosts.values():
        host.settings["standby_delay_s"] = 0
        host.boot()
    made.run_until(lambda: len(standby.copies(made)) == 2)
    made.run(30)
    standby.write(made["h1"], "row 2")
    return made


def outage(fleet, others):
    for name in ("h1", *others):
        power_off(fleet[name])
    for name in others:
        fleet.run(30)
        power_on(fleet[name])


@variants("others", [("h2", "h3"), ("h3", "h2"), ("h2",), ("h3",)], regular=(0, 2))
def test_a_host_that_boots_late_continues_with_all_its_data(fleet, others):
    outage(fleet, others)
    fleet.run(200)
    assert (fleet.row("db").owner, fleet.switch.switched) == ("h1", [])
    power_on(fleet["h1"])
    fleet.run_until(lambda: fleet["h1"].engine.inspect("db")["State"]["Status"] == "running")
    assert standby.read(fleet["h1"]) == "row 2"


def test_the_wait_ends_after_ten_minutes(fleet):
    outage(fleet, ("h2",))
    fleet.run(590)
    assert fleet.row("db").owner == "h1"
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 30)


def test_a_person_can_end_the_wait(fleet):
    outage(fleet, ("h2", "h3"))
    fleet.run(90)
    assert "ringfleet use-copy db" in str(fleet["h2"].call("fleet.status"))
    fleet["h2"].call("standby.use", name="db")
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 15)


@variants("others", [("h2",), ("h3",)])
def test_the_next_failure_of_a_host_that_has_returned_is_handled_at_once(fleet, others):
    outage(fleet, others)
    power_on(fleet["h1"])
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 45)


def test_a_new_watcher_goes_on_waiting(fleet):
    outage(fleet, ("h3",))
    fleet.run(60)
    coordinator_of(fleet, "h1").boot()
    fleet.run(60)
    assert fleet.row("db").owner == "h1"
