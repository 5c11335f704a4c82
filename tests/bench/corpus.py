# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which public Compose projects can move, by the rules of the product, and what keeps the others on their host. Needs no lab.

Reads the file ``CORPUS``: one project a line as JSON, ``{project, services: {name: {inspect}}}``, with the parts of "docker inspect" that matter."""

from __future__ import annotations

import json
import os
import re
from collections import Counter
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.lib.workers import for_each
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_images import image_of

IMAGE = "web:1"
# The corpus marks paths that are in the project's repository. Nothing writes to them, so they are configuration.
CONFIGURATION = " (of the project)"
# What a reason is about, without the names in it.
KINDS = {"a wide bind mount": r"holds more than",
         "Docker's socket": r"controls the Docker",
         "privileged": r"privileged"}


def run() -> list[str]:
    """The share of projects and services that can move, and the number of projects that each kind of reason keeps on their host."""
    path = os.environ.get("CORPUS")
    if not path:
        return ['set CORPUS to a file with projects: make bench BENCH=corpus CORPUS=projects.jsonl']
    projects = [json.loads(line) for line in Path(path).read_text(encoding="utf-8").splitlines()]
    found = [(len(project["services"]), reasons_of(project)) for project in projects]
    free = [services for services, reasons in found if not reasons]
    kinds = Counter(kind for _services, reasons in found for kind in {kind_of(reason) for reason in reasons})
    return [f"{'projects that can move':<30}{len(free):>5} of {len(found)} ({len(free) / len(found):.0%})",
            f"{'their services':<30}{sum(free):>5} of {sum(services for services, _reasons in found)}",
            *(f"{'kept by ' + kind:<30}{count:>5}" for kind, count in kinds.most_common())]


def kind_of(reason: str) -> str:
    """The kind of a reason, or the reason itself."""
    return next((kind for kind, pattern in KINDS.items() if re.search(pattern, reason)), reason)


class Files:
    """The files that a project mounts, as the corpus describes them."""

    @staticmethod
    def kind(_path: str) -> str:
        return FOLDER

    @staticmethod
    def real(path: str) -> str:
        return path

    locally_real = real

    @staticmethod
    def automount(_path: str) -> None:
        """Nothing is mounted."""

    @staticmethod
    def storage_below(_path: str) -> tuple[str, ...]:
        return ()

    @staticmethod
    def is_in_memory(_path: str) -> bool:
        return False

    @staticmethod
    def has_local_folder(*_mount: object) -> bool:
        return False

    @staticmethod
    def network_storage(_path: str) -> str:
        return ""

    @staticmethod
    def size(_path: str) -> int:
        return 0

    @staticmethod
    def changed_since(path: str, _at_ns: int) -> bool:
        return not path.endswith(CONFIGURATION)

    @staticmethod
    def has_database(_path: str) -> bool:
        return False

    @staticmethod
    def written() -> set[str]:
        return set()

    @staticmethod
    def has_other_folder(*_mount: object) -> bool:
        return False

    @staticmethod
    def watch_writes(*_mount: object) -> bool:
        return False

    @staticmethod
    def read_record(_name: str) -> dict:
        return {}


def reasons_of(project: dict) -> tuple[str, ...]:
    """Why the project cannot move. Services that publish ports share a network with a reverse proxy that stays on the host."""
    name, engine = project["project"], FakeEngine("h1", VirtualClock(VirtualTime()))
    engine.add_image(image_of(IMAGE))
    engine.create_network({"Name": "proxy", "Driver": "bridge", "Labels": {}})
    proxy = engine.boxes[engine.run("traefik", IMAGE, NetworkMode="proxy")]
    proxy["NetworkSettings"]["Networks"] = {"proxy": {}}
    for service, given in project["services"].items():
        inspected = given["inspect"]
        ident = engine.run(f"{name}-{service}-1", IMAGE, {"com.docker.compose.project": name, "com.docker.compose.service": service}, **inspected["HostConfig"])
        box = engine.boxes[ident]
        box["Mounts"] = [dict(mount, RW=True) for mount in inspected["Mounts"]]
        for mount in box["Mounts"]:
            if mount["Type"] == "volume":
                mount["Name"] = f"{name}-{service}-{mount['Destination']}" if mount["Name"] == "anonymous" else mount["Name"]
                mount["Source"] = f"/var/lib/docker/volumes/{mount['Name']}/_data"
                engine.create_volume({"Name": mount["Name"], "Driver": "local", "DriverOpts": {}, "Labels": {}})
        behind = ["proxy"] if given["ports"] else []
        box["NetworkSettings"]["Networks"] = {network: {} for network in [*inspected["NetworkSettings"]["Networks"], *behind]}
        for network in inspected["NetworkSettings"]["Networks"]:
            engine.nets[network] = {"Name": network, "Driver": "bridge", "Labels": {"com.docker.compose.project": name}}
    workloads = Workloads(engine, Files(), for_each, engine.clock, "h1")
    (workload,) = (each for each in workloads.list() if each.name == name)
    return workloads.blocking_reasons(workload, workloads.inspect(workload.id))
