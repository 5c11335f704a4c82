# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container that Docker keeps locked, as during "docker cp", disturbs no other application."""

from __future__ import annotations

import pytest
from simulator.engine_socket import stop_docker
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.shared_networks import MANAGED, fleet_with_proxies, leads_to, run
from simulator.fixtures.variants import variants

EXCLUSIVE = {**MANAGED, "ringfleet.exclusive": "true"}
with_new_watcher = pytest.mark.parametrize("restarts", [False, True])


def lock(fleet, host, name, restarts):
    fleet[host].engine.locked.add(name)
    if restarts:
        fleet[host].boot()


def fleet_without_copies():
    """Only h1 has the data of the database db."""
    fleet = fleet_with_proxies()
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "web:1", MANAGED, Binds=["rows:/var/lib/db"])
    fleet.run(30)
    return fleet


def states(host):
    return {each.name: each.state for each in host.engine.containers()}


def port(number):
    return {"80/tcp": [{"HostIp": "", "HostPort": str(number)}]}


@with_new_watcher
@variants("labels", [{}, MANAGED, EXCLUSIVE, {**MANAGED, "ringfleet.log.errors": "5/m ERROR"}], regular=(3,))
def test_its_host_takes_over_applications(labels, restarts):
    fleet = fleet_with_proxies()
    run(fleet, "h2", "wiki", labels=MANAGED)
    for number, host in enumerate(("h1", "h3")):
        run(fleet, host, "db-" + host, labels=labels, PortBindings=port(8000 + number))
    fleet.run(30)
    for host in ("h1", "h3"):
        lock(fleet, host, "db-" + host, restarts)
    fleet.run(130)
    assert [each.watcher.loop.failures() for each in fleet.hosts.values()] == [{}] * 3
    power_off(fleet["h2"])
    fleet.run(20)
    assert fleet.row("wiki").owner != "h2"
    assert states(fleet[fleet.row("wiki").owner])["wiki"] == "running"
    assert [states(fleet[host])["db-" + host] for host in ("h1", "h3")] == ["running"] * 2


@with_new_watcher
def test_other_hosts_reach_it_and_its_new_neighbours(restarts):
    fleet = fleet_with_proxies()
    run(fleet, "h2", "db", labels=MANAGED, PortBindings=port(8000))
    fleet.run(30)
    lock(fleet, "h2", "db", restarts)
    run(fleet, "h2", "wiki", labels=MANAGED, PortBindings=port(8001))
    fleet.run(60)
    fleet["h2"].engine.locked.clear()
    for name, number in (("db", 8000), ("wiki", 8001)):
        assert leads_to(fleet, "h1", f"ringfleet.{name}.proxy") == ("h2", name)
        assert fleet.row(name).ports == (f"{number}/tcp",)


def test_another_exclusive_application_is_restarted():
    fleet = fleet_with_proxies()
    host = fleet["h2"]
    host.engine.run("db", "web:1", EXCLUSIVE)
    host.engine.run("queue", "web:1", {**EXCLUSIVE, "simulator.life": "60"})
    fleet.run(30)
    lock(fleet, "h2", "db", True)
    fleet.run(60)
    assert states(host) == {"db": "running", "queue": "running"}


def test_old_restarts_do_not_count_when_it_is_unlocked():
    fleet = fleet_with_proxies()
    host = fleet["h2"]
    host.engine.boxes[host.engine.run("db", "web:1", MANAGED)]["RestartCount"] = 50
    fleet.run(30)
    lock(fleet, "h2", "db", True)
    fleet.run(200)
    host.engine.locked.clear()
    for _round in range(8):
        fleet.run(10)
        assert [each.reasons for each in host.call("load.reports")] == [()]


@with_new_watcher
def test_it_fails_over_with_its_data(restarts):
    fleet = standby.fleet_with()
    lock(fleet, "h1", "db", restarts)
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run(100)
    assert fleet.row("db").owner == "h1"
    assert standby.read(standby.fail_over(fleet)) == "row 1"


@with_new_watcher
def test_it_does_not_fail_over_without_its_data(restarts):
    fleet = fleet_without_copies()
    lock(fleet, "h1", "db", restarts)
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run(300)
    assert fleet.row("db").owner == "h1"
    assert "db" not in {*states(fleet["h2"]), *states(fleet["h3"])}


def lock_after(fleet, cause):
    """Lock the container db on h1 before the watcher can inspect it again."""
    if cause == "update":
        fleet["h1"].engine.set_restart("db", {"Name": "always", "MaximumRetryCount": 0})
    lock(fleet, "h1", "db", cause == "restart")
    fleet.run(40)


with_causes = pytest.mark.parametrize("cause", ["update", "restart"])


@with_causes
def test_it_fails_over_only_to_a_host_with_enough_memory(cause):
    fleet = fleet_with_proxies()
    fleet["h1"].engine.run("db", "web:1", {**MANAGED, "simulator.memory": str(300 << 20)})
    fleet["h2"].cgroups.host_mib = fleet["h3"].cgroups.host_mib = 400
    fleet.run(30)
    lock_after(fleet, cause)
    power_off(fleet["h1"])
    fleet.run(90)
    assert fleet.row("db").owner == "h1"


@with_causes
def test_the_forecast_still_knows_its_data(cause):
    fleet = fleet_without_copies()
    lock_after(fleet, cause)
    (plan,) = fleet["h2"].call("failover.plan", hosts=["h1"])["hosts"]
    assert (plan["can_be_lost"], [each["name"] for each in plan["waits"]]) == (False, ["db"])


@with_causes
def test_it_stays_pinned_until_it_is_inspected_again(cause):
    fleet = fleet_with_proxies()
    host = fleet["h1"]
    config = host.engine.boxes[host.engine.run("db", "web:1", MANAGED)]["HostConfig"]
    fleet.run(30)
    config["Privileged"] = True
    host.boot()
    fleet.run(30)
    lock_after(fleet, cause)
    assert [bool(each.pinned) for each in host.store.loads("h1")] == [True]
    config["Privileged"] = False
    host.engine.locked.clear()
    fleet.run(70)
    assert [each.pinned for each in host.store.loads("h1")] == [()]


def test_a_watcher_that_starts_without_docker_keeps_the_reports():
    fleet = fleet_with_proxies()
    host = fleet["h1"]
    host.engine.run("db", "web:1", {**MANAGED, "simulator.memory": str(300 << 20)})
    fleet.run(30)
    stop_docker(host)
    host.boot()
    fleet.run(20)
    assert [each.memory_used for each in host.store.loads("h1")] == [300 << 20]
