# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Marks standby copies on this host that somebody has changed, so that no failover starts them.

A changed copy stays until the next one is complete. It may be the last good data, for example if a
person has opened it because the original is damaged.
"""

from __future__ import annotations

from collections.abc import Mapping

from ...cluster.standby_copies import DOUBTED, StandbyCopies
from ...engine.interface import Engine
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from .folders import folder_of
from .received import ReceivedCopies

_PROBLEM = ('somebody has changed the copy of the data of %s in %s. A failover does not use it '
            'until it has been replaced')


class ChangedCopies:
    """The standby copies on this host."""

    def __init__(self, *, engine: Engine, host: str, received: ReceivedCopies) -> None:
        self._engine = engine
        self._host = host
        self._received = received
        self._problems: list[Problem] = []

    def problems(self) -> list[Problem]:
        """The changed copies, as of the last check."""
        return self._problems

    def check(self, known: Mapping[str, StandbyCopies]) -> None:
        """Slow with many files. Raises as store and engine do. :param known: by workload."""
        here = {name: copies.hosts[self._host]
                for name, copies in sorted(known.items()) if self._host in copies.hosts}
        self._problems = [Problem(kinds.COPY_CHANGED,
                                  _PROBLEM % (name, folder_of(self._engine, name, copy.slot)),
                                  application=name)
                          for name, copy in here.items()
                          if copy.way != DOUBTED and self._received.mark_if_changed(name, copy)]
