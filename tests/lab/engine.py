# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides a Docker engine: the one of this machine, or Debian's package if there is none.

Without systemd the daemon runs as a background process, with its PID and log in the cache."""

from __future__ import annotations

import os
import pathlib
import shutil
import signal
import subprocess

from .shell import LAB_CACHE, LabError, lock, run, say, succeeds, wait_for

PID_FILE = LAB_CACHE / "dockerd.pid"
LOG_FILE = LAB_CACHE / "dockerd.log"
START_TIMEOUT = 60.0
# {program: the file in which it notes its PID}
DAEMONS = {"dockerd": pathlib.Path("/var/run/docker.pid"), "containerd": pathlib.Path("/var/run/docker/containerd/containerd.pid")}


def answers() -> bool:
    """Whether a Docker engine answers on the default socket or DOCKER_HOST."""
    return succeeds("docker", "version", "--format", "{{.Server.Version}}")


def install(*packages: str) -> None:
    """Install Debian packages. The lab changes nothing else on this machine."""
    if os.geteuid() or not shutil.which("apt-get"):
        raise LabError(f"the packages {', '.join(packages)} are missing. Install them, or run the lab as root on a machine with apt-get")
    say(f"installing {', '.join(packages)}")
    env = dict(os.environ, DEBIAN_FRONTEND="noninteractive")
    # apt-get refuses to run twice at the same time.
    with lock("apt"):
        run("apt-get", "update", "-q", env=env)
        run("apt-get", "-o", "DPkg::Lock::Timeout=300", "install", "-q", "-y", "--no-install-recommends", *packages, env=env)


def install_missing(packages: dict[str, str]) -> None:
    """Install the packages of missing programs. :param packages: {program: its Debian package}."""
    missing = [package for program, package in packages.items() if not shutil.which(program)]
    if missing:
        install(*missing)


def ensure() -> None:
    """Install and start a Docker engine if none answers, and wait until it does."""
    with lock("engine"):
        if not shutil.which("docker") or not answers():
            _install_and_start()


def _install_and_start() -> None:
    if not shutil.which("dockerd"):
        install("docker.io", "iptables")
    if pathlib.Path("/run/systemd/system").is_dir():
        run("systemctl", "start", "docker")
        wait_for("the Docker engine to answer (see journalctl -u docker)", answers, START_TIMEOUT)
    else:
        _start()


def _runs(program: str, pid_file: pathlib.Path) -> bool:
    """Whether the process in a PID file is this program, and no zombie."""
    try:
        status = pathlib.Path(f"/proc/{int(pid_file.read_text())}/stat").read_text()
    except (FileNotFoundError, ProcessLookupError, ValueError):
        return False
    return f" ({program}) " in status and f" ({program}) Z " not in status


def _start() -> None:
    """Start dockerd in its own session, so that it keeps running after this command, and wait until it answers."""
    LAB_CACHE.mkdir(parents=True, exist_ok=True)
    say("starting dockerd")
    # A killed engine leaves these files, and dockerd takes any process that has got the same PID for its predecessor.
    for program, pid_file in DAEMONS.items():
        if not os.geteuid() and not _runs(program, pid_file):
            pid_file.unlink(missing_ok=True)
    with LOG_FILE.open("ab") as log:
        process = subprocess.Popen(["dockerd"], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    # The hosts inherit the priority of the engine, which must not be that of a background part of "make test".
    os.sched_setscheduler(process.pid, os.SCHED_OTHER, os.sched_param(0))
    PID_FILE.write_text(f"{process.pid}\n")

    def is_up() -> bool:
        # The new process also ends if another engine is still starting.
        if process.poll() is not None and not _runs("dockerd", DAEMONS["dockerd"]):
            last = LOG_FILE.read_text(errors="replace").strip().rpartition("\n")[2]
            raise LabError(f"dockerd ended with {process.returncode}: {last} (see {LOG_FILE})")
        return answers()

    wait_for(f"the Docker engine to answer (see {LOG_FILE})", is_up, START_TIMEOUT)


def stop() -> None:
    """Stop the engine if the lab started it."""
    if not PID_FILE.exists():
        say("the lab did not start the engine, so it keeps running")
        return
    if _runs("dockerd", PID_FILE):
        os.kill(int(PID_FILE.read_text()), signal.SIGTERM)
        wait_for("dockerd to end", lambda: not _runs("dockerd", PID_FILE), 30)
    PID_FILE.unlink()
