# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label ringfleet.standby.failover chooses when a copy starts, and whether the application has a lease."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.metrics import number
from simulator.fixtures.standby import LABELS, VOLUME, copies, fail_over, new_fleet, read, recreate, state, write

LABEL = "ringfleet.standby.failover"


def deploy(fleet, mode, **labels):
    recreate(fleet["h1"], {**LABELS, LABEL: mode, **labels})


def fleet_in(mode, **labels):
    fleet = new_fleet()
    deploy(fleet, mode, **labels)
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    fleet.run(20)
    return fleet


def lease(fleet):
    """Whether the row, the guard and Docker treat it as exclusive. They must agree."""
    row = fleet.row("db")
    host = fleet[row.owner]
    assert row.exclusive == host.watcher.fencing.is_armed(row.instance) == (policy(host) == "no")
    assert state(host) == "running"
    return row.exclusive


def policy(host):
    return host.engine.inspect("db")["HostConfig"]["RestartPolicy"]["Name"]


def isolate(host):
    """The other hosts get no signal of it, and its containers go on."""
    host.alive = False


def rejoin(host):
    host.alive = True


def problems(fleet):
    return " ".join(fleet["h1"].call("fleet.status")["problems"])


@pytest.mark.parametrize(("mode", "has_lease", "least_s", "most_s"), [("wait", True, 150, 180), ("fast", True, 30, 55), ("immediate", False, 0, 25)])
def test_when_the_copy_starts(mode, has_lease, least_s, most_s):
    fleet = fleet_in(mode)
    assert (lease(fleet), problems(fleet)) == (has_lease, "")
    number(fleet, "h2", "problem")
    fleet.run(10)
    (cost,) = fleet["h2"].call("fleet.status")["costs"]
    assert cost["failover"] == mode and cost["lost_s"] - copies(fleet)[0]["age_s"] in (0, 1)
    assert least_s < cost["downtime_s"] == number(fleet, "h2", "failure_downtime_seconds", workload="db") < most_s
    assert all(f"  db: {cost['text']}" in ringfleet(fleet["h2"], command) for command in ("status", "copies"))
    began = fleet.time.now
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"
    assert least_s < fleet.time.now - began < most_s
    assert lease(fleet) == has_lease


@pytest.mark.parametrize("has_lease", [False, True])
def test_manual_waits_for_a_person_each_time(has_lease):
    fleet = fleet_in("manual", **{"ringfleet.exclusive": str(has_lease).lower()})
    assert (lease(fleet), problems(fleet)) == (has_lease, "")
    cut_off(fleet["h1"])
    fleet.run(40)
    isolate(fleet["h1"])
    fleet.run(160)
    assert (fleet.row("db").owner, state(fleet["h1"])) == ("h1", "exited" if has_lease else "running")
    assert "use-copy" in fleet["h2"].call("fleet.info")["failover"]["pending"][0]["reason"]
    assert ("may still run" in fleet["h2"].call("standby.use", name="db").get("warning", "")) != has_lease
    target = fail_over(fleet)
    reconnect(fleet["h1"])
    rejoin(fleet["h1"])
    fleet.run(40)
    assert (read(target), state(fleet["h1"])) == ("row 1", "exited")
    power_off(target)
    fleet.run(200)
    assert fleet.row("db").owner == target.name


@pytest.mark.parametrize(("fail", "heal"), [(isolate, rejoin), (power_off, power_on)])
def test_a_returning_host_stops_the_original_and_keeps_its_writes(fail, heal):
    fleet = fleet_in("immediate")
    fail(fleet["h1"])
    target = fail_over(fleet)
    heal(fleet["h1"])
    # Its stop takes long, and it writes only at the end.
    garbage = fleet["h1"].watcher.garbage
    garbage._stop = lambda _workload: None
    fleet.run(40)
    assert state(fleet["h1"]) == "running"
    write(fleet["h1"], "left behind")
    del garbage._stop
    fleet.run(90)
    assert (state(fleet["h1"]), policy(fleet["h1"]), read(fleet["h1"])) == ("exited", "no", "left behind")
    assert (read(target), policy(target)) == ("row 1", "always")
    assert "lacks what it wrote on h1" in problems(fleet)


