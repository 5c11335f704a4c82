# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What direct heartbeats and hints change, and that the fleet works without them."""

from __future__ import annotations

from collections import Counter

import pytest
from simulator.fixtures.host_down import die, fleet_of, runs
from simulator.fixtures.metrics import number
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.fixtures.variants import variants


def fleet_with(blocks_udp):
    fleet = fleet_of(3)
    for host in fleet.hosts.values():
        host.blocks_udp = blocks_udp
    fleet.run(15)
    assert number(fleet, "h2", "host_heard_directly", host="h1") == (not blocks_udp)
    return fleet


def test_silence_counts_from_the_last_direct_heartbeat():
    seconds = {}
    for blocks_udp in (False, True):
        fleet = fleet_with(blocks_udp)
        began = fleet.time.now
        die(fleet, "h1")
        fleet.run_until(fleet["h2"].watcher.detector.suspects, 10)
        seconds[blocks_udp] = fleet.time.now - began
        fleet.run(15)
        assert runs(fleet, "web")
    assert 5 <= seconds[False] <= seconds[True]


@variants("earlier", ["nothing", "UDP is blocked", "its watcher stops"], regular=(0, 1))
def test_a_host_that_freezes_for_four_seconds_is_never_suspected(earlier):
    fleet = fleet_with(False)
    fleet["h2"].blocks_udp, fleet["h1"].up = earlier == "UDP is blocked", earlier != "its watcher stops"
    fleet.run(2)
    for tick in range(20):
        fleet["h1"].alive = tick >= 8
        fleet.run(0.5)
        assert fleet["h2"].watcher.detector.suspects() == ()


def test_a_quiet_replica_gets_no_connections_until_its_host_is_heard_again():
    fleet = fleet_with_replicas()
    for is_alive in (False, True):
        fleet["h1"].alive = is_alive
        fleet.run(2.5)
        assert ("h1" in repr(fleet["h2"].watcher.shared_networks.traffic)) == is_alive


@pytest.mark.parametrize("blocks_udp", [False, True])
def test_a_move_reads_its_row_less_often_than_it_takes_steps(blocks_udp, monkeypatch):
    fleet, calls = fleet_with(blocks_udp), Counter()
    monkeypatch.setattr(fleet["h2"].watcher.metrics, "asked_store", lambda name, *_more: calls.update([name]))
    fleet["h3"].call("move.ask", name="web", target="h2")
    fleet.run(0.5)
    assert blocks_udp or fleet["h2"].engine.containers()
    fleet.run(15)
    assert runs(fleet, "web", "h2") and calls["move"] < calls["put_move"]
