# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Finds sparse files. rsync would read their holes as zeros, and send those."""

from __future__ import annotations

import os
import subprocess

from ...lib.files.changes import SKIP_NOT_DATA, null_terminated

# Fewer bytes in holes are sent sooner than another rsync has started.
_LEAST = 1 << 20
_BLOCK = 512


def sparse_files(path: str) -> list[bytes]:
    """The relative paths of the sparse files in a folder, or [b''] for such a file. Empty if all
    holes together are small. Skips what cannot be read: the copy reports that."""
    command = ['find', path + '/.' if os.path.isdir(path) else path, '-ignore_readdir_race',
               *SKIP_NOT_DATA, '-type', 'f', '-size', '+64k', '-printf', r'%s %b %P\0']
    found, total = [], 0
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as find:
        for entry in null_terminated(find.stdout) if find.stdout else ():
            size, blocks, name = entry.split(b' ', 2)
            unused = int(size) - int(blocks) * _BLOCK
            if unused > 0 and _has_hole((os.fsencode(path) + b'/' + name).rstrip(b'/')):
                found.append(name)
                total += unused
    return found if total >= _LEAST else []


def _has_hole(path: bytes) -> bool:
    """On a file system that compresses, files without holes have few blocks too."""
    try:
        # The application may have replaced the file with a link or a pipe.
        file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            return os.lseek(file, 0, os.SEEK_HOLE) < os.fstat(file).st_size
        finally:
            os.close(file)
    except OSError:
        return False
