# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet of a released version is upgraded while people use its applications.

Nothing is lost, no container is restarted, and no request fails. The fleet stays for later tests."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from integration.client import Requests
from integration.fleet import IMAGE, Fleet
from lab import hosts, jars

from ansible_collections.ringfleet.core.plugins.module_utils.version import VERSION

from life.released import WITH_POINTS, join
from life.visitors import Visitors

RELEASES = (*WITH_POINTS, "91df784", "f63470f")
# A firewall that does not know the tunnel, which f63470f does not have.
NO_TUNNEL = ("INPUT", "-p", "udp", "--dport", "9045:9046", "-j", "DROP")
# A second interface, as where the fleet has a private network, and a rule that names it.
PUBLIC, PUBLIC_RULE = "198.51.100.1", "DOCKER-USER -i public -p tcp -j DROP"
APPLICATIONS = ("up-web", "up-files", "up-moved")
# Only in versions with replicas and placeholders.
REPLICATED = "up-twice"
# A network on which each host has a container that the fleet does not manage.
NETWORK, GUEST = "up-shared", "up-guest"
# What the upgrade must not change in the row of an application.
KEPT = ("owner", "epoch", "instance", "desired_state", "move", "moved_at", "previous",
        "locked_by", "locked_for", "locked_until", "exclusive", "priority", "ports")


@pytest.fixture
def old_fleet(release: str, tmp_path: Path) -> Iterator[Fleet]:
    """Bare hosts that have joined with the released version."""
    fleet = join(release, tmp_path)[0]
    yield fleet
    fleet[3].sh("iptables", "-D", *NO_TUNNEL, check=False)
    fleet[1].sh("timeout", "60", "ringfleet", "scale", REPLICATED, "0", check=False)
    fleet.remove(*APPLICATIONS, GUEST, REPLICATED)
    for host in fleet.hosts:
        host.relay.close()


def _write(host: Any, name: str) -> None:
    host.docker("exec", name, "sh", "-c", f"echo the data of {name} > /data/file")


def _start_applications(fleet: Fleet) -> None:
    """A web server, one with copies of its data, and one that has left its old data behind."""
    for host in fleet.hosts:
        host.docker("network", "create", NETWORK)
        host.docker("run", "-d", "--name", GUEST, "--network", NETWORK, IMAGE)
    fleet[1].run("up-web", "-p", "8080:80", "--network", NETWORK)
    fleet[2].run("up-files", "-v", "up-files:/data", "--label", "ringfleet.standby=1m")
    # On cgroup v2, versions up to 1.4 move only containers that have never run.
    fleet[3].docker("run", "--rm", "-v", "up-moved:/data", IMAGE, "sh", "-c", "echo the data of up-moved > /data/file")
    fleet[3].docker("create", "--name", "up-moved", "--label", "ringfleet.managed=true", "-v", "up-moved:/data", IMAGE)
    fleet.wait_for_adoption(*APPLICATIONS)
    _write(fleet[2], "up-files")
    fleet.until(lambda: fleet[3].sh("ringfleet", "move", "up-moved", fleet[1].name), "the move")
    fleet[1].docker("start", "up-moved")
    fleet.until(lambda: fleet.row("up-moved")["desired_state"] == "running", "the start")
    fleet.until(lambda: fleet[1].sh("ringfleet", "lock", "up-web", "nightly backup", "--for", "5h"),
                "the lock")
    fleet.until(lambda: len(_copies(fleet)) == 2, "the copies of the data", 300)


def _replicas(fleet: Fleet) -> set[tuple[str, str, str]]:
    return {each for each in fleet.copies(REPLICATED) if each[1] == "running"}


def _placeholder(fleet: Fleet) -> str:
    """Where the volume that up-moved has left behind leads."""
    return fleet[3].docker("volume", "inspect", "-f", "{{.Options.device}}", "up-moved")


def _copies(fleet: Fleet) -> set[tuple[str, str]]:
    """The hosts with a copy of the data of each application."""
    return {(each["name"], each["host"]) for each in fleet[1].call("standby.info")["copies"]}


def _put_aside(host: Any) -> dict[str, str]:
    """The data that applications have left on a host, by their names."""
    return {each["name"]: host.sh("cat", f"{path}/file")
            for each in host.call("cleanup.check")["data"] for path in each["paths"].values()}


def _state(fleet: Fleet) -> dict[str, Any]:
    """Everything that the upgrade must keep."""
    rows = {name: fleet.row(name) for name in APPLICATIONS}
    owners = {host.name: host for host in fleet.hosts}
    containers = {name: owners[row["owner"]].inspect(name) for name, row in rows.items()}
    return {
        "rows": {name: {key: row[key] for key in KEPT} for name, row in rows.items()},
        "containers": {name: (each["Id"], each["State"]["StartedAt"], each["RestartCount"])
                       for name, each in containers.items()},
        "data": {name: owners[rows[name]["owner"]].sh("docker", "exec", name, "cat", "/data/file")
                 for name in ("up-files", "up-moved")},
        "copies": _copies(fleet),
        "put aside": _put_aside(fleet[3]),
        "members": {each["host"]: (each["state"], each["generation"])
                    for each in fleet[1].call("host.info")["hosts"]},
    }


def _is_in_the_ledger(fleet: Fleet, name: str) -> bool:
    """Whether the ring has given the data of an application a number on its host."""
    owner = next(host for host in fleet.hosts if host.name == fleet.row(name)["owner"])
    return bool(json.loads(owner.sh("cat", "/var/lib/ringfleet/data.json"))[name]["number"])


