# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other hosts pass on the port of a database only for members and private addresses."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workload import (
    merged_labels,
)
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.surroundings import command, new_fleet, routes
from simulator.fleet import Fleet

LIMIT = "meta l4proto . th dport { tcp . 8080 } ip saddr != { 10.0.0.0/8, 100.64.0.0/10,"


def started(image: str, inner: int, clients: str = "") -> tuple[Fleet, set[bool]]:
    """``db`` publishes port 8080 on h1. Also returns whether each route to it had the limit."""
    fleet, seen = new_fleet(), set()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of(image))

        def load(text: str, host=host) -> None:
            host.netfilter.loaded = text
            seen.update([LIMIT in text] if "tcp . 8080 :" in text else [])

        host.netfilter.load = load
    labels = {"ringfleet.managed": "true", **({"ringfleet.mesh.clients": clients} if clients else {})}
    fleet["h1"].engine.run("db", image, labels, PortBindings={f"{inner}/tcp": [{"HostIp": "", "HostPort": "8080"}]})
    fleet.run(15)
    return fleet, seen


@pytest.mark.parametrize(("image", "inner", "clients", "is_private"), [
    ("postgres:17", 6000, "", True), ("registry.example.com/bitnami/valkey:8", 6000, "", True), ("own:1", 3306, "", True),
    ("postgrest/postgrest:12", 3000, "", False), ("home-assistant:1", 8123, "", False),
    ("postgres:17", 5432, "All", False), ("own:1", 80, "private", True)])
def test_the_port_has_its_limit_from_the_first_route_on(image: str, inner: int, clients: str, is_private: bool) -> None:
    fleet, seen = started(image, inner, clients)
    assert (routes(fleet), seen) == (["", "h1", "h1"], {is_private})
    assert ("for public addresses" in command(fleet["h2"], "ports")[1]) == is_private
    assert "label" not in str(fleet["h1"].call("watcher.status")["own_problems"])


def test_the_limit_stays_through_a_move_restarts_and_a_failover() -> None:
    fleet, seen = started("redis:7", 6379)
    assert command(fleet["h1"], "move", "db", "h2")[0] == 0
    for host in fleet.hosts.values():
        host.boot()
    fleet.run(60)
    power_off(fleet["h2"])
    fleet.run_until(lambda: fleet.row("db").owner != "h2")
    fleet.run(30)
    assert seen == {True}


def test_an_invalid_label_is_reported_and_counts_as_private() -> None:
    fleet, seen = started("postgres:17", 5432, "everybody")
    fleet.run(30)
    assert seen == {True}
    assert "ringfleet.mesh.clients='everybody', which counts as private. Use all or private" in command(fleet["h2"], "status")[1]


def test_each_service_has_a_label_of_its_own() -> None:
    assert merged_labels({"db": {"ringfleet.mesh.clients": "all"}, "cache": {"ringfleet.mesh.clients": "private"}})[1] == ()
