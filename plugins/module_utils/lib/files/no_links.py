# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds files in folders that a container controls, so that no symbolic link may be followed."""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Iterator

from ...errors import FilesError
from .mount_table import descriptor


@contextlib.contextmanager
def found(root: str, path: str) -> Iterator[int | None]:
    """A descriptor that only names the file, or None: opening a device or a pipe could block.

    :raises FilesError: also for an OSError inside the context.
    """
    try:
        with contextlib.ExitStack() as opened:
            file = None
            try:
                for name in (root + '/.', *filter(None, path.split('/'))):
                    file = os.open(name, os.O_PATH | os.O_NOFOLLOW, dir_fd=file)
                    opened.callback(os.close, file)
            except (FileNotFoundError, NotADirectoryError):
                file = None
            yield file
    except OSError as exc:
        raise FilesError('%s/%s cannot be read: %s' % (root, path, exc.strerror)) from exc


@contextlib.contextmanager
def regular(root: str, path: str, flags: int = os.O_RDONLY) -> Iterator[int | None]:
    """An open regular file, or None. Raises as ``found`` does."""
    with found(root, path) as file:
        if file is None or not stat.S_ISREG(os.fstat(file).st_mode):
            yield None
            return
        with descriptor('/proc/self/fd/%s' % file, flags) as opened:
            yield opened
