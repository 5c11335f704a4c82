# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of the lab: containers with their own systemd, sshd and Docker engine, and the limits of a small machine.

All names start with rflab-; down() removes everything with such a name, including the anonymous volumes of the inner /var/lib/docker."""

from __future__ import annotations

import concurrent.futures
import contextlib
import os
import pathlib
import re
import subprocess
import zlib

from . import compose, image, jars, newest, own_disk, web
from .shell import LabError, run, say, succeeds, wait_for

# LAB_NAME=rflab2 makes a second, independent lab with its own names and addresses.
DEFAULT = "rflab"
LAB = os.environ.get("LAB_NAME", DEFAULT)
if not re.fullmatch(r"rflab[a-z0-9]{0,4}", LAB):
    raise SystemExit(f"lab: LAB_NAME={LAB!r} must be rflab, or rflab and up to four letters or digits")
NETWORK = f"{LAB}-net"
SUBNET = "10.213.7" if LAB == DEFAULT else f"10.213.{8 + zlib.crc32(LAB.encode()) % 240}"
SUBNET6 = f"fd{SUBNET.replace('.', ':')}"
# One host at a time has it.
VIRTUAL_IP = f"{SUBNET}.200"
PREFIX = f"{LAB}-h"
POWER_SWITCH = f"{LAB}-power"
CPUS = "1"
MEMORY = "3g"
BOOT_TIMEOUT = 90.0
# --privileged would fail on machines without CAP_SYS_RESOURCE.
CAPABILITIES = ("SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE", "SYSLOG", "MKNOD", "NET_RAW", "SYS_CHROOT", "DAC_READ_SEARCH")


def name(number: int) -> str:
    """The name of a host, numbered from 1."""
    return f"{PREFIX}{number}"


def address(number: int) -> str:
    """The fixed address of a host, numbered from 1."""
    return f"{SUBNET}.{10 + number}"


def address6(number: int) -> str:
    """The fixed IPv6 address of a host, numbered from 1."""
    return f"{SUBNET6}::{10 + number}"


def _base(number: int) -> str:
    """The image of a host. There are three kinds, so that all tests run in a mixed fleet: Debian 12, the newest Docker, and Debian 13."""
    return newest.ensure() if number % 3 == 2 else image.ensure(image.SUITE if number % 3 else image.NEWER_SUITE)


def _cgroup(number: int, mixed: bool) -> str:
    """The control groups of a host: "v2", or "machine" for those of this machine, which are the only ones with limits if it has v1."""
    return "machine" if os.environ.get("LAB_CGROUP") == "machine" or mixed and number % 3 == 1 else "v2"


def has_limits(host: str) -> bool:
    """Whether the containers of a host can have limits of memory, CPU and processes."""
    return run("docker", "exec", host, "docker", "info", "-f", "{{.MemoryLimit}}").strip() == "true"


def existing() -> list[str]:
    """The names of all hosts, running or not, sorted by number."""
    names = run("docker", "ps", "-a", "--filter", f"name=^{PREFIX}[0-9]+$", "--format", "{{.Names}}").split()
    return sorted((n for n in names if re.fullmatch(rf"{PREFIX}\d+", n)), key=lambda n: int(n[len(PREFIX):]))


def up(count: int, web_on: str = "all", mixed: bool = True, suite: str = image.SUITE) -> list[str]:
    """Start the hosts 1 to ``count`` and return their names. Running hosts stay as they are, unless one is of another kind: then all are replaced.

    :param web_on: which hosts get the test image: "all", "none", or one name, so that a move has to copy the image.
    :param mixed: False gives a new lab Debian's ``suite`` and cgroup v2 on all hosts, which saves building two images."""
    return _up(prepare(count, mixed, suite), web_on, mixed)


