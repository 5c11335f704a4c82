# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet never starts data from the past unasked, and says what a failover has left behind."""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.ledger import ROWS, STANDBY, copied, deploy, down, fleet_with_shop, move, problems, roll_back, rows_of, runs, snapshot


@pytest.fixture
def fleet():
    return fleet_with_shop(STANDBY)


def fail_over(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move)
    power_on(fleet["h1"])
    fleet.run(40)
    return fleet[fleet.row("shop").owner]


@pytest.fixture
def rolled_back(fleet):
    taken = snapshot(fleet["h1"])
    fleet["h1"].host_files.write(ROWS, "2")
    fleet.run_until(lambda: set(copied(fleet).values()) == {"2"})
    roll_back(fleet["h1"], taken)
    fleet.run(150)
    return fleet


def test_a_host_that_was_rolled_back_starts_nothing_and_replaces_no_copy(rolled_back):
    assert (runs(rolled_back["h1"]), set(copied(rolled_back).values())) == (False, {"2"})
    assert "older than its copies" in problems(rolled_back["h2"])[0]


def test_a_person_can_accept_the_older_data(rolled_back):
    rolled_back["h1"].call("data.accept", name="shop")
    rolled_back.run(40)
    assert (runs(rolled_back["h1"]), set(copied(rolled_back).values()), problems(rolled_back["h2"])) == (True, {"1"}, [])


def test_a_person_can_choose_the_newer_copy(rolled_back):
    rolled_back["h1"].call("standby.use", name="shop")
    rolled_back.run_until(lambda: rolled_back.row("shop").owner != "h1" and not rolled_back.row("shop").move)
    assert rows_of(rolled_back[rolled_back.row("shop").owner]) == "2"


def test_a_failover_does_not_return_to_the_database_before_its_upgrade(fleet):
    down(fleet["h1"], with_volume=True)
    deploy(fleet["h1"], STANDBY)
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(300)
    assert (fleet.row("shop").owner, set(copied(fleet).values())) == ("h1", {"1"})
    assert "use-copy" in problems(fleet["h2"])[0]


def test_writes_that_a_failover_has_left_behind_are_reported_until_a_person_has_seen_that(fleet):
    fleet["h1"].host_files.write(ROWS, "2")
    owner = fail_over(fleet)
    fleet.run(300)
    assert all("lacks what it wrote on h1" in problems(host)[0] for host in fleet.hosts.values())
    owner.call("data.accept", name="shop")
    fleet.run(10)
    assert (problems(fleet["h1"]), rows_of(fleet["h1"])) == ([], "2")
    assert all(each["usable"] for each in owner.call("standby.info")["copies"])


def test_nothing_is_reported_if_the_copy_had_everything(fleet):
    fleet.run(70)
    assert problems(fail_over(fleet)) == []


def test_a_host_that_was_rolled_back_to_before_the_move_replaces_no_copy(fleet):
    taken = snapshot(fleet["h2"])
    move(fleet, "h2")
    fleet.run_until(lambda: len(copied(fleet)) == 2)
    roll_back(fleet["h2"], taken)
    deploy(fleet["h2"], STANDBY)
    fleet.run(100)
    assert set(copied(fleet).values()) == {"1"}
    assert "older than its copies" in problems(fleet["h3"])[0]


def test_without_copies_a_rollback_behind_a_move_is_reported():
    fleet = fleet_with_shop()
    taken = snapshot(fleet["h1"])
    move(fleet, "h2")
    move(fleet, "h1")
    roll_back(fleet["h1"], taken)
    fleet.run(60)
    assert "as after a rollback" in problems(fleet["h3"])[0]
