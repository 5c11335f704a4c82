# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the Python files that are newer than the first release with ruff, and those of the product with mypy too.

older_files.txt lists the files that are exempt. Galaxy's style check exempts none.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

from gates.part import ROOT, Log, Outcome

OLDER = Path(__file__).with_name("older_files.txt")
# Galaxy runs flake8 with these options, but "make test" has no time for its whole import.
GALAXY_OPTIONS = ["--isolated", "--extend-ignore=E402", "--select=E,F,W", "--max-line-length=160"]


def newer_files() -> list[str]:
    """The paths of all Python files that are not exempt."""
    listed = subprocess.run(
        ["git", "ls-files", "-coz", "--exclude-standard", "*.py"], cwd=ROOT, check=True, capture_output=True, text=True).stdout
    older = set(OLDER.read_text(encoding="utf-8").splitlines())
    return sorted(name for name in listed.split("\0") if name and name not in older and (ROOT / name).is_file())


def run(log: Log) -> Outcome:
    """Run the tools. Each counts as one test."""
    files = newer_files()
    product = [name for name in files if name.startswith("plugins/")]
    commands = {
        "ruff": ["ruff", "check", "--no-cache", *files],
        "mypy": ["mypy", "--cache-dir=.cache/mypy", *product],
        "flake8": ["flake8", *GALAXY_OPTIONS, "plugins"],
    }
    failed = [name for name, command in commands.items() if log.run(command)]
    return Outcome(len(commands) - len(failed), len(failed), " ".join(failed) or f"{len(files)} files")
