# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares ringfleet and Docker Swarm: scales nginx to three replicas, then updates them. Clients connect through Traefik.

Times are measured from the command until every host has a healthy container of the wanted version. Both systems begin on the same host, because
the hosts of the lab have different versions of Docker. Swarm's network is not encrypted, so ringfleet is measured without encryption and with it."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from time import monotonic, sleep

from integration.deployments import Deployments
from integration.fleet import Fleet, Host
from lab import hosts as lab_hosts, proxies

from bench import fleet, proxy, swarm
from bench.clients import Clients

SCALINGS, UPDATES, CLIENTS = 9, 3, 4
# Both systems clean up after the last round.
REST_S = 5
# The ring of a new lab still interprets its Java code, unlike one in use. So many locks from each host make it compile that.
WARM_UP = 400
PORT, NAME = proxy.PORTS[0], f"{fleet.PREFIX}-replicas"
CHECK = "cat /run/nginx.pid"
FIGURES = [f"{event}: {what}" for event in ("scale", "update") for what in ("seconds", "failed requests", "failed or slow requests")]


def run(hosts: list[str]) -> list[str]:
    """Medians of nine scalings and three updates."""
    return fleet.plain_and_encrypted(lambda: _compare(hosts))


def _compare(hosts: list[str]) -> list[str]:
    image = proxies.ensure("nginx")
    lab_hosts.load(hosts[0], proxies.ensure("traefik"))
    for host in hosts:
        lab_hosts.load(host, image)
        fleet.on(host, "sh", "-c", f"docker network inspect {proxy.NETWORK} || docker network create {proxy.NETWORK}")
    ours, theirs = _ringfleet(hosts, image), _swarm(hosts, image)
    for name, figures in (("ringfleet", ours), ("Swarm", theirs)):
        print(f"  {name} scales in {' '.join(f'{each:.2f}' for each in figures[0])} s, with {sum(figures[1]):.0f} failed requests in all", flush=True)
    return list(map(swarm.compared, FIGURES, ours, theirs, strict=True))


def _measure(hosts: list[str], version: int, command: Callable[[int], object], argument: int) -> list[float]:
    wanted = {"label": f"bench.version={version}", "health": "healthy"}
    with Clients([PORT] * CLIENTS, hosts[:1]) as clients, ThreadPoolExecutor() as pool:
        began, ended = monotonic(), pool.submit(command, argument)
        fleet.until("three healthy replicas", lambda: ended.done() and ended.exception() or all(
            Host(host).engine("containers", filters=wanted) for host in hosts), proxy.LIMIT_S, 0.1)
        seconds = monotonic() - began
        ended.result()
    return [seconds, clients.failed(), clients.bad()]


def _rounds(hosts: list[str], scale: Callable[[int], object], update: Callable[[int], object]) -> list[list[float]]:
    """The values of each of the FIGURES."""
    scaled = []
    for _round in range(SCALINGS):
        scale(1)
        fleet.until("one replica", lambda: sum(len(Host(host).engine("containers", filters={"label": "bench.version"})) for host in hosts) == 1)
        sleep(REST_S)
        scaled.append(_measure(hosts, 0, scale, 3))
    updated = [_measure(hosts, version, update, version) for version in range(1, UPDATES + 1)]
    return [list(values) for rounds in (scaled, updated) for values in zip(*rounds, strict=True)]


def _warm_up(host: Host) -> None:
    for _request in range(WARM_UP):
        host.call("lock.take", name=NAME, by="benchmark", reason="warm-up", for_s=60)
        host.call("lock.release", name=NAME, by="benchmark")
        host.call("workload.info")


def _ringfleet(hosts: list[str], image: str) -> list[list[float]]:
    lab = Fleet(hosts)
    projects = Deployments(lab)

    def update(version: int) -> None:
        projects.write(lab[2], NAME, {"compose.yaml": {"networks": {"default": {"name": proxy.NETWORK, "external": True}}, "services": {"web": {
            "image": image, "labels": ["ringfleet.managed=true", f"bench.version={version}", *proxy.labels(PORT)],
            "healthcheck": {"test": CHECK, "interval": "1s"}}}}})
        lab[2].sh("sh", "-c", f"cd /srv/{NAME} && ringfleet compose up -d")

    try:
        update(0)
        lab.wait_for_adoption(NAME)
        for host in lab.hosts:
            _warm_up(host)
        with proxy.traefik(hosts, "docker", proxy.NETWORK, [PORT]):
            return _rounds(hosts, lambda count: lab[2].sh("ringfleet", "scale", NAME, str(count)), update)
    finally:
        lab[2].sh("ringfleet", "scale", NAME, "0", check=False)
        projects.remove()


def _swarm(hosts: list[str], image: str) -> list[list[float]]:
    def service(*words: str) -> None:
        fleet.on(hosts[1], "docker", "service", *words)

    name = f"{swarm.NAME}-1"

    def create(manager: str, _number: int, port: int) -> None:
        fleet.on(manager, "docker", "network", "create", "--driver", "overlay", "--attachable", swarm.NAME)
        service("create", "--detach", "--no-resolve-image", "--name", name, "--network", swarm.NAME, "--replicas-max-per-node", "1", "--health-cmd", CHECK,
                "--health-interval", "1s", "--container-label", "bench.version=0", *(f"--label={each}" for each in proxy.labels(port)), image)

    with swarm.crowded(hosts, hosts[1], [PORT], create), proxy.traefik(hosts, "swarm", swarm.NAME, [PORT]):
        return _rounds(hosts, lambda count: service("scale", f"{name}={count}"),
                       lambda version: service("update", "--no-resolve-image", "--container-label-add", f"bench.version={version}", name))
