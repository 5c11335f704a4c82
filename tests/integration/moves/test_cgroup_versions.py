# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers move between the hosts of the lab, whose Docker fills in and drops other options.

If this machine has cgroup v1, so has the first host, and the others have v2 without controllers."""

from __future__ import annotations

from lab import hosts

LIMITS = {"Memory": 64 << 20, "MemorySwap": 128 << 20, "NanoCpus": 250_000_000, "PidsLimit": 50}


def test_two_hosts_have_cgroup_v2(fleet):
    assert [fleet[number].engine("info")["CgroupVersion"] for number in (2, 3)] == ["2", "2"]


def test_options_that_cgroup_v2_lacks_do_not_stop_a_move(fleet, name):
    fleet[1].run(name, "--memory-swappiness", "10", "--oom-kill-disable")
    fleet.wait_for_adoption(name)
    for number in (2, 3, 1):
        fleet.move(name, fleet[number])
        fleet.assert_runs_once(name)


def test_a_container_never_loses_its_limits(fleet, name):
    fleet[1].run(name, "--memory", "64m", "--cpus", "0.25", "--pids-limit", "50")
    fleet.wait_for_adoption(name)
    move = fleet.wait_for_move(fleet[3].call("move.ask", name=name, target=fleet[2].name)["id"])
    if hosts.has_limits(fleet[2].name):
        owner = fleet[2]
    else:
        owner = fleet[1]
        assert "your kernel does not support" in str(move).lower()
    fleet.until(lambda: not fleet.row(name)["move"], "the end of the move")
    fleet.assert_runs_once(name)
    assert {key: owner.inspect(name)["HostConfig"][key] for key in LIMITS} == LIMITS
