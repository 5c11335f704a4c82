# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes data of workloads, but nothing on another disk that is mounted below it."""

from __future__ import annotations

import os
import shutil

from ...errors import FilesError
from .mount_table import mounted_below


def delete(path: str) -> None:
    """Delete a file or folder with everything in it, if there is any.

    :raises FilesError: that is not possible, or something is mounted below the path. Nothing has
    been deleted in the second case.
    """
    mounted = mounted_below(os.path.realpath(path)) if not os.path.islink(path) else []
    if mounted:
        raise FilesError(
            '%s cannot be deleted: %s is mounted there' % (path, ', '.join(mounted)),
            'Unmount it and try again.',
        )
    try:
        if os.path.isdir(path) and not os.path.islink(path):
            shutil.rmtree(path)
        elif os.path.lexists(path):
            os.unlink(path)
    except OSError as exc:
        raise FilesError('%s cannot be deleted: %s' % (path, exc)) from exc
