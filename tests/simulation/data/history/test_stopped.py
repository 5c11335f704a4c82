# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stopped application has copies and points, and they can be restored."""

from __future__ import annotations

import pytest
from simulator.fixtures.history import ROWS, backup, new_fleet, points, problems, restore, skip
from simulator.fixtures.project import states, up

SERVICES = {"db": ("db:1", "", {"Binds": ["shop_db:/var/lib/db"]}), "web": ("web:1", "db:service_started:false", {})}


@pytest.fixture(name="fleet")
def running_shop():
    fleet = new_fleet()
    fleet["h1"].host_files.write(ROWS, "first")
    up(fleet["h1"], SERVICES, {"db": {"ringfleet.standby": "15m"}})
    fleet.run(40)
    fleet["h1"].host_files.write(ROWS, "last")
    return fleet


def stop(fleet, services=("web", "db")):
    for service in services:
        fleet["h1"].engine.stop(f"shop-{service}-1", 1)
    fleet.run(20)


def outcome(fleet):
    return fleet["h1"].host_files.content[ROWS], sorted(name for name, state in states(fleet["h1"]).items() if state in ("running", "paused"))


def test_its_final_state_becomes_a_point_that_passes_its_trial_and_can_be_restored(fleet):
    stop(fleet)
    assert "last" in fleet["h2"].host_files.content.values()
    skip(fleet, 3 * 3600)
    restore(fleet, to="latest", is_trial=True)
    assert (problems(fleet), outcome(fleet)) == ([], ("last", []))
    restore(fleet, to="latest")
    assert outcome(fleet) == ("last", ["shop-db-1", "shop-web-1"])


def test_a_service_that_was_stopped_long_before_the_backup_stays_stopped(fleet):
    stop(fleet, ["web"])
    skip(fleet, 3600)
    stop(fleet, ["db"])
    restore(fleet, to=backup(fleet)["id"])
    assert outcome(fleet) == ("last", ["shop-db-1"])


def test_a_restore_can_be_taken_back(fleet):
    first = points(fleet)[-1]["id"]
    stop(fleet)
    restore(fleet, to=first)
    fleet.run(30)
    assert outcome(fleet)[0] == "first"
    restore(fleet, to=next(each["id"] for each in points(fleet) if each["why"] == "restore"))
    assert outcome(fleet) == ("last", ["shop-db-1", "shop-web-1"])
