# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody empties the data of a database, which creates it again and looks healthy. The good data must survive somewhere."""

from __future__ import annotations

import errno
from collections.abc import Callable

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from simulator.engine_socket import stop_docker
from simulator.fixtures.standby import LABELS, copies, fail_over, fleet_with, new_fleet, read, write
from simulator.fleet import Fleet, SimulatedHost

VOLUME, UPLOADS = "/var/lib/docker/volumes/rows/_data", "/var/lib/docker/volumes/uploads/_data"
# {kind: (its files with data, those of a new database)}
DATABASES = {
    "folders": ({"PG_VERSION": "17", "base/table": "GOOD", "global/control": "1"}, {"PG_VERSION": "17", "base/table": "none", "global/control": "2"}),
    "marker": ({"PG_VERSION": "17", "base/table": "GOOD"}, {}),
    "sqlite": ({"shop.db": SQLITE.decode() + "GOOD" * 100}, {"shop.db": SQLITE.decode()}),
}


def fill(host: SimulatedHost, files: dict[str, str], folder: str = VOLUME) -> None:
    """``rm -rf folder/*``, and then these files."""
    host.host_files.write(folder + "/.hidden", "")
    for each in set(host.host_files.children(folder)) - {folder + "/.hidden"}:
        host.host_files.delete(each)
    for name, text in files.items():
        host.host_files.write(f"{folder}/{name}", text)


def good(fleet: Fleet) -> set[str]:
    """The hosts that have the good data."""
    return {name for name, host in fleet.hosts.items() if any("GOOD" in text for text in host.host_files.content.values())}


def after_first_copy(host: SimulatedHost, call: Callable[[], object]) -> None:
    """Call a function once, in the middle of the next transfer."""
    copy = host.transfer.copy

    def once(*arguments: object, **options: object) -> int:
        sent = copy(*arguments, **options)
        host.transfer.copy = copy
        host.fleet.time.pass_(1)
        call()
        return sent

    host.transfer.copy = once


def with_database(kind: str, standby: str = "1m") -> Fleet:
    """Beside a volume that is much larger."""
    fleet = new_fleet("uploads:/uploads", **{"ringfleet.standby": standby})
    fill(fleet["h1"], DATABASES[kind][0])
    fill(fleet["h1"], {"2026/photo": "x" * 10000}, UPLOADS)
    for host in fleet.hosts.values():
        host.settings = {"data_grace_s": 200}
        host.boot()
    fleet.run(20)
    assert len(copies(fleet)) == (0 if standby == "false" else 2)
    return fleet


def move(fleet: Fleet, target: str) -> None:
    fleet[target].call("move.ask", name="db", target=target)
    fleet.run_until(lambda: not fleet.open_moves())


def left_behind(host: SimulatedHost) -> list[str]:
    return [each["name"] for each in host.call("data.info")["data"] if each["kind"] == "left behind"]


@pytest.mark.parametrize(("kind", "during_a_copy"), [*((each, False) for each in DATABASES), ("folders", True)])
def test_the_good_copies_stay(kind: str, during_a_copy: bool) -> None:
    fleet = with_database(kind)
    if during_a_copy:
        after_first_copy(fleet["h1"], lambda: fill(fleet["h1"], DATABASES[kind][1]))
    else:
        fill(fleet["h1"], DATABASES[kind][1])
    for minute in range(3):
        write(fleet["h1"], f"row {minute}")
        fleet.run(62)
    assert good(fleet) == {"h2", "h3"}
    assert "ringfleet accept-data db" in fleet["h1"].watcher.loop.message
    move(fleet, "h2")
    assert fleet.row("db").owner == "h1"


def test_a_volume_for_passing_files_may_change_as_it_likes() -> None:
    fleet = with_database("folders")
    for files in ({"tmp/a": "1", "film/b": "2"}, {"tmp/c": "3", "film/d": "4"}, {"monday.db": SQLITE.decode()}, {"tuesday.db": SQLITE.decode()}):
        fill(fleet["h1"], files, UPLOADS)
        fleet.run(62)
        assert fleet["h1"].watcher.standby.problems() == {}


