# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How much of this host's disk the history may take."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ...cluster.standby_copies import StandbyCopies
from ...engine.interface import Engine
from ...settings import KEYS, Settings
from ...workloads.host_files import MISSING, HostFiles
from ..standby.folders import MIRROR, folder_of, next_slot
from .access import Access

# A build or a restore takes room for a while, so only a shortage of this length deletes history.
SHORTAGE_S = 600.0
# What was deleted for lack of room is a problem for so long.
SHOWN_S = 86400.0
MORE_ROOM = 'Free some room on its disk, or set history_percent to more than the history takes now'


class Space:
    """All figures are bytes. ``copies``: the standby copies of the applications that run here or
    have a copy here, as last read.
    """

    def __init__(self, *, access: Access, engine: Engine, free_disk: Callable[[], int], host: str,
                 records: HostFiles, settings: Settings) -> None:
        self._access = access
        self._engine = engine
        self._free_disk = free_disk
        self._host = host
        self._files = records
        self._settings = settings
        self.copies: Mapping[str, StandbyCopies] = {}

    def spare(self) -> int:
        """What is free after the reserve, the next standby copies, and a failover of each."""
        needed = 0
        for name, copies in self.copies.items():
            if (copy := copies.hosts.get(self._host)) is not None:
                following = folder_of(self._engine, name, next_slot(copy))
                is_new = self._files.kind(following) == MISSING
                needed += max(copies.size, copy.size) * (1 + is_new)
        return int(self._free_disk() - self._settings.disk_reserve - needed)

    def mirrors(self) -> int:
        """Roughly what mirrors take. They give it back, so no point or log is removed for it."""
        return sum(copies.size for name, copies in self.copies.items()
                   if self._files.kind(folder_of(self._engine, name, MIRROR)) != MISSING)

    def used(self) -> int:
        """The size of the repository."""
        return int(self._files.disk_usage(self._access.local().repository))

    @property
    def is_fixed(self) -> bool:
        """Whether a person has lowered the share. A higher one must not keep fewer points."""
        return bool(self._settings.history_percent < KEYS['history_percent'].default)

    def share(self) -> int:
        """The part of the disk that the setting names."""
        disk = self._files.room(self._engine.about()['root'])
        return int(disk.total * self._settings.history_percent / 100) if disk is not None else 0

    def limit(self, logs: int = 0) -> int:
        """The share. By default more, while a quarter of the disk and room for a restore stay
        free. :param logs: the size of the streamed logs, for a limit that includes them.
        """
        if self.is_fixed or self._files.room(self._engine.about()['root']) is None:
            return self.share()
        return max(self.share(), self.used() + logs + self.surplus() + self.mirrors())

    def surplus(self) -> int:
        """What is free beyond a quarter of the disk, and beyond the room for a restore."""
        disk = self._files.room(self._engine.about()['root'])
        left = self.spare() - max((each.size for each in self.copies.values()), default=0)
        return min(left, int(disk.free - disk.total // 4)) if disk is not None else left

    def is_full(self) -> bool:
        """Whether the repository must shrink before it takes a point."""
        return self.spare() < 0 or self.is_fixed and self.used() > self.share()

    def for_copies(self) -> int:
        """The room for points from other repositories. The rest stays for new points, so that a
        copy never causes an eviction. A copy is on the disk twice for a moment.
        """
        return max(0, min(self.limit() * 4 // 5 - self.used(), self.spare() // 3))
