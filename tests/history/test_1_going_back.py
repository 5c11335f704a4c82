# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mistakes with a real database are taken back."""

from __future__ import annotations

import json

import pytest
from lab import databases, hosts

pytestmark = pytest.mark.parametrize("number", [0, 1], ids=["postgres", "sqlite"])


def test_a_dropped_table_comes_back_beside_the_original_and_in_place(fleet, shops, number):
    shop, other = shops[number], fleet[3]
    point = shop.backup()
    shop.destroy()

    assert "without ports and without a way out" in shop.run(other, "restore", "--to", point, "--as", "shop-then")
    shop.assert_complete(other, "shop-then")
    copy = other.inspect("shop-then")
    assert (copy["HostConfig"]["PortBindings"] or None, [each for each in copy["Mounts"] if "/history/restores/" not in each["Source"]]) == (None, [])
    assert [key for key in copy["Config"]["Labels"] if key.startswith(("ringfleet", "traefik.http"))] == ["ringfleet.kept_hostname"]
    assert copy["Config"]["Hostname"] == shop.host.inspect(shop.container)["Config"]["Hostname"]
    own = next(iter(copy["NetworkSettings"]["Networks"].values()))["IPAddress"]
    gateway = other.docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Gateway}}", "shop-then_default")
    for address in (gateway or own, hosts.address(3), hosts.address(1)):
        assert "SSH" not in other.run_in("shop-then", f"busybox nc -w 2 {address} 22 < /dev/null")
    other.sh("docker", "compose", "-p", "shop-then", "down")
    assert other.inspect("shop-then") is None

    shop.host.docker("exec", "-u", "0", shop.container, "sh", "-c", "echo installed > /plugin")
    assert "needs an answer" in shop.run(other, "restore", "--to", point, status=2)
    assert "Its former data is put aside" in shop.run(other, "restore", "--to", point, "--yes")
    shop.assert_complete()
    (replaced,) = fleet.until(lambda: [each["id"] for each in shop.points() if each["why"] == "restore"], "a point of the replaced data")
    shop.run(shop.host, "restore", "--to", replaced, "--into", f"/root/{replaced}")
    assert shop.host.sh("sh", "-c", f"cat /root/{replaced}/*layer*/plugin") == "installed\n"
    shop.wait_for_copies()
    before = shop.host.inspect(shop.container)["Id"]
    shop.host.sh("docker", "compose", "--project-directory", shop.folder, "up", "-d")
    assert shop.host.inspect(shop.container)["Id"] == before
    fleet.until(lambda: not other.sh("ls", "/var/lib/docker/ringfleet/history/restores"), "the removal of the copy's data")


def test_an_update_that_destroys_data_is_taken_back_by_one_command(fleet, shops, number):
    shop, host = shops[number], shops[number].host
    # Only one of the two gets another image, because each host stores it.
    former = "shop:former" if number else databases.NAME
    if number:
        host.docker("run", "--name", "former", databases.NAME, "sh", "-c", "echo former > /version")
        host.docker("commit", "former", former)
        host.docker("rm", "former")
    shop.deploy(host, former, "2")
    fleet.until(lambda: sum(each["why"] == "version" for each in shop.points()) == 2, "the record of the version")
    shop.backup()
    fleet.until(lambda: not host.sh("pgrep", "-x", "restic", check=False), "the image to be stored")
    shop.deploy(host, version="3")
    shop.destroy()
    if number:
        fleet.each(lambda each: each.docker("rmi", "-f", former, check=False))
    host.sh("sh", "-c", f"echo '# edited' >> {shop.folder}/.env")

    output = shop.run(fleet[3], "rollback", "--with-data", "--yes")
    shop.assert_complete()
    assert host.run_in(shop.container, "echo $VERSION; cat /version").split() == ["2", "former"][:1 + number]
    assert host.sh("cat", f"{shop.folder}/.env") == "VERSION=2\n"
    assert f" {shop.folder}/..env.ringfleet-" in output
    assert host.sh("sh", "-c", f"cat {shop.folder}/..env.ringfleet-*") == "VERSION=3\n# edited\n"
    shop.wait_for_copies()


def test_a_point_is_tried_and_leaves_nothing(fleet, shops, number):
    shop = shops[number]
    found = fleet[3].module("restore", name=shop.name, to="latest", trial=True)
    assert (found["failed"], found["changed"], found["msg"].endswith(": passed.")) == (False, False, True), found["output"]
    assert " was tried " in shop.run(fleet[1], "history")
    assert "trial" not in fleet[3].docker("ps", "-a") + fleet[3].docker("network", "ls")
    assert json.loads(fleet[1].sh("ringfleet", "--json", "history"))["silent"] == {}
