# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills a host, in turns with ringfleet and with Docker Swarm. Measures the time until the host is marked down and until its containers run elsewhere,
how long their clients wait, and how many requests fail.

Both run nine containers with the same image and stop signal, three on each host. The clients of ringfleet ask one host, those of Swarm all that are left
(see drain.py). The ring and the watchers also run during Swarm's turns."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass

from bench import fleet, swarm
from bench.clients import Clients

PORTS = list(range(9201, 9210))
ROUNDS = 3
LIMIT_S = 240


@dataclass(frozen=True)
class Turn:
    """``down``, ``ran``: seconds from the kill until the host was marked down and until all nine ran. ``bad``: failed and slow requests.
    ``waits``: seconds that the clients of the three lost services waited, median.
    """

    down: float
    ran: float
    bad: int
    waits: float


def run(hosts: list[str]) -> list[str]:
    """Run three rounds of each."""
    ours, theirs = [], []
    for number in range(1, ROUNDS + 1):
        ours.append(_ringfleet(hosts))
        theirs.append(_swarm(hosts))
        for name, turn in (("ringfleet", ours[-1]), ("Swarm", theirs[-1])):
            print(f"  round {number}: {name} down {turn.down:.1f} s, all running {turn.ran:.1f} s, clients wait {turn.waits:.1f} s, "
                  f"{turn.bad} failed or slow requests", flush=True)
    return [swarm.compared(what, [getattr(turn, figure) for turn in ours], [getattr(turn, figure) for turn in theirs]) for what, figure in (
        ("s from kill to marked down", "down"), ("s from kill to all nine running", "ran"), ("s that clients of a lost service wait", "waits"),
        ("requests that fail or take over 1 s", "bad"))]


def _ringfleet(hosts: list[str]) -> Turn:
    first, victim, prefix = hosts[0], hosts[-1], fleet.new_name()
    for host in hosts:
        fleet.remove(host)
    try:
        for place, port in enumerate(PORTS):
            fleet.on(hosts[place % len(hosts)], "docker", "run", "-d", "--name", f"{prefix}-{port}", "--label", "ringfleet.managed=true",
                     "--stop-signal", "SIGKILL", "-p", f"{port}:80", fleet.IMAGE)
        fleet.wait_for_ports(first, PORTS, prefix, LIMIT_S)
        fleet.wait_for_rest(hosts)
        begun, ran, clients = _kill(victim, hosts, fleet.PREFIX, [first])
        events = fleet.module(first, "event_info", since=int(time.time() - begun) + 2, kind="down")["events"]
        down = min(fleet.seconds(each["sent_at"]) for each in events if each["detail"].startswith(victim))
        fleet.until("the moves to end", lambda: not any(each["move"] for each in fleet.module(first, "workload_info")["workloads"]), LIMIT_S)
        return _turn(down - begun, ran - begun, clients)
    finally:
        _revive(victim)
        for host in hosts:
            fleet.remove(host)
        fleet.until(f"{victim} to return", lambda: recovered(first, victim), LIMIT_S)


def _swarm(hosts: list[str]) -> Turn:
    first, victim = hosts[0], hosts[-1]
    fleet.wait_for_rest(hosts)
    with swarm.services(hosts, PORTS):
        seen: list[float] = []

        def check_down() -> None:
            if not seen and swarm.is_down(first, victim):
                seen.append(time.time())

        try:
            begun, ran, clients = _kill(victim, hosts, swarm.NAME, hosts[:-1], check_down)
        finally:
            _revive(victim)
        return _turn(seen[0] - begun, ran - begun, clients)


def _kill(victim: str, hosts: list[str], prefix: str, asked: list[str], watch: Callable[[], None] = lambda: None) -> tuple[float, float, Clients]:
    """Kill the host. Clients ask the hosts *asked* from then on.

    Returns the time of the kill, the time when all nine containers ran on other hosts, and the clients."""
    begun = time.time()
    fleet.run("docker", "kill", victim)

    def all_run() -> bool:
        watch()
        return sum(len(fleet.running(host, prefix)) for host in hosts if host != victim) == len(PORTS)

    with Clients(PORTS, asked) as clients:
        fleet.until("all nine to run elsewhere", all_run, LIMIT_S)
        ran = time.time()
    return begun, ran, clients


def _turn(down: float, ran: float, clients: Clients) -> Turn:
    return Turn(down, ran, clients.bad(), sorted(clients.waits())[-2])


def _revive(victim: str) -> None:
    """Start the host again and wait for its container engine."""
    fleet.run("docker", "start", victim)
    fleet.until(f"the engine of {victim}", lambda: subprocess.run(
        ["docker", "exec", victim, "docker", "version"], capture_output=True, check=False).returncode == 0, LIMIT_S)


def recovered(first: str, victim: str) -> bool:
    """Whether a host that was down is a healthy member again."""
    found = {each["host"]: each for each in fleet.module(first, "host_info")["hosts"]}
    return found[victim]["state"] == "normal" and all(each["liveness"]["status"] == "alive" for each in found.values())
