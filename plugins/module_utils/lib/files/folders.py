# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the folders above the files of a workload. They decide who can reach those files."""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Iterable, Mapping, Sequence

from ...errors import FilesError


def parents(paths: Iterable[str]) -> set[str]:
    """All folders above these absolute paths, except the root."""
    return {path[:end] for path in paths for end, each in enumerate(path) if end and each == '/'}


def permissions(folders: Iterable[str]) -> dict[str, list[int]]:
    """{folder: [user id, group id, mode]}. Raises FilesError if one cannot be read."""
    try:
        found = {each: os.stat(each) for each in folders}
    except OSError as exc:
        raise FilesError('The files of the project cannot be read: %s' % exc) from exc
    return {path: [each.st_uid, each.st_gid, stat.S_IMODE(each.st_mode)]
            for path, each in found.items()}


def create_folders(wanted: Mapping[str, Sequence[int]]) -> None:
    """Create the missing folders of a result of ``permissions``. Raises FilesError."""
    for path, (user, group, mode) in sorted(wanted.items()):
        try:
            make_parents(path)
            # It stays private if the host dies before the next two steps.
            os.mkdir(path, 0o700)
            # Some file systems, such as FAT, have neither owners nor modes.
            with contextlib.suppress(PermissionError):
                os.chown(path, user, group)
            with contextlib.suppress(PermissionError):
                os.chmod(path, mode)
        except FileExistsError:
            # A folder of this host may hold other things too.
            continue
        except OSError as exc:
            raise FilesError('%s cannot be created: %s' % (path, exc),
                             'Check the path and the space on its disk.') from exc


def make_parents(path: str) -> None:
    """Create the missing folders above a path, readable for all. Raises OSError."""
    parent = os.path.dirname(path)
    if not os.path.isdir(parent):
        make_parents(parent)
        os.mkdir(parent)
        # Whatever the umask of this process is.
        os.chmod(parent, 0o755)