def _versions(fleet: Fleet) -> set[str]:
    return {each["heartbeat"]["version"] for each in fleet[1].call("host.info")["hosts"]}


def _answers_by_name(host: Any) -> bool:
    """Whether a container of a host reaches up-web by its name."""
    found = host.docker("exec", GUEST, "/bin/busybox", "nslookup", "up-web", check=False)
    address = found.rpartition("Address: ")[2].split()[:1]
    pid = str(host.inspect(GUEST)["State"]["Pid"])
    return bool(address) and host.sh(
        "nsenter", "-t", pid, "-n", "curl", "-sSf", "-m", "9", f"http://{address[0]}/", check=False) != ""


def _assert_refused(fleet: Fleet) -> None:
    """The upgrade names the tunnel that is blocked, and the rule that would close it for a port."""
    fleet[1].sh("sh", "-ec", f"ip link add public type veth peer; ip address add {PUBLIC} dev public; iptables -I {PUBLIC_RULE}")
    try:
        code, output = fleet.playbook("upgrade", "-e", json.dumps({"ringfleet_more_addresses": [PUBLIC]}))
    finally:
        fleet[1].sh("sh", "-ec", f"iptables -D {PUBLIC_RULE}; ip link delete public")
    reasons = ("up-web: their ports would need the tunnel", "up-web: its port 8080/tcp would not come through the tunnel")
    assert (code != 0, [each for each in reasons if each not in output]) == (True, []), output


def _paused_at(fleet: Fleet) -> float:
    """The time if the fleet is paused, otherwise 0."""
    return time.monotonic() if fleet[1].call("fleet.info")["pause"]["reason"] else 0.0


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("release", RELEASES)
def test_an_upgrade_loses_nothing(old_fleet: Fleet, release: str) -> None:
    _start_applications(old_fleet)
    if release == "f63470f":
        old_fleet[3].sh("iptables", "-I", *NO_TUNNEL)
    else:
        old_fleet[1].run(REPLICATED, "--label", "ringfleet.replicas=2")
        old_fleet.until(lambda: f"moved to {old_fleet[1].name}" in _placeholder(old_fleet), "the placeholder")
        old_fleet.wait_for_adoption(f"{REPLICATED}@{old_fleet[1].name}")
    point = json.loads(old_fleet[1].sh("ringfleet", "backup", "up-files", "--json"))["id"] if release in WITH_POINTS else ""
    # If the machine has cgroup v2, the old version cannot create the second one.
    replicas = _replicas(old_fleet)
    before = old_fleet.until(lambda: _state(old_fleet), "answers of all hosts")
    assert before["put aside"]["up-moved"] == before["data"]["up-moved"] == "the data of up-moved\n"
    urls = [f"http://{hosts.address(number)}:8080/" for number in (1, 2, 3)]
    choice = ("-e", "ringfleet_tunnel_port=0") if release == "f63470f" else ()
    if choice:
        _assert_refused(old_fleet)
    with Visitors(urls) as visitors, Requests(lambda: _paused_at(old_fleet), 0.5) as pause:
        code, output = old_fleet.playbook("upgrade", *choice, drill=True)
        assert (code, " UTC passed in " in output) == (0, True), output
        old_fleet.until(lambda: _versions(old_fleet) == {VERSION}, "all hosts to report the new version")
    print(f"failovers were off for {max(pause.answers) - min(pause.answers - {0.0}):.0f} s")
    assert old_fleet.until(lambda: _state(old_fleet), "answers of all hosts") == before
    old_fleet.until(lambda: all(_is_in_the_ledger(old_fleet, name) for name in APPLICATIONS[1:]), "the ledger")
    assert [each for each in old_fleet[1].call("fleet.status")["problems"] if "accept-data" in each] == []
    if replicas:
        old_fleet.until(lambda: len(_replicas(old_fleet)) == 2, "both replicas")
        assert replicas <= _replicas(old_fleet)
        assert f"moved to {old_fleet[1].name}" in _placeholder(old_fleet)
    assert (visitors.failed, min(visitors.visits.values()) > 0) == ([], True)
    if choice:
        code, output = old_fleet.playbook("upgrade", drill=True)
        # With a blocked tunnel the drill fails, which must be only a warning.
        assert (code, "[WARNING]: The drill of" in output) == (0, True), output
    old_fleet.until(lambda: _answers_by_name(old_fleet[2]), "an answer by name on another host")
    code, output = old_fleet.playbook("upgrade", drill=True)
    assert (code, set(old_fleet.changes(output).values()), "The drill of" in output) == (0, {0}, False), output
    # Versions up to 1.4 could not move it, because its host has cgroup v2.
    old_fleet.move("up-files", old_fleet[3])
    assert old_fleet[3].run_in("up-files", "cat /data/file") == "the data of up-files\n"
    assert all(jars.VERSION in each for each in old_fleet.each(lambda host: host.sh("/opt/ringfleet/bin/ringfleet-nodetool", "version")))
    if point:
        old_fleet.until(lambda: old_fleet[3].run_in("up-files", "echo a mistake > /data/file; cat /data/file") == "a mistake\n", "a write")
        old_fleet[1].sh("ringfleet", "restore", "up-files", "--to", point, "--yes")
        assert old_fleet.until(lambda: old_fleet[3].docker("exec", "up-files", "cat", "/data/file"), "an answer") == "the data of up-files"
