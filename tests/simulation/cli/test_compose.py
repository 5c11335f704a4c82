# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ringfleet compose`` with the watchers of a simulated fleet. Docker Compose, sshd and the Docker engine are replaced."""

from __future__ import annotations

import json
import os
import signal
import socket
import socketserver
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import main as command
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import forced_command
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server import DataServer
from ansible_collections.ringfleet.core.plugins.module_utils.jobs.rows import JobRows
from simulator.fixtures.project import FOLDER, fleet_with_project, states, up
from simulator.fixtures.replicas import settle
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet
from simulator.live_fleet import LiveFleet

# Compose finds the project shop in the folder that $FOLDER names. Its other commands ask the engine for its name, print it with their arguments and
# their input, and end with status 7. "run" lasts until a signal.
DOCKER = """#!%s
import json, os, signal, socket, sys, time
words = sys.argv[2:]
if "config" in words:
    if "broken.yaml" in " ".join(words):
        sys.exit("yaml: line 1: did not find expected key")
    print(json.dumps({"name": "shop", "services": {}}))
    sys.exit(0)
signal.signal(signal.SIGTERM, lambda *_: sys.exit(3))
engine = "here"
if "DOCKER_HOST" in os.environ:
    with socket.socket(socket.AF_UNIX) as conn:
        conn.connect(os.environ["DOCKER_HOST"].removeprefix("unix://"))
        conn.sendall(b"who are you?")
        conn.shutdown(socket.SHUT_WR)
        engine = conn.recv(100).decode()
print(json.dumps({"engine": engine, "words": words, "context": os.environ.get("DOCKER_CONTEXT")}), flush=True)
if "run" in words:
    # If a signal arrives just before a sleep begins, Python handles it only after that sleep.
    for _ in range(3000):
        time.sleep(0.2)
sys.stdout.buffer.write(sys.stdin.buffer.read())
sys.exit(0 if words == ["version"] else 7)
"""
SSH = """#!/bin/sh
while case $1 in 10.0.0.*) false;; esac; do
    case $1 in ControlPath=*) control=${1#*=};; esac
    shift
done
shift
[ $# -gt 0 ] || { touch "$control"; exec sleep 600; }
SSH_ORIGINAL_COMMAND="$*" exec %s %s %s h2
"""
# These tests run at idle priority beside the lab.
LIMIT_S = 300
BINARY = bytes(range(256)) * 1000


class Engine(socketserver.BaseRequestHandler):
    """The Docker engine of h1."""

    def handle(self) -> None:
        ping = self.request.recv(100).startswith(b"GET /_ping")
        self.request.sendall(b"HTTP/1.0 200 OK\r\n\r\nOK" if ping else b"engine of h1")


@pytest.fixture(scope="module")
def fleet(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LiveFleet]:
    """The project shop runs on h1."""
    folder = tmp_path_factory.mktemp("compose")
    (folder / "bin").mkdir()
    (folder / "transfer").mkdir()
    for name, text in (("docker", DOCKER % sys.executable), ("ssh", SSH % (sys.executable, forced_command.__file__, folder / "transfer"))):
        (folder / "bin" / name).write_text(text, encoding="utf-8")
        (folder / "bin" / name).chmod(0o755)

    def connect(_host: str) -> socket.socket:
        made = socket.socket(socket.AF_UNIX)
        made.connect(str(folder / "engine.sock"))
        return made

    live = LiveFleet(fleet_with_project(), folder)
    server = DataServer(str(folder / "transfer"), None, None, connect)
    server.start()
    with socketserver.ThreadingUnixStreamServer(str(folder / "engine.sock"), Engine) as engine:
        threading.Thread(target=engine.serve_forever).start()
        yield live
        engine.shutdown()
    server.stop()
    live.close()


def start(fleet: LiveFleet, host: str, *words: str, path: str = "", **environment: str) -> subprocess.Popen[bytes]:
    """Start ``ringfleet compose`` on a host."""
    path = path or f"{fleet.folder / 'bin'}:{os.environ['PATH']}"
    return subprocess.Popen(
        [sys.executable, "-m", command.__name__, "--socket", str(fleet.folder / f"{host}.sock"), "compose", *words],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        env={**os.environ, "PATH": path, "PYTHONPATH": os.pathsep.join(sys.path), "COMPOSE_FILE": f"{FOLDER}/compose.yaml", **environment})


def run(fleet: LiveFleet, host: str, *words: str, text: bytes = b"", **more: str) -> tuple[int, bytes, str]:
    """Its exit status, standard output and errors."""
    process = start(fleet, host, *words, **more)
    out, err = process.communicate(text, timeout=LIMIT_S)
    return process.returncode, out, err.decode()


