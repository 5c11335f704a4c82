# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises databases in files. Many small applications keep theirs in the project folder."""

from __future__ import annotations

import os
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import islice

# The first bytes of each database of SQLite (the page "Database File Format" of SQLite).
SQLITE = b'SQLite format 3\0'
# PostgreSQL, MySQL or MariaDB, and MongoDB have these in their folders.
SERVER_FILES = ('PG_VERSION', 'ibdata1', 'WiredTiger')
# Package managers, browsers and caches keep databases in these folders, and make them again.
DISPOSABLE = frozenset(('.cache', '.pki', 'cache', 'dnf', 'node_modules', 'rpm', 'tmp', 'yum'))
_SMALLEST_PAGE, _H2 = 512, '.mv.db'
_GONE = (FileNotFoundError, NotADirectoryError)
# Each container is searched every minute. A folder with more entries has uploads or libraries.
_MOST_ENTRIES, _MOST_IN_A_FOLDER = 10_000, 500


def database_in(folder: str, since_ns: int) -> str:
    """The first of ``databases_in``, or ''."""
    return next(databases_in(folder, since_ns), '')


def databases_in(folder: str, since_ns: int) -> Iterator[str]:
    """The paths of database files in a writable layer or a volume. Searches the top folders first.

    Follows no links, because their targets are paths inside the container.

    :param since_ns: an older file is from the image. Opening it for writing has copied it here.
    """
    folders, left = deque([folder]), _MOST_ENTRIES
    while folders and left > 0:
        # The container deletes files meanwhile.
        with suppress(*_GONE), os.scandir(folders.popleft()) as found:
            for each in sorted(islice(found, _MOST_IN_A_FOLDER), key=lambda entry: entry.name):
                left -= 1
                if each.is_dir(follow_symlinks=False) and each.name not in DISPOSABLE:
                    folders.append(each.path)
                elif each.is_file(follow_symlinks=False) and _is_written_database(each, since_ns):
                    yield each.path


def _is_written_database(entry: os.DirEntry[str], since_ns: int) -> bool:
    stat, main = entry.stat(), entry.path.removesuffix('-wal')
    return stat.st_mtime_ns >= since_ns and (
        entry.name in SERVER_FILES or entry.name.endswith(_H2) or (
            stat.st_size % _SMALLEST_PAGE == 0 and has_database([entry.path])) or (
            # Until a checkpoint, the commits of SQLite are only in its log.
            entry.name.endswith('-wal') and stat.st_size > 0 and os.path.isfile(main) and (
                not os.path.islink(main) and has_database([main]))))


def has_database(paths: Iterable[str]) -> bool:
    """Whether one of these files is a database. Skips those that cannot be read."""
    for path in paths:
        try:
            with open(path, 'rb') as stream:
                if stream.read(len(SQLITE)) == SQLITE:
                    return True
        except OSError:
            continue
    return False
