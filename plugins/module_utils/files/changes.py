# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds changed files in folders of any size. Python needs ten times as long as "find"."""

from __future__ import annotations

import os
import subprocess

from ..errors import FilesError
from ..names import NOT_DATA


def has_changes(path: str, at_ns: int) -> bool:
    """Whether anything in a file or folder has changed since a time.

    :param at_ns: nanoseconds since the epoch.
    :raises FilesError: it cannot be read.
    """
    since = '@%d.%09d' % divmod(at_ns, 10**9)
    return _finds(path, ['-newermt', since, '-o', '-newerct', since])


def changed_here_since(path: str, at_ns: int) -> bool:
    """Like ``has_changes`` for copied files. Their times of modification do not count, because
    they are of another host's clock.
    """
    return _finds(path, ['-newerct', '@%d.%09d' % divmod(at_ns, 10**9)])


def _finds(path: str, condition: list[str]) -> bool:
    ignored = [word for name in NOT_DATA for word in ('-name', name, '-o')]
    # The name of the folder itself does not matter.
    root = path + '/.' if os.path.isdir(path) else path
    command = ['find', root, '-ignore_readdir_race', '(', *ignored[:-1], ')', '-prune', '-o']
    command += ['(', *condition, ')', '-print', '-quit']
    done = subprocess.run(command, capture_output=True, text=True, errors='replace', check=False)
    if done.returncode and not done.stdout:
        raise FilesError('%s cannot be read: %s' % (path, done.stderr.partition('\n')[0]))
    return bool(done.stdout)
