# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps what a pause must copy beside its large files in memory, so that it needs no network.

The staged folder has only what has changed. Rules keep rsync from deleting all else over there.
"""

from __future__ import annotations

import os
import re
import stat
import tempfile
from collections.abc import Collection, Iterator
from pathlib import Path, PurePosixPath

from .local_copies import LocalCopies

# For one folder, and for all. They count as the watcher's memory, each file with at least one page.
_MOST_BYTES, _MOST_IN_ALL, _PAGE = 8 << 20, 24 << 20, 4096
# rsync compares each name with each rule.
_MOST_RULES = 5000
_RSYNC = ('rsync', '-aAXS', '--numeric-ids', '--modify-window=-1', '--from0',
          # A program of the host is not paused, and may let a file grow meanwhile.
          '--max-size=%d' % _MOST_BYTES)
_TOP = PurePosixPath('.')


class Staged:
    """``rsync --delete`` of ``folder`` with the filters in ``rules`` completes the other copy."""

    def __init__(self, home: str, name: str, size: int) -> None:
        self._all = tempfile.TemporaryDirectory(prefix='pause-%d-' % size, dir=home)
        self.files = Path(self._all.name, 'files')
        self.folder = self.files / name
        self.listed, self.rules = Path(self._all.name, 'listed'), Path(self._all.name, 'rules')

    def close(self) -> None:
        """Delete it."""
        self._all.cleanup()


def stage(folder: str, changed: Collection[str], home: str) -> Staged | None:
    """None if the changes are not that simple, or memory is short. They must be sent at once then.

    Only for paused applications: rsync before 3.5 follows a link that replaces a folder meanwhile.

    :param changed: the relative paths of all changed files and folders, with "." for the folder.
    :param home: a folder in memory.
    """
    top, paths, staged = Path(folder), set(map(PurePosixPath, changed)), None
    try:
        statuses = {each: (top / each).lstat() for each in paths}
        folders = {each for each, status in statuses.items() if stat.S_ISDIR(status.st_mode)}
        files = [status for each, status in statuses.items() if each not in folders]
        size = sum(each.st_size + _PAGE for each in files)
        used = sum(int(each.name.split('-')[1]) for each in Path(home).glob('pause-*'))
        if size > min(_MOST_BYTES, _MOST_IN_ALL - used):
            return None
        # A folder may have been renamed there. What is in it keeps its times.
        if any(each.parent in folders for each in folders - {_TOP}) or (
                any(each.st_nlink > 1 for each in files)):
            return None
        above = {parent for each in paths for parent in each.parents} - folders
        rules = [b'P %s/*\0' % _escaped(each) for each in above]
        for rule in _kept(top, folders, paths):
            rules.append(rule)
            if len(rules) > _MOST_RULES:
                return None
        staged = Staged(home, top.name, size)
        staged.rules.write_bytes(b''.join(rules))
        # From the folder above, because rsync takes "." for all that is in it.
        staged.listed.write_bytes(b''.join(
            b'./%s\0' % os.fsencode(top.name / each) for each in paths | above))
        status = LocalCopies().run([*_RSYNC, '--files-from=%s' % staged.listed,
                                    '%s/' % top.parent, '%s/' % staged.files])[0]
        if not status and all(os.path.lexists(staged.folder / each) for each in paths):
            return staged
    except OSError:
        # The transfer in its place reports what is wrong with the data.
        pass
    if staged is not None:
        staged.close()
    return None


def _kept(top: Path, folders: Collection[PurePosixPath],
          paths: Collection[PurePosixPath]) -> Iterator[bytes]:
    """A rule for each unchanged entry of the changed folders."""
    for folder in folders:
        with os.scandir(top / folder) as entries:
            for path in (folder / each.name for each in entries):
                if path not in paths:
                    name = os.fsencode('/%s' % path)
                    # Only in a pattern with wildcards, a backslash escapes.
                    yield b'P %s\0' % (_escaped(path) if re.search(rb'[*?[]', name) else name)


def _escaped(path: PurePosixPath) -> bytes:
    return b''.join(b'/' + re.sub(rb'[*?[\\]', rb'\\\g<0>', os.fsencode(each))
                    for each in path.parts)
