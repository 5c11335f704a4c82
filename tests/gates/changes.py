# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has changed since the last release, by git."""

from __future__ import annotations

import subprocess
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from gates.choice import folder_of


@dataclass(frozen=True)
class Changes:
    """``lines``: {folder: the number of its changed lines}. ``retest``: the parts that commits name in a line ``Retest: PART``.

    ``releases`` counts all releases, and so moves the turn of the parts that nothing touches.
    """

    since: str
    lines: dict[str, int]
    retest: frozenset[str]
    releases: int


def since_last_release(root: Path) -> Changes:
    """The changes in a checkout, committed or not.

    The version rises with the work that it releases, so the last release is the one before the present version.
    """
    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, check=True).stdout

    releases = git("log", "--format=%h", "-G^version:", "--", "galaxy.yml").split()
    if len(releases) < 2:
        raise SystemExit("The last release is not in this clone. Run git fetch --unshallow.")
    since, lines = releases[1], Counter[str]()
    for entry in filter(None, git("diff", "--numstat", "--no-renames", "-z", since).split("\0")):
        added, removed, path = entry.split("\t", 2)
        # A binary file has "-" for both.
        lines[folder_of(path)] += max(1, sum(int(each) for each in (added, removed) if each != "-"))
    lines.update(folder_of(path) for path in git("ls-files", "-zo", "--exclude-standard").split("\0") if path)
    retest = git("log", "--format=%(trailers:key=Retest,valueonly)", f"{since}..").split()
    return Changes(since, dict(lines), frozenset(retest), len(releases))