def until(condition: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + LIMIT_S
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def reasons(row) -> str:
    return ", ".join(reason for reason, _until in row.holders.values())


def lock(fleet: LiveFleet) -> str:
    return reasons(fleet.fleet.row("shop"))


def folders() -> list[Path]:
    return list(Path("/run").glob("ringfleet-compose-*"))


def test_compose_uses_the_engine_of_the_host_that_runs_the_project(fleet: LiveFleet) -> None:
    words = ("--env-file=x.env", "exec", "-T", "db", "psql")
    status, out, err = run(fleet, "h2", *words, text=BINARY, DOCKER_CONTEXT="other")
    answer, _newline, rest = out.partition(b"\n")
    assert (status, err, rest == BINARY) == (7, "", True)
    assert json.loads(answer) == {"engine": "engine of h1", "words": list(words), "context": None}
    until(lambda: not folders() and lock(fleet) == "")


def test_another_project_of_the_same_name_is_left_alone(fleet: LiveFleet) -> None:
    status, out, err = run(fleet, "h2", "--project-directory", "/home/ada/shop", "up", "-d")
    assert (status, out, err.startswith("h1 has another project named shop, in the folder /srv/shop. ")) == (2, b"", True)
    assert lock(fleet) == ""


def test_a_script_that_deletes_data_on_another_host_says_so(fleet: LiveFleet) -> None:
    assert run(fleet, "h2", "down", "-v")[::2] == (7, "This deletes the volumes of shop on h1.\n")
    assert run(fleet, "h2", "down", "-t", "5")[::2] == (7, "")


def test_whoever_wants_to_remove_a_duplicate_does_not_end_the_project(fleet: LiveFleet) -> None:
    up(fleet.fleet["h3"])
    status, _out, err = run(fleet, "h3", "down")
    assert (status, err) == (2, "shop runs on h1, and there is another copy on this host. "
                                "To end the copy: docker compose down. Then this command ends the project itself.\n")
    assert run(fleet, "h3", "ps")[0] == 7
    for name in states(fleet.fleet["h3"]):
        fleet.fleet["h3"].engine.remove_running(name)


def test_on_that_host_it_is_plain_compose(fleet: LiveFleet) -> None:
    status, out, _err = run(fleet, "h1", "ps", "-a", DOCKER_CONTEXT="other")
    assert (status, json.loads(out)) == (7, {"engine": "here", "words": ["ps", "-a"], "context": "other"})


@variants("host", ["h1", "h2"], regular=(1,))
@pytest.mark.parametrize("number, status", [(signal.SIGTERM, 3), (signal.SIGKILL, -signal.SIGKILL)])
def test_the_project_stays_on_its_host_until_compose_has_ended(fleet: LiveFleet, host: str, number: int, status: int) -> None:
    process = start(fleet, host, "run", "job")
    assert process.stdout is not None
    assert b'"run"' in process.stdout.readline()
    assert lock(fleet) == "ringfleet compose run"
    process.send_signal(number)
    process.communicate(timeout=LIMIT_S)
    assert process.returncode == status
    until(lambda: not folders() and lock(fleet) == "")


def test_a_job_locks_the_replica_that_it_uses(tmp_path: Path, fleet: LiveFleet) -> None:
    made = Fleet()
    up(made["h1"], labels={"web": {"ringfleet.replicas": "3"}})
    settle(made)
    live = LiveFleet(made, tmp_path)
    try:
        process = start(live, "h2", "run", "job", path=f"{fleet.folder / 'bin'}:{os.environ['PATH']}")
        assert process.stdout is not None and b'"run"' in process.stdout.readline()
        locked = reasons(made.row("shop@h2"))
        process.terminate()
        process.communicate(timeout=LIMIT_S)
        until(lambda: not reasons(made.row("shop@h2")))
    finally:
        live.close()
    assert locked == "ringfleet compose run"


def test_reading_needs_no_lock(fleet: LiveFleet) -> None:
    process = start(fleet, "h2", "logs", "-f")
    assert process.stdout is not None
    assert b'"logs"' in process.stdout.readline()
    assert lock(fleet) == ""
    process.communicate(timeout=LIMIT_S)


def test_the_errors_of_compose_are_its_own(fleet: LiveFleet) -> None:
    assert run(fleet, "h2", "-f", "broken.yaml", "up") == (1, b"", "yaml: line 1: did not find expected key\n")


@pytest.mark.parametrize("missing", ["docker", "its plugin"])
def test_a_host_without_compose_says_so(fleet: LiveFleet, tmp_path: Path, missing: str) -> None:
    if missing != "docker":
        (tmp_path / "docker").write_text("#!/bin/sh\nexit 1\n", encoding="utf-8")
        (tmp_path / "docker").chmod(0o755)
    status, _out, err = run(fleet, "h2", "up", path=str(tmp_path))
    assert (status, err.startswith("This host has no Docker Compose. Install it")) == (2, True)


def test_without_a_project_the_fleet_is_not_asked(fleet: LiveFleet) -> None:
    status, out, _err = run(fleet, "gone", "version")
    assert (status, json.loads(out)["engine"]) == (0, "here")


def test_a_job_marks_its_process_in_the_container(fleet: LiveFleet) -> None:
    fleet.fleet["h2"].call("job.begin", name="dump", ident="a", window_s=30, lease_s=120)
    _status, out, _err = run(fleet, "h2", "-p", "shop", "exec", "-T", "db", "psql", RINGFLEET_JOB="dump", RINGFLEET_RUN="a")
    assert json.loads(out)["words"] == ["-p", "shop", "exec", "-e", "RINGFLEET_RUN=a", "-T", "db", "psql"]
    assert JobRows(fleet.fleet["h3"].store).all()["dump"].run.entered == ("h1",)
    until(lambda: not folders() and lock(fleet) == "")
