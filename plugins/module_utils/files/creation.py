# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When files were created on their disk. Unlike their other times, programs cannot set that.

Python does not report this time, so "stat" is asked. It prints 0 for file systems without it.
"""

from __future__ import annotations

import subprocess

from .changes import find_time

_FORMAT = '--printf=%.9W %n\\n'


def created_ns(path: str) -> int:
    """When a file or folder was created, in nanoseconds since the epoch; 0 if that is unknown."""
    done = subprocess.run(['stat', _FORMAT, '--', path], capture_output=True, check=False)
    return _parsed(done.stdout)[0]


def restored_file(path: str, from_ns: int, to_ns: int) -> str:
    """A file in a folder that was created between two times, but has older content; '' if there is
    none. Programs that restore backups give files their original times.

    :param from_ns: nanoseconds since the epoch, like ``to_ns``.
    """
    since = find_time(from_ns)
    command = ['find', '-H', path, '-type', 'f', '-newerct', since, '!', '-newermt', since,
               '-exec', 'stat', _FORMAT, '--', '{}', '+']
    # Files of a running application may vanish meanwhile, so errors do not count.
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as find:
        for line in find.stdout or ():
            created, name = _parsed(line)
            if from_ns < created < to_ns:
                find.kill()
                return name
    return ''


def _parsed(line: bytes) -> tuple[int, str]:
    """(time of creation, name) in a line of "stat"; (0, '') for the rest of a name with a line
    break.
    """
    created, _space, name = line.rstrip(b'\n').partition(b' ')
    # The decimal separator depends on the locale.
    digits = created.replace(b'.', b'').replace(b',', b'')
    return (int(digits), name.decode('utf-8', 'replace')) if digits.isdigit() else (0, '')
