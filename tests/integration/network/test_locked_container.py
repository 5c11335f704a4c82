# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker locks a container for the whole of a "docker cp". Failovers and the container itself go on."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from integration.fleet import IMAGE

# The file is larger than all buffers, so that "docker cp" waits for its reader.
FILL = "dd if=/dev/zero of=/dump bs=1M count=8"
PAUSE = """
import subprocess, sys, time, urllib.request
from ringfleet.engine.docker import DockerEngine
from ringfleet.errors import EngineError
engine = DockerEngine("unix:///var/run/docker.sock")
found = engine.inspect(sys.argv[1])
ident, address = found["Id"], found["NetworkSettings"]["Networks"]["bridge"]["IPAddress"]

def outcome(call):
    try:
        call(ident)
    except EngineError as exc:
        return type(exc).__name__
    return "done"

engine.pause(ident)
with subprocess.Popen(("docker", "cp", ident + ":/dump", "-"), stdout=subprocess.PIPE) as copy:
    copy.stdout.read(1)
    print(outcome(engine.unpause), outcome(engine.unpause), outcome(engine.inspect))
    print(urllib.request.urlopen("http://" + address, timeout=10).status)
    copy.stdout.read()
for _try in range(60):
    if outcome(engine.inspect) == "done":
        break
    time.sleep(0.5)
print(outcome(engine.unpause), engine.inspect(ident)["State"]["Status"])
"""


@contextmanager
def copying(host, name):
    host.run_in(name, FILL)
    host.sh("systemd-run", "--collect", "--unit", name, "sh", "-c", f"docker cp {name}:/dump - | sleep 600")
    try:
        yield
    finally:
        host.sh("systemctl", "stop", name)


@pytest.mark.parametrize("number", [1, 2, 3])
def test_a_container_that_is_locked_during_its_pause_answers_again(fleet, name, number):
    host = fleet[number]
    host.docker("run", "-d", "--name", name, "--label", "rflab=it", IMAGE)
    host.run_in(name, FILL)
    assert host.sh("/opt/ringfleet/venv/bin/python", "-c", PAUSE, name).splitlines() == [
        "EngineUnavailable ContainerLocked ContainerLocked", "200", "done running"]
    assert host.docker("exec", name, "/bin/busybox", "echo", "works") == "works"


def test_an_application_fails_over_and_reaches_the_locked_containers(fleet, name):
    (first, second, lost), names = fleet.hosts, (f"{name}-1", f"{name}-2", name)
    try:
        for host, each in zip(fleet.hosts, names, strict=True):
            host.docker("network", "create", name)
            host.docker("run", "-d", "--name", each, "--network", name, "--label", "rflab=it", "--label", "ringfleet.managed=true", IMAGE)
            fleet.wait_for_adoption(each)
        fetch = " && ".join(f"timeout 3 wget -qO /dev/null http://{each}/" for each in names[:2]) + " && echo reached; true"
        fleet.until(lambda: "reached" in lost.run_in(name, fetch), "the shared network")
        with copying(first, names[0]), copying(second, names[1]):
            second.sh("systemctl", "restart", "ringfleet-watcher")
            fleet.wait_until_alive()
            with fleet.without(lost):
                fleet.until(lambda: fleet.row(name)["owner"] != lost.name and not fleet.row(name)["move"], "the failover", 120)
                owner = first if fleet.row(name)["owner"] == first.name else second
                fleet.until(lambda: "reached" in owner.run_in(name, fetch), "the shared network")
                for host, each in zip((first, second), names[:2], strict=True):
                    assert host.sh("sh", "-c", f"timeout 3 docker inspect {each} >/dev/null 2>&1; echo $?").strip() == "124"
    finally:
        for host in fleet.hosts:
            host.sh("sh", "-c", f"docker rm -f {' '.join(names)}; true")
        for host in fleet.hosts:
            fleet.until(lambda host=host: not host.sh("sh", "-c", f"docker network rm {name} >/dev/null; docker network ls -qf name={name}"),
                        "the removal of the helpers", 120)
