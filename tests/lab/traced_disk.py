# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An ext4 of its own and a mount of tracefs, for tests of the tracker. Only that disk is traced."""

from __future__ import annotations

import tempfile
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .shell import run


@contextmanager
def traced_disk(folder, size="2G", options="defaults", start=0, make=("mkfs.ext4", "-q", "-b", "4096")):
    """Yields (its mount point, that of tracefs). :param start: the first sector of a partition, or 0 for a whole disk."""
    # All mounts of tracefs show the same. After a killed run, pytest would delete the instances of others in its folder.
    image, disk, tracefs = folder / "image", folder / "disk", Path(tempfile.mkdtemp(prefix="rflab-tracefs-", dir="/run"))
    run("truncate", "-s", size, str(image))
    with ExitStack() as stack:
        stack.callback(tracefs.rmdir)
        device = run("losetup", "--find", "--show", *["--partscan"] * bool(start), str(image)).strip()
        stack.callback(run, "losetup", "--detach", device)
        if start:
            run("addpart", device, "1", str(start), str(image.stat().st_size // 512 - start))
            device += "p1"
        run(*make, device)
        for kind, source, point in ((("-o", options), device, disk), (("-t", "tracefs"), "tracefs", tracefs)):
            run("mount", "--mkdir", *kind, source, str(point))
            stack.callback(run, "umount", "--lazy", str(point))
        yield disk, tracefs
    image.unlink()
