# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restic for the lab and the tests, from the package of Debian 13, packed as its makers publish it."""

from __future__ import annotations

import bz2
import tempfile
from pathlib import Path

from . import packages
from .shell import LAB_CACHE, lock, run, say

SUITE = "trixie"


def program() -> Path:
    """Return the path of the program, and download it if it is not cached."""
    target = LAB_CACHE / f"restic-{SUITE}" / "restic"
    with lock("restic"):
        if not target.exists():
            say(f"downloading restic of Debian's {SUITE}")
            target.parent.mkdir(exist_ok=True)
            with tempfile.TemporaryDirectory(dir=LAB_CACHE) as work:
                [package] = packages.download(SUITE, ("restic",), Path(work))
                run("dpkg-deb", "-x", str(package), f"{work}/root")
                unpacked = Path(work, "root/usr/bin/restic")
                target.with_suffix(".bz2").write_bytes(bz2.compress(unpacked.read_bytes(), 1))
                unpacked.rename(target)
    return target


def archive() -> Path:
    """Return the path of the compressed program."""
    return program().with_suffix(".bz2")
