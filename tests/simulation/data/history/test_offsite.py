# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository outside the fleet."""

from __future__ import annotations

import pytest
from simulator.fixtures import ledger
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import (
    COMPOSE,
    CONTAINER,
    OUTSIDE,
    backup,
    fleet_with_history,
    new_fleet,
    points,
    problems,
    read,
    restore,
    running,
    skip,
    stored,
    write,
)


def sent(fleet):
    return sorted(tags.get("why", "image") for tags, _files in fleet.repositories[OUTSIDE].snapshots.values())


def with_offsite(labels=None):
    fleet = fleet_with_history(labels, new_fleet(offsite=True))
    fleet.run(60)
    return fleet


def test_it_gets_each_point_and_image_once():
    fleet = with_offsite()
    fleet.run(1000)
    assert (sent(fleet), points(fleet)[0]["places"], problems(fleet)) == (["hourly", "image", "version"], ["h2", "h3", "offsite"], [])


@pytest.mark.extended
def test_the_second_host_sends_what_the_first_cannot():
    fleet = with_offsite()
    fleet["h2"].replace_task("offsite", lambda: None)
    backup(fleet)
    fleet.run(30)
    power_off(fleet["h2"])
    fleet.run_until(lambda: "manual" in sent(fleet), 1000)


def test_one_that_is_away_is_a_problem_and_delays_nothing():
    fleet = with_offsite()
    fleet.repositories[OUTSIDE].failure = "connection refused"
    write(fleet["h1"], "second")
    point = backup(fleet)
    ledger.move(fleet, "h2")
    assert any("outside the fleet (ringfleet_offsite) gets no restore points: restic failed: connection refused" in each for each in problems(fleet))
    fleet.repositories[OUTSIDE].failure = ""
    fleet.run(200)
    assert ("offsite" in next(each for each in points(fleet) if each["id"] == point["id"])["places"], problems(fleet)) == (True, [])


def test_it_is_pruned_unless_it_is_append_only():
    fleet = with_offsite({"ringfleet.history": "1 hourly"})
    write(fleet["h1"], "second")
    skip(fleet, 3600)
    fleet.run(30)
    for is_append_only in (True, False):
        fleet.repositories[OUTSIDE].is_append_only = is_append_only
        fleet["h1"].watcher.offsite._retention_at = 0
        fleet.run(30)
        assert (sent(fleet).count("hourly"), ["set append_only" in each for each in problems(fleet)]) == (1 + is_append_only, [True] * is_append_only)


def test_new_hosts_bring_the_application_back():
    lost = with_offsite()
    write(lost["h1"], "last")
    backup(lost)
    lost.run(30)
    fleet = new_fleet(offsite=True, repositories=lost.repositories)
    fleet.time.pass_(lost.time.now - fleet.time.now + 3600)
    fleet.run(30)
    restore(fleet, to="latest")
    fleet.run(120)
    assert (running(fleet["h1"]), read(fleet["h1"]), fleet["h1"].host_files.content[COMPOSE]) == ({CONTAINER: "db:1"}, "last", "image: db:1")
    assert (ledger.copied(fleet), problems(fleet)) == ({"h2": "last", "h3": "last"}, [])


def test_one_that_has_vanished_is_not_created_again():
    fleet = with_offsite()
    del fleet.repositories[OUTSIDE]
    fleet["h1"].boot()
    fleet.run(40)
    assert (fleet.repositories, any("gets no restore points: it is gone" in each for each in problems(fleet))) == ({}, True)


def test_a_damaged_point_on_a_host_does_not_keep_the_next_one_inside():
    fleet = with_offsite()
    send = fleet["h2"].replace_task("offsite", lambda: None)
    damaged = backup(fleet)["id"]
    stored(fleet["h2"]).damaged.update(stored(fleet["h2"]).snapshots)
    write(fleet["h1"], "second")
    sound = backup(fleet)["id"]
    send()
    assert {tags.get("id") for tags, _files in fleet.repositories[OUTSIDE].snapshots.values()} & {damaged, sound} == {sound}
