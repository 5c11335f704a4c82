# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Speeds up a copy within one host, for which an application is waiting.

rsync passes all data through two processes. cp lets the kernel copy it, and on XFS and Btrfs it
only shares the blocks (reflinks).
"""

from __future__ import annotations

import os
from fnmatch import fnmatch

from ...names import NOT_DATA
from .local_copies import LocalCopies


def prefill(path: str, new: str, copies: LocalCopies | None = None) -> None:
    """Copy the content of the folder ``path`` if ``new`` is a folder without data.

    The caller must run rsync afterwards, which completes the copy or reports why it cannot. cp sets
    the time of a file last, so rsync also recognises a file that was interrupted.
    """
    # In a folder with content, cp could write through a symbolic link.
    if os.path.isdir(path) and _is_empty(new):
        (copies or LocalCopies()).run(['cp', '-a', '--reflink=auto', '--', path + '/.', new + '/'],
                                      new)


def _is_empty(folder: str) -> bool:
    try:
        names = os.listdir(folder)
    except OSError:
        return False
    return all(any(fnmatch(name, pattern) for pattern in NOT_DATA) for name in names)
