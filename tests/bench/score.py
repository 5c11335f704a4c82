# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the choice of targets for 30 containers among 10, 100 and 1,000 hosts. Needs no lab. The time should grow linearly."""

from __future__ import annotations

import time
from collections.abc import Callable

from ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.offload import Tenant, relieve
from ansible_collections.ringfleet.core.plugins.module_utils.model import START_FIRST, HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import HostView, Need
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Weights
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.select_host import plan

COUNT = 30
HOSTS = (10, 100, 1000)
REPEATS = 7
GIB = 1 << 30
REASONS = ("CPU is used to 98 % and 40 % of the time somebody waits for it",)
HOT = "host-0"


def run() -> list[str]:
    """One line per job with the fastest of several runs."""
    lines = [f"{COUNT} containers, hosts:{'':<15}" + "".join(f"{hosts:>12,}" for hosts in HOSTS) + f"{'ratios':>16}"]
    jobs = {"choose a target for each": plan_each, "relieve a host, first one moves": relieve_first, "relieve a host, none can move": relieve_none}
    for name, job in jobs.items():
        best = [shortest(job, fleet(hosts)) for hosts in HOSTS]
        ratios = " and ".join(f"{each / best[0]:.1f}" for each in best[1:])
        lines.append(f"{name:<36}" + "".join(f"{each * 1000:>9.2f} ms" for each in best) + f"{ratios:>16}")
    return lines


def shortest(job: Callable[[list[HostView]], None], views: list[HostView]) -> float:
    """Seconds of the fastest run."""
    times = []
    for _repeat in range(REPEATS):
        begun = time.perf_counter()
        job(views)
        times.append(time.perf_counter() - begun)
    return min(times)


def fleet(count: int) -> list[HostView]:
    """Hosts of which the first is overloaded and the others are used to between 10 and 80 %."""
    views = [HostView(HOT, HostLoad(4.0, 3.9, 16 * GIB, 8 * GIB, overloaded=REASONS), route_ms=1.0)]
    for number in range(1, count):
        cores = 2 + number % 15
        used = 0.1 + 0.7 * (number * 37 % 100) / 100
        load = HostLoad(float(cores), cores * used, 4 * cores * GIB, int(4 * cores * used * GIB))
        views.append(HostView(f"host-{number}", load, route_ms=1.0 + number % 4))
    return views


def needs(cores: float) -> list[Need]:
    """The needs of the containers on the overloaded host."""
    return [Need(f"container-{number}", HOT, cores, 256 << 20) for number in range(COUNT)]


def tenants(cores: float) -> list[Tenant]:
    """The containers on the overloaded host, all of which may move."""
    return [Tenant(need, mode=START_FIRST) for need in needs(cores)]


def plan_each(views: list[HostView]) -> None:
    """Choose a target for each container."""
    for need in needs(0.2):
        assert plan(need, views, Weights()).host


def relieve_first(views: list[HostView]) -> None:
    """Every container is worth moving, so the search ends with the first."""
    assert relieve(views[0], tenants(0.5), views, Weights(), ("cpu",), REASONS).name


def relieve_none(views: list[HostView]) -> None:
    """No host has room for a container, so each is tried on every host."""
    assert not relieve(views[0], tenants(20.0), views, Weights(), ("cpu",), REASONS).name
