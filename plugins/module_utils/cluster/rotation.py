# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far the last rotation of the fleet's keys has come. Pure."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace

from ..from_dict import FromDict

# Its row in the table fleet.
KEY = 'rotation'
TRUST, SWITCH, SEAL, RETIRE, COPY, DONE = 'trust', 'switch', 'seal', 'retire', 'copy', 'done'
STEPS = (TRUST, SWITCH, SEAL, RETIRE, COPY, DONE)
# One host takes each other step for the whole fleet.
_ON_EACH_HOST = (TRUST, SWITCH, RETIRE)


@dataclass(frozen=True)
class Rotation(FromDict):
    """``step``: the one that is due. ``hosts``: those that have taken it.

    ``lineage``: see data/history/lineage.py. ``authority``, ``former_authority``: as PEM.
    ``former_offsite``: the former variable ringfleet_offsite, sealed like the lineage.
    ``copied``, ``uncopied``: the names of the former places outside whose points the present one
    has, and may lack.
    """

    generation: int = 1
    step: str = DONE
    hosts: tuple[str, ...] = ()
    lineage: str = ''
    authority: str = ''
    former_authority: str = ''
    former_offsite: str = ''
    copied: tuple[str, ...] = ()
    uncopied: tuple[str, ...] = ()

    def is_due(self, step: str, host: str) -> bool:
        """A host never repeats a step, because that would give it former keys again."""
        return step == self.step and host not in self.hosts

    def after(self, step: str, host: str) -> Rotation:
        """The same after a host has taken a step."""
        return replace(self, hosts=(*self.hosts, host)) if self.is_due(step, host) else self

    def with_copy(self, place: str) -> Rotation:
        """The same after all points of a place were copied."""
        return replace(self, copied=tuple(sorted({*self.copied, place})),
                       uncopied=tuple(each for each in self.uncopied if each != place))

    def advanced(self, members: Collection[str]) -> Rotation:
        """The same at the next step, if no member lacks the present one."""
        if not self.hosts or (self.step in _ON_EACH_HOST and set(members) - set(self.hosts)):
            return self
        step = STEPS[STEPS.index(self.step) + 1]
        return replace(self, step=step, hosts=(),
                       former_offsite='' if step == DONE else self.former_offsite)
