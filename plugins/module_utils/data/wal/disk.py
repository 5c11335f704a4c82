# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes parts of files. All methods raise FilesError."""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Iterable

from ...errors import FilesError
from ...lib.files.no_links import found, regular
from .writes import Writes


class Disk:
    """A container may control everything below ``root``, so no link in ``path`` is followed."""

    def read(self, root: str, path: str, offset: int, size: int) -> bytes:
        """Fewer bytes at the end of the file, and none if it is missing."""
        with regular(root, path) as file:
            return b'' if file is None else os.pread(file, size, offset)

    def names(self, root: str, path: str = '') -> list[str]:
        """The sorted names in a folder, if there is one."""
        with found(root, path) as file:
            if file is None or not stat.S_ISDIR(os.fstat(file).st_mode):
                return []
            return sorted(os.listdir('/proc/self/fd/%s' % file))

    def link(self, root: str, path: str) -> str:
        """Where a symbolic link leads; '' for anything else."""
        with found(root, path) as file:
            if file is None or not stat.S_ISLNK(os.fstat(file).st_mode):
                return ''
            return os.readlink('', dir_fd=file)

    def inode(self, root: str, path: str) -> int:
        """Tells a file from its copies; 0 if it is missing."""
        with found(root, path) as file:
            return 0 if file is None else os.fstat(file).st_ino

    def modified_ns(self, root: str, path: str) -> int:
        """Wall-clock nanoseconds of the last write; 0 if the file is missing."""
        with found(root, path) as file:
            return 0 if file is None else os.fstat(file).st_mtime_ns

    def watch(self, folders: Iterable[tuple[str, str]]) -> Writes:
        """The Writes in folders, each given as (root, path). The caller closes them."""
        with contextlib.ExitStack() as opened:
            return Writes([opened.enter_context(found(*each)) for each in folders])

    def write(self, path: str, offset: int, data: bytes) -> None:
        """Creates the file and its folders, for root alone."""
        try:
            _make_folder(os.path.dirname(path))
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600), 'wb') as file:
                file.seek(offset)
                file.write(data)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (path, exc.strerror)) from exc

    def sync(self, path: str) -> None:
        """Write a file or a folder to its disk, if it exists."""
        try:
            with contextlib.suppress(FileNotFoundError):
                file = os.open(path, os.O_RDONLY)
                try:
                    os.fdatasync(file)
                finally:
                    os.close(file)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (path, exc.strerror)) from exc


def _make_folder(path: str) -> None:
    if not os.path.isdir(path):
        _make_folder(os.path.dirname(path))
        os.makedirs(path, 0o700, exist_ok=True)
