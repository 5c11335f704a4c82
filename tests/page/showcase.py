# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated fleet of a small company, for pictures of the page."""

from __future__ import annotations

import math
import random
from collections.abc import Iterator
from unittest.mock import patch

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load import host as sampler
from simulator.fixtures import history
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import HEALTH, up
from simulator.fixtures.streaming import PGDATA, database
from simulator.fleet import Fleet

COPIED = {"ringfleet.standby": "1m", "ringfleet.standby.failover": "fast"}
DATABASE = {"ringfleet.standby.wal": "true", "simulator.cores": "0.9", "simulator.memory": str(4200 << 20)}
# {name: (host, image, cores, MiB, labels)}
APPLICATIONS = {
    "traefik": ("h1", "traefik:v3.4", 0.2, 96, {"ringfleet.replicas": "all"}),
    "shop": ("h1", "shop:4.1", 2.1, 1700, COPIED),
    "website": ("h1", "nginx:1.28", 0.1, 64, {}),
    "keycloak": ("h1", "keycloak:26.2", 0.5, 1400, {}),
    "nextcloud": ("h2", "nextcloud:31", 1.2, 3400, COPIED),
    "vaultwarden": ("h2", "vaultwarden:1.34", 0.05, 120, COPIED),
    "invoices": ("h2", "invoices:2.8", 0.9, 1900, {}),
    "wiki": ("h2", "bookstack:25.05", 0.3, 610, COPIED),
    "gitea": ("h3", "gitea:1.24", 0.6, 1300, COPIED),
    "grafana": ("h3", "grafana:12.0", 0.3, 420, {}),
}


def deploy(fleet: Fleet, name: str, version: str = "") -> None:
    """``docker compose up -d``."""
    place, image, cores, mib, labels = APPLICATIONS[name]
    host, options = fleet[place], {"healthcheck": HEALTH}
    for each in host.engine.containers():
        if each.name.startswith(f"{name}-"):
            host.engine.remove_running(each.name)
    services = {"app": (version or image, "", options)}
    if name == "shop":
        services["db"] = ("postgres:17", "", dict(options, Binds=[f"pg:{PGDATA}"]))
    elif "ringfleet.standby" in labels:
        options["Binds"] = [f"{name}_data:/data"]
        host.host_files.write(f"/var/lib/docker/volumes/{name}_data/_data/file", name)
    load = {"simulator.cores": str(cores), "simulator.memory": str(mib << 20)}
    up(host, services, {"app": {**labels, **load}, "db": DATABASE}, project=name, folder=f"/srv/{name}")
    if name == "shop":
        host.engine.boxes[host.engine.inspect("shop-db-1")["Id"]]["Config"]["Env"].append(f"PGDATA={PGDATA}")
        database(host).start()


def _skip(fleet: Fleet, seconds: int) -> None:
    """Simulating every second would take too long."""
    database(fleet["h1"]).commit("order")
    for host in fleet.hosts.values():
        host.clock.jump((seconds - 5) * 1000)
    fleet.run(5)


def _busy_hour(fleet: Fleet) -> None:
    chance, cgroups = random.Random(1), fleet["h1"].cgroups
    for minute in range(60):
        demand = 0.45 + 0.5 * math.exp(-((minute - 38) / 8) ** 2) + chance.uniform(0, 0.12)
        cgroups.factors = {"simulator.cores": demand, "simulator.memory": 0.8 + demand / 5}
        _skip(fleet, 60)


def scenes() -> Iterator[tuple[str, Fleet]]:
    """The fleet when all is well, during a move, and after the loss of a host."""
    # A simulated host cannot be larger than its machine.
    with patch("os.cpu_count", lambda: 64), patch.object(sampler, "_machine_memory", lambda _root: (1 << 40, 0)):
        yield from _scenes(history.new_fleet())


def _scenes(fleet: Fleet) -> Iterator[tuple[str, Fleet]]:
    for host in fleet.hosts.values():
        host.cgroups.CAPACITY, host.cgroups.MEMORY, host.cgroups.host_mib = 8.0, 16 << 30, 1200
    fleet.run(3)
    for name in APPLICATIONS:
        deploy(fleet, name)
        fleet.run(4)
    fleet.run(30)
    _skip(fleet, 5 * 3600)
    fleet["h3"].call("job.begin", name="nightly-dump", ident="a", window_s=30, lease_s=120, every_s=86400)
    fleet["h3"].call("job.enter", name="nightly-dump", ident="a", host="h1", application="shop")
    fleet.run(14)
    fleet["h3"].call("job.end", name="nightly-dump", ident="a", exit_status=0)
    history.backup(fleet)
    fleet.run(5)
    _skip(fleet, 2 * 3600)
    deploy(fleet, "shop", "shop:4.2")
    fleet.run(30)
    _busy_hour(fleet)
    history.backup(fleet)
    fleet.run(80)
    yield "well", fleet
    fleet.run(2)
    fleet["h2"].call("move.ask", name="wiki", target="h3", by="ada")
    fleet.run_until(lambda: fleet.row("wiki").move)
    yield "moving", fleet
    fleet.run(30)
    power_off(fleet["h2"])
    fleet.run_until(lambda: fleet["h3"].call("fleet.info")["failover"]["pending"])
    yield "down", fleet
