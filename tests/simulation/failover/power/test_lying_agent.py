# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With an agent that lies, only the guard keeps a workload from running twice."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fake_power import LIES, PowerSwitch
from simulator.fixtures.variants import variants
from simulator.seeded.faults import Faults
from simulator.seeded.ring import CHANNELS, DATA, GOSSIP, PROBE
from simulator.seeded.scenario import Container, Scenario
from simulator.seeded.world import SeededFleet


class World:
    """A fleet with ``db`` on h1. ``run`` raises if a lease ends while its workload runs."""

    def __init__(self, seed: int, size: int) -> None:
        self.fleet = fleet = SeededFleet(seed, size)
        self.run, self.h1 = fleet.run, fleet["h1"]
        db = Container("db", "h1", "exclusive deaf")
        faults = Faults(fleet, Scenario(seed, size, (db,), dict.fromkeys(fleet.hosts, True), (), 0))
        PowerSwitch(fleet, lambda host: host.die(), lambda host: None).behaviour = LIES
        for host in fleet.hosts.values():
            host.more_settings = {"lease_ttl_s": 30.0}
            host.boot()
        faults.run(db)
        fleet.run(25 + 2 * fleet.chance.random())
        self.others = sorted(fleet.hosts)[1:]

    def cut(self, others: list[str], channels: tuple[str, ...] = CHANNELS) -> None:
        ways = [way for other in others for way in (("h1", other), (other, "h1"))]
        self.fleet.cut([(channel, *way) for channel in channels for way in ways])

    def kill_watcher(self, seconds: float) -> None:
        self.h1.restart_after = seconds
        self.h1.crash()

    def has_expired(self) -> bool:
        return bool(self.fleet.tables.rows[HostRow]["h1"].lease_expired)

    def is_undisturbed(self) -> bool:
        return not self.h1.guard.files.receipt().fenced and not self.has_expired()


@pytest.fixture(name="world", params=[(1, 3), pytest.param((2, 5), marks=pytest.mark.extended)], ids=["three", "five"])
def world_fixture(request: pytest.FixtureRequest) -> Iterator[World]:
    made = World(*request.param)
    yield made
    made.fleet.tasks.end()


def test_the_lease_ends_eight_seconds_after_a_power_loss(world: World) -> None:
    world.h1.die()
    world.run(8)
    assert world.has_expired()


@variants("gap_s", [2, 4, 7], regular=(1,))
def test_links_fail_one_after_the_other(world: World, gap_s: int) -> None:
    world.cut(world.others, (DATA, GOSSIP))
    world.cut(list(world.h1.watcher.detector.observers))
    world.run(gap_s)
    world.cut(world.others)
    world.run(12)
    assert world.has_expired()


def test_the_host_is_cut_off_while_its_watcher_is_down(world: World) -> None:
    world.kill_watcher(60)
    world.cut(world.others)
    world.run(12)
    assert world.has_expired()


def test_a_host_that_thaws_without_its_watcher_stops_at_once(world: World) -> None:
    world.kill_watcher(60)
    world.h1.freeze(True)
    world.run(14)
    assert world.has_expired()
    world.h1.thaw(True)
    world.run(0.3)
    assert not world.fleet.safety.exclusive.running_on("h1")


def test_restarts_of_watcher_and_guard_stop_nothing_even_with_a_host_lost(world: World) -> None:
    world.fleet["h2"].die()
    world.kill_watcher(12)
    world.run(9)
    world.h1.guard.boot()
    world.run(10)
    assert world.is_undisturbed()


@pytest.mark.parametrize("outage", [0, 1], ids=["with the ring", "without"])
def test_freezes_of_four_seconds_stop_nothing(world: World, outage: int) -> None:
    world.fleet.outage = outage
    for _freeze in range(6):
        world.run(6.15)
        world.h1.freeze(True)
        world.run(4)
        world.h1.thaw(True)
    world.run(3)
    assert world.is_undisturbed()


def test_a_firewall_between_the_guards_stops_nothing(world: World) -> None:
    world.cut(world.others, (PROBE,))
    world.run(30)
    assert world.is_undisturbed()
