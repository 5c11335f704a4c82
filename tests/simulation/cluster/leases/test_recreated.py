# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watchtower or a person creates an exclusive container again while its host is cut off."""

from __future__ import annotations

import pytest
from simulator.fixtures.dead_docker import running
from simulator.fixtures.exclusive import cut_off, reconnect
from simulator.fixtures.standby import LABELS, fail_over, fleet_with, recreate

FAST = {"ringfleet.standby.failover": "fast"}


def cut_off_for(seconds, **labels):
    fleet = fleet_with(**labels)
    cut_off(fleet["h1"])
    fleet.run(seconds)
    return fleet


@pytest.mark.parametrize("after_s", [1, 25])
def test_it_stops_before_its_copy_starts(after_s):
    fleet = cut_off_for(after_s, **FAST)
    recreate(fleet["h1"], {**LABELS, **FAST})
    target = fail_over(fleet)
    assert running(fleet, "db") == [target.name]
    assert fleet["h1"].engine.inspect("db")["HostConfig"]["RestartPolicy"]["Name"] == "no"
    reconnect(fleet["h1"])
    fleet.run(40)
    assert running(fleet, "db") == [target.name]


def test_it_starts_again_if_its_host_returns_in_time():
    fleet = cut_off_for(1)
    recreate(fleet["h1"], LABELS)
    fleet.run(50)
    assert running(fleet, "db") == []
    reconnect(fleet["h1"])
    fleet.run(40)
    assert fleet.copies("db") == [("h1", "running", fleet.row("db").instance)]


@pytest.mark.parametrize("is_recreated_first", [True, False])
def test_a_person_may_start_it_alone(is_recreated_first):
    fleet = cut_off_for(25)
    if is_recreated_first:
        recreate(fleet["h1"], LABELS)
        fleet.run(5)
    fleet.run_until(lambda: not fleet["h1"].call("workload.start_alone", name="db")["waits"])
    if not is_recreated_first:
        recreate(fleet["h1"], LABELS)
    fleet.run(10)
    assert running(fleet, "db") == ["h1"]


def test_a_person_may_take_the_label_away():
    fleet = cut_off_for(25)
    recreate(fleet["h1"], {"ringfleet.managed": "true"})
    fleet.run(10)
    assert running(fleet, "db") == ["h1"]
