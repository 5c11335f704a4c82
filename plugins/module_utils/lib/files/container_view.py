# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the folder that a container has mounted with the folder at that path on the host.

If a disk is mounted late, its path looks right on the host, while the container still uses the
folder below the mount point.
"""

from __future__ import annotations

import os

from .mount_table import descriptor, mount_of, mounts


def has_local_folder(pid: int, mounted_at: str) -> bool:
    """Whether a container's mount is not on network storage. False if unknown. Never blocks.

    :param pid: a process of the container. :param mounted_at: its path for the folder.
    """
    try:
        found = [each for each in mounts(str(pid)) if each.point == mounted_at.rstrip('/')]
    except OSError:
        return False
    return bool(found) and not any(each.may_block for each in found)


def has_other_folder(pid: int, mounted_at: str, path: str) -> bool:
    """Whether the container's folder differs from the host's at this path. False if unknown.

    :param pid: a process of the container. :param mounted_at: its path for the folder.
    """
    try:
        with descriptor('/proc/%d/root%s' % (pid, mounted_at)) as found:
            # A symbolic link in the path may have led elsewhere.
            mount = (mount_of(found), mounted_at.rstrip('/'))
            is_theirs = any((each.number, each.point) == mount for each in mounts(str(pid)))
            return is_theirs and not os.path.samestat(os.fstat(found), os.stat(path))
    except OSError:
        return False
