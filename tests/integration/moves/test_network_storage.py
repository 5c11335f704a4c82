# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database does not start in the folder below the mount point of its network storage."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.extended
DATABASE = ("-c", "echo started >> /data/log; exec web")


@pytest.fixture(name="folder")
def mount_point(fleet, name):
    """The lab has no NFS. A RAM disk with the name of a server looks the same in the mount table."""
    path = f"/srv/{name}"
    fleet[1].sh("sh", "-ec", f"mkdir {path} {path}-nas; mount -t ramfs nas:/db {path}-nas; mount --bind {path}-nas {path}")
    yield path
    fleet.remove(name)
    fleet[1].sh("sh", "-c", f"umount {path} {path}-nas; rm -r {path} {path}-nas")


def wait_for_problem(fleet, text):
    fleet.until(lambda: text in " ".join(fleet[1].call("fleet.status")["problems"]), text)


@pytest.mark.parametrize("exclusive", ["true", "false"])
def test_it_waits_for_its_storage(fleet, name, folder, exclusive):
    host = fleet[1]
    host.run(name, "-v", f"{folder}:/data", "--label", f"ringfleet.exclusive={exclusive}", "--entrypoint", "/bin/sh", command=DATABASE)
    fleet.wait_for_adoption(name)
    host.sh("umount", folder)
    host.sh("systemctl", "restart", "docker")
    wait_for_problem(fleet, f"{folder} (ramfs, nas:/db) is not mounted")
    assert host.sh("ls", folder) == ""
    host.sh("mount", "--bind", f"{folder}-nas", folder)
    fleet.until(lambda: host.sh("cat", f"{folder}/log").split() == ["started"] * 2, "its start on the storage")

    host.sh("umount", folder)
    host.docker("restart", name)
    host.sh("mount", "--bind", f"{folder}-nas", folder)
    wait_for_problem(fleet, "uses a local folder instead of the network storage")


def test_docker_does_not_start_it_at_boot_without_its_storage(fleet, name, folder):
    host = fleet[1]
    host.run(name, "-v", f"{folder}:/data", "--restart", "always", "--entrypoint", "/bin/sh", command=DATABASE)
    fleet.wait_for_adoption(name)
    fleet.until(lambda: host.inspect(name)["Id"] in host.sh("cat", "/var/lib/ringfleet/runs.json"), "the record of its run")
    host.sh("systemctl", "stop", "ringfleet-watcher", "docker.socket", "docker")
    try:
        host.sh("umount", folder)
        host.sh("systemctl", "restart", "ringfleet-disks")
    finally:
        host.sh("systemctl", "start", "docker", "ringfleet-watcher")
    wait_for_problem(fleet, f"{folder} (ramfs, nas:/db) is not mounted")
    assert host.sh("ls", folder) == ""
    host.sh("mount", "--bind", f"{folder}-nas", folder)
    fleet.until(lambda: host.sh("cat", f"{folder}/log").split() == ["started"] * 2, "its start on the storage")
