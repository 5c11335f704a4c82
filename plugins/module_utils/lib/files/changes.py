# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Finds changed files in folders of any size. Python needs ten times as long as "find"."""

from __future__ import annotations

import errno
import os
import subprocess
import time
from collections.abc import Iterator
from typing import IO

from ...errors import FilesError
from ...names import NOT_DATA
from ..clock import STEP_MS

# A search of so many files takes a second at most, even if they are not in memory.
QUICK = 50_000
# By so much the time of a change may be too early: some file systems count whole seconds, and a
# small step of the clock is not noticed.
MARGIN_NS = 10**9 + STEP_MS * 10**6
# What "find" prints for each entry.
_MATCH, _OTHER = b'\1', b'\2'
_NAMES = [word for name in NOT_DATA for word in ('-o', '-name', name)]
# Arguments of "find", before its condition.
SKIP_NOT_DATA = ('(', *_NAMES[1:], ')', '-prune', '-o')


def has_changes(path: str, at_ns: int) -> bool:
    """Whether anything in a file or folder has changed since a time.

    :param at_ns: nanoseconds since the epoch.
    :raises FilesError: it cannot be read.
    """
    return bool(search(path, changed_after(at_ns)))


def changed_after(at_ns: int) -> list[str]:
    """The condition of "find" for what has changed after a time, in nanoseconds since the epoch."""
    since = find_time(at_ns)
    return ['-newermt', since, '-o', '-newerct', since]


def is_only_overwritten(folder: str, at_ns: int) -> bool:
    """Whether it is certain that since a time nothing was created, renamed or deleted in a folder,
    and that ``changed_after`` finds each file that was written. False with hard links, and with
    more than QUICK files. Arguments and errors as for ``has_changes``.
    """
    is_recent = ['(', *changed_after(at_ns - MARGIN_NS), ')']
    is_found = ['(', '-type', 'f', '(', *changed_after(at_ns), ')', ')']
    is_linked = ['-type', 'f', '-links', '+1']
    return search(folder, [*is_recent, '!', *is_found, '-o', *is_linked], QUICK) is False


def changed_here_since(path: str, at_ns: int, most: int | None = None) -> bool:
    """Like ``has_changes`` for copied files. Their times of modification do not count, because
    they are of another host's clock.

    :param most: check only so many files.
    """
    # After the clock was set back, unchanged files have times in the future.
    soon = find_time(time.time_ns() + 10**9)
    return bool(search(path, ['-newerct', find_time(at_ns), '!', '-newerct', soon], most))


def search(path: str, condition: list[str], most: int | None = None) -> bool | None:
    """Whether anything in a file or folder meets a condition of "find".

    :param most: return None if the first so many entries do not, and there are more.
    :raises FilesError: it cannot be read.
    """
    # The name of the folder itself does not matter.
    root = path + '/.' if os.path.isdir(path) else path
    command = ['find', root, '-ignore_readdir_race', *SKIP_NOT_DATA]
    command += ['(', *condition, ')', '-printf', r'\1', '-quit', '-o', '-printf', r'\2']
    # One pipe for both, so that many errors cannot block it. Their texts have no such bytes.
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env=in_english()) as find:
        output = find.stdout.read(-1 if most is None else most + 1) if find.stdout else b''
        if _MATCH in output:
            return True
        if most is not None and len(output) > most:
            find.kill()
            return None
    if reason := failure_of(find.returncode, output.replace(_OTHER, b''), root):
        raise FilesError('%s cannot be read: %s' % (path, reason))
    # Something has been deleted meanwhile.
    return bool(find.returncode)


def null_terminated(stream: IO[bytes]) -> Iterator[bytes]:
    """The entries in the output of "find", each of which ends with a null byte."""
    rest = b''
    while chunk := stream.read(1 << 16):
        *entries, rest = (rest + chunk).split(b'\0')
        yield from entries


def in_english() -> dict[str, str]:
    """The environment of a "find" whose errors go to ``failure_of``."""
    return {**os.environ, 'LC_ALL': 'C'}


def failure_of(status: int, errors: bytes, top: str) -> str:
    """Why "find" has failed, or ''. It reports folders that vanish despite its option for that."""
    lines = errors.decode('utf-8', 'replace').splitlines()
    if status == 1 and lines and os.path.lexists(top):
        return next((each for each in lines if not each.endswith(os.strerror(errno.ENOENT))), '')
    return (*lines, 'find exited with status %d' % status)[0] if status else ''


def find_time(at_ns: int) -> str:
    """Nanoseconds since the epoch, as an argument of "find"."""
    return '@%d.%09d' % divmod(at_ns, 10**9)
