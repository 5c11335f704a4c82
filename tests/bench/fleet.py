# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for benchmarks on the lab: join hosts, run containers, commands, scripts and Ansible modules."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

from integration.fleet import Host
from lab import inventory
from lab.shell import completed

ROOT = Path(__file__).resolve().parents[2]
INVENTORY = inventory.FILE
PYTHON = "/opt/ringfleet/venv/bin/python"
IMAGE = "rflab-web:1"
PREFIX = "rflab-bench"


class BenchError(Exception):
    """The measurement failed. The message has the output of the command."""


def run(*command: str, text: str | None = None) -> str:
    """Run a command and return its output. Raises BenchError with its error output if it fails."""
    done = completed(command, input=text, cwd=ROOT)
    if done.returncode:
        raise BenchError(f"{' '.join(command)[:200]}: {(done.stderr or done.stdout).strip()[-1500:]}")
    return done.stdout


def on(host: str, *command: str) -> str:
    """Run a command on a host of the lab."""
    return run("docker", "exec", host, *command)


def script(host: str, name: str, *arguments: str) -> dict[str, Any]:
    """Run a script of on_host/ with ringfleet's Python on a host. Returns the JSON that it prints."""
    text = (Path(__file__).parent / "on_host" / name).read_text(encoding="utf-8")
    return json.loads(run("docker", "exec", "-i", host, PYTHON, "-", *arguments, text=text))


def module(on_host: str, module_name: str, /, **arguments: Any) -> dict[str, Any]:
    """Run a module of the collection and return its result. Raises BenchError with the module's message if it fails."""
    words = " ".join(f"{key}={value}" for key, value in arguments.items())
    output = run("ansible", on_host, "-i", str(INVENTORY), "-m", f"ringfleet.core.{module_name}", *(("-a", words) if words else ()))
    return json.loads(output.partition("=>")[2])


def seconds(time_text: str) -> float:
    """A time in the result of a module, in seconds since the epoch."""
    return datetime.fromisoformat(time_text).timestamp()


def hosts() -> list[str]:
    """Names of the lab's members."""
    listed = json.loads(INVENTORY.read_text(encoding="utf-8"))
    return list(listed["ringfleet"]["hosts"])


def join(**variables: Any) -> list[str]:
    """Start the lab and join its hosts with the default settings and these variables if necessary. Returns their names."""
    for command in ([sys.executable, "-m", "lab", "up"],
                    ["ansible-playbook", "-i", str(INVENTORY), "ringfleet.core.join", "-e", json.dumps({"ringfleet_settings": {}, **variables})]):
        print(f"bench: {' '.join(command[:4])}", flush=True)
        run(*command)
    return hosts()


def plain_and_encrypted(measure: Callable[[], list[str]]) -> list[str]:
    """The lines of a measurement without encryption in the tunnel, and of another one with it. Encryption stays on."""
    lines = []
    for kind, variables in (("plain", {"ringfleet_tunnel_encryption_port": 0}), ("encrypted", {})):
        join(**variables)
        lines += [f"{kind:<11}{line}" for line in measure()]
    return lines


def until(what: str, question: Callable[[], Any], seconds: float = 60, every_s: float = 0.3) -> Any:
    """Call *question* until its answer is true and return that answer. Raises BenchError after the deadline."""
    end = time.monotonic() + seconds
    while not (answer := question()):
        if time.monotonic() > end:
            raise BenchError(f"waited {seconds:g} s in vain for {what}")
        time.sleep(every_s)
    return answer


def wait_for_ports(host: str, ports: list[int], prefix: str, seconds: float = 60) -> None:
    """Wait until a host knows that workloads with this prefix publish these ports. Those of removed workloads are released after half a minute."""
    def known() -> bool:
        # The command exits with 1 if the host does not answer one of the ports itself.
        listed = json.loads(run("docker", "exec", host, "sh", "-c", "ringfleet ports --json; true"))["ports"]
        return {f"{port}/tcp" for port in ports} <= {each["port"] for each in listed if each["name"].startswith(prefix)}
    until(f"the ports to be known on {host}", known, seconds)


def new_name() -> str:
    """A name that no earlier benchmark has used. The fleet remembers the decisions, moves and data of former applications."""
    return f"{PREFIX}-{int(time.time())}"


@contextmanager
def containers(host: str, count: int, *options: str, command: tuple[str, ...] = ()) -> Iterator[list[str]]:
    """Run managed containers on a host and remove them afterwards. First removes those of an interrupted run."""
    stem = new_name()
    names = [f"{stem}-{number}" for number in range(1, count + 1)]
    remove(host)
    try:
        for name in names:
            on(host, "docker", "run", "-d", "--name", name, "--label", "ringfleet.managed=true", *options, IMAGE, *command)
        yield names
    finally:
        remove(host)


def running(host: str, prefix: str) -> list[str]:
    """Names of the running containers on a host that start with a prefix."""
    # The commands "docker exec" and "docker ps" would take the CPU time that the services need to move.
    return [each["Names"][0].lstrip("/") for each in Host(host).engine("containers", filters={"name": f"^/{prefix}-"})]


def remove(host: str) -> None:
    """Remove all containers of benchmarks from a host."""
    there = on(host, "docker", "ps", "-aq", "--filter", f"name=^/{PREFIX}-").split()
    if there:
        on(host, "docker", "rm", "-f", *there)


def wait_for_rest(hosts: list[str]) -> None:
    """Wait until restic has not run for 12 s. After each deployment and removal, the hosts store and share a restore point, also in Swarm's turn."""
    script = "quiet=0; while [ $quiet -lt 40 ]; do sleep 0.3; quiet=$((quiet + 1)); pgrep -x restic >/dev/null && quiet=0; done; true"
    with ThreadPoolExecutor(len(hosts)) as pool:
        list(pool.map(lambda host: on(host, "timeout", "600", "sh", "-c", script), hosts))
