# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Tells a folder from a later one at the same path."""

from __future__ import annotations

import os
import subprocess


def identity(path: str) -> str:
    """The number of a folder on its disk and the second of its creation; '' if there is none. A
    file has only the text "file", because many programs replace a file to change it.

    Disks use the number of a deleted folder again, and Python does not tell the time of creation.
    """
    if not os.path.isdir(path):
        return 'file' if os.path.exists(path) else ''
    done = subprocess.run(
        ['stat', '--dereference', '--format=%i %W', '--', path],
        capture_output=True,
        text=True,
        check=False,
    )
    return done.stdout.strip()
