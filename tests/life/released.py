# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A released version of this collection, from the history of this repository."""

from __future__ import annotations

import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PARTS = ("plugins", "roles", "playbooks", "meta", "galaxy.yml")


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
