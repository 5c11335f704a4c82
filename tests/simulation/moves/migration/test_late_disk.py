# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk is mounted on the target of a move."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from simulator.fake_guard import exit_process
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import FOLDER, states, up
from simulator.fleet import Fleet

DATA = FOLDER + "/data"


def fleet_with_folder(**labels):
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:1"))
    fleet["h1"].host_files.edit(DATA + "/rows", SQLITE.decode())
    up(fleet["h1"], {"db": ("db:1", "", {"Binds": [DATA + ":/data"]})}, {"db": labels})
    fleet.run(15)
    return fleet


def during_creation(monkeypatch, host, happen):
    create = host.engine.create

    def creating(*arguments):
        happen(host.host_files)
        return create(*arguments)

    monkeypatch.setattr(host.engine, "create", creating)


def mount(files):
    files.edit("/unmounted/newer", "row 2")
    files.rename("/unmounted", DATA)


def test_a_disk_that_is_mounted_during_the_creation_keeps_its_data(monkeypatch):
    fleet = fleet_with_folder()
    during_creation(monkeypatch, fleet["h2"], mount)
    fleet["h1"].call("move.ask", name="shop", target="h2")
    fleet.run(300)
    assert (fleet.row("shop").owner, fleet.open_moves()) == ("h1", [])
    assert "row 2" in fleet["h2"].host_files.content.values()


def test_a_failover_does_not_restore_its_copy_onto_such_a_disk(monkeypatch):
    fleet = fleet_with_folder(**{"ringfleet.standby": "5m"})
    fleet.run_until(lambda: len(standby.copies(fleet)) == 2)
    for name in ("h2", "h3"):
        during_creation(monkeypatch, fleet[name], mount)
    power_off(fleet["h1"])
    fleet.run(300)
    assert fleet.row("shop").owner == "h1"
    assert all("row 2" in fleet[name].host_files.content.values() for name in ("h2", "h3"))


def test_a_backup_that_is_restored_during_an_interrupted_creation_stays(monkeypatch):
    fleet = fleet_with_folder()
    target, create = fleet["h2"], fleet["h2"].engine.create

    def interrupted(*arguments):
        monkeypatch.undo()
        create(*arguments)
        target.host_files.edit(DATA + "/newer", "row 2")
        raise EngineUnavailable("The Docker engine did not answer in time")

    monkeypatch.setattr(target.engine, "create", interrupted)
    fleet["h1"].call("move.ask", name="shop", target="h2")
    fleet.run(300)
    assert (fleet.row("shop").owner, fleet.open_moves()) == ("h1", [])
    assert "row 2" in target.host_files.content.values()


def test_files_that_docker_copies_from_the_image_are_no_obstacle(monkeypatch):
    fleet = fleet_with_folder()
    during_creation(monkeypatch, fleet["h2"], lambda files: files.edit(DATA + "/example", "x"))
    fleet["h1"].call("move.ask", name="shop", target="h2")
    fleet.run_until(lambda: fleet.row("shop").owner == "h2" and not fleet.row("shop").move)
    assert fleet["h2"].host_files.children(DATA) == [DATA + "/rows"]


@pytest.mark.parametrize("is_before_the_move", [True, False])
def test_files_in_a_volume_that_docker_does_not_know_stay(is_before_the_move, monkeypatch):
    fleet = standby.new_fleet(**{"ringfleet.standby": "off"})
    target = fleet["h2"]
    fleet.run(15)
    if is_before_the_move:
        standby.write(target, "row 2")
    else:
        create = target.engine.create_volume
        monkeypatch.setattr(target.engine, "create_volume",
                            lambda request: (standby.write(target, "row 2"), create(request)))
    fleet["h1"].call("move.ask", name="db", target="h2")
    fleet.run(300)
    assert (fleet.row("db").owner, fleet.open_moves(), standby.read(target)) == ("h1", [], "row 2")


def test_a_target_that_loses_power_at_the_first_start_starts_it_when_the_disk_is_back(monkeypatch):
    fleet = fleet_with_folder()
    target = fleet["h2"]
    # The power fails before the watcher records that the container runs.
    monkeypatch.setattr(target.watcher.stops, "save", lambda: None)
    fleet["h1"].call("move.ask", name="shop", target="h2")
    fleet.run_until(lambda: states(target).get("shop-db-1") == "running")
    exit_process(target.engine, target.engine.inspect("shop-db-1")["Id"], 255)
    target.host_files.rename(DATA, "/unmounted")
    target.engine.queue.clear()
    target.boot()
    fleet.run(30)
    assert states(target) == {"shop-db-1": "exited"}
    target.host_files.rename("/unmounted", DATA)
    fleet.run_until(lambda: states(target) == {"shop-db-1": "running"}, 120)
