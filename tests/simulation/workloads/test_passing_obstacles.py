# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passing obstacles to a move do not cost a project with copies its failover."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.images import fleet_with_image
from simulator.fixtures.project import FOLDER, up

DATA = FOLDER + "/data"


def deploy(host):
    if "shop-web-1" in [each.name for each in host.engine.containers()]:
        host.engine.remove_running("shop-web-1")
    up(host, {"web": ("web:1", "", {"Binds": [DATA + ":/data"]})}, {"web": {"ringfleet.standby": "1m"}})


def restart_watcher(host):
    host.boot()


@pytest.fixture(name="fleet")
def fleet_with_copies():
    fleet = fleet_with_image("web:1", 5)
    fleet["h1"].host_files.edit(DATA + "/db", "first")
    deploy(fleet["h1"])
    fleet.run(10)
    fleet["h1"].host_files.write(DATA + "/db", "rows")
    fleet.run(80)
    return fleet


def start_backup(fleet, inspect):
    fleet["h1"].engine.run("backup", "web:1", {}, Binds=[DATA + ":/data:ro"])
    inspect(fleet["h1"])
    fleet.run(40)
    assert "shop" in fleet["h1"].watcher.last_pass.view.pinned


def rows_elsewhere(fleet):
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move, 300)
    return fleet[fleet.row("shop").owner].host_files.content[DATA + "/db"]


@pytest.mark.parametrize("inspect", [deploy, restart_watcher])
def test_a_one_off_container_prevents_only_moves(fleet, inspect):
    fleet["h1"].engine.run("job", "web:1", {"com.docker.compose.project": "shop", "com.docker.compose.oneoff": "True"})
    inspect(fleet["h1"])
    fleet.run(40)
    fleet["h3"].call("move.ask", name="shop", target="h2")
    fleet.run(40)
    assert fleet.row("shop").owner == "h1"
    power_off(fleet["h1"])
    assert rows_elsewhere(fleet) == "rows"


def test_the_end_of_an_obstacle_is_noticed(fleet):
    start_backup(fleet, restart_watcher)
    fleet["h1"].engine.remove_running("backup")
    fleet.run(150)
    power_off(fleet["h1"])
    assert rows_elsewhere(fleet) == "rows"


@pytest.mark.parametrize("inspect", [deploy, restart_watcher])
def test_a_person_can_start_the_copy_of_a_pinned_project(fleet, inspect):
    start_backup(fleet, inspect)
    power_off(fleet["h1"])
    fleet.run(200)
    assert fleet.row("shop").owner == "h1"
    fleet["h3"].call("standby.use", name="shop")
    assert rows_elsewhere(fleet) == "rows"


def test_a_full_disk_does_not_pin_an_unchanged_project(fleet, monkeypatch):
    def full(*_record):
        raise FilesError("No space left on device")

    files = fleet["h1"].host_files
    files.write_record("project-paths", {})
    monkeypatch.setattr(files, "write_record", full)
    restart_watcher(fleet["h1"])
    fleet.run(130)
    power_off(fleet["h1"])
    assert rows_elsewhere(fleet) == "rows"


def test_use_copy_does_not_hold_for_the_next_failure(fleet):
    start_backup(fleet, deploy)
    power_off(fleet["h1"])
    fleet.run(15)
    fleet["h3"].call("standby.use", name="shop")
    power_on(fleet["h1"])
    fleet.run(100)
    assert fleet.row("shop").owner == "h1"
    power_off(fleet["h1"])
    fleet.run(250)
    assert fleet.row("shop").owner == "h1"
