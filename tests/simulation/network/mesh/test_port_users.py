# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A port never leads to another application."""

from __future__ import annotations

import pytest
from simulator.fixtures.surroundings import command, new_fleet, routes, run


def staged(managed="true"):
    """Production on h1 and staging on h2 publish the same port."""
    fleet = new_fleet()
    run(fleet["h1"], "production")
    fleet.run(15)
    run(fleet["h2"], "staging", labels={"ringfleet.managed": managed})
    fleet.run(70)
    return fleet


def routes_during(fleet, seconds):
    found = set()
    for _step in range(seconds // 2):
        fleet.run(2)
        found.add(tuple(routes(fleet)))
    return found


def test_two_applications_with_one_port_are_shown_on_every_host():
    assert "staging and production on h1 both publish port 8080/tcp" in command(staged()["h3"], "status")[1]


@pytest.mark.parametrize("managed", ["true", "false"])
def test_a_stopped_container_keeps_its_port_also_after_a_restart_of_the_watcher(managed):
    fleet = staged(managed)
    fleet["h2"].engine.stop("staging", 1)
    assert routes_during(fleet, 30) == {("", "", "h1")}
    fleet["h2"].boot()
    assert routes_during(fleet, 30) == {("", "", "h1")}


@pytest.mark.parametrize(("host", "name", "during", "after"), [
    ("h2", "staging", {("", "", "h1")}, ["", "h1", "h1"]), ("h1", "production", {("", "", "h1"), ("", "", "")}, ["h2", "", "h2"])])
def test_the_port_of_a_removed_application_waits_for_its_next_deployment(host, name, during, after):
    fleet = staged()
    fleet[host].engine.remove_running(name)
    assert routes_during(fleet, 90) == during
    fleet.run(620)
    assert routes(fleet) == after


def test_the_wait_ends_when_it_comes_back_with_another_port():
    fleet = staged()
    fleet["h2"].engine.remove_running("staging")
    run(fleet["h2"], "staging", "8081")
    fleet.run(30)
    assert (routes(fleet), command(fleet["h3"], "status")[0]) == (["", "h1", "h1"], 0)


def test_a_successor_gets_the_port_at_once():
    fleet = new_fleet()
    run(fleet["h1"], "old")
    fleet.run(15)
    fleet["h1"].engine.remove_running("old")
    run(fleet["h2"], "new")
    fleet.run(45)
    assert routes(fleet) == ["h2", "", "h2"]


def test_a_forgotten_container_does_not_take_the_port_of_an_application_that_has_left():
    fleet = new_fleet()
    run(fleet["h1"], "forgotten", labels={"ringfleet.managed": "false"})
    fleet["h1"].engine.stop("forgotten", 1)
    run(fleet["h1"], "web")
    fleet.run(15)
    command(fleet["h1"], "move", "web", "h2")
    fleet["h1"].boot()
    fleet.run(30)
    assert routes(fleet) == ["h2", "", "h2"]
    assert command(fleet["h1"], "move", "web", "h1")[0] == 0


def test_no_application_moves_onto_the_port_of_a_stopped_one():
    fleet = staged()
    fleet["h2"].engine.stop("staging", 1)
    fleet.run(25)
    assert "port 8080/tcp on h2 belongs to application staging, which is stopped" in command(fleet["h1"], "move", "production", "h2")[1]


def test_the_wait_goes_on_while_the_other_application_is_deployed_again():
    fleet = staged()
    fleet["h2"].engine.remove_running("staging")
    fleet["h1"].engine.remove_running("production")
    fleet.run(45)
    run(fleet["h1"], "production")
    fleet.run(45)
    assert routes(fleet) == ["", "", "h1"]


@pytest.mark.parametrize(("address", "route", "own"), [("127.0.0.1", "h1", True), ("10.0.0.2", "", False)])
def test_a_stopped_container_keeps_a_port_at_a_single_address(address, route, own):
    fleet = new_fleet()
    run(fleet["h1"], "production")
    fleet["h2"].engine.run("staging", "web:1", PortBindings={"80/tcp": [{"HostIp": address, "HostPort": "8080"}]})
    fleet["h2"].engine.stop("staging", 1)
    fleet.run(30)
    assert (routes(fleet)[1], "inet_service; elements = { tcp . 8080 }" in fleet["h2"].netfilter.loaded) == (route, own)


def test_a_container_that_had_ended_long_before_takes_no_port():
    fleet = new_fleet()
    ident = fleet["h2"].engine.run("old", "web:1", PortBindings={"80/tcp": [{"HostPort": "8080"}]})
    fleet["h2"].engine.stop("old", 1)
    fleet["h2"].engine.boxes[ident]["State"]["FinishedAt"] = "2020-01-01T00:00:00Z"
    run(fleet["h1"], "web")
    fleet.run(30)
    assert routes(fleet) == ["", "h1", "h1"]
