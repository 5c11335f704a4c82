# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet knows where the data is, also while an application has no containers."""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.ledger import deploy, down, fleet_with_shop, move, problems, rows_of, runs


@pytest.fixture
def fleet():
    made = fleet_with_shop()
    down(made["h1"])
    made.run(60)
    return made


def test_an_empty_database_on_another_host_is_stopped_and_the_real_one_returns(fleet):
    deploy(fleet["h2"])
    fleet.run(15)
    assert not runs(fleet["h2"]) and fleet.row("shop").owner == ""
    assert "its data is on h1" in problems(fleet["h3"])[0]
    deploy(fleet["h1"])
    fleet.run(20)
    assert (fleet.row("shop").owner, runs(fleet["h1"]), rows_of(fleet["h1"])) == ("h1", True, "1")


def test_a_person_can_accept_the_data_of_the_other_host(fleet):
    deploy(fleet["h2"])
    fleet.run(15)
    fleet["h2"].call("data.accept", name="shop")
    deploy(fleet["h2"])
    fleet.run(20)
    assert (fleet.row("shop").owner, runs(fleet["h2"]), problems(fleet["h3"])) == ("h2", True, [])
    assert rows_of(fleet["h1"]) == "1"


@pytest.mark.parametrize("end", [
    lambda fleet: fleet["h3"].call("workload.set", state="released", name="shop"),
    lambda fleet: down(fleet["h1"], with_volume=True),
], ids=["release", "volume rm"])
def test_any_host_may_begin_afresh_when_the_entry_has_ended(fleet, end):
    end(fleet)
    deploy(fleet["h2"])
    fleet.run(20)
    assert (fleet.row("shop").owner, runs(fleet["h2"]), problems(fleet["h3"])) == ("h2", True, [])


def test_down_with_volumes_ends_the_entry_before_the_name_is_free():
    fleet = fleet_with_shop()
    down(fleet["h1"], with_volume=True)
    fleet.run(15)
    deploy(fleet["h2"])
    fleet.run(60)
    assert (fleet.row("shop").owner, runs(fleet["h2"]), problems(fleet["h3"])) == ("h2", True, [])


def test_while_the_host_with_the_data_is_down_a_deployment_runs_and_is_reported(fleet):
    power_off(fleet["h1"])
    fleet.run(60)
    deploy(fleet["h2"])
    fleet.run(20)
    assert (fleet.row("shop").owner, runs(fleet["h2"])) == ("h2", True)
    assert "its data is on h1" in problems(fleet["h3"])[0]


def test_the_placeholders_outlive_the_containers():
    fleet = fleet_with_shop()
    move(fleet, "h2")
    down(fleet["h2"])
    fleet.run(200)
    deploy(fleet["h1"])
    assert not runs(fleet["h1"])
