# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody empties the data of a database, which creates it again and looks healthy. The good data must survive somewhere."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.files.databases import SQLITE
from simulator.fixtures.standby import copies, fail_over, fleet_with, new_fleet, read, write
from simulator.fleet import Fleet, SimulatedHost

VOLUME, UPLOADS = "/var/lib/docker/volumes/rows/_data", "/var/lib/docker/volumes/uploads/_data"
EVERY_MINUTE = {"ringfleet.standby": "1m"}
# {kind: (its files with data, those of a new database)}
DATABASES = {
    "folders": ({"base/table": "GOOD", "global/control": "1"}, {"base/table": "none", "global/control": "2"}),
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


def with_database(kind: str) -> Fleet:
    """Beside a volume that is much larger."""
    fleet = new_fleet("uploads:/uploads", **EVERY_MINUTE)
    fill(fleet["h1"], DATABASES[kind][0])
    fill(fleet["h1"], {"2026/photo": "x" * 10000}, UPLOADS)
    for host in fleet.hosts.values():
        host.settings = {"data_grace_s": 200}
        host.boot()
    fleet.run_until(lambda: len(copies(fleet)) == 2)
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


def test_a_volume_for_passing_files_may_change_as_it_likes() -> None:
    fleet = with_database("folders")
    for files in ({"tmp/a": "1", "film/b": "2"}, {"tmp/c": "3", "song/d": "4"}, {"monday.db": SQLITE.decode()}, {"tuesday.db": SQLITE.decode()}):
        fill(fleet["h1"], files, UPLOADS)
        fleet.run(62)
        assert fleet["h1"].watcher.standby.problems() == {}


@pytest.mark.parametrize("moves_on", [False, True])
def test_the_data_on_the_old_host_stays(moves_on: bool) -> None:
    fleet = with_database("folders")
    move(fleet, "h2")
    fill(fleet["h2"], DATABASES["folders"][1])
    if moves_on:
        move(fleet, "h3")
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


@pytest.mark.parametrize("owner_lives", [True, False])
def test_a_changed_copy_is_made_again_and_kept_without_its_owner(owner_lives: bool) -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m", "ringfleet.standby.max_age": "1d"})
    fleet.run(300)
    (path,) = (each for each in fleet["h2"].host_files.content if each.endswith("/rows"))
    fleet["h2"].host_files.edit(path, "damaged")
    for host in fleet.hosts.values():
        host.watcher.failover.not_armed_reason = lambda: "not now"
    fleet["h1"].alive = owner_lives
    fleet.run(1000)
    (copy,) = (each for each in copies(fleet) if each["host"] == "h2")
    assert fleet["h2"].host_files.content[copy["folder"] + "/volume rows/rows"] == ("row 1" if owner_lives else "damaged")
