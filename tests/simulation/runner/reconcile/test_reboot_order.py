# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a reboot, the services of a project start in the order of depends_on."""

from __future__ import annotations

import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.engine_socket import start_docker, stop_docker
from simulator.fixtures.project import fleet_with_project, states

EXCLUSIVE = pytest.mark.parametrize("fleet", ["true"], indirect=True)


@pytest.fixture(name="fleet", params=["true", "false"], ids=["exclusive", "plain"])
def rebooted_fleet(request):
    """web depends on api, and api on a healthy db, which takes a minute to recover."""
    fleet = fleet_with_project(labels={"db": {"ringfleet.exclusive": request.param}})
    host = fleet["h1"]
    for name in states(host):
        host.engine.set_restart(name, {"Name": "no", "MaximumRetryCount": 0})
    fleet.run(30)
    host.call("maintenance.start")
    host.alive = False
    host.engine.halt()
    host.engine.health_s = 60
    fleet.run(5)
    host.engine.come_up()
    power_on(host)
    return fleet


def running(fleet):
    return {name.split("-")[1] for name, state in states(fleet["h1"]).items() if state == "running"}


def test_services_wait_for_a_database_that_recovers(fleet):
    # The status must be fresh just after the services have started.
    fleet.pace.may_rest = False
    fleet.run(50)
    assert running(fleet) == {"db"}
    fleet.run(30)
    assert running(fleet) == {"db", "api", "web"}
    assert [each for each in fleet["h1"].call("fleet.status")["problems"] if "container" in each or "depends_on" in each] == []


def test_they_start_although_the_watcher_restarts_meanwhile(fleet):
    fleet.run(30)
    fleet["h1"].boot()
    fleet.run(20)
    assert running(fleet) == {"db"}
    fleet.run(30)
    assert running(fleet) == {"db", "api", "web"}


def test_a_service_that_cannot_start_does_not_keep_the_others_down(fleet):
    fleet["h1"].engine.refuses_start.add("shop-db-1")
    fleet.run(30)
    assert running(fleet) == {"api", "web"}


def test_a_person_can_stop_the_database_while_the_others_wait(fleet):
    fleet.run(30)
    fleet["h1"].engine.stop("shop-db-1", 1)
    fleet.run(120)
    assert running(fleet) == set()
    fleet["h1"].engine.start("shop-db-1")
    fleet.run(90)
    assert running(fleet) == {"db", "api", "web"}


@pytest.mark.parametrize("exclusive", ["true", "false"], ids=["exclusive", "plain"])
def test_a_stop_after_a_power_failure_counts_for_services_that_have_not_started_yet(exclusive):
    """Docker starts only web, by its policy. So "docker compose stop" causes no event for the others."""
    fleet = fleet_with_project(labels={"db": {"ringfleet.exclusive": exclusive}})
    host = fleet["h1"]
    fleet.run(30)
    for name in states(host):
        host.engine.set_restart(name, {"Name": "always" if name == "shop-web-1" else "no", "MaximumRetryCount": 0})
    power_off(host)
    fleet.run(5)
    power_on(host)
    assert running(fleet) == {"web"}
    for name in states(host):
        host.engine.stop(name, 1)
    fleet.run(120)
    assert (running(fleet), fleet.row("shop").desired_state) == (set(), "stopped")
    host.engine.start("shop-web-1")
    fleet.run(120)
    assert running(fleet) == {"db", "api", "web"}


def crash(fleet, service):
    engine = fleet["h1"].engine
    exit_process(engine, engine.inspect(f"shop-{service}-1")["Id"], 1)


def test_a_database_that_crashes_while_it_recovers_ends_the_wait(fleet):
    fleet.run(30)
    crash(fleet, "db")
    fleet.run(10)
    assert running(fleet) >= {"api", "web"}


@EXCLUSIVE
def test_a_service_that_has_crashed_does_not_wait(fleet):
    fleet.run(100)
    for service in ("db", "api"):
        crash(fleet, service)
        fleet.run(5)
    assert running(fleet) == {"db", "api", "web"}


@EXCLUSIVE
def test_a_stop_during_an_outage_of_the_ring_counts_for_those_that_wait(fleet):
    fleet.run(30)
    cut_off(fleet["h1"], alone=False)
    fleet.run(6)
    fleet["h1"].engine.stop("shop-db-1", 1)
    fleet.run(3)
    reconnect(fleet["h1"])
    fleet.run(90)
    assert running(fleet) == set()


@EXCLUSIVE
def test_the_status_explains_a_long_wait(fleet):
    fleet["h1"].engine.health_s = 900
    fleet.run(150)
    assert [each for each in fleet["h2"].call("fleet.status")["problems"] if "shop-api-1" in each] == [
        "host h1: shop-api-1 does not run: it waits for container shop-db-1 to become healthy (depends_on)"]


def test_a_restart_of_docker_during_the_wait_keeps_the_order(fleet):
    fleet.run(30)
    stop_docker(fleet["h1"])
    fleet.run(3)
    start_docker(fleet["h1"])
    fleet.run(40)
    assert running(fleet) == {"db"}
    fleet.run(60)
    assert running(fleet) == {"db", "api", "web"}
