# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers outside the lab for repositories of restic. Their programs come from conda-forge."""

from __future__ import annotations

import contextlib
import json
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from .shell import LAB_CACHE, LabError, lock, run

KEYS = {"AWS_ACCESS_KEY_ID": "lab-access-key", "AWS_SECRET_ACCESS_KEY": "lab-secret-which-opens-nothing"}
_START_S = 90


def _program(package: str, name: str) -> Path:
    prefix = LAB_CACHE / package
    with lock(package):
        if not (prefix / "bin" / name).exists():
            if not shutil.which("micromamba"):
                raise LabError(f"Debian has no {package} for these tests. Install micromamba, which gets it from conda-forge")
            run("micromamba", "create", "-qy", "-p", str(prefix), "--override-channels", "-c", "conda-forge", package)
    return prefix / "bin" / name


def _free_ports(address: str, count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((address, 0))).getsockname()[1] for _number in range(count)]


@contextlib.contextmanager
def _serving(argv: list[str], address: str, port: int, folder: Path) -> Iterator[subprocess.Popen]:
    with (folder / "log").open("wb") as log, subprocess.Popen(argv, stdout=log, stderr=log, cwd=folder) as process:
        try:
            until = time.monotonic() + _START_S
            while True:
                with contextlib.suppress(OSError), socket.create_connection((address, port), 1):
                    break
                if process.poll() is not None or time.monotonic() > until:
                    raise LabError(f"{argv[0]} does not start: {(folder / 'log').read_text()[-1000:]}")
                time.sleep(0.3)
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def s3(address: str, folder: Path) -> Iterator[tuple[str, subprocess.Popen]]:
    """Run SeaweedFS at an address of this machine. Yields a repository in it, and its process."""
    identity = {"name": "lab", "actions": ["Admin", "Read", "Write", "List"],
                "credentials": [{"accessKey": KEYS["AWS_ACCESS_KEY_ID"], "secretKey": KEYS["AWS_SECRET_ACCESS_KEY"]}]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    names = [f"-{part}.port{kind}" for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]
    ports = dict(zip(names, _free_ports(address, len(names)), strict=True))
    argv = [str(_program("seaweedfs", "weed")), "server", "-s3", f"-s3.config={folder}/s3.json", f"-dir={folder}", f"-ip={address}", f"-ip.bind={address}",
            "-s3.port.iceberg=0", "-master.telemetry=false", "-master.volumeSizeLimitMB=500", "-volume.max=40", "-volume.minFreeSpace=0",
            *(f"{name}={port}" for name, port in ports.items())]
    with _serving(argv, address, ports["-s3.port"], folder) as process:
        yield f"s3:http://{address}:{ports['-s3.port']}/backups", process


@contextlib.contextmanager
def append_only(folder: Path, password: str) -> Iterator[str]:
    """Run a REST server that deletes nothing. Yields a repository in it."""
    (port,) = _free_ports("127.0.0.1", 1)
    argv = [str(_program("rclone", "rclone")), "serve", "restic", "--append-only", f"--addr=127.0.0.1:{port}", "--user=test", f"--pass={password}",
            f"--config={folder}/none", f"{folder}/served"]
    with _serving(argv, "127.0.0.1", port, folder):
        yield f"rest:http://test:{password}@127.0.0.1:{port}/"
