# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults. Each function causes one on a host, checks what must hold meanwhile, and repairs the host.

What must hold after every fault is checked by __main__.py."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from lab import inventory
from lab.shell import run

from chaos import moves
from chaos.invariants import moved
from chaos.world import ChaosError, World

WATCHER = "ringfleet-watcher.service"
NODE = "ringfleet-node.service"
# A leftover copy may run this long after its host thaws: about a second by docs/failures.md, longer on a loaded machine.
THAW_S = 2.5
FOLDER = f"/etc/systemd/system/{WATCHER}.d"
DROP_IN = f"{FOLDER}/chaos.conf"


def uptime() -> float:
    """The kernel's uptime, the clock of the ticks."""
    return float(Path("/proc/uptime").read_text(encoding="ascii").split()[0])


def owned_by(world: World, host: str) -> list[str]:
    """Names of the containers that a host owns."""
    return sorted(name for name, row in world.containers().items() if row["owner"] == host)


def have_left(world: World, host: str, names: list[str]) -> bool:
    """Whether all of these containers have another owner and no open move."""
    rows = world.containers()
    return all(rows[name]["owner"] != host and not rows[name]["move"] for name in names)


def coordinator_of(world: World, host: str) -> str:
    """The host that coordinates the failover of a host that is marked down, or ''."""
    row = world.members()[host]
    return row["coordinator"] if row["state"] == "down" else ""


@contextmanager
def nothing_moves(world: World, names: list[str]) -> Iterator[None]:
    """Fail if one of these containers changes its owner inside the block."""
    before = world.containers()
    yield
    changes = world.until("the rows", lambda: [moved(before, world.containers(), names)])[0]
    if changes:
        raise ChaosError(f"containers moved that had to stay: {'; '.join(changes)}")


def killed(world: World, host: str) -> None:
    """Cut the power until the host's containers run elsewhere."""
    owned = world.until("its containers", lambda: owned_by(world, host) or ["nothing"])
    run("docker", "kill", host)
    try:
        world.until(f"{owned} to be elsewhere", lambda: have_left(world, host, [name for name in owned if name in world.names]), 180)
    finally:
        run("docker", "start", host)


def rebooted(world: World, host: str) -> None:
    """Shut the host down for longer than a failover takes to start, and boot it. No free container moves."""
    with nothing_moves(world, world.free):
        run("docker", "stop", "-t", "60", host)
        time.sleep(20)
        run("docker", "start", host)
        world.until(f"{host} to be up", lambda: world.output_or_empty(host, "systemctl", "is-active", WATCHER).strip() == "active", 180)


def watcher_killed(world: World, host: str) -> None:
    """Kill the watcher; systemd restarts it. Nothing moves."""
    with nothing_moves(world, world.names):
        world.on(host, "systemctl", "kill", "-s", "KILL", WATCHER)
        world.until("the watcher to be up", lambda: world.output_or_empty(host, "systemctl", "is-active", WATCHER).strip() == "active")
        time.sleep(10)


def watcher_gone(world: World, host: str) -> None:
    """Keep the watcher from starting. Free containers stay; exclusive ones are fenced and move after the lease expired."""
    owned = [name for name in owned_by(world, host) if name in world.exclusive]
    with nothing_moves(world, world.free):
        world.on(host, "mkdir", "-p", FOLDER)
        world.on(host, "sh", "-c", f"printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\n' > {DROP_IN}; systemctl daemon-reload")
        try:
            world.on(host, "systemctl", "kill", "-s", "KILL", WATCHER)
            world.until(f"{owned} to be taken over", lambda: have_left(world, host, owned), 180)
        finally:
            world.on(host, "sh", "-c", f"rm -f {DROP_IN}; rmdir --ignore-fail-on-non-empty {FOLDER}; systemctl daemon-reload; systemctl restart {WATCHER}")


