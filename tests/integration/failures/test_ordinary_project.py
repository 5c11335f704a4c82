# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project with copies has a worker, a failed one-time service, a Redis with default settings, and a writer from outside."""

from __future__ import annotations

import os

import pytest
from lab import databases, hosts

from integration.deployments import Deployments
from integration.fleet import IMAGE


@pytest.fixture(scope="module")
def shop(fleet):
    """The name of the project, which begins on the first host."""
    name, projects, image = f"ordinary{os.getpid()}", Deployments(fleet), databases.ensure()
    fleet.each(lambda host: hosts.load(host.name, image))
    redis = {"image": image, "restart": "unless-stopped"}
    projects.up(fleet[1], name, {"compose.yaml": {"volumes": {"rows": {}, "keys": {}, "secrets": {}}, "services": {
        "cache": {**redis, "command": ["redis-server", "--dir", "/data", "--port", "6380"], "volumes": ["keys:/data"],
                  "labels": ["ringfleet.managed=true", "ringfleet.standby=1m"]},
        "locked": {**redis, "command": ["redis-server", "--dir", "/data", "--requirepass", "word"], "volumes": ["secrets:/data"]},
        "worker": {"image": IMAGE, "restart": "always", "volumes": ["rows:/rows"], "init": True,
                   "command": ["sh", "-c", "echo >> /rows/shifts; while ! rm /rows/rest; do sleep 1; done 2> /dev/null"]},
        "import": {"image": IMAGE, "restart": "no", "volumes": ["rows:/rows"], "command": ["sh", "-c", "echo >> /rows/imports; exit 3"]}}}})
    fleet.wait_for_adoption(name)
    yield name
    projects.remove()


def count(host, shop, file):
    return int(host.sh("sh", "-c", f"wc -l < /var/lib/docker/volumes/{shop}_rows/_data/{file}"))


def test_a_point_has_what_redis_has_not_saved_and_pauses_another_writer(fleet, shop):
    host = fleet[1]
    host.docker("exec", f"{shop}-cache-1", "redis-cli", "-p", "6380", "set", "order", "only-in-memory")
    # At every instant, the first file has the number of the second one, or the next.
    host.run(f"{shop}-writer", "-v", f"{shop}_rows:/rows", command=(
        "sh", "-c", "while echo >> /rows/a && dd if=/dev/urandom of=/rows/m bs=1M count=2 conv=notrunc && echo >> /rows/z; do :; done"))
    try:
        said = host.sh("ringfleet", "backup", shop)
    finally:
        host.docker("rm", "-f", f"{shop}-writer")
    assert f"lacks what container {shop}-locked-1 has written" in said and "cache-1" not in said
    copy = next(each for each in host.call("standby.info")["copies"] if each["name"] == shop and each["host"] == fleet[2].name)
    assert fleet[2].sh("grep", "-c", "only-in-memory", f"{copy['folder']}/volume {shop}_keys/dump.rdb").strip() == "1"
    first, last = (int(fleet[2].sh("sh", "-c", 'wc -l < "$0"', f"{copy['folder']}/volume {shop}_rows/{file}")) for file in "az")
    assert last and first - last in (0, 1)


def test_the_policies_hold_before_and_after_a_move(fleet, shop):
    fleet.until(lambda: f"{shop}-import-1 of application {shop} has not run" in fleet[2].sh("ringfleet", "status", check=False), "the problem")
    for host in fleet.hosts[:2]:
        if host is not fleet[1]:
            fleet.until(lambda: fleet[1].sh("ringfleet", "move", shop, fleet[2].name), "the move", 240)
        shifts = count(host, shop, "shifts")
        host.sh("touch", f"/var/lib/docker/volumes/{shop}_rows/_data/rest")
        fleet.until(lambda host=host, shifts=shifts: count(host, shop, "shifts") > shifts, "the next shift of the worker")
        assert (count(host, shop, "imports"), host.inspect(f"{shop}-worker-1")["HostConfig"]["RestartPolicy"]["Name"]) == (1, "no")
