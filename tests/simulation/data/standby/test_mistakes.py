# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failovers and their costs with wrong labels, missing folders and hosts that are away."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.dead_docker import running
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.project_data import fleet_with_data
from simulator.fixtures.standby import LABELS, fail_over, fleet_with, new_fleet, read, write
from simulator.fleet import SimulatedHost

STANDBY, FAILOVER = "ringfleet.standby", "ringfleet.standby.failover"


def deploy(fleet, labels, *binds):
    engine = fleet["h1"].engine
    ident = engine.inspect("db")["Id"]
    engine.stop(ident, 1)
    engine.remove(ident)
    engine.run("db", "db:1", {**LABELS, FAILOVER: "fast", **labels}, Binds=["rows:/var/lib/db", *binds])


def cost(fleet):
    (found,) = fleet["h3"].call("fleet.status")["costs"]
    return found


@pytest.mark.parametrize("typo", [{STANDBY: "15"}, {"ringfleet.exclusive": "ture"}])
def test_an_exclusive_application_with_an_invalid_label_waits_for_its_host(typo):
    fleet = fleet_with(**{FAILOVER: "fast"})
    deploy(fleet, typo)
    fleet.run(20)
    assert next(iter(typo)) in ringfleet(fleet["h2"], "why", "db")
    assert "running" in ringfleet(fleet["h2"], "ps") and next(iter(typo)) in str(fleet["h2"].call("fleet.status")["problems"])
    cut_off(fleet["h1"])
    fleet.run(70)
    assert running(fleet, "db") == []
    power_off(fleet["h1"])
    fleet["h2"].call("standby.use", name="db")
    assert read(fail_over(fleet)) == "row 1"


@pytest.mark.parametrize("period", ["15m", "15"])
def test_an_invalid_label_does_not_let_an_old_copy_start_without_a_lease(period):
    fleet = fleet_with(**{FAILOVER: "immediate"})
    fleet.run(10)
    deploy(fleet, {FAILOVER: "immediate", STANDBY: period})
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(30)
    assert (fleet.row("db").owner == "h1") == (period == "15")


def test_a_corrected_label_brings_the_failover_back():
    fleet = fleet_with(**{FAILOVER: "fast"})
    for period in ("15", "15m"):
        deploy(fleet, {STANDBY: period})
        fleet.run(20)
        assert bool(cost(fleet)["downtime_s"]) == (period == "15m")
    cut_off(fleet["h1"])
    assert [fail_over(fleet).name] == running(fleet, "db")


def test_services_that_disagree_get_the_default():
    fleet = fleet_with_data({"db": {STANDBY: "5m", FAILOVER: "immediate"}, "web": {FAILOVER: "fast"}})
    for name in ("db:1", "web:1"):
        fleet["h2"].engine.add_image(image_of(name))
    fleet.run(20)
    assert "its services disagree" in str(fleet["h2"].call("fleet.status")["problems"])
    power_off(fleet["h1"])
    fleet.run(100)
    assert fleet.row("shop").owner == "h1"
    fleet.run_until(lambda: fleet.row("shop").owner != "h1", 100)


@pytest.mark.parametrize(("period", "binds"), [("false", ()), ("false", ("/srv/gone:/conf",))])
def test_data_without_copies_is_always_at_risk(period, binds):
    fleet = new_fleet(**{STANDBY: "false"})
    fleet.run(15)
    deploy(fleet, {STANDBY: period}, *binds)
    fleet["h1"].host_files.delete("/srv/gone")
    fleet.run(20)
    assert cost(fleet)["text"] == "all data that only its host has and downtime until the host returns"


@pytest.mark.parametrize("is_away", [False, True])
def test_the_cost_is_that_of_the_copy_that_would_start(is_away):
    fleet = fleet_with(**{FAILOVER: "immediate"})
    fleet.run(40)
    copier = fleet["h1"].watcher.standby
    reached = [each for each in copier._detector.own_backups() if each.host == "h2"]
    copier._detector.own_backups = lambda: reached
    write(fleet["h1"], "row 2")
    copier.ask(fleet.row("db"))
    fleet.run(8)
    if is_away:
        fleet["h2"].call("maintenance.start", for_s=300)
    fleet.run(5)
    assert (cost(fleet)["lost_s"] > 40) == is_away
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == ("row 1" if is_away else "row 2")


@pytest.mark.parametrize("mode", [pytest.param("wait", marks=pytest.mark.extended), "manual"])
def test_the_copy_starts_after_its_host_was_reinstalled(mode):
    fleet = fleet_with(**{FAILOVER: mode})
    fleet.run(10)
    assert "is not down" in ringfleet(fleet["h1"], "use-copy", "db", code=2)
    host = fleet.hosts["h1"] = SimulatedHost(fleet, "h1", fleet["h1"].number)
    power_on(host)
    fleet.run(40)
    if mode == "manual":
        elsewhere = ringfleet(fleet["h2"], "use-copy", "db", code=2)
        ringfleet(host, "use-copy", "db")
        assert "run this command on h1" in elsewhere
    assert read(fail_over(fleet)) == "row 1"


@pytest.mark.parametrize("is_asked", [pytest.param(False, marks=pytest.mark.extended), True])
def test_use_copy_ends_when_its_host_returns_first(is_asked):
    fleet = fleet_with(**{FAILOVER: "manual", STANDBY: "6h"})
    host = fleet["h1"]
    fleet.run(10)
    cut_off(host)
    fleet.run(20)
    host.alive = False
    fleet.run(20)
    if is_asked:
        ringfleet(fleet["h2"], "use-copy", "db")
    reconnect(host)
    host.alive = True
    fleet.run(30)
    power_off(host)
    # As if its disk were not mounted.
    host.host_files.delete("/var/lib/docker/volumes/rows")
    power_on(host)
    fleet.run(290)
    assert fleet.row("db").owner == "h1"
