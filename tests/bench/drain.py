# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains a host with nine services, in turns with the command ``ringfleet drain`` and with Swarm's ``--availability drain``. Measures the time until all
services run elsewhere, and how long the clients of each service wait. The command ends later, because it also checks the services and cleans up.

Both use the same image and stop signal. The clients of ringfleet ask one host, which passes them on. Those of Swarm try all hosts, because the kernel of
the lab lacks IPVS, which Swarm needs for passing them on. The ring and the watchers also run during Swarm's turns.

Swarm's clients pass through no encrypted tunnel, so the first comparison is without encryption. The second one has the default, which is expensive
if the kernel lacks WireGuard."""

from __future__ import annotations

import os
import statistics
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from bench import cpu_time, fleet, swarm
from bench.clients import Clients

PORTS = list(range(9201, 9210))
ROUNDS = int(os.environ.get("DRAINS", "5"))
LIMIT_S = 300


@dataclass(frozen=True)
class Turn:
    """``moved``: seconds until all services ran elsewhere. ``waits``: how long the client of each service waited at most. ``bad``: failed and slow requests.
    ``ended``: seconds until the command ended. ``cpu``: the seconds that each program used during ``moved``.
    """

    moved: float
    waits: list[float]
    bad: int
    ended: float
    cpu: Counter[str]


def run(hosts: list[str]) -> list[str]:
    """Run the rounds of each, without encryption and with it."""
    return fleet.plain_and_encrypted(lambda: _compare(hosts))


def _compare(hosts: list[str]) -> list[str]:
    ours, theirs = [], []
    for number in range(1, ROUNDS + 1):
        ours.append(_ringfleet(hosts))
        theirs.append(_swarm(hosts))
        for name, turn in (("ringfleet", ours[-1]), ("Swarm", theirs[-1])):
            print(f"  round {number}: {name} {turn.moved:.1f} s, command {turn.ended:.1f} s, {turn.bad} failed or slow requests, longest waits "
                  f"{' '.join(f'{each:.1f}' for each in turn.waits)} s", flush=True)

    def compared(what: str, figure: Callable[[Turn], float]) -> str:
        return swarm.compared(what, [figure(turn) for turn in ours], [figure(turn) for turn in theirs])

    return [compared("s until all services run elsewhere", lambda turn: turn.moved),
            compared("s until the command ends", lambda turn: turn.ended),
            compared("s that clients of a service wait", lambda turn: statistics.median(turn.waits)),
            compared("s that clients wait at most", lambda turn: max(turn.waits)),
            compared("requests that fail or take over 1 s", lambda turn: turn.bad),
            *(compared(f"s of CPU time: {name}", lambda turn, name=name: turn.cpu[name]) for name in sorted(ours[0].cpu))]


def _wait_until_moved(hosts: list[str], drained_host: str, prefix: str) -> None:
    fleet.until("all services to run elsewhere", lambda: not fleet.running(drained_host, prefix) and sum(
        len(fleet.running(host, prefix)) for host in hosts) == len(PORTS), LIMIT_S)


def _ringfleet(hosts: list[str]) -> Turn:
    first, drained_host = hosts[0], hosts[-1]
    prefix = fleet.new_name()
    for host in hosts:
        fleet.remove(host)
    try:
        for port in PORTS:
            fleet.on(drained_host, "docker", "run", "-d", "--name", f"{prefix}-{port}", "--label", "ringfleet.managed=true", "--stop-signal", "SIGKILL",
                     "-p", f"{port}:80", fleet.IMAGE)
        fleet.wait_for_ports(first, PORTS, prefix, LIMIT_S)
        fleet.wait_for_rest(hosts)
        cpu = cpu_time.used(hosts)
        with Clients(PORTS, [first]) as clients, ThreadPoolExecutor(1) as pool:
            begun = time.monotonic()
            command = pool.submit(fleet.on, first, "ringfleet", "drain", drained_host)
            _wait_until_moved(hosts, drained_host, prefix)
            moved = time.monotonic() - begun
            cpu = cpu_time.used(hosts) - cpu
            command.result()
            ended = time.monotonic() - begun
        return Turn(moved, clients.waits(), clients.bad(), ended, cpu)
    finally:
        for host in hosts:
            fleet.remove(host)
        fleet.on(first, "ringfleet", "resume", drained_host)


def _swarm(hosts: list[str]) -> Turn:
    first, drained_host = hosts[0], hosts[-1]
    fleet.wait_for_rest(hosts)
    with swarm.crowded(hosts, drained_host, PORTS), Clients(PORTS, hosts) as clients:
        cpu = cpu_time.used(hosts)
        begun = time.monotonic()
        swarm.set_availability(first, drained_host, "drain")
        ended = time.monotonic() - begun
        _wait_until_moved(hosts, drained_host, swarm.NAME)
        moved = time.monotonic() - begun
        cpu = cpu_time.used(hosts) - cpu
    return Turn(moved, clients.waits(), clients.bad(), ended, cpu)
