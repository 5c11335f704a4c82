# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates the same day for four fleets that differ only in how they choose the target of a move. Needs no lab.

The collection's own code decides when to move, which container to move and which hosts have room.
"""

from __future__ import annotations

import math
import random

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.select_host import Choice

from bench.day import MINUTES, Day
from bench.virtual_fleet import Fleet, Strategy, same_route

SEED, MACHINES, CONTAINERS = 1, 100, 3000


def planned_host(choice: Choice, _chance: random.Random) -> str:
    """The host that the planner chose."""
    return choice.host


def random_host(choice: Choice, chance: random.Random) -> str:
    """A random host among those that the planner did not exclude."""
    return chance.choice(sorted(each.host for each in choice.scores if not each.excluded))


STRATEGIES = (
    Strategy("no moves", None),
    Strategy("random target", random_host),
    Strategy("least loaded, T = 1 for all", planned_host, same_route),
    Strategy("formula (1-1)", planned_host),
)
COLUMNS = {
    "spread": "{:.2f} %",
    "over 70 %": "{:.2f} %",
    "overloaded": "{:.2f} %",
    "not served": "{:.1f} h",
    "moves": "{:d}",
    "again in 1 h": "{:d}",
    "declined": "{:d}",
    "in vain": "{:d}",
    "route": "{:.2f} ms",
}
COMPARED = ("spread", "over 70 %", "overloaded", "not served")
LEGEND = (
    "spread: standard deviation of the hosts' utilisation, daily mean; over 70 %: share of the host-time; overloaded: share of the host-time with",
    "this verdict, which is suspended around moves; not served: core-hours of demand above capacity; declined: requests declined by a target;",
    "in vain: rounds in which an overloaded host found no container to move; route: mean time between source and target",
)


def run() -> list[str]:
    """A table of the day's figures and their ratios to a fleet without moves."""
    day = Day(SEED, MACHINES, CONTAINERS)
    results = simulate(day, STRATEGIES)
    baseline = results[STRATEGIES[0].name]
    cores = sum(each.cores for each in day.machines)
    lines = [
        f"simulated: {MACHINES} hosts, {cores:g} cores, {CONTAINERS} containers, a day in rounds of 10 s",
        f"{'':<28}" + "".join(f"{name:>13}" for name in COLUMNS),
    ]
    for name, figures in results.items():
        cells = [each.format(figures[key]) if not math.isnan(figures[key]) else "-" for key, each in COLUMNS.items()]
        lines.append(f"{name:<28}" + "".join(f"{cell:>13}" for cell in cells))
    lines.append("ratio to no moves:")
    lines += [f"{name:<28}" + "".join(f"{figures[key] / baseline[key]:>13.3f}" for key in COMPARED) for name, figures in results.items()]
    return [*lines, *LEGEND]


def simulate(day: Day, strategies: tuple[Strategy, ...]) -> dict[str, dict[str, float]]:
    """Simulate one fleet per strategy. Returns {strategy: figures}."""
    fleets = {each.name: Fleet(each, day, SEED) for each in strategies}
    for minute in range(MINUTES):
        loads = day.loads(minute)
        for fleet in fleets.values():
            fleet.minute(minute, loads)
    return {name: fleet.figures.summary() for name, fleet in fleets.items()}
