# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deployments that use other volumes than before, or only some of them."""

from __future__ import annotations

from simulator.fixtures.ledger import ROWS, STANDBY, copied, problems
from simulator.fixtures.project import states, up
from simulator.fleet import Fleet

CACHE = {"cache": ("web:1", "", {"Binds": ["shop_cache:/cache"]})}


def database(volume="shop_db"):
    return {"db": ("db:1", "", {"Binds": [f"{volume}:/var/lib/db"]})}


def deploy(fleet, host, services, labels=None):
    """``down``, and ``up`` of these services."""
    for each in fleet.hosts.values():
        for name in states(each):
            each.engine.remove_running(name)
    fleet.run(40)
    up(fleet[host], services, labels)
    fleet.run(30)


def fleet_with_both(labels=None):
    fleet = Fleet()
    fleet["h1"].host_files.write(ROWS, "all customers")
    fleet["h1"].host_files.write(ROWS.replace("shop_db", "shop_cache"), "pages")
    deploy(fleet, "h1", {**database(), **CACHE}, labels)
    return fleet


def test_a_volume_in_place_of_one_of_two_replaces_no_copy():
    fleet = fleet_with_both(STANDBY)
    fleet["h1"].host_files.write(ROWS.replace("shop_db", "shop_db17"), "empty")
    deploy(fleet, "h1", {**database("shop_db17"), **CACHE}, STANDBY)
    assert set(copied(fleet).values()) == {"all customers"}
    assert "volume shop_db17 has other data" in problems(fleet["h2"])[0]


def test_the_database_is_not_forgotten_while_only_another_service_runs():
    fleet = fleet_with_both()
    deploy(fleet, "h1", CACHE)
    deploy(fleet, "h3", database())
    assert states(fleet["h3"]) == {"shop-db-1": "exited"}


def test_it_is_not_left_behind_by_a_move_until_a_person_accepts_that():
    fleet = fleet_with_both()
    deploy(fleet, "h1", CACHE)
    move = fleet["h1"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run(20)
    assert "volume shop_db would stay behind" in fleet.tables.moves[move].source_note
    fleet["h1"].call("data.accept", name="shop")
    fleet["h1"].call("move.ask", name="shop", target="h2")
    fleet.run_until(lambda: fleet.row("shop").owner == "h2")
