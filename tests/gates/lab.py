# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts on the lab, with real Docker and Cassandra. Molecule creates the hosts once; all parts share them."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable

from lab import inventory

from gates import counting
from gates.part import CACHE, ROOT, Log, Outcome

# The number of hosts that the scenario CREATOR creates; all other scenarios use them.
HOSTS = 3
CREATOR = "default"
# Must match the path in .config/molecule/config.yml.
REPORT = CACHE / "logs" / "molecule.xml"


def up(log: Log, disks: bool = False) -> Outcome:
    """Remove the hosts of an earlier run and create new ones. Each host counts as one test. ``disks``: as in lab/own_disk.py."""
    if not (ROOT / "tests" / "lab").is_dir():
        return Outcome(0, 1, "missing: tests/lab")
    log.run(["molecule", "reset", "-s", CREATOR])
    for command in ([sys.executable, "-m", "lab", "engine"], [sys.executable, "-m", "lab", "down"], ["molecule", "create", "-s", CREATOR]):
        code = log.run(command, env={"LAB_DISKS": "1"} if disks else {})
        if code:
            return Outcome(0, 1, f"{' '.join(command[1:])}: exit code {code}", tuple(log.read().strip().splitlines()[-1:]))
    return Outcome(HOSTS, 0, f"{HOSTS} hosts")


def join(log: Log) -> Outcome:
    """Let the hosts join. Counts as one test."""
    code = log.run(["ansible-playbook", "-i", str(inventory.FILE), "ringfleet.core.join"])
    return Outcome(0, 1, f"exit code {code}") if code else Outcome(1, 0)


def has_registry() -> bool:
    """Whether Docker Hub answers."""
    return not subprocess.run(["timeout", "20", "docker", "manifest", "inspect", "debian:12"], capture_output=True, check=False).returncode


def molecule(scenario: str, *steps: str) -> Callable[[Log], Outcome]:
    """The function of a part that runs a scenario on the lab. Counts each step as one test, plus the tests that ``verify`` runs."""

    def run(log: Log) -> Outcome:
        if not (ROOT / "molecule" / scenario / "molecule.yml").is_file():
            return Outcome(0, 1, f"missing: molecule/{scenario}")
        log.run(["molecule", "reset", "-s", scenario])
        try:
            return _run_scenario(log, scenario, steps)
        finally:
            # Also after a failure: what is left of the scenario would disturb the parts after it.
            log.run(["molecule", "cleanup", "-s", scenario])

    return run


def _run_scenario(log: Log, scenario: str, steps: tuple[str, ...]) -> Outcome:
    REPORT.unlink(missing_ok=True)
    for done, step in enumerate(steps):
        code = log.run(["molecule", step, "-s", scenario], minutes=25)
        if code:
            return Outcome(done, 1, f"molecule {step}: exit code {code}")
    code = log.run(["molecule", "verify", "-s", scenario], minutes=25)
    if not REPORT.exists():
        return Outcome(len(steps), 1, f"molecule verify: exit code {code}, no test report")
    verified = counting.junit(REPORT.read_text(encoding="utf-8"))
    failed = max(verified.failed, 1) if code else verified.failed
    return Outcome(len(steps) + verified.passed, failed, f"{verified.passed} verified", verified.names)


def down() -> None:
    """Remove the lab if it exists, unless KEEP is set."""
    if os.environ.get("KEEP") or not (ROOT / "tests" / "lab").is_dir():
        return
    Log(CACHE / "logs" / "lab-down.log").run([sys.executable, "-m", "lab", "down"], minutes=5)
