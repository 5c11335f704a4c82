# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""While a database waits for its lease and its host, lower priorities leave room for it."""

from __future__ import annotations

import pytest
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off


def labels(priority, mib=60):
    return {"ringfleet.managed": "true", "ringfleet.priority": str(priority), "simulator.memory": str(mib << 20)}


def crowded(used_mib):
    """h1 runs db, web and tiny. Only h2 has room."""
    fleet = standby.new_fleet(**labels(10))
    fleet["h1"].engine.run("web", "db:1", labels(0))
    fleet["h1"].engine.run("tiny", "db:1", labels(0, 1))
    fleet["h2"].cgroups.host_mib, fleet["h3"].cgroups.host_mib = used_mib, 512
    fleet.run_until(lambda: len(standby.copies(fleet)) == 2)
    fleet.run(60)
    return fleet


def moved(fleet):
    return {name for name in ("db", "tiny", "web") if fleet.row(name).owner != "h1"}


@pytest.mark.parametrize(("used_mib", "at_once"), [(412, {"tiny"}), (300, {"tiny", "web"})])
def test_only_what_would_take_its_room_waits(used_mib, at_once):
    fleet = crowded(used_mib)
    (forecast,) = fleet["h2"].call("failover.plan", hosts=["h1"])["hosts"]
    power_off(fleet["h1"])
    fleet.run(15)
    assert moved(fleet) == at_once
    fleet.run(200)
    assert moved(fleet) == {"db", *at_once} == {each["name"] for each in forecast["takes"]}


def test_the_room_is_free_again_if_the_database_cannot_start():
    fleet = crowded(412)
    fleet["h2"].engine.refuses_start.add("db")
    power_off(fleet["h1"])
    fleet.run(100)
    assert moved(fleet) == {"tiny"}
    fleet.run_until(lambda: "web" in moved(fleet), 200)


def test_a_workload_that_moves_before_the_database_counts():
    fleet = crowded(352)
    fleet["h1"].engine.run("api", "db:1", labels(20))
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run(200)
    assert (fleet.row("api").owner, moved(fleet)) == ("h2", {"db", "tiny"})
