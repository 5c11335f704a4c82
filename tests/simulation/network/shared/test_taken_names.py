# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A name never leads to another application than before, although several hosts may have it."""

from __future__ import annotations

from argparse import Namespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import show
from simulator.fixtures import surroundings
from simulator.fixtures.shared_networks import MANAGED, fleet_with_proxies, leads_to, move, network_of, run


@pytest.fixture
def fleet():
    return fleet_with_proxies()


def test_an_application_does_not_move_where_its_name_is_taken(fleet):
    run(fleet, "h1", "wiki", ["db"], MANAGED)
    run(fleet, "h2", "shop", ["db"], MANAGED)
    fleet.run(10)
    fleet["h3"].call("move.ask", name="wiki", target="h2")
    fleet.run(30)
    assert fleet.row("wiki").owner == "h1"
    assert fleet["h1"].engine.inspect("wiki")["State"]["Status"] == "running"


def run_with_data(fleet, host, name, aliases=(), port=""):
    """A container with a volume, which the fleet does not manage."""
    box = fleet[host].engine.boxes[run(fleet, host, name, aliases)]
    box["Mounts"] = [{"Type": "volume", "Name": name, "Source": f"/volumes/{name}", "Destination": "/data", "RW": True}]
    box["HostConfig"]["PortBindings"] = {f"{port}/tcp": [{"HostIp": "", "HostPort": port}]} if port else {}


def owner_after_request(fleet, name, target):
    fleet["h3"].call("move.ask", name=name, target=target)
    fleet.run(30)
    return fleet.row(name).owner


def test_an_application_does_not_leave_its_database_behind_a_blocked_tunnel(fleet):
    run_with_data(fleet, "h1", "postgres")
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet["h2"].tunnel.blocked = {"h1"}
    fleet.run(25)
    assert owner_after_request(fleet, "wiki", "h2") == "h1"
    assert "the tunnel to its host h1 is blocked" in next(iter(fleet.tables.moves.values())).source_note
    move(fleet, "wiki", "h3")
    assert owner_after_request(fleet, "wiki", "h2") == "h3"
    fleet["h2"].tunnel.blocked = set()
    # Such firewall rules close the tunnel only for published ports.
    fleet["h1"].local_host.set_rules("-i eth0 -p tcp -m conntrack --ctorigdstport 8081 -j DROP")
    surroundings.run(fleet["h1"], "admin", "8081")
    fleet.run(45)
    assert fleet["h1"].tunnel.loaded.guarded == {"8081/tcp"}
    assert owner_after_request(fleet, "wiki", "h2") == "h2"


def test_an_application_never_meets_the_database_of_another_host_by_the_same_name(fleet):
    for host, application in (("h1", "wiki"), ("h2", "blog")):
        run_with_data(fleet, host, "postgres")
        run(fleet, host, application, labels=MANAGED)
    fleet.run(10)
    assert owner_after_request(fleet, "wiki", "h2") == "h1"
    move(fleet, "wiki", "h3")
    assert leads_to(fleet, "h3", "ringfleet.postgres.proxy") == ("h1", "postgres")
    assert (owner_after_request(fleet, "wiki", "h2"), owner_after_request(fleet, "blog", "h3")) == ("h3", "h2")
    move(fleet, "wiki", "h1")


def test_an_application_finds_its_database_although_another_host_has_one_with_the_same_alias(fleet):
    run_with_data(fleet, "h1", "postgres", ["db"])
    run_with_data(fleet, "h2", "mariadb", ["db"])
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet.run(10)
    move(fleet, "wiki", "h3")
    assert "db" in network_of(fleet, "h3", "ringfleet.postgres.proxy")["Aliases"]


def test_each_host_may_have_a_proxy_with_certificates_of_its_own(fleet):
    for host in ("h1", "h2"):
        run_with_data(fleet, host, "caddy", port="443")
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet.run(10)
    move(fleet, "wiki", "h2")


def test_why_and_status_name_a_name_that_is_taken(fleet):
    run(fleet, "h1", "wiki", ["db"], MANAGED)
    for host in ("h2", "h3"):
        run(fleet, host, f"db-of-{host}", ["db"])
    fleet.run(90)
    reason = "name db on network proxy belongs to container db-of-h2 there"
    text = show.why(fleet["h1"], Namespace(name="wiki", output="text"))[1].text()
    assert ("No other host can take it now." in text, reason in text) == (True, True), text
    assert reason in " ".join(fleet["h3"].call("fleet.status")["problems"])
