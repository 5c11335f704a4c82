# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the log of a container. Pure."""

from __future__ import annotations

from .layer import ns_of


def log_of(raw: bytes) -> list[tuple[int, str]]:
    """Parse the bytes of a log with Docker's timestamps into ``[(nanoseconds, text), ...]``.

    Docker ends a line only at a line feed. Splitting at carriage returns as well would tear
    progress bars apart.
    """
    found = []
    for line in raw.decode('utf-8', 'replace').split('\n'):
        stamp, _space, text = line.partition(' ')
        try:
            found.append((ns_of(stamp), text))
        except ValueError:
            # The rest of a line that exceeded the maximum length, or the end of the log.
            continue
    return found
