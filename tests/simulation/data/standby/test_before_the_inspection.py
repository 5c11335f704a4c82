# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""New containers are reported and inspected some seconds after their start. Until then, their application must not pass for one without data."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, problems, read, restore, running, write
from simulator.fleet import TICK_S, Fleet

MANAGED = {"ringfleet.managed": "true"}
SOCKET = "/var/run/docker.sock:/var/run/docker.sock"


def hold_inspections(host, monkeypatch):
    monkeypatch.setattr(host.watcher.inspector, "_inspect", lambda *_arguments: None)


def hold_reports(host, monkeypatch):
    """As before the first sample of new containers. A restore that takes longer than a sample has ended the former report."""
    monkeypatch.setattr(host.watcher.load, "reports_to_share", lambda _last: [])


def hold_copies(host, monkeypatch):
    monkeypatch.setattr(host.watcher.standby, "_copy_to", lambda *_arguments: None)


def is_well(host):
    status = host.call("fleet.status")
    return not status["problems"] and not status["under_way"]


def never_well(fleet, seconds=15):
    for _tick in range(int(seconds / TICK_S)):
        assert not is_well(fleet["h3"]), ringfleet(fleet["h3"], "status")
        fleet.run(TICK_S)


def fail_over(fleet, lost):
    """Returns the new host of the shop."""
    fleet.run_until(lambda: fleet.row("shop").owner != lost and not fleet.row("shop").move)
    return fleet[fleet.row("shop").owner]


@pytest.fixture(params=[hold_inspections, hold_reports])
def restored(request, monkeypatch):
    """The shop had the data "mistake", which its copies still have."""
    fleet = fleet_with_history()
    point = fleet["h3"].call("history.plan", name="shop", to="latest", in_place=True)["point"]["id"]
    write(fleet["h1"], "mistake")
    fleet.run(130)
    hold_copies(fleet["h1"], monkeypatch)
    request.param(fleet["h1"], monkeypatch)
    restore(fleet, to=point)
    fleet.run(6)
    assert read(fleet["h1"]) == "first"
    return fleet


def test_status_waits_for_the_copy_of_restored_data(restored, monkeypatch):
    never_well(restored)
    assert "UNDER WAY: application shop is being copied" in ringfleet(restored["h3"], "status")
    monkeypatch.undo()
    restored.run_until(lambda: is_well(restored["h3"]), 90)
    power_off(restored["h1"])
    assert read(fail_over(restored, "h1")) == "first"


def test_only_a_person_starts_the_data_that_a_restore_has_replaced(restored):
    power_off(restored["h1"])
    restored.run(300)
    assert restored.row("shop").owner == "h1"
    assert "the data was restored or replaced since" in ringfleet(restored["h3"], "status", code=1)
    restored["h3"].call("standby.use", name="shop")
    assert read(fail_over(restored, "h1")) == "mistake"


def test_status_waits_for_the_first_copy(monkeypatch):
    fleet = standby.new_fleet()
    hold_reports(fleet["h1"], monkeypatch)
    hold_copies(fleet["h1"], monkeypatch)
    fleet.run_until(lambda: fleet.row("db") and fleet.row("db").owner)
    never_well(fleet)


def fleet_without_copies(*binds):
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:1"))
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "db:1", MANAGED, Binds=list(binds))
    fleet.run(30)
    return fleet


@pytest.mark.parametrize("is_moved", [False, True])
def test_data_without_copies_stays_a_risk_after_a_deployment_or_a_move(monkeypatch, is_moved):
    fleet = fleet_without_copies("rows:/var/lib/db")
    hold_inspections(fleet["h2" if is_moved else "h1"], monkeypatch)
    if is_moved:
        fleet["h1"].call("move.ask", name="db", target="h2")
    else:
        standby.recreate(fleet["h1"], MANAGED)
    never_well(fleet, 30)


def test_a_pinned_application_stays_a_risk_without_a_report(monkeypatch):
    fleet = fleet_without_copies(SOCKET)
    hold_reports(fleet["h1"], monkeypatch)
    never_well(fleet)


def test_use_copy_still_counts_if_the_target_of_a_pinned_application_fails_at_once():
    fleet = new_fleet(size=5)
    write(fleet["h1"], "first")
    deploy(fleet["h1"], Binds=["shop_db:/var/lib/db", SOCKET])
    fleet.run(50)
    power_off(fleet["h1"])
    fleet.run(80)
    fleet["h3"].call("standby.use", name="shop")
    fleet.run_until(lambda: fleet.row("shop").owner != "h1")
    target = fleet.row("shop").owner
    power_off(fleet[target])
    assert running(fail_over(fleet, target)) == {CONTAINER: "db:1"}


@pytest.mark.parametrize("hold", [hold_inspections, hold_reports])
@pytest.mark.parametrize("binds", [[], ["/mnt/nas/db:/var/lib/db"]], ids=["no data", "network storage"])
def test_former_data_is_no_obstacle(monkeypatch, binds, hold):
    fleet = fleet_with_history()
    for host in fleet.hosts.values():
        host.host_files.edit("/mnt/nas/db/.keep", "")
        host.host_files.storage["/mnt/nas/db"] = "nfs4, nas:/db"
    deploy(fleet["h1"], "db:2", has_data=bool(binds), Binds=binds)
    fleet.run(90)
    hold(fleet["h2"], monkeypatch)
    fleet["h1"].call("move.ask", name="shop", target="h2")
    for _tick in range(int(20 / TICK_S)):
        fleet.run(TICK_S)
        assert problems(fleet) == []
    power_off(fleet["h2"])
    assert running(fail_over(fleet, "h2")) == {CONTAINER: "db:2"}
