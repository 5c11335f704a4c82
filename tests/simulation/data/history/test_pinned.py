# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that cannot move has copies, versions and points, and stays on its host."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, UPLOADS, backup, deploy, fleet_with_history, new_fleet, points, read, restore, running, write
from simulator.fixtures.project import states

SOCKET = "/var/run/docker.sock:/var/run/docker.sock"
DATA = ["shop_db:/var/lib/db", f"{UPLOADS}:/uploads"]
POWERS = {"Privileged": True, "CpusetCpus": "0", "PidMode": "host", "Binds": [*DATA, SOCKET, "/:/host"],
          "Devices": [{"PathOnHost": "/dev/ttyUSB0", "PathInContainer": "/dev/ttyUSB0", "CgroupPermissions": "rwm"}]}


def test_a_restore_keeps_its_privileges_and_a_copy_gets_none():
    fleet = fleet_with_history(**POWERS)
    point = backup(fleet)["id"]
    write(fleet["h1"], "damaged")
    restore(fleet, to=point)
    options = fleet["h1"].engine.inspect(CONTAINER)["HostConfig"]
    assert (read(fleet["h1"]), {key: options[key] for key in POWERS}) == ("first", POWERS)
    assert "needs devices, privileges and files of its host" in restore(fleet, to=point, is_trial=True)
    restore(fleet, to=point, copy="then")
    options = fleet["h3"].engine.inspect("then")["HostConfig"]
    assert not any(map(options.get, POWERS))
    assert sorted(each["Target"] for each in options["Mounts"]) == ["/uploads", "/var/lib/db"]


def test_parts_of_its_host_are_neither_copied_nor_restored():
    fleet = new_fleet()
    folders = ["/home", "/var/lib/docker", "/var/lib/docker/containers", "/etc/ringfleet", "/var/log/journal", "/proc"]
    files, host = [f"{each}/theirs" for each in folders], fleet["h1"]
    for path in files:
        host.host_files.write(path, "of the host")
    fleet_with_history(fleet=fleet, Binds=[*DATA, *(f"{each}:/host{each}" for each in folders)])
    host.host_files.write(files[2], "of the host")
    fleet.run(10)
    point = backup(fleet)["id"]
    restore(fleet, to=point, folder="/root/point")
    assert "of the host" not in fleet["h3"].host_files.content.values()
    for path in files:
        host.host_files.write(path, "newer")
    restore(fleet, to=point)
    assert {host.host_files.content[path] for path in files} == {"newer"}


@pytest.mark.parametrize("has_data", [False, True])
def test_it_does_not_fail_over_even_if_its_report_lacks_the_reason(has_data):
    fleet = new_fleet(standby_delay_s=0)
    write(fleet["h1"], "first")
    deploy(fleet["h1"], has_data=has_data, Binds=[*DATA * has_data, SOCKET])
    for name in ("h2", "h3"):
        fleet[name].engine.add_image(fleet["h1"].engine.image("db:1"))
    watcher = fleet["h1"].watcher
    watcher.load._view = lambda: replace(watcher.last_pass.view, pinned={})
    fleet.run(50)
    assert points(fleet, has_data)
    power_off(fleet["h1"])
    fleet.run(100)
    assert (fleet.row("shop").owner, states(fleet["h2"]), states(fleet["h3"])) == ("h1", {}, {})


def test_versions_are_recorded_and_undone_while_a_backup_container_reads_its_volume():
    fleet = fleet_with_history()
    host = fleet["h1"]
    host.engine.run("backup", "db:1", {}, Binds=["shop_db:/data:ro"])
    for image in ("db:2", "db:3"):
        deploy(host, image)
        write(host, image)
        fleet.run(40)
    assert backup(fleet)["version"] == "db:3"
    assert "Container backup may still read the former data" in restore(fleet, rollback=True, with_data=True)
    assert (running(host)[CONTAINER], read(host)) == ("db:2", "db:2")


def test_accept_does_not_hide_why_it_has_no_points():
    fleet = new_fleet()
    write(fleet["h1"], "first")
    deploy(fleet["h1"])
    fleet["h1"].host_files.delete(UPLOADS)
    fleet.run(30)
    reason = f"bind mount {UPLOADS} no longer exists"
    assert any("no restore points" in each and reason in each for each in fleet["h2"].call("fleet.status", accept=["shop"])["problems"])
    with pytest.raises(RingfleetError, match=reason):
        backup(fleet)


def test_a_container_that_docker_would_delete_is_not_stopped_for_a_restore():
    fleet = fleet_with_history(AutoRemove=True)
    assert "--rm" in restore(fleet, "failed", to="latest")
    assert running(fleet["h1"]) == {CONTAINER: "db:1"}


def test_a_folder_that_may_have_its_data_is_copied_or_named():
    fleet, own = new_fleet(offsite=True), "/var/lib/docker/shop/rows"
    for path in ("/home/git/rows", own):
        fleet["h1"].host_files.write(path, "first")
    fleet_with_history(fleet=fleet, Binds=[*DATA, "/home/git:/git", "/var/lib/docker/shop:/more"])
    fleet["h1"].host_files.write(own, "saved")
    fleet.run(20)
    assert "lacks /home/git," in ringfleet(fleet["h3"], "backup", "shop")
    fleet["h1"].host_files.write(own, "damaged")
    assert "lacks /home/git," in ringfleet(fleet["h3"], "restore", "shop", "--to", "latest", "--yes")
    assert (fleet["h1"].host_files.content[own], "all of /home/git of shop" in ringfleet(fleet["h3"], "history")) == ("saved", True)
