# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What follows when the scrub has found that a copy lacks a write."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.block_sender import MissedWrite
from simulator.fixtures import history
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.standby import fleet_with, write


def miss(host):
    host.transfer.missed = MissedWrite("/volume/table", host.clock.wall() - 3600_000, host.clock.wall())


def write_and_copy(host):
    write(host, f"row {host.fleet.time.now}")
    host.fleet.run(302)


def reasons(fleet):
    return {each["reason"] for each in fleet["h2"].call("standby.info")["copies"]}


@pytest.fixture
def fleet():
    fleet = fleet_with()
    fleet["h1"].transfer.follows = True
    for _slot in range(2):
        write_and_copy(fleet["h1"])
    return fleet


def test_copies_says_which_way_is_used(fleet):
    assert "Way of db: changed blocks." in ringfleet(fleet["h2"], "copies")


def test_no_failover_starts_a_copy_that_may_lack_it_until_both_folders_are_compared(fleet):
    transfer, compared = fleet["h1"].transfer, []
    assert reasons(fleet) == {""}
    transfer.refuses = True
    miss(fleet["h1"])
    fleet.run(10)
    assert reasons(fleet) == {"it may lack a write"}

    def copy(row, ident, number, path, since_ns, _copy=transfer.copy, **options):
        compared.extend([row.host] if since_ns == 1 else [])
        return _copy(row, ident, number, path, since_ns, **options)

    transfer.refuses, transfer.copy = False, copy
    fleet.run(70)
    assert reasons(fleet) == {""} and sorted(compared) == ["h2", "h3"]
    for _copy in range(2):
        write_and_copy(fleet["h1"])
    assert sorted(compared) == ["h2", "h2", "h3", "h3"]
    problems = fleet["h2"].call("fleet.status")["problems"]
    assert [each for each in problems if "may be damaged" in each] == problems != []


@pytest.mark.parametrize("trouble", ["deployment", "clock"])
def test_the_copies_are_in_doubt_at_once(fleet, trouble):
    host = fleet["h1"]
    if trouble == "deployment":
        host.watcher.standby._is_suspended = lambda _name: True
    host.transfer.refuses = True
    host.transfer.missed = MissedWrite("/volume/table", 0, 1 if trouble == "clock" else host.clock.wall())
    fleet.run(6)
    assert reasons(fleet) == {"it may lack a write"}


def test_the_points_of_that_time_are_marked():
    fleet = history.fleet_with_history()
    history.backup(fleet)
    history.skip(fleet, 4000)
    history.write(fleet["h1"], "doubtful")
    history.backup(fleet)
    miss(fleet["h1"])
    fleet.run(70)
    history.backup(fleet)
    newest, doubtful, *_others, first = history.points(fleet)
    assert [each["may_lack_write"] for each in (newest, doubtful, first)] == [False, True, False]
    assert [doubtful["id"] in line for line in ringfleet(fleet["h2"], "history", "shop").splitlines() if "may be damaged" in line][0]
    for point in (doubtful, first):
        assert ("may be damaged" in ringfleet(fleet["h2"], "restore", "shop", "--to", point["id"], "--dry-run")) == (point is doubtful)


def test_a_copy_that_is_under_way_does_not_count(fleet):
    transfer = fleet["h1"].transfer
    before = {each["folder"] for each in fleet["h2"].call("standby.info")["copies"]}

    def sync(row, ident):
        miss(fleet["h1"])

    transfer.sync = sync
    copied, transfer.copy = transfer.copy, lambda *given, **options: (write(fleet["h1"], f"row {fleet.time.now}"), copied(*given, **options))[1]
    write(fleet["h1"], "new")
    fleet.run_until(lambda: transfer.missed, 400)
    assert {each["folder"] for each in fleet["h2"].call("standby.info")["copies"]} == before
