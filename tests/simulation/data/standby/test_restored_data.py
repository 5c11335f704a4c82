# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person unpacks a backup into the volume of a database. The former data must survive until they give it up."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from simulator.fixtures.standby import LABELS, VOLUME, copies, fleet_with, new_fleet, read, write
from simulator.fleet import Fleet, SimulatedHost

Way = Callable[[SimulatedHost, Callable[[], None]], None]


def stop_and_start(host: SimulatedHost, between: Callable[[], None]) -> None:
    host.engine.stop("db", 1)
    host.fleet.run(2)
    between()
    host.fleet.run(1)
    host.engine.start("db")


def down_and_up(host: SimulatedHost, between: Callable[[], None]) -> None:
    labels = {key: text for key, text in host.engine.inspect("db")["Config"]["Labels"].items() if key in LABELS}
    host.engine.remove_running("db")
    host.fleet.run(2)
    between()
    host.fleet.run(1)
    host.engine.run("db", "db:1", labels, Binds=["rows:/var/lib/db"])


def without_watcher(host: SimulatedHost, between: Callable[[], None]) -> None:
    host.up = False
    stop_and_start(host, between)
    host.up = True
    host.boot()


def restore(host: SimulatedHost, way: Way = stop_and_start) -> None:
    way(host, lambda: host.host_files.restore(VOLUME, "backup"))


def kept(fleet: Fleet) -> set[str]:
    """The content of the complete copies."""
    return {fleet[each["host"]].host_files.content[each["folder"] + "/volume rows/rows"] for each in copies(fleet)}


def problems(fleet: Fleet) -> str:
    return " ".join(fleet["h3"].call("fleet.status")["problems"])


def move(fleet: Fleet, target: str) -> None:
    fleet[target].call("move.ask", name="db", target=target)
    fleet.run_until(lambda: not fleet.open_moves())


@pytest.mark.parametrize("way", [stop_and_start, down_and_up, without_watcher])
def test_the_copies_stay_until_a_person_accepts_the_backup(way: Way) -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    restore(fleet["h1"], way)
    fleet.run(70)
    move(fleet, "h2")
    assert (read(fleet["h1"]), fleet.row("db").owner, kept(fleet)) == ("backup", "h1", {"row 1"})
    assert f"files were restored while it was stopped, such as {VOLUME}" in problems(fleet)
    fleet["h1"].call("data.accept", name="db")
    fleet.run(8)
    assert "restored" not in fleet["h1"].watcher.loop.message
    fleet["h1"].boot()
    fleet.run(20)
    assert (kept(fleet), "restored" in problems(fleet)) == ({"backup"}, False)


def test_a_workload_that_is_still_stopped_does_not_move_after_a_restore() -> None:
    fleet = fleet_with()
    fleet["h1"].engine.stop("db", 1)
    fleet.run(12)
    fleet["h1"].host_files.restore(VOLUME, "backup")
    fleet.run(1)
    move(fleet, "h2")
    assert fleet.row("db").owner == "h1"


def test_old_files_that_the_application_creates_are_no_restore() -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    host = fleet["h1"]
    host.host_files.restore(VOLUME + "-upload", "photo")
    stop_and_start(host, lambda: write(host, "edited"))
    host.host_files.restore(VOLUME + "-template", "copied by the entry point")
    fleet.run(70)
    assert (kept(fleet), "restored" in problems(fleet)) == ({"edited"}, False)


def test_old_files_of_another_application_are_no_restore() -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    fleet["h1"].engine.run("sync", "db:1", Binds=["rows:/data"])
    restore(fleet["h1"])
    fleet.run(5)
    assert "restored" not in problems(fleet)


def test_a_backup_before_the_first_copy_is_just_the_data() -> None:
    fleet = new_fleet(**{"ringfleet.standby": "1m"})
    fleet["h1"].transfer.refuses = True
    fleet.run(15)
    restore(fleet["h1"])
    fleet.run(5)
    fleet["h1"].transfer.refuses = False
    fleet.run(130)
    assert (kept(fleet), len(copies(fleet)), "restored" in problems(fleet)) == ({"backup"}, 2, False)


def test_data_that_comes_back_with_a_move_is_no_restore() -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    for target in ("h2", "h1"):
        move(fleet, target)
        fleet.run(20)
    write(fleet["h1"], "row 2")
    fleet.run(70)
    assert (fleet.row("db").owner, "row 2" in kept(fleet), "restored" in problems(fleet)) == ("h1", True, False)


@pytest.mark.parametrize("is_restored", [False, True])
def test_the_old_host_keeps_its_data_after_a_restore_on_the_new_one(is_restored: bool) -> None:
    fleet = new_fleet(**{"ringfleet.standby": "false"})
    for host in fleet.hosts.values():
        host.settings = {"data_grace_s": 100}
        host.boot()
    fleet.run(20)
    move(fleet, "h2")
    stop_and_start(fleet["h2"], lambda: is_restored and fleet["h2"].host_files.restore(VOLUME, "backup"))
    fleet.run(200)
    assert (len(fleet["h1"].call("data.info")["data"]), "restored" in problems(fleet)) == (is_restored, False)
