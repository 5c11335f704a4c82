# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only a valid rule that a person has written deletes the points that ringfleet.history has kept for months."""

from __future__ import annotations

import pytest
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, points, restore, skip, write

LONG, SHORT = {"ringfleet.history": "2 hourly, 12 monthly"}, {"ringfleet.history": "2 hourly"}
MONTH_S = 31 * 86400


def months_of_points(first_labels, months=3):
    fleet = fleet_with_history(first_labels, new_fleet(offsite=True))
    fleet.run(30)
    deploy(fleet["h1"], labels=LONG)
    for number in range(months):
        write(fleet["h1"], f"month {number}")
        skip(fleet, MONTH_S)
    return fleet


def old_points(fleet):
    """{id: places} of the periodic points of former months after a run of the retention, newest first."""
    fleet.run(60)
    for host in fleet.hosts.values():
        host.watcher.keeper._retention_at = host.watcher.offsite._retention_at = 0
    fleet.run(30)
    return {each["id"]: each["places"] for each in points(fleet)
            if each["why"] == "hourly" and fleet["h1"].clock.wall() - each["taken_at"] > MONTH_S * 1000}


def test_a_typing_error_deletes_no_point():
    # The default keeps 24 points, however old they are.
    fleet = months_of_points(LONG)
    for number in range(24):
        write(fleet["h1"], f"day {number}")
        skip(fleet, 86400)
    before = set([each["id"] for each in points(fleet) if each["why"] == "hourly"][-3:])
    for labels in ({"ringfleet.history": "2 hourly, 18 montly"}, {"ringfleet.histroy": "18 monthly"}, {}):
        deploy(fleet["h1"], labels=labels)
        assert before & old_points(fleet).keys() == before


def test_a_restore_does_not_bring_back_the_old_rule():
    fleet = months_of_points(SHORT)
    before = old_points(fleet)
    restore(fleet, to=list(before)[-1])
    for host in fleet.hosts.values():
        host.boot()
    assert (old_points(fleet), len(before)) == (before, 3)
    # The restored Compose file has the old label.
    deploy(fleet["h1"], "db:2", SHORT)
    assert old_points(fleet) == before
    fleet["h1"].engine.remove_running(CONTAINER)
    fleet.run(600)
    assert old_points(fleet) == before


def test_neither_does_a_rollback_and_a_move():
    fleet = months_of_points(SHORT)
    before = old_points(fleet)
    restore(fleet, rollback=True)
    fleet.run(5)
    fleet["h1"].call("move.ask", name="shop", target="h2")
    assert old_points(fleet) == before
    assert fleet["h2"].engine.inspect(CONTAINER)["Config"]["Labels"].items() >= SHORT.items()


def test_neither_does_a_recovery_on_new_hosts():
    lost = months_of_points(SHORT)
    before = list(old_points(lost))
    fleet = new_fleet(offsite=True, repositories=lost.repositories)
    # Simulated engines count their ids. The new point would otherwise get the id of the oldest one.
    deploy(fleet["h1"], has_data=False)
    fleet["h1"].engine.remove_running(CONTAINER)
    skip(fleet, 3 * MONTH_S + 7200)
    restore(fleet, to=before[-1])
    assert list(old_points(fleet)) == before


@pytest.mark.parametrize("first_labels", [SHORT, {"ringfleet.history": "2 hourley"}])
def test_a_person_can_shorten_the_rule(first_labels):
    fleet = months_of_points(first_labels)
    deploy(fleet["h1"], labels=SHORT)
    fleet.run(30)
    write(fleet["h1"], "last")
    skip(fleet, 3600)
    assert old_points(fleet) == {}


@pytest.mark.parametrize("image", ["db:1", "db:2"])
def test_a_deployment_right_after_a_rollback_is_no_change_of_the_rule(image):
    fleet = months_of_points(SHORT)
    before = old_points(fleet)
    restore(fleet, rollback=True)
    fleet.run(3)
    deploy(fleet["h1"], image, SHORT)
    assert old_points(fleet) == before


def test_correcting_a_typing_error_after_a_rollback_is_no_change_of_the_rule():
    fleet = months_of_points(SHORT)
    before = old_points(fleet)
    restore(fleet, rollback=True)
    for labels in ({"ringfleet.history": "2 hourley"}, SHORT):
        fleet.run(30)
        deploy(fleet["h1"], labels=labels)
    assert old_points(fleet) == before


def test_a_person_can_return_to_a_rule_that_a_rollback_once_brought():
    fleet = months_of_points(SHORT)
    restore(fleet, rollback=True)
    for labels in (LONG, SHORT):
        fleet.run(30)
        deploy(fleet["h1"], labels=labels)
    fleet.run(30)
    write(fleet["h1"], "last")
    skip(fleet, 3600)
    assert old_points(fleet) == {}


@pytest.mark.parametrize("had_restic", [False, True])
def test_a_host_without_restic_keeps_points_from_expiring_only_if_it_has_some(had_restic):
    fleet = new_fleet()
    fleet["h1"].restic.lacks = "" if had_restic else "restic is not installed"
    write(fleet["h1"], "first")
    deploy(fleet["h1"], labels=SHORT)
    fleet.run(45)
    fleet["h1"].restic.lacks = "restic is not installed"
    fleet["h1"].boot()
    for seconds in (MONTH_S, 3600):
        write(fleet["h1"], f"after {seconds}")
        skip(fleet, seconds)
    assert bool(old_points(fleet)) == had_restic