def prepare(count: int, mixed: bool = True, suite: str = image.SUITE) -> list[str]:
    """Build and download what these hosts need, and return the image of each."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        # Download while the images are built. The inventory needs the archive.
        downloads = [pool.submit(jars.archive), pool.submit(compose.plugin)]
        bases = list(pool.map(_base, range(1, count + 1))) if mixed else [image.ensure(suite)] * count
        for each in downloads:
            each.result()
    return bases


def _kinds() -> dict[str, tuple[str, ...]]:
    """{host: (its image, its control groups)}."""
    return {host: tuple(run("docker", "inspect", "-f", '{{.Config.Image}} {{index .Config.Labels "rflab.cgroup"}}', host).split()) for host in existing()}


def _up(bases: list[str], web_on: str, mixed: bool) -> list[str]:
    numbers = range(1, len(bases) + 1)
    wanted = {number: (base, _cgroup(number, mixed)) for number, base in zip(numbers, bases, strict=True)}
    kinds = _kinds()
    if any(kinds.get(name(number), kind) != kind for number, kind in wanted.items()):
        # Replacing only some hosts would leave a ring without a quorum.
        down()
    web_image = web.ensure()
    _network()
    for number, kind in wanted.items():
        _start(number, *kind)
    with concurrent.futures.ThreadPoolExecutor(max_workers=4) as pool:
        list(pool.map(lambda number: _ready(name(number)), numbers))
        chosen = [name(n) for n in numbers if web_on in ("all", name(n))]
        list(pool.map(lambda host: load(host, web_image), chosen))
        list(pool.map(compose.install, map(name, numbers)))
    return [name(number) for number in numbers]


def kill(*hosts: str) -> None:
    """Cut the power of those hosts that run."""
    idents = run("docker", "inspect", "-f", "{{if .State.Running}}{{.Id}}{{end}}", *hosts).split()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        killing = pool.submit(lambda: idents and run("docker", "kill", *idents))
        while concurrent.futures.wait([killing], 1).not_done:
            # With cgroup v1, a paused container does not die before it is thawed, and neither does its host.
            with contextlib.suppress(OSError):
                for state in (each for ident in idents for each in pathlib.Path("/sys/fs/cgroup/freezer/docker", ident).glob("**/freezer.state")):
                    state.write_text("THAWED", encoding="ascii")
        killing.result()


def down() -> None:
    """Remove all hosts with their volumes, and the network."""
    hosts = existing() + [POWER_SWITCH] * succeeds("docker", "container", "inspect", POWER_SWITCH)
    if hosts:
        kill(*hosts)
        run("docker", "rm", "-f", "-v", *hosts)
    if succeeds("docker", "network", "inspect", NETWORK):
        run("docker", "network", "rm", NETWORK)
    say(f"removed {', '.join(hosts) or 'no host'} and {NETWORK}")


def load(host: str, image_name: str) -> None:
    """Copy an image from this machine to a host, unless the host has it."""
    wanted = run("docker", "image", "inspect", "-f", "{{.Id}}", image_name).strip()
    if succeeds("docker", "exec", host, "docker", "image", "inspect", wanted):
        return
    with subprocess.Popen(["docker", "save", image_name], stdout=subprocess.PIPE) as save:
        run("docker", "exec", "-i", host, "docker", "load", "-q", stdin=save.stdout)
    if save.returncode:
        raise LabError(f"docker save {image_name} failed with {save.returncode}")


def engine_url(host: str) -> str:
    """The address of the Docker engine of a host, for programs on this machine."""
    pid = run("docker", "inspect", "-f", "{{.State.Pid}}", host).strip()
    return f"unix:///proc/{pid}/root/run/docker.sock"


def _network() -> None:
    if not succeeds("docker", "network", "inspect", NETWORK):
        run("docker", "network", "create", "--ipv6", "--subnet", f"{SUBNET}.0/24", "--subnet", f"{SUBNET6}::/64",
            "--opt", f"com.docker.network.bridge.name={NETWORK}", NETWORK)


def _start(number: int, base: str, cgroup: str) -> None:
    """Start a host. Creates it if it is missing."""
    host = name(number)
    if succeeds("docker", "container", "inspect", host):
        run("docker", "start", host)
        return
    say(f"starting {host} at {address(number)}")
    has_disk = own_disk.is_wanted()
    storage = ("-v", own_disk.VOLUME, base, *own_disk.BOOT) if has_disk else ("-v", "/var/lib/docker", "-v", "/var/lib/containerd", base)
    run("docker", "create", "--name", host, "--hostname", host, "--network", NETWORK, "--ip", address(number),
        "--ip6", address6(number), "--sysctl", "net.ipv6.conf.all.forwarding=1",
        "--cpus", CPUS, "--memory", MEMORY, "--memory-swap", MEMORY, "--cgroupns=private", "-e", f"LAB_CGROUP={cgroup}", "--label", f"rflab.cgroup={cgroup}",
        *(word for capability in CAPABILITIES for word in ("--cap-add", capability)),
        "--security-opt", "seccomp=unconfined", "--security-opt", "apparmor=unconfined", "--device-cgroup-rule", "a *:* rwm",
        "--label", "rflab=host", *storage)
    if has_disk:
        own_disk.create(host)
    run("docker", "start", host)


def _ready(host: str) -> None:
    """Wait until a host has booted and its Docker engine and sshd run."""
    wait_for(f"{host} to boot (docker exec {host} systemctl --failed)",
             lambda: succeeds("docker", "exec", host, "systemctl", "is-system-running"), BOOT_TIMEOUT)
    wait_for(f"the engine of {host}", lambda: succeeds("docker", "exec", host, "docker", "version"), BOOT_TIMEOUT)
    wait_for(f"sshd of {host}", lambda: succeeds("docker", "exec", host, "systemctl", "is-active", "-q", "ssh"), BOOT_TIMEOUT)
