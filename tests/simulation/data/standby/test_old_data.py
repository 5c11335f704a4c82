# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that a move has left behind: how it is listed and deleted."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.data.old.proven_deletion import delete_at
from simulator.fixtures.standby import copies, fleet_with, new_fleet, write
from simulator.fleet import Fleet, SimulatedHost

GRACE_S = 60


@pytest.fixture
def fleet() -> Fleet:
    """A database with ten bytes has just moved from h1 to h2."""
    made = new_fleet(**{"ringfleet.standby": "false"})
    write(made["h1"], "0123456789")
    made["h1"].settings = {"data_grace_s": GRACE_S}
    made["h1"].boot()
    made.run(8)
    made["h1"].call("move.ask", name="db", target="h2")
    made.run_until(lambda: made.row("db").owner == "h2" and not made.open_moves())
    made.run(1)
    return made


def entries(host: SimulatedHost) -> list[dict[str, Any]]:
    return host.call("data.info")["data"]


def sealed(fleet: Fleet) -> dict[str, Any]:
    (known,) = fleet["h1"].watcher.workloads.data.aside.listed().values()
    return known


def test_an_entry_has_its_size_and_the_time_of_its_deletion(fleet: Fleet) -> None:
    (entry,) = entries(fleet["h1"])
    assert (entry["copy"], entry["size"], entry["delete_at"] - entry["at"]) == (entry["instance"][:12], 10, GRACE_S * 1000)
    assert (entry["is_deleting"], entry["failure"], entry["last"]) == (False, "", "")
    fleet["h1"].host_files.write(next(iter(entry["paths"].values())) + "/more", "abc")
    sizes = []
    for seconds in (599.5, 0.5):
        fleet.time.pass_(seconds)
        sizes.append(entries(fleet["h1"])[0]["size"])
    assert sizes == [10, 13]


def test_only_sealed_data_without_writable_layers_has_a_time_of_deletion(fleet: Fleet) -> None:
    settings, known = fleet["h1"].watcher.settings, sealed(fleet)
    assert [delete_at(settings, {**known, **more}) for more in ({"sealed": None}, {"layers": {"db": "/layer"}})] == [0, 0]


def test_a_deletion_shows_its_progress_and_its_failure(fleet: Fleet, monkeypatch: pytest.MonkeyPatch) -> None:
    during = []

    def fail(_path: str) -> None:
        during.append(entries(fleet["h1"])[0]["is_deleting"])
        raise FilesError("the disk is read-only")

    monkeypatch.setattr(fleet["h1"].host_files, "delete", fail)
    fleet["h1"].call("data.delete", copy=entries(fleet["h1"])[0]["copy"])
    (entry,) = entries(fleet["h1"])
    assert (during, entry["is_deleting"], entry["failure"]) == ([True], False, "the disk is read-only")


def test_a_standby_copy_says_what_it_is_needed_for() -> None:
    fleet = fleet_with()
    (entry,) = entries(fleet["h2"])
    assert (entry["needed"], entry["last"], entry["delete_at"]) == ("a failover of db, which runs on h1", "", 0)
    folder = "/var/lib/docker/ringfleet/standby/db"
    fleet["h2"].call("data.delete", copy="standby/db")
    assert [each["host"] for each in copies(fleet)] == ["h3"]
    fleet["h2"].host_files.write(folder + "/0/half", "x")
    (entry,) = entries(fleet["h2"])
    assert (entry["needed"], entry["at"]) == ("", 0)


def test_a_standby_copy_may_be_the_last_data_while_its_host_is_not_normal() -> None:
    fleet = fleet_with()
    fleet["h1"].alive = False
    fleet.run_until(lambda: fleet.tables.rows[HostRow]["h1"].state == "down")
    fleet.run(2)
    with pytest.raises(MoveRefused, match="may be the last good data of db: host h1 is down"):
        fleet["h2"].call("data.delete", copy="standby/db")


@pytest.mark.parametrize(("text", "is_kept"), [("01234", False), ("0123", True)])
def test_old_data_stays_if_less_than_half_of_its_size_is_left(fleet: Fleet, text: str, is_kept: bool) -> None:
    write(fleet["h2"], text)
    fleet.run(GRACE_S - 5)
    assert entries(fleet["h1"])
    fleet.run(60)
    assert bool(entries(fleet["h1"])) is is_kept


def test_a_refused_deletion_is_tried_again_after_six_hours(fleet: Fleet) -> None:
    write(fleet["h2"], "")
    fleet.run(GRACE_S + 55)
    write(fleet["h2"], "0123456789")
    fleet.run(65)
    assert entries(fleet["h1"])
    fleet.time.pass_(6 * 3600 - 130)
    fleet.run_until(lambda: not entries(fleet["h1"]), 150)


def test_a_deletion_waits_for_the_wall_clock_too(fleet: Fleet) -> None:
    fleet["h1"].clock.jump(-200_000)
    fleet.run(GRACE_S + 55)
    assert entries(fleet["h1"])


def with_row(**changes: str) -> Callable[[Fleet], None]:
    return lambda fleet: fleet.tables.rows[WorkloadRow].update(db=replace(fleet.row("db"), **changes))


def with_state(**changes: Any) -> Callable[[Fleet], None]:
    return lambda fleet: fleet["h2"].engine.boxes[fleet.row("db").instance]["State"].update(changes)


@pytest.mark.parametrize(("change", "reason"), [
    (with_row(owner="h3"), "is not on h2"),
    (with_row(move="a-move"), "it is moving"),
    (with_state(Status="exited"), "does not run well"),
    (with_state(Health={"Status": "unhealthy"}), "does not run well"),
    (with_state(Health={"Status": "starting"}), "does not run well"),
])
def test_only_the_host_on_which_a_workload_runs_well_confirms_its_data(fleet: Fleet, change: Callable[[Fleet], None], reason: str) -> None:
    deletion, move = fleet["h2"].watcher.deletion, sealed(fleet)["sealed"]["move"]
    assert deletion.confirm("db", move) == 10
    change(fleet)
    with pytest.raises(MoveRefused, match=reason):
        deletion.confirm("db", move)


def test_placeholders_appear_right_after_a_move_and_go_when_their_host_leaves(fleet: Fleet) -> None:
    host = fleet["h1"]
    assert "db has moved to h2" in host.engine.volume("rows")["DriverOpts"]["device"]
    fleet.tables.rows[HostRow]["h1"] = replace(fleet.tables.rows[HostRow]["h1"], state="left")
    fleet.run_until(lambda: "rows" not in host.engine.volumes, 70)


def test_a_placeholder_that_a_person_has_given_up_does_not_return(fleet: Fleet) -> None:
    host = fleet["h1"]
    host.watcher.workloads.data.placeholders.forget("db")
    host.boot()
    fleet.run(5)
    assert "rows" not in host.engine.volumes


def test_the_placeholders_go_at_once_when_the_fleet_gives_the_name_up(fleet: Fleet) -> None:
    with_row(owner="", instance="")(fleet)
    fleet["h2"].up = False
    fleet["h1"].watcher.ledger.end("db")
    fleet["h1"].watcher.last_pass.look_again()
    fleet.run_until(lambda: "rows" not in fleet["h1"].engine.volumes, 5)


def test_the_status_warns_about_a_full_disk(fleet: Fleet) -> None:
    fleet["h1"].host_files.disk = Room(1, 1 << 30, 200 << 30)
    fleet.run_until(lambda: "the disk of /var/lib/docker is nearly full" in str(fleet["h1"].call("fleet.status")["problems"]), 40)
