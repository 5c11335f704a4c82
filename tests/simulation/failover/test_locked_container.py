# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container that Docker keeps locked, as during "docker cp", disturbs no other application."""

from __future__ import annotations

import pytest
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.shared_networks import MANAGED, fleet_with_proxies, leads_to, run

EXCLUSIVE = {**MANAGED, "ringfleet.exclusive": "true"}
with_new_watcher = pytest.mark.parametrize("restarts", [False, True])


def lock(fleet, host, name, restarts):
    fleet[host].engine.locked.add(name)
    if restarts:
        fleet[host].boot()


def states(host):
    return {each.name: each.state for each in host.engine.containers()}


def port(number):
    return {"80/tcp": [{"HostIp": "", "HostPort": str(number)}]}


@with_new_watcher
@pytest.mark.parametrize("labels", [{}, MANAGED, EXCLUSIVE, {**MANAGED, "ringfleet.log.errors": "5/m ERROR"}])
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
    fleet = fleet_with_proxies()
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "web:1", MANAGED, Binds=["rows:/var/lib/db"])
    fleet.run(30)
    lock(fleet, "h1", "db", restarts)
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run(300)
    assert fleet.row("db").owner == "h1"
    assert "db" not in {*states(fleet["h2"]), *states(fleet["h3"])}
