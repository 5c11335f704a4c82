# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the delivered files in the project's folder."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path

from ...errors import FilesError
from ...lib.files.archive import digest_of
from ...names import ASIDE
from .request import SECRET_MODE

_FOLDER_MODE = 0o755


class Folder:
    """Paths are relative to it. Methods raise OSError."""

    def __init__(self, path: str) -> None:
        self.path = path

    def digest(self, path: str) -> str:
        """The SHA-256 of a file, '' if it is missing, or another text for a folder with content.

        Docker creates an empty folder in place of a mounted file that is missing.
        """
        found = Path(self.path, path)
        if not found.is_symlink() and found.is_dir() and not any(found.iterdir()):
            return ''
        return digest_of(str(found))

    def mode(self, path: str) -> int:
        """The permissions of a file, or 0."""
        found = Path(self.path, path)
        return found.stat().st_mode & 0o777 if found.is_file() else 0

    def is_private(self, path: str) -> bool:
        """Whether it is a file that other users cannot read."""
        return bool(mode := self.mode(path)) and not mode & 0o004

    def new_mode(self, path: str, sent: int) -> int:
        """The permissions for a file that comes with some. A private file stays so."""
        now = self.mode(path)
        return now if self.is_private(path) and (sent != SECRET_MODE or not now & 0o077) else sent

    def owner(self, path: str) -> tuple[int, ...]:
        """The user and the group of a file, or nothing."""
        found = Path(self.path, path)
        return (found.stat().st_uid, found.stat().st_gid) if found.is_file() else ()

    def read(self, path: str) -> bytes:
        """The content of a file, or nothing. Follows no link, which a container may have made."""
        found = Path(self.path, path)
        return found.read_bytes() if self._is_inside(found) and found.is_file() else b''

    def check(self, path: str) -> None:
        """:raises FilesError: a file cannot be written there."""
        found = Path(self.path, path)
        if not self._is_inside(found.parent):
            raise FilesError('The path %s contains a symbolic link on the host' % found,
                             'Remove the link, or take the file out of the source.')

    def write(self, path: str, content: bytes, mode: int, user: int = -1, group: int = -1) -> None:
        """Replace a file at once. A container that mounts only this file keeps the former one."""
        target = Path(self.path, path)
        for each in reversed(target.parents):
            if not each.is_dir():
                each.mkdir()
                each.chmod(_FOLDER_MODE)
        if target.is_dir() and not target.is_symlink():
            target.rmdir()
        # Moves and versions leave out files with this name.
        file, partial = tempfile.mkstemp(prefix='.new' + ASIDE, dir=target.parent)
        try:
            with open(file, 'wb') as stream:
                stream.write(content)
                stream.flush()
                os.fchown(file, user, group)
                os.fchmod(file, mode)
                os.fsync(file)
            os.replace(partial, target)
        finally:
            Path(partial).unlink(missing_ok=True)

    def _is_inside(self, path: Path) -> bool:
        return path.resolve() == Path(self.path).resolve() / path.relative_to(self.path)