@pytest.mark.parametrize(("mode", "labels", "text"), [
    ("quick", {}, "Use manual, wait, fast or immediate"), ("immediate", {"ringfleet.exclusive": "true"}, "must not run twice")])
def test_a_refused_value_means_the_default(mode, labels, text):
    fleet = fleet_in(mode, **labels)
    assert lease(fleet) and text in problems(fleet)
    power_off(fleet["h1"])
    fleet.run(100)
    assert fleet.row("db").owner == "h1"
    fail_over(fleet)


def test_a_database_that_appears_later_gets_a_lease():
    fleet = fleet_in("immediate")
    fleet["h1"].host_files.write(VOLUME.replace("_data/rows", "_data/pgdata/PG_VERSION"), "17")
    fleet.run(150)
    assert lease(fleet) and "it has a database in volume rows" in problems(fleet)


def test_the_lease_follows_a_changed_label():
    fleet = fleet_in("wait")
    for mode in ("immediate", "fast", "manual"):
        deploy(fleet, mode)
        fleet.run(30)
        assert (lease(fleet), policy(fleet["h1"])) == ((True, "no") if mode == "fast" else (False, "always"))
    cut_off(fleet["h1"])
    fleet.run(60)
    assert (fleet.row("db").owner, state(fleet["h1"])) == ("h1", "running")


def test_a_planned_reboot_and_a_move_lose_nothing_and_need_no_lease():
    fleet = fleet_in("immediate")
    write(fleet["h1"], "row 2")
    fleet["h1"].call("maintenance.start", for_s=300)
    power_off(fleet["h1"])
    fleet.run(90)
    power_on(fleet["h1"])
    fleet.run(30)
    assert fleet.row("db").owner == "h1"
    fleet["h1"].call("move.ask", name="db", target="h2")
    target = fail_over(fleet)
    assert (read(target), policy(target), lease(fleet)) == ("row 2", "always", False)
    assert not any(row.renewals for row in fleet.tables.rows[HostRow].values())


@pytest.mark.parametrize("mode", ["manual", "immediate"])
def test_a_lost_disk(mode):
    fleet = fleet_in(mode)
    host = fleet["h1"]
    host.engine.boxes.clear()
    host.engine.volumes.clear()
    host.host_files.delete("/var/lib/docker")
    host.boot()
    if mode == "manual":
        fleet.run(200)
        assert fleet.row("db").owner == "h1"
        assert "warning" not in host.call("standby.use", name="db")
    assert read(fail_over(fleet)) == "row 1"


@pytest.mark.parametrize(("before", "after"), [("wait", "manual"), ("manual", "fast")])
def test_a_copy_from_before_a_changed_label_gets_the_lease_of_its_own_label(before, after):
    fleet = fleet_in(before)
    fleet["h1"].watcher.standby.end()
    deploy(fleet, after)
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(20)
    fleet["h2"].call("standby.use", name="db")
    assert read(fail_over(fleet)) == "row 1"
    fleet.run(30)
    assert lease(fleet) == (before == "wait")


def test_a_host_that_returns_before_the_commit_keeps_its_application():
    fleet = fleet_in("immediate")
    write(fleet["h1"], "row 2")
    for name in ("h2", "h3"):
        fleet[name].watcher.migrations._target._act["commit"] = lambda *_arguments: "the test"
    isolate(fleet["h1"])
    fleet.run_until(lambda: fleet.row("db").move)
    fleet.run(5)
    rejoin(fleet["h1"])
    fleet.run_until(lambda: not fleet.open_moves())
    assert ([each[:2] for each in fleet.copies("db")], read(fleet["h1"])) == ([("h1", "running")], "row 2")
    assert "its host is back" in fleet["h1"].call("move.info")["moves"][0]["source_note"]
