# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A released version of this collection, from the history of this repository."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

from integration.fleet import Fleet
from lab import engine, hosts, inventory, jars
from lab.shell import succeeds

ROOT = Path(__file__).resolve().parents[2]
PARTS = ("plugins", "roles", "playbooks", "meta", "galaxy.yml")
WITH_POINTS = ("8b20fec0", "3316a51")
# An older Cassandra, so that the upgrade restarts the ring nodes too.
CASSANDRA = "5.0.8"


def unpack(commit: str, folder: Path) -> str:
    """Write the version into a folder, and return its ANSIBLE_COLLECTIONS_PATH."""
    target = folder / "ansible_collections" / "ringfleet" / "core"
    target.mkdir(parents=True)
    archive = subprocess.run(
        ["git", "archive", commit, *PARTS], cwd=ROOT, capture_output=True, check=False)
    assert archive.returncode == 0, (
        f"commit {commit} is missing, run git fetch --unshallow: {archive.stderr.decode()}")
    subprocess.run(["tar", "-x", "-C", str(target)], input=archive.stdout, check=True)
    return f"{folder}:{ROOT / '.cache' / 'vendor'}"


def join(commit: str, folder: Path) -> tuple[Fleet, str, tuple[str, ...]]:
    """Let bare hosts join with the version. Returns the fleet, and the collections and options for its playbooks."""
    engine.ensure()
    if not all(succeeds("docker", "exec", host, "test", "!", "-e", "/etc/ringfleet") for host in hosts.existing()):
        hosts.down()
    names = hosts.up(3)
    inventory.write(names)
    fleet, archive = Fleet(names), jars.archive(CASSANDRA)
    cassandra = {"ringfleet_cassandra_archive": str(archive), "ringfleet_cassandra_checksum": f"sha256:{jars.sha256(archive)}"}
    # The drill comes after the upgrade. The older releases have none, and refuse its variable.
    options = ("-e", json.dumps(dict(cassandra, ringfleet_drill=False) if commit in WITH_POINTS else cassandra))
    collections = unpack(commit, folder / "released")
    code, output = fleet.playbook("join", *options, collections=collections)
    assert code == 0, output
    return fleet, collections, options
