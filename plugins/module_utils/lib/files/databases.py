# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises databases in files. Many small applications keep theirs in the project folder."""

from __future__ import annotations

from collections.abc import Iterable

# The first bytes of each database of SQLite (the page "Database File Format" of SQLite).
SQLITE = b'SQLite format 3\0'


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
