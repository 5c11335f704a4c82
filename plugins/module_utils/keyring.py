# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sealing keys that a watcher has during and after a rotation."""

from __future__ import annotations


class Keyring(bytes):
    """The present key, with the former ones for the few uses that need them.

    ``first``: the key of generation 1. It protects nothing, and only keeps digests and tags the
    same. ``writing``: seals and signs. ``accepted``: open and verify.

    :param former: the key that other hosts may still use.
    :param writes_former: whether other hosts may still lack the present key.
    """

    first: bytes
    writing: bytes
    accepted: tuple[bytes, ...]

    def __new__(cls, present: bytes, first: bytes = b'', former: bytes = b'',
                writes_former: bool = False) -> Keyring:
        made = super().__new__(cls, present)
        made.first = first or present
        made.writing = former if former and writes_former else present
        made.accepted = (present, former) if former else (present,)
        return made


def keyring(key: bytes) -> Keyring:
    """A plain key is that of a fleet that was never rotated."""
    return key if isinstance(key, Keyring) else Keyring(key)
