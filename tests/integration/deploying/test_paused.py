# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container that Docker cannot unpause, because it was paused while a health check began, goes on.

Docker 20.10 has this fault. On newer versions, the test finds nothing to repair.
"""

from __future__ import annotations

# Pauses the container until Docker hangs, then lets the watcher's code unpause it.
REPAIR = """
import os, subprocess, sys, time
from ringfleet.engine.docker import DockerEngine
engine, name = DockerEngine("unix:///var/run/docker.sock"), sys.argv[1]
ident = engine.inspect(name)["Id"]

def docker(*argv):
    try:
        return subprocess.run(("docker", *argv), capture_output=True, timeout=4).returncode
    except subprocess.TimeoutExpired:
        return None

check = "while [ -e /run/%s ]; do docker exec %s /bin/busybox true; done > /dev/null 2>&1" % (name, name)
open("/run/" + name, "w").close()
checks = [subprocess.Popen(("sh", "-c", check)) for _each in range(4)]
for number in range(40):
    docker("pause", name)
    hangs = docker("inspect", name) is None
    engine.unpause(ident)
    if hangs:
        break
    time.sleep(0.1 + number % 7 / 20)
os.unlink("/run/" + name)
for each in checks:
    each.wait(30)
print("hung" if hangs else "never hung")
"""


def test_a_container_with_a_frozen_health_check_goes_on(fleet, name):
    host = fleet[1]
    host.docker("run", "-d", "--name", name, "--label", "rflab=it", "rflab-web:1")
    assert "hung" in host.sh("/opt/ringfleet/venv/bin/python", "-c", REPAIR, name)
    assert host.inspect(name)["State"]["Status"] == "running"
    assert host.docker("exec", name, "/bin/busybox", "echo", "works") == "works"
