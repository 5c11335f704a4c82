# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast of a failover finds the same targets as the planner, which scores all hosts for each workload."""
from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler import ranking
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import parse_rules
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.cooldown import DOWN, Cause
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.evacuate import Leaver
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import HostView, Need, Origin, predicted, promised
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.rehearse import Rehearsal
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Weights
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.select_host import plan
from hypothesis import given, settings
from hypothesis import strategies as st

LABELS = [
    {}, {}, {}, {"ringfleet.require": "disk=ssd"}, {"ringfleet.require": "workload!=app1*"}, {"ringfleet.prefer": "disk=ssd"},
    {"ringfleet.prefer": "disk=ssd,workload=app2*", "ringfleet.avoid": "host=h1?"}, {"ringfleet.require": "disk=tape"},
    {"ringfleet.avoid": "workload=app*"},
]


class MadeUpFleet:
    """Hosts and workloads at random. Few different sizes, so that many hosts are equally good."""

    def __init__(self, seed: int) -> None:
        self.chance = chance = random.Random(seed)
        self.names = [f"h{number}" for number in range(1, chance.choice((1, 2, 5, 20, 70)) + 1)]
        self.weights = Weights(chance.choice((1.0, 1.0, 3.0)), chance.choice((1.0, 0.0001)), chance.choice((1.0, 0.3)))
        self.slow, self.full = chance.random() < 0.3, chance.random() < 0.3
        self.apps = {f"app{number}": chance.choice(self.names) for number in range(len(self.names) * 3)}
        moving = {name: chance.choice(self.names) for name in self.apps if chance.random() < 0.1}
        self.views = [self.view(host, {name for name, owner in [*self.apps.items(), *moving.items()] if owner == host}) for host in self.names]

    def view(self, host: str, names: set[str]) -> HostView:
        chance, cores = self.chance, self.chance.choice((0.0, 2.0, 4.0, 4.0, 4.0, 8.0))
        used = chance.choice((0.0, 0.5, 0.5, chance.random())) * (1.0 if self.full else 0.5)
        load = HostLoad(cores, cores * used, int(cores) << 30, int((int(cores) << 30) * used))
        return HostView(host, None if chance.random() < 0.05 else load, chance.choice((0.0, 0.0, 0.3)), chance.choice((0, 0, 1 << 28)), None,
                        ("its state is down",) if chance.random() < 0.1 else (), {"host": host, "disk": chance.choice(("ssd", "hdd"))}, frozenset(names))

    def origin(self, host: str) -> Origin:
        """Most hosts of a fast network are 1 ms or less away."""
        route: Callable[[], float] = (lambda: self.chance.uniform(0.1, 30.0)) if self.slow else lambda: self.chance.choice((0.2, 0.4, 0.9, 1.4))
        return Origin(host, {name: route() for name in self.names if self.chance.random() < 0.95}, self.chance.random() < 0.8)

    def leaver(self, name: str, host: str) -> Leaver:
        chance = self.chance
        labels = chance.choice(LABELS)
        need = Need(name, host, chance.choice((0.0, 0.1, 0.1, 0.9, chance.random() * 3)), chance.choice((0, 1 << 20, 1 << 29, 3 << 30)),
                    parse_rules(labels) if labels else None, chance.choice((None, None, None, tuple(chance.sample(self.names, min(2, len(self.names)))))),
                    {each: ["port 80 is in use"] for each in self.names if chance.random() < 0.1})
        return Leaver(need, chance.choice((0, 0, 5)), chance.random() < 0.3, "it cannot run elsewhere" if chance.random() < 0.1 else "")


def in_order(leavers: list[Leaver], held: frozenset[str]) -> list[Leaver]:
    ranked = sorted(leavers, key=lambda each: (-each.priority, each.need.name))
    free = sorted((each for each in ranked if each.need.name not in held), key=lambda each: (each.exclusive, each.exclusive and bool(each.need.hosts)))
    return free + [each for each in ranked if each.need.name in held]


@settings(max_examples=400)
@given(st.integers(0, 2**32))
def test_the_forecast_is_that_of_the_planner(seed: int) -> None:
    fleet = MadeUpFleet(seed)
    rehearsal = Rehearsal(fleet.views, fleet.weights)
    assert rehearsal.before == {view.host: predicted(view, 0.0, 0) for view in fleet.views}
    for host in fleet.chance.sample(fleet.names, min(3, len(fleet.names))):
        origin = fleet.origin(host)
        leavers = [fleet.leaver(name, host) for name, owner in fleet.apps.items() if owner == host]
        departures, after = rehearsal.of(origin, leavers)
        views = {view.host: origin.seen(view) for view in fleet.views}
        expected, came = [], {}
        for leaver in in_order(leavers, rehearsal.held_back(origin, leavers)):
            choice = None if leaver.pinned else plan(leaver.need, tuple(views.values()), fleet.weights, Cause(DOWN))
            expected.append((leaver.need.name, choice.host if choice else "", choice.reason if choice else leaver.pinned))
            if choice and choice.host:
                views[choice.host] = promised(views[choice.host], (leaver.need,))
                came.setdefault(choice.host, []).append(leaver.need)
        assert [(each.name, each.target, each.reason) for each in departures] == expected
        assert after == {name: predicted(next(view for view in fleet.views if view.host == name), sum(need.cpu for need in needs),
                                         sum(need.memory for need in needs)) for name, needs in came.items()}


@pytest.mark.parametrize("full", [False, True])
def test_few_hosts_are_compared_for_each_workload(monkeypatch: pytest.MonkeyPatch, full: bool) -> None:
    compared = []
    inner = ranking.candidate_of
    monkeypatch.setattr(ranking, "candidate_of", lambda *args: compared.append(args) or inner(*args))
    used = 15 << 30 if full else 1 << 30
    views = [HostView(f"h{number}", HostLoad(4.0, 0.5, 16 << 30, used), workloads=frozenset((f"a{number}", f"b{number}"))) for number in range(500)]
    rehearsal = Rehearsal(views, Weights())
    compared.clear()
    for view in views:
        origin = Origin(view.host, {each.host: 0.5 for each in views}, True)
        departures, _after = rehearsal.of(origin, [Leaver(Need(name, view.host, 0.1, 2 << 30)) for name in sorted(view.workloads)])
        assert all(bool(each.target) != full for each in departures)
    assert len(compared) <= 2 * len(views)


def test_in_a_large_fleet_the_reason_names_a_few_hosts_among_them_those_with_the_data() -> None:
    views = [HostView(f"h{number:02}", HostLoad(4.0, 0.5, 1 << 30, 1 << 30), route_ms=1.0) for number in range(60)]
    reason = plan(Need("db", "h00", 0.1, 1 << 20, hosts=("h33",)), views, Weights()).reason
    assert reason.startswith("application db: no host can take it; h01: it has no new copy of its data, it needs 1 MiB")
    assert "; h33: it needs 1 MiB of memory, 0 MiB are free and not reserved; and 49 more hosts" in reason
    assert "h50" in plan(replace(Need("db", "h00"), memory=1 << 20), views[:51], Weights()).reason
