# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which operation ``ringfleet operations`` takes for the name of an application or a host."""

from __future__ import annotations

from unittest.mock import Mock

from simulator.fixtures import host_down, replicas
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off
from simulator.fixtures.history import backup, begin, fleet_with_history, new_fleet


def begin_slow_restore(fleet):
    fleet["h2"].watcher.fetcher._jobs = Mock()
    begin(fleet)


def test_a_failover_does_not_pass_for_the_end_of_a_restore():
    fleet = fleet_with_history()
    begin_slow_restore(fleet)
    fleet.run(3)
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1")
    fleet.run(20)
    assert "(restore, unknown)" in ringfleet(fleet["h3"], "operations", "--wait", "shop", code=2)


def test_an_older_success_hides_no_broken_replicas():
    fleet = new_fleet()
    fleet.run(3)
    replicas.deploy(fleet["h1"], label="3")
    replicas.settle(fleet)
    ringfleet(fleet["h3"], "operations", "--wait", "shop")
    ringfleet(fleet["h3"], "restore", "shop", "--into", "/srv/look")
    replicas.deploy(fleet["h1"], "broken:1", "3")
    replicas.settle(fleet)
    assert "(replicas, failed)" in ringfleet(fleet["h3"], "operations", "--wait", "shop", code=2)


def test_without_the_ring_a_former_operation_does_not_count():
    fleet = fleet_with_history()
    ringfleet(fleet["h3"], "restore", "shop", "--into", "/srv/look")
    cut_off(fleet["h3"], alone=False)
    assert "operations may be missing" in ringfleet(fleet["h3"], "operations", "--wait", "shop", code=2)


def test_a_drain_that_has_ended_is_found():
    fleet = host_down.fleet_of(3)
    fleet["h3"].call("drain.start", host="h1")
    fleet.run(15)
    assert "h1 is drained" in ringfleet(fleet["h3"], "operations", "--wait", "h1")


def test_a_restore_can_be_cancelled_at_once():
    fleet = fleet_with_history()
    backup(fleet)
    fleet.run(4)
    begin_slow_restore(fleet)
    assert "restore of shop was cancelled" in ringfleet(fleet["h3"], "operations", "--cancel", "shop")


def test_a_former_backup_does_not_pass_for_that_of_a_dead_host():
    fleet = fleet_with_history()
    ringfleet(fleet["h3"], "backup", "shop")
    fleet.run(5)
    fleet["h3"].call("history.backup", name="shop")
    power_off(fleet["h1"])
    fleet.run(20)
    assert "operations may be missing" in ringfleet(fleet["h3"], "operations", "--wait", "shop", code=2)
