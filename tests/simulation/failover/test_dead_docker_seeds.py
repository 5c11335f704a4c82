# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker dies and returns at random moments, during moves and other faults. No rule is violated.

The simulator checks that exclusive applications never run twice, that no data is lost, and that
each application runs once at the end.
"""

from __future__ import annotations

import random
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover import dead_docker
from ansible_collections.ringfleet.core.plugins.module_utils.moves.giving_away import GivingAway
from ansible_collections.ringfleet.core.plugins.module_utils.runner import passes
from simulator.seeded import random_scenario
from simulator.seeded.host import SeededHost
from simulator.seeded.run import simulate
from simulator.seeded.scenario import OWNER, Event

SEEDS = range(1, 6)


def _engine(chance: random.Random, at: float, _hosts: Any, names: Any, left: float) -> list[Event]:
    """Docker stops on the host of an application, mostly for longer than the fleet waits."""
    return [Event(at, "engine down", OWNER, chance.choice(names), min(chance.uniform(5, 45), left))]


@pytest.fixture
def given_away(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Applications leave a host after 4 s without Docker. Returns the names of those that did."""
    outside, prepare, found = SeededHost.outside, GivingAway.prepare, []

    def hasty(host: SeededHost, settings: Any) -> Any:
        made = outside(host, settings)
        return replace(made, settings=replace(made.settings, docker_wait_s=4.0))

    def noted(self: GivingAway, plan: Any, *more: Any) -> str:
        waits = prepare(self, plan, *more)
        found.append(plan.name)
        return waits

    monkeypatch.setattr(SeededHost, "outside", hasty)
    monkeypatch.setattr(GivingAway, "prepare", noted)
    monkeypatch.setattr(dead_docker, "GRACE_S", 1.0)
    monkeypatch.setattr(passes, "GRACE_S", 1.0)
    monkeypatch.setattr(random_scenario, "MAKERS", tuple(
        (_engine if make.__name__ == "_engine" else make, weight)
        for make, weight in random_scenario.MAKERS))
    return found


@pytest.mark.parametrize("about", [
    pytest.param(("engine", "move"), marks=pytest.mark.extended), pytest.param(("engine", "lease"), marks=pytest.mark.extended), ("engine", "data")])
def test_no_rule_is_violated(about: tuple[str, ...], given_away: list[str]) -> None:
    outcomes = [simulate(seed, about=about) for seed in SEEDS]
    assert [(each.seed, each.problem) for each in outcomes if each.problem] == []
    assert given_away
