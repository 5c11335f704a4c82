# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a mistaken "docker compose up" has left on another host does not take a project that is down.

The project has moved from h1 to h2. Its user deploys as always: "down", a pull or a build that
takes over 30 s, and "up -d"."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.project import FOLDER, SHOP, fleet_with_project, states, up
from simulator.fleet import Fleet

ROWS = "/var/lib/docker/volumes/shop_db/_data/rows"
SERVICES = {"web": ("web:1", "", {}), "db": ("db:1", "", dict(SHOP["db"][2], Binds=["shop_db:/var/lib/db"]))}


def start_fails_on_h1(fleet):
    """Compose creates all containers, and the database does not start."""
    fleet["h1"].engine.start = lambda _ident: None
    up(fleet["h1"], SERVICES)
    del fleet["h1"].engine.start
    with pytest.raises(EngineError, match="has moved to h2"):
        fleet["h1"].engine.start("shop-db-1")
    return fleet["h1"]


def creation_fails_on_h1(fleet):
    """With some images, Docker does not even create a container with a placeholder."""
    start_fails_on_h1(fleet).engine.remove("shop-db-1")
    return fleet["h1"]


def only_web_runs_on_h1(fleet):
    """The fleet stops no duplicate without data."""
    creation_fails_on_h1(fleet).engine.start("shop-web-1")
    return fleet["h1"]


def duplicate_is_stopped_on_h3(fleet):
    up(fleet["h3"], SERVICES)
    fleet["h3"].host_files.write(ROWS, "empty")
    fleet.run_until(lambda: "running" not in states(fleet["h3"]).values())
    return fleet["h3"]


def take_down(fleet, host):
    for name in states(host):
        host.engine.remove_running(name)
    fleet.run(45)


@pytest.fixture
def fleet():
    made = Fleet()
    made["h1"].host_files.write(ROWS, "all customers")
    up(made["h1"], SERVICES)
    made.run(20)
    made["h1"].call("move.ask", name="shop", target="h2")
    made.run_until(lambda: made.row("shop").owner == "h2" and not made.open_moves())
    made.run(70)
    return made


def problem(host):
    return str(host.watcher.reconciler.problems()["shop"])


@pytest.mark.parametrize("mistake", [start_fails_on_h1, creation_fails_on_h1, only_web_runs_on_h1, duplicate_is_stopped_on_h3])
def test_the_project_returns_to_the_host_with_its_data(fleet, mistake):
    stray = mistake(fleet)
    fleet.run(10)
    take_down(fleet, fleet["h2"])
    stray.boot()
    fleet.run(10)
    assert fleet.row("shop").owner == ""
    assert problem(stray).startswith(("Application shop is not adopted: it was last on h2", "Application shop is not adopted: its data is on h2"))
    # That is where "ringfleet compose up -d" deploys, on any host.
    assert {host.call("compose.place", name="shop", folder=FOLDER)["host"] for host in fleet.hosts.values()} == {"h2"}
    up(fleet["h2"], SERVICES)
    fleet.run(30)
    assert (fleet.row("shop").owner, states(fleet["h2"])["shop-db-1"]) == ("h2", "running")
    assert fleet["h2"].host_files.content[ROWS] == "all customers"
    assert "h2 owns the one of this name" in problem(stray)


def test_a_stray_copy_is_adopted_after_its_user_has_accepted_and_started_it(fleet):
    stray = duplicate_is_stopped_on_h3(fleet)
    take_down(fleet, fleet["h2"])
    stray.call("data.accept", name="shop")
    stray.engine.start("shop-db-1")
    fleet.run(10)
    assert (fleet.row("shop").owner, states(stray)["shop-db-1"]) == ("h3", "running")


def test_a_version_without_the_data_can_be_handed_over(fleet):
    take_down(fleet, fleet["h2"])
    up(fleet["h3"], {"web": SERVICES["web"]})
    fleet.run(10)
    assert fleet.row("shop").owner == ""
    fleet["h3"].call("workload.set", name="shop", state="managed")
    fleet.run(10)
    assert fleet.row("shop").owner == "h3"


def test_a_project_whose_database_did_not_start_is_not_adopted():
    services = {"web": ("web:1", "", {"Binds": ["shop_cache:/cache"]}), "db": SERVICES["db"]}
    fleet = fleet_with_project(services)
    take_down(fleet, fleet["h1"])
    fleet["h3"].engine.refuses_start = {"shop-db-1"}
    with pytest.raises(EngineError):
        up(fleet["h3"], services)
    fleet.run(10)
    assert fleet.row("shop").owner == ""


def test_a_project_whose_volume_is_a_folder_is_adopted_on_another_host():
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.host_files.write("/data/db/PG_VERSION", "16")
        host.engine.create_volume({"Name": "shop_db", "Driver": "local", "Labels": {},
                                   "DriverOpts": {"type": "none", "o": "bind", "device": "/data/db"}})
    fleet["h1"].host_files.write("/data/db/rows", "x" * (20 << 20))
    up(fleet["h1"], SERVICES)
    fleet.run(20)
    take_down(fleet, fleet["h1"])
    up(fleet["h3"], SERVICES)
    fleet.run(10)
    assert fleet.row("shop").owner == "h3"


def deploy_on_h3(fleet):
    up(fleet["h3"], SERVICES)
    fleet["h3"].host_files.write("/var/lib/docker/volumes/shop_db/_data/rows", "empty")
    fleet.run_until(lambda: fleet.row("shop").owner == "h3")
    fleet.run(10)


def deploy_on_h3_twice(fleet):
    deploy_on_h3(fleet)
    take_down(fleet, fleet["h3"])
    deploy_on_h3(fleet)


@pytest.mark.parametrize("mistake", [deploy_on_h3, deploy_on_h3_twice])
def test_the_real_database_is_not_stopped_for_one_that_never_got_its_data(fleet, mistake):
    take_down(fleet, fleet["h2"])
    fleet["h3"].call("workload.set", name="shop", state="released")
    mistake(fleet)
    up(fleet["h2"], SERVICES)
    fleet.run(30)
    assert states(fleet["h2"])["shop-db-1"] == "running"
    assert "never got the data of this host. Remove the copy with the wrong data" in problem(fleet["h2"])
    take_down(fleet, fleet["h3"])
    fleet.run(20)
    assert (fleet.row("shop").owner, states(fleet["h2"])["shop-db-1"]) == ("h2", "running")


def test_a_host_whose_data_was_deleted_stops_its_duplicate(fleet):
    take_down(fleet, fleet["h2"])
    fleet["h2"].engine.remove_volume("shop_db")
    fleet["h2"].host_files.delete("/var/lib/docker/volumes/shop_db")
    deploy_on_h3(fleet)
    up(fleet["h2"], SERVICES)
    fleet.run(30)
    assert states(fleet["h2"])["shop-db-1"] == "exited"