@pytest.mark.parametrize("moves_on", [False, True])
def test_the_data_on_the_old_host_stays(moves_on: bool) -> None:
    fleet = with_database("folders", "false")
    move(fleet, "h2")
    fill(fleet["h2"], DATABASES["folders"][1])
    if moves_on:
        move(fleet, "h3")
        assert fleet.row("db").owner == "h3"
    fleet.run(300)
    assert left_behind(fleet["h1"]) == ["db"]


def test_what_a_move_has_copied_stays_if_the_original_vanishes() -> None:
    fleet = new_fleet(**{"ringfleet.standby": "false"})
    write(fleet["h1"], "GOOD")
    fleet.run(20)
    after_first_copy(fleet["h1"], lambda: fleet["h1"].host_files.delete(VOLUME))
    move(fleet, "h2")
    fleet.run(200)
    assert (good(fleet), left_behind(fleet["h2"])) == ({"h2"}, ["db"])


def restore(fleet: Fleet) -> None:
    fleet["h1"].engine.stop("db", 0)
    fleet["h1"].host_files.delete(VOLUME)
    write(fleet["h1"], "restored")
    fleet["h1"].call("data.accept", name="db")
    fleet["h1"].engine.start("db")


def test_an_accepted_backup_is_copied_at_once() -> None:
    fleet = fleet_with()
    restore(fleet)
    fleet.run(20)
    fleet["h1"].alive = False
    assert read(fail_over(fleet)) == "restored"


def test_no_failover_starts_the_data_that_a_person_has_replaced() -> None:
    fleet = fleet_with()
    restore(fleet)
    fleet["h1"].alive = False
    fleet.run(300)
    assert (fleet.row("db").owner, [each["usable"] for each in copies(fleet)]) == ("h1", [False, False])


def test_accepted_data_is_copied_also_after_a_move() -> None:
    fleet = new_fleet()
    write(fleet["h1"], "x" * 3000000)
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    write(fleet["h1"], "small")
    fleet["h1"].replace_task("standby copies", lambda: None)
    fleet["h1"].call("data.accept", name="db")
    move(fleet, "h2")
    fleet.run(30)
    assert [(each["size"], each["usable"]) for each in copies(fleet)] == [(5, True)] * 2


def test_a_failing_disk_does_not_keep_a_move_from_ending(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_arguments: object) -> None:
        raise OSError(errno.EIO, "Input/output error")

    fleet = with_database("sqlite")
    for name in ("h1", "h2"):
        fleet[name].replace_task("standby copies", lambda: None)
    fleet["h2"].engine.refuses_start.add("db")
    after_first_copy(fleet["h1"], lambda: monkeypatch.setattr(fleet["h1"].watcher.ledger.observer.contents, "_volume", fail))
    move(fleet, "h2")
    assert fleet.row("db").owner == "h1"


def test_a_changed_copy_is_reported_and_not_replaced_by_emptied_data() -> None:
    """The person may have opened it because it is the last good data."""
    fleet = with_database("sqlite")
    fleet.run(300)
    fill(fleet["h1"], DATABASES["sqlite"][1])
    for each in copies(fleet):
        fleet[each["host"]].host_files.edit(each["folder"] + "/volume rows/shop.db-shm", "")
    fleet.run(400)
    assert (good(fleet), len(copies(fleet))) == ({"h2", "h3"}, 2)
    assert sum("somebody has changed the copy" in each for each in fleet["h1"].call("fleet.status")["problems"]) == 2


def test_emptied_data_does_not_leave_a_host_without_docker_after_a_deployment() -> None:
    fleet = with_database("sqlite")
    fill(fleet["h1"], DATABASES["sqlite"][1])
    binds = fleet["h1"].engine.inspect("db")["HostConfig"]["Binds"]
    fleet["h1"].engine.remove_running("db")
    fleet["h1"].engine.run("db", "db:1", {**LABELS, "version": "2"}, Binds=binds)
    fleet.run(30)
    stop_docker(fleet["h1"])
    fleet.run(360)
    assert (fleet.row("db").owner, good(fleet)) == ("h1", {"h2", "h3"})
