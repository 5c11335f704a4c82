# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever stands in the way of a failover is put right, or named by ``ringfleet status`` before the host is killed."""

from __future__ import annotations

import pytest
from lab import hosts

from integration.deployments import Deployments
from integration.fleet import IMAGE

MANAGED = {"ringfleet.managed": "true"}
PORT, SUBNET = 18950, "10.214.5.0/24"
PUT_RIGHT = ("volume", "env", "pruned")
REASONS = {
    "subnet": f"its subnet {SUBNET} is used by network",
    "port": f"port {PORT}/tcp is taken on",
    "address": f"has no address {hosts.address(3)}, on which a port is published",
}


def project(top=(), **service):
    return {"compose.yaml": {"services": {"web": {"image": IMAGE, "labels": MANAGED, **service}}, **dict(top)}}


@pytest.fixture
def names(fleet, name, volume):
    """{case: its project}. All run on the last host, and both other hosts have something in their way."""
    files = {
        "volume": project({"volumes": {volume: {"external": True}}}, volumes=[f"{volume}:/data"], labels={**MANAGED, "ringfleet.standby": "5m"}),
        "env": project(environment={"NODE": "${NODE}"}),
        "pruned": project({"networks": {name: {"external": True}}}, networks=[name]),
        "subnet": project({"networks": {"default": {"ipam": {"config": [{"subnet": SUBNET}]}}}}),
        "port": project(ports=[f"{PORT}:80"]),
        "address": project(ports=[f"{hosts.address(3)}:{PORT + 1}:80"]),
    }
    made, deployments = {case: f"{name}-{case}" for case in files}, Deployments(fleet)
    for host in fleet.hosts:
        host.docker("volume", "create", volume)
        host.docker("network", "create", "--label", name, name)
        deployments.write(host, made["env"], {**files["env"], ".env": f"NODE={host.name}"})
    fleet[3].docker("run", "--rm", "-v", f"{volume}:/data", IMAGE, "sh", "-c", "echo 4711 > /data/order")
    for case, each in made.items():
        deployments.up(fleet[3], each, files[case])
    fleet.wait_for_adoption(*made.values())
    for host in fleet.hosts[:2]:
        host.docker("network", "prune", "-f", "--filter", f"label={name}")
        host.docker("network", "create", "--subnet", SUBNET, f"{name}-other")
        host.docker("run", "-d", "--name", name, "-p", f"{PORT}:80", IMAGE)
    yield made
    deployments.remove()
    fleet.each(lambda host: host.docker("network", "rm", name, f"{name}-other", check=False))


def test_the_status_before_the_loss_of_a_host_proves_true(fleet, name, names):
    def status_names_exactly_the_obstacles():
        lines = fleet[1].sh("ringfleet", "status", check=False).splitlines()
        found = {case: " ".join(line for line in lines if line.startswith(("PROBLEM", "  - ", "UNDER WAY")) and each in line)
                 for case, each in names.items()}
        assert [case for case, reason in REASONS.items() if reason not in found[case]] == [], lines
        assert [case for case in PUT_RIGHT if found[case]] == [], lines
        return True

    def run_elsewhere(case, command):
        return fleet.until(lambda: "".join(
            host.docker("exec", f"{names[case]}-web-1", "sh", "-c", command, check=False) for host in fleet.hosts[:2]), case, 400)

    fleet.until(status_names_exactly_the_obstacles, "the reasons", 240)
    with fleet.without(fleet[3]):
        assert run_elsewhere("pruned", "echo runs") == "runs"
        assert run_elsewhere("env", "echo $NODE") == fleet[3].name
        owner = fleet.row(names["env"])["owner"]
        assert [host.sh("cat", f"/srv/{names['env']}/.env") for host in fleet.hosts[:2]] == [
            f"NODE={fleet[3].name if host.name == owner else host.name}" for host in fleet.hosts[:2]]
        assert run_elsewhere("volume", "cat /data/order") == "4711"
        fleet.until(status_names_exactly_the_obstacles, "the same reasons")
        assert {fleet.row(names[case])["owner"] for case in REASONS} == {fleet[3].name}
        fleet[2].docker("rm", "-f", name)
        fleet[2].docker("network", "rm", f"{name}-other")
        assert [run_elsewhere(case, "echo runs") for case in ("port", "subnet")] == ["runs"] * 2
