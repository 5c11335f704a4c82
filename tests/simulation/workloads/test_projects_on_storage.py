# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet never copies from or to network storage: other hosts have the same, live files.

Each simulated host has its own files, so whatever arrives on another host was written by the fleet.
"""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import states, up
from simulator.fleet import Fleet

PROJECT, DATA, NAS = "/srv/shop", "/srv/shop/data", "nfs4, nas:/shop"


def deployed(point, hosts=("h1", "h2", "h3"), source_size=1):
    """A project with a database in ./data. These hosts mount the storage at a point."""
    fleet = Fleet()
    for name in hosts:
        fleet[name].host_files.storage[point] = NAS
    host = fleet["h1"]
    host.engine.add_image(image_of("db:1"))
    host.host_files.write(DATA + "/db", "SQLite format 3\0")
    for folder in ("src", "backups"):
        host.host_files.edit(f"{PROJECT}/{folder}/file", "x" * source_size)
    up(host, {"app": ("db:1", "", {}), "db": ("db:1", "", {"Binds": [DATA + ":/data"]})})
    fleet.run(30)
    return fleet


def move(fleet):
    """Returns why it has failed."""
    ident = fleet["h1"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run(60)
    return fleet.tables.moves[ident].source_note


@pytest.mark.parametrize("source_size", [1, 5 << 20])
@pytest.mark.parametrize("point", [PROJECT, DATA, PROJECT + "/backups"])
def test_a_move_writes_nothing_to_the_storage(point, source_size):
    fleet = deployed(point, source_size=source_size)
    move(fleet)
    files = fleet["h2"].host_files
    assert (fleet.row("shop").owner, files.children(point)) == ("h2", [])
    assert bool(files.children(PROJECT + "/src")) == (point != PROJECT)


def test_no_look_at_a_project_folder_on_storage_delays_an_inspection(monkeypatch):
    fleet = Fleet()
    files = fleet["h1"].host_files
    files.storage[PROJECT] = NAS
    files.edit("/etc/shop/cert.pem", "certificate")
    up(fleet["h1"], {"app": ("db:1", "", {"Binds": ["/etc/shop/cert.pem:/cert.pem:ro"]})})
    fleet.run(15)
    kind, seen = files.kind, []
    monkeypatch.setattr(files, "kind", lambda path: seen.append(path) or kind(path))
    fleet["h1"].boot()
    fleet.run(15)
    assert "/etc/shop/cert.pem" in seen and PROJECT not in seen


def test_a_large_project_folder_does_not_replace_storage_of_the_target():
    fleet = deployed(PROJECT + "/backups", ["h2"], 5 << 20)
    move(fleet)
    assert (fleet.row("shop").owner, fleet["h2"].host_files.children(PROJECT + "/backups")) == ("h2", [])


@pytest.mark.parametrize("point", [DATA, DATA + "/media"])
def test_local_data_is_not_copied_onto_storage(point):
    fleet = deployed(point, ["h2"])
    assert "has network storage on h2" in move(fleet)
    assert (fleet.row("shop").owner, fleet["h2"].host_files.children(DATA)) == ("h1", [])


def test_a_folder_with_storage_inside_stays():
    with pytest.raises(MoveRefused, match=f"contains the network storage at {DATA}/media"):
        move(deployed(DATA + "/media"))


def test_the_database_still_waits_after_another_service_was_recreated():
    fleet = deployed(DATA)
    host = fleet["h1"]
    host.engine.set_restart("shop-db-1", {"Name": "no", "MaximumRetryCount": 0})
    host.engine.halt()
    host.host_files.storage.clear()
    host.engine.come_up()
    power_on(host)
    fleet.run(30)
    host.engine.remove_running("shop-app-1")
    up(host, {"app": ("db:1", "", {})})
    fleet.run(130)
    assert states(host)["shop-db-1"] == "exited"


def test_a_failover_does_not_return_to_the_volume_that_the_storage_has_replaced():
    fleet = standby.fleet_with()
    for host in fleet.hosts.values():
        host.host_files.storage[DATA] = NAS
    fleet["h1"].engine.remove_running("db")
    fleet["h1"].engine.run("db", "db:1", standby.LABELS, Binds=[DATA + ":/var/lib/db"])
    fleet.run(30)
    power_off(fleet["h1"])
    assert standby.fail_over(fleet).engine.inspect("db")["HostConfig"]["Binds"] == [DATA + ":/var/lib/db"]


def test_a_deployment_from_another_host_does_not_take_the_database_for_configuration():
    found = deployed(DATA)["h1"].watcher.peer_api.call("compose.files", name="shop", paths=[DATA + "/db"])
    assert found == {"digests": {}, "data": [DATA], "compose_from": ["*"], "taken_back": {}}


def test_a_local_volume_of_the_same_name_does_not_stand_in_for_an_nfs_volume():
    fleet = Fleet()
    for name, options in (("h1", {"type": "nfs", "device": ":/rows"}), ("h2", {})):
        fleet[name].engine.create_volume({"Name": "rows", "Driver": "local", "Labels": {}, "DriverOpts": options})
    up(fleet["h1"], {"db": ("db:1", "", {"Binds": ["rows:/data"]})})
    fleet.run(30)
    assert "volume rows on h2 is not a mount of :/rows" in move(fleet)
    fleet["h2"].engine.remove_volume("rows")
    move(fleet)
    assert fleet.row("shop").owner == "h2"


@pytest.mark.parametrize("exclusive", ["true", "false"])
def test_a_project_does_not_wait_for_the_storage_of_a_stopped_service(exclusive):
    fleet = Fleet()
    host = fleet["h1"]
    host.host_files.storage[DATA] = NAS
    up(host, {"web": ("web:1", "", {}), "backup": ("db:1", "", {"Binds": [DATA + ":/data"]})}, {"web": {"ringfleet.exclusive": exclusive}})
    for name in states(host):
        host.engine.set_restart(name, {"Name": "no", "MaximumRetryCount": 0})
    fleet.run(30)
    host.engine.stop("shop-backup-1", 1)
    fleet.run(30)
    host.engine.halt()
    host.host_files.storage.clear()
    host.engine.come_up()
    power_on(host)
    fleet.run(60)
    assert states(host) == {"shop-web-1": "running", "shop-backup-1": "exited"}


def test_data_with_a_second_disk_inside_stays():
    fleet = deployed("/mnt/nas")
    fleet["h1"].host_files.mounted_below = lambda path: [DATA + "/media"] if path == DATA else []
    assert f"a disk is mounted inside its data, at {DATA}/media" in move(fleet)
