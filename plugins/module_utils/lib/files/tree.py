# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Lists, packs and unpacks trees of files that are too large for the memory. Raises FilesError."""

from __future__ import annotations

import os
import stat
import subprocess
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from ...errors import FilesError

_EXACT = ('--numeric-owner', '--acls', '--xattrs', '--xattrs-include=*')


class Entry(NamedTuple):
    """A folder, file or link. ``modified``: second since the epoch."""

    path: str
    is_folder: bool
    size: int
    modified: int


def entries(path: str, is_wanted: Callable[[str], bool]) -> Iterator[Entry]:
    """A path and the wanted paths below it, sorted. Follows no link."""
    try:
        found = os.lstat(path)
        names = sorted(os.listdir(path)) if stat.S_ISDIR(found.st_mode) else None
    except FileNotFoundError:
        return
    except OSError as exc:
        raise FilesError('%s cannot be read: %s' % (path, exc)) from exc
    if names is not None or stat.S_ISREG(found.st_mode) or stat.S_ISLNK(found.st_mode):
        yield Entry(path, names is not None, found.st_size, int(found.st_mtime))
    for each in filter(is_wanted, (os.path.join(path, name) for name in names or ())):
        yield from entries(each, is_wanted)


def as_tar(folder: str, paths: Iterable[str]) -> Iterator[bytes]:
    """A tar file with these paths, which are relative to a folder."""
    with open(os.memfd_create('names'), 'w+b') as names:
        names.writelines(os.fsencode(each) + b'\0' for each in paths)
        names.seek(0)
        with subprocess.Popen(
                # With these times, restic would store unchanged files again.
                ['tar', '--create', *_EXACT, '--pax-option=delete=atime,delete=ctime',
                 '--directory', folder, '--no-recursion', '--null', '--files-from=-'],
                stdin=names, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as tar:
            yield from iter(lambda: tar.stdout.read(1 << 20) if tar.stdout else b'', b'')
    if tar.returncode:
        raise FilesError('%s has changed while it was read' % folder)


def untar(path: str, folder: str) -> None:
    """Write the content of a tar file into an empty folder."""
    done = subprocess.run(['tar', '--extract', *_EXACT, '--file', path, '--directory', folder],
                          capture_output=True, text=True, errors='replace', check=False)
    if done.returncode:
        raise FilesError('%s cannot be written: %s' % (folder, done.stderr.partition('\n')[0]))
