# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads files that may or may not be text."""

from __future__ import annotations

import os

_LARGEST_TEXT = 256 << 10


def text_of(path: str) -> str:
    """The first 256 KiB of a text file. '' for other files, and if it cannot be read."""
    try:
        if not os.path.isfile(path):
            return ''
        with open(path, 'rb') as stream:
            content = stream.read(_LARGEST_TEXT)
    except OSError:
        return ''
    return '' if b'\0' in content else content.decode('utf-8', 'replace')
