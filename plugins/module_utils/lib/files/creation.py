# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""When files were created on their disk. Unlike their other times, programs cannot set that.

Python does not report this time, and the "stat" of uutils drops its decimals. So statx(2) is asked.
"""

from __future__ import annotations

import ctypes
import os
import struct
import subprocess

from .changes import find_time, null_terminated

_LIBC = ctypes.CDLL(None)
_AT_FDCWD, _AT_SYMLINK_NOFOLLOW, _STATX_BTIME = -100, 0x100, 0x800
# stx_mask and stx_btime of struct statx, which is the same on all architectures.
_STATX = struct.Struct('=I76xqI164x')


def created_ns(path: str) -> int:
    """When a file or folder was created, in nanoseconds since the epoch; 0 if that is unknown."""
    answer = ctypes.create_string_buffer(_STATX.size)
    failed = _LIBC.statx(_AT_FDCWD, os.fsencode(path), _AT_SYMLINK_NOFOLLOW, _STATX_BTIME, answer)
    mask, seconds, nanoseconds = _STATX.unpack(answer.raw)
    return int(seconds * 10**9 + nanoseconds) if not failed and mask & _STATX_BTIME else 0


def restored_file(path: str, from_ns: int, to_ns: int) -> str:
    """A file in a folder that was created between two times, but has older content; '' if there is
    none. Programs that restore backups give files their original times.

    :param from_ns: nanoseconds since the epoch, like ``to_ns``.
    """
    since = find_time(from_ns)
    command = ['find', '-H', path, '-type', 'f', '-newerct', since, '!', '-newermt', since,
               '-print0']
    # Files of a running application may vanish meanwhile, so errors do not count.
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as find:
        for name in null_terminated(find.stdout) if find.stdout else ():
            if from_ns < created_ns(os.fsdecode(name)) < to_ns:
                find.kill()
                return name.decode('utf-8', 'replace')
    return ''
