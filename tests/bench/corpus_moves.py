# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves public Compose projects there and back: some of those in the file ``CORPUS`` that the product accepts. A small web server stands in for each image.

Set ``SEED`` to choose other projects."""

from __future__ import annotations

import json
import os
import posixpath
import random
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import yaml
from integration.fleet import Fleet
from projects.project import Project
from projects.test_projects import WORKERS, run as move_there_and_back

from bench.corpus import CONFIGURATION, reasons_of
from bench.fleet import BenchError

COUNT = 20
# The projects publish these ports, because several of them choose the same one.
FIRST_PORT = 21000
# Absolute paths of the projects are below this folder, so that they leave the host alone.
ELSEWHERE = "/srv/corpus"
SYSTEM = ("/etc/localtime", "/etc/timezone", "/dev", "/proc", "/run", "/sys", "/var/run", "/lib/modules")


def run(hosts: list[str]) -> list[str]:
    """The projects that moved. Raises BenchError if any did not."""
    path = os.environ.get("CORPUS")
    if not path:
        return ["set CORPUS to a file with projects: make bench BENCH=corpus-moves CORPUS=projects.jsonl"]
    projects = {f"corpus-{number}": json.loads(line) for number, line in enumerate(Path(path).read_text(encoding="utf-8").splitlines(), 1)}
    accepted = [name for name, project in projects.items() if not reasons_of(project)]
    chosen = random.Random(int(os.environ.get("SEED", "1"))).sample(accepted, COUNT)
    ports, fleet = iter(range(FIRST_PORT, FIRST_PORT + 1000)), Fleet(hosts)
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(WORKERS) as pool:
        for name in chosen:
            write(Path(folder, name), projects[name], ports)
        results = {name: pool.submit(move_there_and_back, fleet, Project(Path(folder, name))) for name in chosen}
        failed = [f"{name}: {str(result.exception())[:300]}" for name, result in results.items() if result.exception()]
    for host in fleet.hosts:
        host.sh("rm", "-rf", ELSEWHERE)
    if failed:
        raise BenchError("\n".join([*failed, f"{len(failed)} of {COUNT} projects did not move there and back"]))
    return [f"{COUNT} of {COUNT} projects moved there and back: {', '.join(projects[name]['project'] for name in chosen)}"]


def write(folder: Path, project: dict[str, Any], ports: Any) -> None:
    """Write the files of a project: its compose.yaml, its configuration, and a test.yml that lets each service write to its data."""
    folder.mkdir()
    services, volumes, fills = {}, {}, []
    for name, given in project["services"].items():
        service: dict[str, Any] = {"image": "rflab-web:1", "volumes": [], "labels": {"ringfleet.managed": "true"},
                                   "ports": [f"{next(ports)}:{port.rpartition(':')[2].partition('-')[0]}" for port in given["ports"]]}
        if given["depends_on"]:
            service["depends_on"] = given["depends_on"]
        for mount in given["inspect"]["Mounts"]:
            source, target = mount.get("Source", ""), mount["Destination"].rstrip("/")
            if source.startswith("/") and not source.startswith(SYSTEM):
                source = f"{ELSEWHERE}/{folder.name}{source}"
            if source.endswith(CONFIGURATION):
                # Compose takes a path without "./" for the name of a volume.
                source = f"./{posixpath.normpath(source.removesuffix(CONFIGURATION))}"
                create(folder / source, target)
            else:
                fills.append(f"docker compose exec -T {name} sh -c 'test -d {target} && echo {name} > {target}/row || true'")
            if source or " " in mount["Name"] or mount["Name"] == "anonymous":
                service["volumes"].append(f"{source}:{target}" if source else target)
            else:
                volumes[mount["Name"]] = None
                service["volumes"].append(f"{mount['Name']}:{target}")
        services[name] = service
    (folder / "compose.yaml").write_text(yaml.safe_dump({"services": services, "volumes": volumes}), encoding="utf-8")
    (folder / "test.yml").write_text(yaml.safe_dump({"after_start": "\n".join(fills) or "true", "checks": []}), encoding="utf-8")


def create(path: Path, target: str) -> None:
    """Create a file or folder of the project, as the name of its mount suggests."""
    if "." in posixpath.basename(target):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("setting = 1\n", encoding="utf-8")
    else:
        path.mkdir(parents=True, exist_ok=True)
        (path / "example.conf").write_text("setting = 1\n", encoding="utf-8")
