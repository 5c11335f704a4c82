# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories of power fencing: hosts fail or are cut off, while their agents misbehave."""

from __future__ import annotations

from typing import Any

from simulator.fake_power import ACTS_LATE, BEHAVIOURS, LIES, WORKS, PowerSwitch
from simulator.invariants.final_state import unsettled
from simulator.invariants.safety import Violation
from simulator.seeded.ring import CHANNELS, DATA, GOSSIP
from simulator.seeded.scenario import KINDS, Container, Event, Scenario

ROUNDS, SETTLE_S = 3, 300


def scenario_of(seed: int) -> Scenario:
    """Three or five hosts. Each has an exclusive container that ignores SIGTERM."""
    hosts = [f"h{number}" for number in range(1, 4 if seed % 3 else 6)]
    return Scenario(seed, len(hosts), tuple(Container(f"db-{host}", host, "exclusive deaf") for host in hosts), dict.fromkeys(hosts, True), (), 0.0)


class PowerHistory:
    """:param fleet: world.SeededFleet. :param faults: faults.Faults."""

    def __init__(self, fleet: Any, faults: Any, scenario: Scenario) -> None:
        self._fleet, self._faults, self._scenario = fleet, faults, scenario
        self._switch = PowerSwitch(fleet, self._off, lambda host: faults.power_on(host, "old"))

    def run(self) -> None:
        """Raises Violation."""
        fleet, switch = self._fleet, self._switch
        for container in self._scenario.containers:
            host = fleet[container.host]
            host.more_settings = {"lease_ttl_s": 30.0}
            fleet.tasks.at(fleet.time.now + fleet.chance.random(), host.boot)
            self._faults.run(container)
        self._pass(25)
        behaviour = switch.behaviour = fleet.chance.choice((*BEHAVIOURS, WORKS, LIES, ACTS_LATE))
        fleet.trace("--", f"the agent {behaviour}")
        for _round in range(ROUNDS):
            self._disturb()
        switch.behaviour = WORKS
        self._settle()

    def _off(self, host: Any) -> None:
        self._fleet.trace(host.name, "is switched off")
        host.die()

    def _disturb(self) -> None:
        fleet, chance, switch = self._fleet, self._fleet.chance, self._switch
        # Often the host that has just switched another one off.
        host = switch.switched[-1][0] if switch.switched and chance.random() < 0.6 else chance.choice(sorted(fleet.hosts))
        minority = {host, *chance.sample(sorted(fleet.hosts), len(fleet.hosts) // 2 - 1)}
        links = [(channel, one, other) for channel in CHANNELS for one in fleet.hosts for other in fleet.hosts if (one in minority) != (other in minority)]
        what, value = chance.choice([("cut", links)] * 4 + [("loss", "old"), ("freeze host", None)])
        event = Event(0, what, host, seconds=chance.uniform(3, 20), value=value)
        if what == "cut" and chance.random() < 0.5:
            self._stagger(links)
        if chance.random() < 0.2:
            self._faults.do(Event(0, "freeze watcher", host, seconds=event.seconds))
        self._faults.do(event)
        if chance.random() < 0.3:
            self._faults.do(Event(0, "crash", chance.choice(sorted(fleet.hosts)), seconds=2, value=chance.randint(1, 40)))
        self._pass(int(event.seconds) + 1)
        self._faults.heal()
        self._pass(chance.randint(10, 25))

    def _stagger(self, links: list[tuple[str, str, str]]) -> None:
        """Cut some of the links early: first those of the ring, or those of one host after the other."""
        chance = self._fleet.chance
        for names in chance.sample([{DATA, GOSSIP}, *({host} for host in self._fleet.hosts)], 3):
            self._faults.do(Event(0, "cut", "", seconds=60, value=[link for link in links if names & set(link)]))
            self._pass(chance.randint(0, 4))

    def _pass(self, seconds: int) -> None:
        for _second in range(seconds):
            self._fleet.run(1)
            for one, other in self._switch.under_way:
                if (other, one) in self._switch.under_way:
                    raise Violation(f"{one} and {other} switch each other off")

    def _settle(self) -> None:
        fleet, kinds, why = self._fleet, {each.name: KINDS[each.kind] for each in self._scenario.containers}, []
        for _second in range(SETTLE_S):
            self._pass(1)
            why = [f"{name} is off" for name, host in fleet.hosts.items() if not host.alive] or unsettled(fleet, kinds)
            if not why and not self._switch.under_way:
                return
        raise Violation(f"not settled within {SETTLE_S} s: {'; '.join(why)}")
