# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exact restore gives the second that it announces, or is refused, whatever the clocks did."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import new_fleet
from simulator.fixtures.streaming import database, fleet_with

DAY_MS = 86400_000


@pytest.fixture
def fleet():
    made = fleet_with(fleet=new_fleet())
    made.run(30)
    return made


def commit(fleet, row):
    """Returns its second by the clock of h3."""
    database(fleet["h1"]).commit(row)
    second = time_of(fleet["h3"].clock.wall())
    fleet.run(2)
    return second


def restore(fleet, second, code=0):
    return ringfleet(fleet["h3"], "restore", "db", "--to", second, "--exact", "--yes", code=code)


def jump(ms, *hosts):
    for host in hosts:
        host.clock.jump(ms)


@pytest.mark.parametrize("names", [["h1"], ["h1", "h2", "h3"]], ids=["its host", "all hosts"])
def test_a_log_from_a_clock_that_was_ahead_does_not_fill_a_later_gap(fleet, names):
    host, wrong = fleet["h1"], [fleet[each] for each in names]
    morning = commit(fleet, "morning")
    jump(DAY_MS, *wrong)
    fleet.run(8)
    jump(-DAY_MS, *wrong)
    fleet.run(90)
    commit(fleet, "noon")
    fleet.run(20)
    database(host).stop()
    host.engine.stop("db", 1)
    fleet.run(30)
    second = time_of(host.clock.wall())
    fleet.run(30)
    host.engine.start("db")
    fleet.run(60)
    assert "has a gap" in restore(fleet, second, code=2)
    assert database(host).rows() == ["morning", "noon"]
    restore(fleet, morning)
    assert database(host).rows() == ["morning"]


def test_a_second_in_which_the_clock_was_ahead_is_refused(fleet):
    jump(DAY_MS, fleet["h1"])
    fleet.run(1)
    second = commit(fleet, "with the time of tomorrow")
    jump(-DAY_MS, fleet["h1"])
    fleet.run(60)
    assert "has a gap" in restore(fleet, second, code=2)


def test_a_clock_that_was_behind_does_not_take_over_earlier_seconds(fleet):
    fleet.run(100)
    second = commit(fleet, "early")
    fleet.run(60)
    commit(fleet, "late")
    jump(-120_000, fleet["h1"])
    fleet.run(90)
    jump(120_000, fleet["h1"])
    fleet.run(30)
    last = commit(fleet, "last")
    restore(fleet, second)
    assert database(fleet["h1"]).rows() == ["early"]
    restore(fleet, last)
    assert database(fleet["h1"]).rows() == ["early", "late", "last"]


def test_the_wrong_clock_of_one_backup_host_costs_no_second(fleet):
    jump(60_000, fleet["h2"])
    second = commit(fleet, "good")
    commit(fleet, "bad")
    restore(fleet, second)
    assert database(fleet["h1"]).rows() == ["good"]


def test_the_end_of_the_log_needs_no_right_clock(fleet):
    jump(60_000, fleet["h1"])
    commit(fleet, "last")
    restore(fleet, "latest")
    assert database(fleet["h1"]).rows() == ["last"]
