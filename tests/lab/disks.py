# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real file systems for tests."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def mounted_xfs(parent: Path) -> Iterator[Path]:
    """Yields the root of a new disk with reflinks. It is a file in *parent*."""
    image, folder = parent / "disk.xfs", parent / "disk"
    folder.mkdir()
    with image.open("wb") as stream:
        # The smallest size that mkfs.xfs accepts.
        stream.truncate(300 << 20)
    for command in (["mkfs.xfs", "-q", image], ["mount", "-o", "loop", image, folder]):
        subprocess.run(command, check=True)
    try:
        yield folder
    finally:
        subprocess.run(["umount", folder], check=True)
