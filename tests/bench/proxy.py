# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts failed and slow requests behind Traefik while a host is drained or loses its power, with ringfleet and with Docker Swarm.

Traefik runs on the first host, with the default settings of its provider for Docker or for Swarm. Three web servers run on the last host."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from integration.client import get
from integration.fleet import Fleet
from lab import hosts as lab_hosts, proxies

from bench import fleet, swarm
from bench.clients import Clients, addresses

PORTS = [9201, 9202, 9203]
NETWORK = f"{fleet.PREFIX}-proxy"
LIMIT_S = 240


def run(hosts: list[str]) -> list[str]:
    """One round of each."""
    lab_hosts.load(hosts[0], proxies.ensure("traefik"))
    lines = []
    for event in ("drain", "failover"):
        ours, theirs = _ringfleet(hosts, event), _swarm(hosts, event)
        lines += [swarm.compared(f"{event}: failed or slow requests", [ours.bad()], [theirs.bad()]),
                  swarm.compared(f"{event}: s that clients wait at most", [max(ours.waits())], [max(theirs.waits())])]
    return lines


def labels(port: int) -> list[str]:
    """The labels of a server that Traefik offers at this port."""
    return [f"traefik.{each}" for each in ("enable=true", f"http.routers.r{port}.rule=PathPrefix(`/`)", f"http.routers.r{port}.entrypoints=p{port}",
                                           f"http.services.s{port}.loadbalancer.server.port=80")]


def _options(port: int, network: str) -> list[str]:
    return ["--network", network, "--stop-signal", "SIGKILL", *(f"--label={each}" for each in labels(port))]


@contextmanager
def traefik(hosts: list[str], provider: str, network: str, used: Sequence[int] = tuple(PORTS)) -> Iterator[None]:
    """Run Traefik on the first host, and wait until the ports ``used`` answer."""
    fleet.on(hosts[0], "docker", "run", "-d", "--name", NETWORK, "--network", network, "-v", "/var/run/docker.sock:/var/run/docker.sock:ro",
             *(f"-p{port}:{port}" for port in PORTS), proxies.ensure("traefik"), "traefik", "--global.checknewversion=false",
             f"--providers.{provider}.exposedbydefault=false", *(f"--entrypoints.p{port}.address=:{port}" for port in PORTS))
    try:
        Fleet(hosts).until(lambda: all(get(addresses(hosts)[0], port) for port in used), "Traefik to find the servers")
        yield
    finally:
        fleet.on(hosts[0], "docker", "rm", "-f", NETWORK)


def _measure(hosts: list[str], prefix: str, event: str, drain: Callable[[], object]) -> Clients:
    def wait_until_moved() -> None:
        fleet.until("all servers to run elsewhere", lambda: sum(len(fleet.running(host, prefix)) for host in hosts[:-1]) == len(PORTS), LIMIT_S)

    lab = Fleet(hosts)
    if event == "drain":
        with Clients(PORTS, hosts[:1]) as clients:
            drain()
            wait_until_moved()
    else:
        with lab.without(lab.hosts[-1]), Clients(PORTS, hosts[:1]) as clients:
            wait_until_moved()
    return clients


def _ringfleet(hosts: list[str], event: str) -> Clients:
    first, last, prefix = hosts[0], hosts[-1], fleet.new_name()
    try:
        for host in hosts:
            fleet.on(host, "sh", "-c", f"docker network inspect {NETWORK} || docker network create {NETWORK}")
        for port in PORTS:
            fleet.on(last, "docker", "run", "-d", "--name", f"{prefix}-{port}", "--label", "ringfleet.managed=true", *_options(port, NETWORK), fleet.IMAGE)
        with traefik(hosts, "docker", NETWORK):
            return _measure(hosts, prefix, event, lambda: fleet.on(first, "ringfleet", "drain", last))
    finally:
        for host in hosts:
            fleet.remove(host)
        fleet.on(first, "ringfleet", "resume", last)


def _swarm(hosts: list[str], event: str) -> Clients:
    first, last = hosts[0], hosts[-1]

    def create(manager: str, number: int, port: int) -> None:
        if number == 1:
            fleet.on(manager, "docker", "network", "create", "--driver", "overlay", "--attachable", swarm.NAME)
        # Traefik uses the addresses of the tasks, so it does not need IPVS, which the kernel of the lab lacks.
        fleet.on(manager, "docker", "service", "create", "--detach", "--no-resolve-image", "--name", f"{swarm.NAME}-{number}",
                 *_options(port, swarm.NAME), fleet.IMAGE)

    with swarm.crowded(hosts, last, PORTS, create), traefik(hosts, "swarm", swarm.NAME):
        return _measure(hosts, swarm.NAME, event, lambda: swarm.set_availability(first, last, "drain"))
