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

from ..from_dict import FromDict

KEY = 'power fencing'


@dataclass(frozen=True)
class Ledger(FromDict):
    """``open``: {host: the host that switches it off and on again}. ``generations``: {host: its
    HostRow.generation at the last attempt}. ``began_at``: {host: the wall-clock millisecond of
    that attempt}."""

    open: dict[str, str] = field(default_factory=dict)
    generations: dict[str, int] = field(default_factory=dict)
    began_at: dict[str, int] = field(default_factory=dict)

    def opened(self, host: str, generation: int, by: str, members: Container[str]) -> Ledger | None:
        """The ledger in which ``by`` may switch a host off, or None if it may not.

        A host is switched off once for each failure, so that a broken cable causes no boot loop.
        """
        still = {each: other for each, other in self.open.items() if other in members}
        if host in still or by in still or self.generations.get(host) == generation:
            return None
        return replace(self, open={**still, host: by},
                       generations={**self.generations, host: generation})

    def age_s(self, host: str, now: int) -> float:
        """Seconds from the last attempt on a host until the wall-clock millisecond ``now``."""
        return max(0, now - self.began_at.get(host, now)) / 1000

    def closed(self, host: str, by: str) -> Ledger:
        """The ledger after ``by`` has finished with a host."""
        return replace(self, open={each: other for each, other in self.open.items()
                                   if (each, other) != (host, by)})
