# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts what a watcher does in idle fleets of 3 to 1,000 hosts, and what plans, polls and the page cost with 30 containers per host, and in fleets of
up to 1,000 hosts with 3 containers each.

Real watchers on virtual time. In the larger fleets, most hosts exist only as the data that a watcher reads: rows, reports, heartbeats, ring nodes and
guards."""

from __future__ import annotations

import time
import tracemalloc
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe
from ansible_collections.ringfleet.core.plugins.module_utils.model import Heartbeat, HostLoad, HostRow, LoadReport, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import Endpoint
from simulator.fake_images import image_of
from simulator.fleet import TICK_S, Fleet, tokens_of

# (hosts, watchers)
SIZES = ((3, 3), (30, 3), (50, 50), (300, 3), (1000, 3))
REAL = 3
# Hosts of the fleets in which queries are measured, and containers of each.
FULL = (10, 50)
CONTAINERS = 30
# As those of the watchers. In another rack, the watchers would be the backups of all these hosts.
FACTS = {"rack": "rack1", "datacenter": "dc1", "architecture": "amd64"}
CAPACITY = HostLoad(cpu_capacity=8.0, memory_capacity=32 << 30)
QUERIES = {
    "plan a drain": ("drain.plan", {"hosts": ["h9"]}),
    "follow a drain": ("drain.status", {"host": "h9"}),
    "plan a failover": ("failover.plan", {"hosts": ["h9"]}),
    "plan the loss of every host": ("failover.plan", {}),
    "plan a rebalance": ("rebalance.plan", {}),
    "choose a host": ("target.info", {"name": "c9-1"}),
    "open moves": ("move.info", {"open": True}),
    "status": ("fleet.status", {}),
    "page": ("page.html", {}),
}
# Large fleets with few containers on each host, and the queries that people and schedules repeat there.
LARGE, FEW = (100, 300, 1000), 3
REPEATED = ("plan the loss of every host", "status")
WARM_S = 30
COUNTED_S = 60
WRITES = ("_cas", "put_", "drop_", "index_", "unindex_")
READS = ("read", "scan", "heartbeats", "loads", "all_loads", "placements", "spec", "move", "open_moves", "events", "decisions", "planned_moves", "gossip",
         "ring_work", "copies")


class IdleFleet(Fleet):
    """A fleet in which only the first hosts run a watcher. ``counts`` has the requests by kind, ``rows`` the rows that they returned."""

    def __init__(self, size: int, real: int = REAL) -> None:
        self.counts: Counter[str] = Counter()
        self.rows = 0
        self.real = real
        super().__init__(real)
        self.others = [f"h{number}" for number in range(real + 1, size + 1)]
        self.routes = {f"h{number}": 1.0 for number in range(1, size + 1)}
        for number, name in enumerate(self.others, real + 1):
            self.tables.rows[HostRow][name] = HostRow(
                host=name, state="normal", generation=1, address=_address(number), boot_id="boot", by=name, nonce=name, facts=FACTS)
        for host in self.hosts.values():
            host.settings = {"prefetch_s": 60}
            host.boot()
            _count_calls(host.store, self._note)
            host.engine.add_image(image_of("web:1"))
            host.engine.run("web-%s" % host.name, "web:1", {"ringfleet.managed": "true"})

    def probe(self, address: str, port: int, asker: Any = None) -> Probe:
        """The guards of all other hosts answer."""
        name = "h%d" % _number(address) if _number(address) > self.real else ""
        return Probe(0.5, name, "boot") if name else super().probe(address, port, asker)

    def run(self, seconds: float) -> None:
        """Advance the time. Every second the other hosts update their heartbeats and gossip."""
        for tick in range(int(seconds / TICK_S)):
            if not tick % int(1 / TICK_S):
                self._others_heartbeat()
            super().run(TICK_S)

    def _others_heartbeat(self) -> None:
        now = int(self.time.now)
        for number, name in enumerate(self.others, self.real + 1):
            before = self.tables.heartbeats.get(name, Heartbeat(name, "boot", 1, load=CAPACITY, routes=self.routes))
            self.tables.heartbeats[name] = replace(before, counter=now)
            address = _address(number)
            self.tables.endpoints[address] = Endpoint(address, 1, now, "NORMAL", "id-%d" % number, tokens=tokens_of(number))

    def fill(self, count: int = CONTAINERS) -> None:
        """Give each host without a watcher containers that run."""
        for host in self.others:
            names = [f"c{host[1:]}-{number}" for number in range(1, count + 1)]
            self.tables.loads[host] = {name: LoadReport(name, host, name, "running", cpu_used=0.01, memory_used=1 << 26) for name in names}
            self.tables.rows[WorkloadRow].update({name: WorkloadRow(name, host, 1, name, "hash", "web:1", nonce=name) for name in names})

    def _note(self, name: str, result: Any) -> None:
        self.counts["writes" if name.startswith(WRITES) else "reads"] += 1
        self.rows += len(result) if isinstance(result, list) else 1


def _address(number: int) -> str:
    return "10.0.%d.%d" % divmod(number, 250) if number > REAL else "10.0.0.%d" % number


def _number(address: str) -> int:
    high, low = address.split(".")[2:]
    return int(high) * 250 + int(low)


def _count_calls(store: Any, note: Callable[[str, Any], None]) -> None:
    for name in dir(store):
        if name in READS or name.startswith(WRITES):
            def call(*args: Any, _name: str = name, _inner: Callable[..., Any] = getattr(store, name), **kwargs: Any) -> Any:
                result = _inner(*args, **kwargs)
                note(_name, result)
                return result
            setattr(store, name, call)


def run() -> list[str]:
    """One line per size and per query. The ratios compare with the smallest fleet."""
    return [*idle(), "", *queries(), "", *large()]


def idle() -> list[str]:
    """Requests, rows and CPU time per watcher and second."""
    lines, first = [f"{'hosts':>6}{'watchers':>10}{'reads/s':>10}{'writes/s':>10}{'ratio':>8}{'rows/s':>10}{'CPU':>12}"], 0.0
    for size, real in SIZES:
        fleet = IdleFleet(size, real)
        fleet.run(WARM_S)
        fleet.counts.clear()
        fleet.rows, begun = 0, time.process_time()
        fleet.run(COUNTED_S)
        cpu = (time.process_time() - begun) * 1000
        reads, writes, rows, cpu = (value / COUNTED_S / real for value in (fleet.counts["reads"], fleet.counts["writes"], fleet.rows, cpu))
        first = first or reads + writes
        lines.append(f"{size:>6}{real:>10}{reads:>10.2f}{writes:>10.2f}{(reads + writes) / first:>8.2f}{rows:>10.0f}{cpu:>9.1f} ms")
    return lines


def queries() -> list[str]:
    """CPU time, memory, requests and rows of each query, in the larger fleet, and how many times the CPU time of the smaller one that is."""
    costs = []
    for size in FULL:
        fleet = IdleFleet(size)
        fleet.fill()
        fleet.run(WARM_S)
        costs.append({name: cost(fleet, *query) for name, query in QUERIES.items()})
    lines = [f"{FULL[1] * CONTAINERS:,} containers{'':<14}{'CPU':>10}{'ratio':>8}{'memory':>10}{'requests':>10}{'rows':>10}"]
    for name, (cpu, memory, requests, rows) in costs[1].items():
        lines.append(f"{name:<31}{cpu:>8.2f} s{cpu / costs[0][name][0]:>8.1f}{memory:>7.0f} MB{requests:>10}{rows:>10}")
    return lines


def large() -> list[str]:
    """CPU time and requests of the repeated queries. The time should grow no faster than the number of hosts."""
    lines = [f"{FEW} containers per host{'':<16}" + "".join(f"{size:>8,} hosts" for size in LARGE) + f"{'ratios':>18}{'requests':>16}"]
    costs: dict[str, list[tuple[float, float, int, int]]] = {name: [] for name in REPEATED}
    for size in LARGE:
        fleet = IdleFleet(size)
        fleet.fill(FEW)
        fleet.run(WARM_S)
        for name in REPEATED:
            costs[name].append(cost(fleet, *QUERIES[name]))
    for name, found in costs.items():
        ratios = " and ".join(f"{each[0] / found[0][0]:.1f}" for each in found[1:])
        requests = " ".join(str(each[2]) for each in found)
        lines.append(f"{name:<38}" + "".join(f"{each[0]:>12.2f} s" for each in found) + f"{ratios:>18}{requests:>16}")
    return lines


def cost(fleet: IdleFleet, method: str, params: dict[str, Any]) -> tuple[float, float, int, int]:
    """(CPU seconds, peak of new memory in MB, requests, rows) of a query."""
    fleet.counts.clear()
    fleet.rows, begun = 0, time.process_time()
    fleet["h1"].call(method, **params)
    cpu, requests, rows = time.process_time() - begun, sum(fleet.counts.values()), fleet.rows
    tracemalloc.start()
    fleet["h2"].call(method, **params)
    memory = tracemalloc.get_traced_memory()[1] / 1e6
    tracemalloc.stop()
    return cpu, memory, requests, rows
