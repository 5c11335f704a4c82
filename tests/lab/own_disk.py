# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts whose power cut loses what was not on the disk. "docker kill" alone keeps the page cache of the machine."""

from __future__ import annotations

import fcntl
import os
import struct
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .shell import LabError, run

VOLUME = "/lab-disk"
BOOT = ("sh", "-c", (Path(__file__).parent / "on_host" / "own_disk.sh").read_text(encoding="utf-8"))
_EXT4_IOC_SHUTDOWN, _NO_LOG_FLUSH = 0x8004587D, 2


def is_wanted() -> bool:
    """Whether new hosts get a disk of their own."""
    return bool(os.environ.get("LAB_DISKS"))


def create(host: str) -> None:
    """Format the disk of a host that has not started yet. It is a sparse file in the host's volume."""
    folder = run("docker", "inspect", "-f", "{{range .Mounts}}{{.Source}}{{end}}", host).strip()
    run("mkfs.ext4", "-q", "-E", "lazy_journal_init=1", f"{folder}/image", "40G")


@contextmanager
def losing_the_cache(host: str) -> Iterator[None]:
    """Kill the host inside this block. What it has not written to its disk is then dropped."""
    process = Path("/proc", run("docker", "inspect", "-f", "{{.State.Pid}}", host).strip())
    root = process / f"root{VOLUME}/root"
    if not root.exists():
        raise LabError(f"{host} has no disk of its own. Create the lab with LAB_DISKS=1, or with the part lab-disks")
    with ExitStack() as stack:
        # Otherwise the end of the host would unmount its file systems, which writes the cache.
        stack.enter_context((process / "ns/mnt").open("rb"))
        disk = os.open(root, os.O_RDONLY)
        stack.callback(os.close, disk)
        yield
        # Not earlier: the programs of the host must not see errors of their disk.
        fcntl.ioctl(disk, _EXT4_IOC_SHUTDOWN, struct.pack("I", _NO_LOG_FLUSH))
