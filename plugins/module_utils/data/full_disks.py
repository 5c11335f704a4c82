# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns before the disks of this host are full. Old data is never deleted to make room: that is for
a person to decide.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ..lib.files.disk import Room
from ..lib.problems import kinds
from ..lib.problems.problem import Problem

# A disk counts as nearly full below this share, unless it still has many bytes.
_SHARE, _MANY = 0.1, 20 << 30


def is_nearly_full(room: Room, reserve: int) -> bool:
    """:param reserve: bytes that the host keeps free."""
    if room.free < reserve or room.entries < _SHARE / 2:
        return True
    return room.free < min(_SHARE * room.total, _MANY)


class FullDisks:
    """Checks the disks on which applications, their copies and ringfleet write.

    :param room: as lib.files.disk.room. :param paths: () gives the paths whose disks are checked.
    :param reserve: bytes to keep free.
    """

    def __init__(
        self, room: Callable[[str], Room | None], paths: Callable[[], Iterable[str]], reserve: int
    ) -> None:
        self._room = room
        self._paths = paths
        self._reserve = reserve
        self._found: tuple[Problem, ...] = ()

    def problems(self) -> tuple[Problem, ...]:
        """The disks that are nearly full."""
        return self._found

    def check(self) -> None:
        """Look at all disks. Raises as ``paths`` does."""
        found: dict[int, Problem] = {}
        for path in self._paths():
            room = self._room(path)
            if room is None or room.device in found:
                continue
            if is_nearly_full(room, self._reserve):
                left = '%.1f GiB of %.0f GiB are free' % (
                    room.free / (1 << 30),
                    room.total / (1 << 30),
                )
                if room.entries < _SHARE / 2:
                    left += ', and few more files fit'
                found[room.device] = Problem(
                    kinds.DISK_FULL, 'the disk of %s is nearly full: %s' % (path, left),
                    '"ringfleet data" shows old copies that you may delete', subject=path)
        self._found = tuple(found.values())
