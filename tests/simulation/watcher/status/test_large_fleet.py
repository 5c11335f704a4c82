# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Questions about all hosts need few requests to the ring, however many hosts there are."""
from __future__ import annotations

import pytest
from bench.scale import IdleFleet

SMALL, LARGE = 20, 260


@pytest.fixture(scope="module")
def fleets() -> list[IdleFleet]:
    """A small and a large fleet with two applications on each host."""
    found = [IdleFleet(SMALL), IdleFleet(LARGE)]
    for fleet in found:
        fleet.fill(2)
        fleet.run(8)
    return found


def requests(fleet: IdleFleet, method: str) -> int:
    fleet["h1"].call(method)
    fleet.counts.clear()
    fleet["h1"].call(method)
    return sum(fleet.counts.values())


def test_a_plan_for_all_hosts_needs_as_many_requests_as_in_a_small_fleet(fleets: list[IdleFleet]) -> None:
    small, large = (requests(fleet, "failover.plan") for fleet in fleets)
    assert small == large


def test_the_status_needs_at_most_one_request_for_each_host(fleets: list[IdleFleet]) -> None:
    small, large = (requests(fleet, "fleet.status") for fleet in fleets)
    assert large - small <= LARGE - SMALL


def test_a_plan_for_a_large_fleet_has_the_utilisation_of_the_targets_only(fleets: list[IdleFleet]) -> None:
    for fleet in fleets:
        for each in fleet["h1"].call("failover.plan")["hosts"]:
            targets = {take["target"] for take in each["takes"]}
            others = {f"h{number}" for number in range(1, SMALL + 1)} - {each["host"]}
            assert set(each["before"]) == set(each["after"]) == (targets if fleet is fleets[1] else others)
            assert targets
    assert len(fleets[1]["h1"].call("failover.plan", hosts=["h9"])["hosts"][0]["before"]) == LARGE - 1
