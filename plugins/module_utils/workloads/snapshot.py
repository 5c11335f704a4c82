# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Copies of data that share their blocks with the original (reflinks). On XFS and Btrfs they take almost no time and no space."""
from __future__ import annotations

import fcntl
import os
import subprocess
import tempfile

from ..errors import FilesError

# The ioctl FICLONE of linux/fs.h, which the module fcntl does not name.
_CLONE = 0x40049409


def can_snapshot(path, folder):
    """Whether ``snapshot`` can copy a path into a folder, which this creates."""
    os.makedirs(folder, exist_ok=True)
    return os.stat(path).st_dev == os.stat(folder).st_dev and _has_reflinks(folder)


def snapshot(path, new):
    """Create the folder or file ``new`` with the present content of ``path``. Returns False, and creates nothing, if their disk has no reflinks.

    :raises FilesError: the copy failed.
    """
    if not can_snapshot(path, os.path.dirname(new)):
        return False
    done = subprocess.run(['cp', '-a', '--reflink=always', path, new], capture_output=True, text=True, check=False)
    if done.returncode:
        raise FilesError('%s cannot be copied: %s' % (path, done.stderr.partition('\n')[0]))
    return True


def _has_reflinks(folder):
    """Tried with an empty file, because "cp" would create all folders before it fails."""
    with tempfile.TemporaryFile(dir=folder) as one, tempfile.TemporaryFile(dir=folder) as other:
        try:
            fcntl.ioctl(other, _CLONE, one.fileno())
        except OSError:
            return False
    return True
