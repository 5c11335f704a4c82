# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The disks of this host: their free space, and their unwritten pages."""

from __future__ import annotations

import os
import subprocess
from dataclasses import dataclass

from .mount_table import local_disks, mounts

# Background work writes at most so many bytes before it waits for the disk. The ring's writes
# would otherwise queue up behind gigabytes, and time out.
MOST_UNWRITTEN = 32 << 20


@dataclass(frozen=True)
class Room:
    """``device``: tells disks apart. ``free`` and ``total``: bytes. ``entries``: share of the files
    that it can still create.
    """

    device: int
    free: int
    total: int
    entries: float = 1.0


def room(path: str) -> Room | None:
    """The Room on the disk of a path, as a process without special rights has it; None if the path
    does not exist.
    """
    try:
        found, device = os.statvfs(path), os.stat(path).st_dev
    except OSError:
        return None
    # Some file systems, such as btrfs, do not count entries.
    entries = found.f_favail / found.f_files if found.f_files else 1.0
    return Room(device, found.f_bavail * found.f_frsize, found.f_blocks * found.f_frsize, entries)


def sync() -> None:
    """Write all modified pages to the local disks."""
    table = mounts()
    if not any(each.is_network_storage for each in table):
        os.sync()
        return
    # sync(2) would wait for a server that hangs, and not even SIGKILL ends that. A mount may have
    # vanished, or only its owner may open it. The sync of uutils would then skip all others.
    for path in local_disks(table):
        sync_disk_of(path)


def sync_disk_of(path: str) -> None:
    """Write the modified pages of one file system, if the path exists."""
    subprocess.run(['sync', '-f', '--', path], stderr=subprocess.DEVNULL, check=False)
