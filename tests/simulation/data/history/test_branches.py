# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Neither an empty database, nor the trial of a recovery, nor a wrong clock becomes the latest point in silence."""

from __future__ import annotations

import pytest
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import ROWS, backup, deploy, fleet_with_history, new_fleet, points, problems, read, skip, write

YEAR_MS = 365 * 86400_000


def restore(fleet, to="latest", code=0):
    return ringfleet(fleet["h3"], "restore", "shop", "--to", to, "--yes", code=code)


def other_hosts(former):
    """A fleet with the same secret and the same repository outside."""
    former.run(40)
    fleet = new_fleet(offsite=True, repositories=former.repositories)
    fleet.time.pass_(former.time.now - fleet.time.now + 60)
    fleet.run(30)
    return fleet


@pytest.fixture
def fleet():
    """The point has "first", and the copies have "copied"."""
    made = new_fleet()
    made["h1"].host_files.write(ROWS.replace("rows", "PG_VERSION"), "17")
    fleet_with_history(fleet=made)
    write(made["h1"], "copied")
    made.run(70)
    return made


@pytest.mark.parametrize("loss", ["down -v", "down -v and up", "emptied"])
def test_the_last_copy_comes_back_if_the_data_is_gone(fleet, loss):
    if loss == "emptied":
        fleet["h1"].host_files.delete(ROWS.replace("rows", "PG_VERSION"))
    else:
        ledger.down(fleet["h1"], with_volume=True)
    if loss == "down -v and up":
        deploy(fleet["h1"])
    if loss != "down -v":
        write(fleet["h1"], "empty")
        fleet.run(70)
    restore(fleet)
    assert read(fleet["h1"]) == "copied"


def test_a_newer_copy_is_offered(fleet):
    write(fleet["h1"], "dropped")
    assert '"--to copy" takes it' in ringfleet(fleet["h2"], "restore", "shop", "--to", "latest", "--dry-run")
    restore(fleet, "copy")
    assert read(fleet["h1"]) == "copied"


def test_a_repeated_restore_does_not_bring_back_what_the_first_has_replaced(fleet):
    for _time in range(2):
        restore(fleet)
        assert read(fleet["h1"]) == "first"


def test_after_down_the_present_data_is_named_and_becomes_a_point(fleet):
    write(fleet["h1"], "newest")
    ledger.down(fleet["h1"])
    fleet.run(40)
    assert "present data is put aside" in restore(fleet)
    fleet.run(20)
    restore(fleet, next(each["id"] for each in points(fleet) if each["why"] == "restore"))
    assert read(fleet["h1"]) == "newest"


def test_data_that_was_replaced_by_accepted_data_is_named(fleet):
    write(fleet["h1"], "empty")
    fleet["h1"].call("data.accept", name="shop")
    fleet.run(30)
    assert f"Point {points(fleet)[1]['id']} (" in restore(fleet)


@pytest.mark.parametrize("wrong_ms", [YEAR_MS, -YEAR_MS])
def test_a_wrong_clock_does_not_change_the_order(fleet, wrong_ms):
    fleet["h1"].clock.jump(wrong_ms)
    write(fleet["h1"], "at a wrong time")
    wrong = backup(fleet)
    fleet["h1"].clock.jump(-wrong_ms)
    write(fleet["h1"], "last")
    assert wrong["id"] not in ringfleet(fleet["h3"], "backup", "shop")
    count = len(points(fleet))
    write(fleet["h1"], "dropped")
    fleet.run(70)
    assert (len(points(fleet)), "no point from before" in restore(fleet, "1 day ago", code=2)) == (count, True)
    restore(fleet)
    assert read(fleet["h1"]) == "last"


def test_the_trial_of_a_recovery_is_another_branch():
    real = fleet_with_history(fleet=new_fleet(offsite=True))
    spare = other_hosts(real)
    restore(spare)
    write(spare["h1"], "test orders")
    tried = backup(spare)
    text = restore(other_hosts(spare), code=2)
    assert ("perhaps only as a trial" in text, tried["id"] in text, points(real)[0]["id"] in text) == (True, True, True)
    skip(real, 3600)
    for host in real.hosts.values():
        host.boot()
    real.run(240)
    assert [each["places"] for each in points(real) if each["id"] == tried["id"]] == [["offsite"]]
    assert (tried["id"] in restore(real), read(real["h1"])) == (True, "first")


@pytest.mark.parametrize("is_accepted", [False, True])
def test_an_empty_database_on_new_hosts_is_a_problem_until_a_person_chooses(is_accepted):
    lost = fleet_with_history(fleet=new_fleet(offsite=True))
    fleet, real = other_hosts(lost), points(lost)[0]["id"]
    write(fleet["h1"], "empty")
    deploy(fleet["h1"])
    fleet.run(3)
    write(fleet["h1"], "empty")
    fleet.run(60)
    assert [f"ringfleet restore shop --to {real}" in each for each in (*problems(fleet), restore(fleet, code=2))] == [True, True]
    if is_accepted:
        assert fleet["h1"].call("data.accept", name="shop", check=True)["needed"]
        fleet["h1"].call("data.accept", name="shop")
    else:
        restore(fleet, real)
    fleet.run(40)
    assert problems(fleet) == []
    restore(fleet)
    assert read(fleet["h1"]) == ("empty" if is_accepted else "first")


def test_edited_and_renewed_files_come_back_after_a_fire():
    lost, paths = new_fleet(offsite=True), ("/srv/shop/site.conf", "/srv/shop/site.pem")
    for path in paths:
        lost["h1"].host_files.edit(path, "first")
    deploy(lost["h1"], "web:1", has_data=False, Binds=[f"{path}:{path}:ro" for path in paths])
    for path, text in ((paths[0], "last"), (paths[1], "second"), (paths[1], "last")):
        lost.run(70)
        lost["h1"].host_files.edit(path, text)
    lost.run(70)
    skip(lost, 3600)
    fleet = other_hosts(lost)
    restore(fleet)
    assert [fleet["h1"].host_files.content[path] for path in paths] == ["last", "last"]


def test_a_version_from_before_it_had_data_is_not_the_latest():
    fleet = new_fleet()
    for image, mounts in (("db:1", []), ("db:2", ["shop_db:/var/lib/db"])):
        deploy(fleet["h1"], image, has_data=False, Binds=mounts)
        fleet.run(20)
    assert "no restore point with data" in restore(fleet, code=2)
    assert not fleet["h2"].call("history.info")["applications"][0]["can_be_restored"]


@pytest.mark.extended
def test_trials_that_were_repeated_and_removed_do_not_hide_the_real_data():
    last = fleet_with_history(fleet=new_fleet(offsite=True))
    real = points(last)[0]["id"]
    for _time in range(2):
        last = other_hosts(last)
        restore(last, real)
        write(last["h1"], "test orders")
        backup(last)
    ledger.down(last["h1"], with_volume=True)
    last.run(650)
    (found,) = other_hosts(last)["h1"].call("history.info")["applications"]
    assert (found["points"][0]["why"], found["is_removed"], real in found["doubt"]) == ("removal", False, True)


def test_an_application_that_is_stopped_and_moved_gets_points(fleet):
    write(fleet["h1"], "last")
    fleet["h1"].engine.stop("shop-db-1", 1)
    ledger.move(fleet, "h2")
    fleet.run(20)
    restore(fleet, backup(fleet)["id"])
    assert read(fleet["h2"]) == "last"
