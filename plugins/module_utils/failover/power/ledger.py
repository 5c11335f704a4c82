# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one row that decides who may switch a host off. Pure.

An entry stays open while a command to switch off may still take effect. Meanwhile that host must
not switch off any other, even if it is back: the two could lose their power at the same time.
"""

from __future__ import annotations

from collections.abc import Container
from dataclasses import dataclass, field, replace

from ...from_dict import FromDict

KEY = 'power fencing'
# Longer than it takes to send a command, to wait for the agent, and for a late effect.
_ABANDONED_S = 300.0


@dataclass(frozen=True)
class Fencings(FromDict):
    """``open``: {host: the host that switches it off and on again}. ``generations``: {host: its
    HostRow.generation at the last attempt}. ``began_at``: {host: the wall-clock millisecond of
    that attempt}."""

    open: dict[str, str] = field(default_factory=dict)
    generations: dict[str, int] = field(default_factory=dict)
    began_at: dict[str, int] = field(default_factory=dict)

    def blocking_reason(self, host: str, by: str) -> str:
        """Why ``by`` may not switch a host off, or ''."""
        return next(('%s may still be switching %s off' % (self.open[each], each)
                     for each in (host, by) if each in self.open), '')

    def opened(self, host: str, generation: int, by: str, now: int) -> Fencings:
        """The ledger in which ``by`` may switch a host off."""
        return Fencings({**self.open, host: by}, {**self.generations, host: generation},
                        {**self.began_at, host: now})

    def pruned(self, members: Container[str], silent: Container[str], now: int) -> Fencings:
        """The ledger without the entries that their hosts will not close."""
        return replace(self, open={
            host: by for host, by in self.open.items()
            if by in members and (by not in silent or self.age_s(host, now) < _ABANDONED_S)})

    def age_s(self, host: str, now: int) -> float:
        """Seconds from the last attempt on a host until the wall-clock millisecond ``now``."""
        return max(0, now - self.began_at.get(host, now)) / 1000

    def closed(self, host: str, by: str) -> Fencings:
        """The ledger after ``by`` has finished with a host."""
        return replace(self, open={each: other for each, other in self.open.items()
                                   if (each, other) != (host, by)})
