# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet with tables of version 6 is upgraded as a whole. Its containers keep running, and stay locked."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from integration.fleet import IMAGE, Fleet, sh
from lab import engine, hosts, inventory
from lab.shell import succeeds

from life.released import unpack

COMMIT = "5ba68c0"
# That version does not know these variables.
NEWER = ("ringfleet_more_addresses", "ringfleet_virtual_ip", "ringfleet_settings")
PROJECT = {"services": {"web": {
    "image": IMAGE, "labels": {"ringfleet.managed": "true"}, "volumes": ["files:/data"]}},
    "volumes": {"files": {}}}
CONTAINERS = ("up-first", "shop-web-1")


def _inventory(fleet: Fleet, folder: Path) -> Path:
    """The inventory of the lab for that version."""
    path = inventory.write([host.name for host in fleet.hosts])
    data: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
    group = data["ringfleet"]
    for variables in (group["vars"], *group["hosts"].values()):
        for name in NEWER:
            variables.pop(name, None)
    group["vars"].update(
        ring_node_heap="320m", ring_node_memory_max="1G", ring_node_min_memory_mb=2048,
        ring_node_lab={"collector": ["-XX:+UseSerialGC"], "settings": {},
                       "jvm_options": group["vars"]["member_jvm_options"]})
    old = folder / "hosts.yml"
    old.write_text(json.dumps(data), encoding="utf-8")
    return old


def _install(host: Any) -> None:
    """Install venv, and Java 17 from the first host, because Debian 13 has none."""
    host.sh("sh", "-c", "apt-get -q update && apt-get install -qy python3-venv")
    if not succeeds("docker", "exec", host.name, "java", "-version"):
        sh("sh", "-c", f"docker exec {hosts.name(1)} tar -C / -c usr/lib/jvm etc/java-17-openjdk"
                       f" | docker exec -i {host.name} tar -C / -x")
        host.sh("sh", "-c", "ln -s /usr/lib/jvm/java-17-*/bin/java /usr/bin/java")


@pytest.fixture(params=[1, 3])
def old_fleet(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Fleet]:
    """Hosts that have joined with that version, with a container and a project that are locked."""
    engine.ensure()
    hosts.down()
    fleet = Fleet(hosts.up(request.param))
    old = _inventory(fleet, tmp_path)
    collections = unpack(COMMIT, tmp_path / "released")

    def ansible(program: str, *words: str) -> None:
        done = subprocess.run(
            [program, "-i", str(old), *words], capture_output=True, text=True, check=False,
            env=dict(os.environ, ANSIBLE_COLLECTIONS_PATH=collections))
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]

    # That version needs packages that the lab does not have.
    fleet.each(_install)
    ansible("ansible-playbook", "ringfleet.core.join")
    _start_applications(fleet, ansible)
    yield fleet
    hosts.down()


def _start_applications(fleet: Fleet, ansible: Callable[..., None]) -> None:
    fleet.hosts[-1].run("up-first", "-v", "up-first:/data")
    fleet[1].sh("sh", "-c", "mkdir -p /srv/shop && cat > /srv/shop/compose.yaml", text=json.dumps(PROJECT))
    fleet[1].sh("docker", "compose", "--project-directory", "/srv/shop", "up", "-d")
    for name, host in zip(CONTAINERS, (fleet.hosts[-1], fleet[1]), strict=True):
        host.docker("exec", name, "sh", "-c", f"echo the data of {name} > /data/file")
        fleet.until(lambda name=name: name in fleet[1].sh("ringfleet", "containers", check=False), "adoption")
        ansible("ansible", fleet[1].name, "-m", "ringfleet.core.container_hold",
                "-a", f"name={name} reason='backup of {name}' by=ada duration=7200")


def _state(fleet: Fleet) -> dict[str, Any]:
    """What the upgrade must not change in the containers."""
    found = {}
    for name, host in zip(CONTAINERS, (fleet.hosts[-1], fleet[1]), strict=True):
        each = host.inspect(name)
        found[name] = (each["Id"], each["State"]["StartedAt"], each["RestartCount"],
                       host.run_in(name, "cat /data/file"))
    return found


def _locks(fleet: Fleet) -> dict[str, tuple[str, str, str]]:
    rows = fleet[1].call("workload.info")["workloads"]
    assert all(6000 < row["lock_s"] < 7200 for row in rows)
    return {row["name"]: (row["owner"], row["locked_by"], row["locked_for"]) for row in rows}


def _interrupt_upgrade(fleet: Fleet) -> None:
    """Kill the playbook as soon as the first host answers with the new watcher. The others may have it too."""
    command = ["ansible-playbook", "-i", str(inventory.FILE), "--forks", "1", "ringfleet.core.upgrade"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, start_new_session=True) as run:
        fleet.until(lambda: "protocol" in fleet[1].call("host.info"), "the new watcher of the first host", 900)
        os.killpg(run.pid, signal.SIGKILL)
    for host in fleet.hosts:
        fleet.until(lambda host=host: host.sh("ringfleet", "containers"), "an answer")


def test_a_fleet_with_the_first_format_is_upgraded_as_a_whole(old_fleet: Fleet) -> None:
    before = _state(old_fleet)
    assert before["up-first"][3] == "the data of up-first\n"
    code, output = old_fleet.playbook("upgrade", "--check")
    assert code == 0, output
    if len(old_fleet.hosts) > 1:
        _interrupt_upgrade(old_fleet)
    code, output = old_fleet.playbook("upgrade")
    assert code == 0, output
    old_fleet.wait_for_adoption("up-first", "shop")
    assert _locks(old_fleet) == {
        "up-first": (old_fleet.hosts[-1].name, "ada", "backup of up-first"),
        "shop": (old_fleet[1].name, "ada", "backup of shop-web-1")}
    assert _state(old_fleet) == before
    code, output = old_fleet.playbook("join")
    assert (code, set(old_fleet.changes(output).values())) == (0, {0}), output
