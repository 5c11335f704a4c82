# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks from tables of version 6. They apply to the workloads that the upgraded fleet adopts."""

from __future__ import annotations

from typing import Any

import pytest
from simulator.fixtures.adoption import fleet_of_three, recreate, run

ANNE, BOB = "anne", "bob"
HOUR_MS = 3600 * 1000


@pytest.fixture
def fleet() -> Any:
    """Three hosts whose tables have locks on the containers web, shop-web-1 and shop-db-1."""
    made = fleet_of_three()
    now = made["h1"].clock.wall()
    made.tables.earlier_locks.update({
        "web": (ANNE, "backup", now + HOUR_MS),
        "shop-web-1": (ANNE, "test", now + HOUR_MS),
        "shop-db-1": (BOB, "backup", now + 2 * HOUR_MS)})
    return made


def lock(fleet: Any, name: str) -> tuple[str, str]:
    row = fleet["h2"].call("workload.info", name=name)["workloads"][0]
    return row["locked_by"], row["locked_for"]


def test_a_container_keeps_its_lock(fleet: Any) -> None:
    run(fleet, "h1")
    run(fleet, "h1", "other")
    assert lock(fleet, "web") == (ANNE, "backup")
    assert lock(fleet, "other") == ("", "")
    remaining = fleet.row("web").locked_until - fleet["h1"].clock.wall()
    assert HOUR_MS - 60000 < remaining < HOUR_MS


def test_a_project_keeps_the_longest_lock_of_its_containers(fleet: Any) -> None:
    for service in ("web", "db"):
        fleet["h1"].engine.run(f"shop-{service}-1", "web:1", {
            "ringfleet.managed": "true", "com.docker.compose.project": "shop",
            "com.docker.compose.service": service})
    fleet.run(5)
    assert lock(fleet, "shop") == (BOB, "backup")


def test_a_released_lock_does_not_return_with_a_new_container(fleet: Any) -> None:
    run(fleet, "h1")
    assert fleet["h2"].call("lock.release", name="web", by=ANNE)["changed"]
    recreate(fleet, "h1")
    assert lock(fleet, "web") == ("", "")
    fleet["h1"].engine.stop("web", 1)
    fleet["h1"].engine.remove("web")
    fleet.run(60)
    assert fleet.row("web").owner == ""
    run(fleet, "h2")
    assert (fleet.row("web").owner, lock(fleet, "web")) == ("h2", ("", ""))
