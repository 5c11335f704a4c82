# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications get a third folder on this host, from which restic reads their points.

Large data is stored more slowly than its copies arrive. A mirror catches up beside them. It stays
between two points, because restic skips a file only if its inode and all its times are the same.
"""

from __future__ import annotations

from ...engine.interface import Engine
from ...workloads.host_files import FOLDER, MISSING, HostFiles
from ..standby.folders import MIRROR, folder_of
from ..transfer.ssh import SshTransfer
from .space import Space

# What restic stores in a second beside other work.
_BYTES_PER_S = 50 << 20
# The first updates fill the mirror, and compare it with both folders of the copies.
_MOST_TRIES = 8


def needs_mirror(size: int, period_s: float) -> bool:
    """Whether restic may still read so many bytes when their folder receives another copy."""
    return size > period_s * _BYTES_PER_S


class Mirrors:
    """They take only room that nothing else claims. Methods raise FilesError, and as the engine
    does. The caller keeps ``reserve`` and ``delete`` of one application apart.
    """

    def __init__(self, *, engine: Engine, records: HostFiles, space: Space,
                 transfer: SshTransfer) -> None:
        self._engine = engine
        self._files = records
        self._space = space
        self._transfer = transfer
        # {application whose mirror is being updated: the bytes by which that may grow}
        self._growing: dict[str, int] = {}
        # {application: its updates since the last one that has served a point}
        self._tries: dict[str, int] = {}

    def folder(self, name: str) -> str:
        """The path of an application's mirror."""
        return folder_of(self._engine, name, MIRROR)

    def exists(self, name: str) -> bool:
        """Whether an application has a mirror."""
        return bool(self._files.kind(self.folder(name)) != MISSING)

    def is_in_the_way(self) -> bool:
        """Whether mirrors must give their room back."""
        return self._space.surplus() < 0

    def reserve(self, name: str, size: int) -> bool:
        """Whether a mirror may grow to a size. ``release`` must follow in any case."""
        present = self._files.disk_usage(self.folder(name)) if self.exists(name) else 0
        self._growing[name] = max(0, size - present)
        return sum(self._growing.copy().values()) <= self._space.surplus()

    def update(self, name: str, source: str) -> None:
        """As data.transfer.mirror.Mirror.update. The mirror is on the disk then."""
        self._tries[name] = self._tries.get(name, 0) + 1
        self._files.create_empty(self.folder(name), FOLDER)
        self._transfer.mirror(source, self.folder(name))
        self._files.sync()

    def release(self, name: str, was_in_vain: bool) -> None:
        """Undo ``reserve``. :param was_in_vain: whether a copy has overtaken the update."""
        self._growing.pop(name, None)
        if not was_in_vain:
            self._tries.pop(name, None)

    def can_catch_up(self, name: str) -> bool:
        """False if the next copy should wait for the mirror: it is overtaken again and again."""
        return self._tries.get(name, 0) < _MOST_TRIES

    def delete(self, name: str) -> None:
        """Give its room back, unless it is being updated."""
        if name not in self._growing:
            self._files.delete(self.folder(name))
