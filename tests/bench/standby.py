# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a workload is paused for a standby copy of its data, compared with the same copy by hand: "docker pause", rsync and "docker unpause".

Then how long it is down after the power failure of its host, without the configured delays, and after a crash of its process."""

from __future__ import annotations

import json
import time

from bench import downtime, failover, fleet
from bench.clients import addresses
from bench.move import wait_adopted
from lab.shell import succeeds

# Files of equal size, of which one changes between two copies.
FILES = 100
# With many small files, their number decides and one size is enough.
SIZES_MB = (300,) if downtime.SMALL_FILES else (300, 2000)
PORT = 9301
# With the default settings: until the lease has expired, and until a copy may be used.
DELAYS_S = 33 + 120
FILL = "for each in $(seq COUNT); do dd if=/dev/urandom of=/rows/$each bs=1M count=MB 2>/dev/null; done"
BY_HAND = """
set -e
rsync -a /var/lib/docker/volumes/{name}/_data/ root@{address}:/tmp/{name}/
docker exec {name} sh -c '{change}'
docker pause {name} >&2
began=$(date +%s%N)
rsync -a /var/lib/docker/volumes/{name}/_data/ root@{address}:/tmp/{name}/
docker unpause {name} >&2
echo $((($(date +%s%N) - began) / 1000000))
"""
CLEAN = "docker rm -f {name}; docker volume rm -f {name}; rm -rf /tmp/{name} /var/lib/docker/ringfleet/standby/{name}; true"


def run(hosts: list[str]) -> list[str]:
    """One line for each size, and one for the power failure unless many files are measured."""
    downtime.trust(*hosts[:2])
    pauses = [measured(hosts, size) for size in SIZES_MB]
    return pauses if downtime.SMALL_FILES else [*pauses, outage(hosts)]


def outage(hosts: list[str]) -> str:
    """Measure the time until the workload answers again after a crash of its process, and after the power failure of its host."""
    first, victim, name = hosts[0], hosts[-1], fleet.new_name()
    try:
        labels = ("--label", "ringfleet.managed=true", "--label", "ringfleet.standby=1m")
        fleet.on(victim, "docker", "run", "-d", "--name", name, *labels, "--restart", "always", "-p", f"{PORT}:80", "-v", f"{name}:/rows", fleet.IMAGE)
        fleet.until("complete copies", lambda: {each["host"] for each in copies(first, name, 0) if each["usable"]} == set(hosts[:-1]), 180)
        fleet.wait_for_ports(first, [PORT], fleet.PREFIX)
        # After "docker kill", a container stays stopped.
        process = fleet.on(victim, "docker", "inspect", "-f", "{{.State.Pid}}", name).strip()
        crash = until_answer(first, "docker", "exec", victim, "kill", "-KILL", process)
        power = until_answer(first, "docker", "kill", victim)
        return f"down after a crash {crash:.1f} s, after a power failure {power:.1f} s: {power - DELAYS_S:.1f} s more than the configured {DELAYS_S} s"
    finally:
        fleet.run("docker", "start", victim)
        for host in hosts:
            fleet.until(f"the engine of {host}", lambda host=host: fleet.run("docker", "exec", host, "sh", "-c", "docker version || true"), 120)
            fleet.on(host, "sh", "-c", CLEAN.format(name=name))
        fleet.until(f"{victim} to return", lambda: failover.recovered(first, victim), 240)


def until_answer(host: str, *command: str) -> float:
    """Run a command that ends the workload, and return the seconds until its port answers."""
    fleet.run(*command)
    began = time.monotonic()
    fleet.until("an answer", lambda: succeeds("curl", "-sf", "-m", "2", "-o", "/dev/null", f"http://{addresses([host])[0]}:{PORT}/"), 300)
    return time.monotonic() - began


def measured(hosts: list[str], size: int) -> str:
    """Measure both ways with data of this size in MB."""
    (home, away), name = hosts[:2], fleet.new_name()
    change = FILL.replace("COUNT", "1").replace("MB", str(size // FILES))
    try:
        labels = ("--label", "ringfleet.managed=true", "--label", "ringfleet.standby=1m")
        fleet.on(home, "docker", "run", "-d", "--name", name, *labels, "-v", f"{name}:/rows", fleet.IMAGE, "sleep", "3600")
        fleet.on(home, "docker", "exec", name, "sh", "-c", FILL.replace("COUNT", str(FILES)).replace("MB", str(size // FILES)))
        downtime.add_files(home, name)
        wait_adopted(home, name)
        fleet.until("complete copies", lambda: len(copies(home, name, size)) == 2, 1200)
        fleet.on(home, "docker", "exec", name, "sh", "-c", change)
        changed = time.time()
        fleet.until("newer copies", lambda: all(time.time() - each["age_s"] > changed + 2 for each in copies(home, name, size)), 1200)
        pauses = [each["pause_ms"] for each in copies(home, name, size)]
        by_hand = int(fleet.on(home, "sh", "-c", BY_HAND.format(name=name, address=addresses([away])[0], change=change)))
        what = f"{size:>5} MB and {downtime.SMALL_FILES} more files"
        return f"{what}, 1 % changed: paused for {min(pauses) / 1000:.1f} to {max(pauses) / 1000:.1f} s; by hand {by_hand / 1000:.1f} s"
    finally:
        for host in hosts:
            fleet.on(host, "sh", "-c", CLEAN.format(name=name))


def copies(host: str, name: str, size: int) -> list[dict]:
    """The complete copies that contain all data, as "ringfleet copies" shows them."""
    found = json.loads(fleet.on(host, "sh", "-c", "ringfleet --json copies || true"))["copies"]
    return [each for each in found if each["name"] == name and each["size"] >= size << 20]