def watcher_stopped(world: World, host: str) -> None:
    """Suspend the watcher for 30 s, unless systemd's watchdog restarts it earlier. No free container moves."""
    with nothing_moves(world, world.free):
        world.on(host, "systemctl", "kill", "-s", "STOP", "--kill-whom=main", WATCHER)
        time.sleep(30)
        world.output_or_empty(host, "systemctl", "kill", "-s", "CONT", "--kill-whom=main", WATCHER)
        time.sleep(10)


def node_killed(world: World, host: str) -> None:
    """Kill the ring node and keep it down for 30 s. Nothing moves."""
    with nothing_moves(world, world.names):
        world.on(host, "systemctl", "kill", "-s", "KILL", NODE)
        world.on(host, "systemctl", "stop", NODE)
        time.sleep(30)
        world.on(host, "systemctl", "start", NODE)
        time.sleep(10)


def cut(world: World, host: str) -> None:
    """Drop all packets until the host's containers run elsewhere."""
    owned = owned_by(world, host)
    for chain, way in (("INPUT", "-i"), ("OUTPUT", "-o")):
        world.on(host, "iptables", "-I", chain, "1", way, "eth0", "-j", "DROP")
    try:
        world.until(f"{owned} to be elsewhere", lambda: have_left(world, host, owned), 180)
    finally:
        for chain, way in (("INPUT", "-i"), ("OUTPUT", "-o")):
            world.on(host, "iptables", "-D", chain, way, "eth0", "-j", "DROP")


def frozen(world: World, host: str) -> None:
    """Freeze the whole host until its containers run elsewhere. After the thaw a leftover copy may run for a moment."""
    owned = owned_by(world, host)
    run("docker", "pause", host)
    try:
        world.until(f"{owned} to be elsewhere", lambda: have_left(world, host, owned), 180)
    finally:
        thawed = uptime()
        run("docker", "unpause", host)
        world.thaws.append((host, thawed, thawed + THAW_S))


def engine_restarted(world: World, host: str) -> None:
    """Restart dockerd and with it all containers. Nothing moves."""
    with nothing_moves(world, world.names):
        world.on(host, "systemctl", "restart", "docker.service")
        world.until("the engine", lambda: bool(world.output_or_empty(host, "docker", "version")))
        time.sleep(10)


def coordinator_killed(world: World, host: str) -> None:
    """Cut the power of the host, and kill the watcher of the coordinator as soon as it has claimed the failover."""
    owned = owned_by(world, host)
    run("docker", "kill", host)
    try:
        coordinator = world.until("a host to claim the failover", lambda: coordinator_of(world, host), 120)
        world.on(coordinator, "systemctl", "kill", "-s", "KILL", WATCHER)
        world.until(f"{owned} to be elsewhere", lambda: have_left(world, host, owned), 180)
    finally:
        run("docker", "start", host)


def reimaged(world: World, host: str) -> None:
    """Destroy the host with its disks until its containers run elsewhere, then join a new one with the same name and address."""
    owned = owned_by(world, host)
    run("docker", "rm", "-f", "-v", host)
    try:
        world.until(f"{owned} to be elsewhere", lambda: have_left(world, host, owned), 180)
    finally:
        run(sys.executable, "-m", "lab", "up")
        run("ansible-playbook", "-i", str(inventory.FILE), "ringfleet.core.join")


def everything_off(world: World, _host: str) -> None:
    """Cut the power of all hosts at once, and start them again."""
    run("docker", "kill", *world.hosts)
    run("docker", "start", *world.hosts)


FAULTS: dict[str, Callable[[World, str], None]] = {
    "watcher-killed": watcher_killed, "watcher-stopped": watcher_stopped, "watcher-gone": watcher_gone, "node-killed": node_killed,
    "engine-restarted": engine_restarted, "rebooted": rebooted, "killed": killed, "cut": cut, "frozen": frozen,
    "coordinator-killed": coordinator_killed, "reimaged": reimaged, "everything-off": everything_off}
FAULTS.update(moves.faults())
