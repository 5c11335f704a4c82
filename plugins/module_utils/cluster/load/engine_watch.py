# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes for how long Docker has not answered, and which applications that concerns."""
from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from ...errors import StoreError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import age, listed
from ...model import RUNNING, WorkloadRow
from .condition import GRACE_S

# While Docker hangs, the time between two calls that fail is shorter than this.
_RECENT_S = 60.0


class EngineWatch:
    """Whether Docker answers on this host.

    :param rows: () to the last known WorkloadRows. :param store: for a watcher that starts while
        Docker does not answer, and so has no rows yet.
    """

    def __init__(self, rows: Callable[[], Iterable[Any]], store: Any, clock: Any,
                 host: str) -> None:
        self._rows = rows
        self._store = store
        self._clock = clock
        self._host = host
        self._since: float | None = None
        self._failed_at = 0.0
        self._first_rows: tuple[Any, ...] = ()
        # Names of the applications that run without Docker, as failover/dead_docker.py finds them.
        self.running: frozenset[str] = frozenset()

    def answered(self) -> None:
        """Docker has answered a call."""
        self._since = None

    def failed(self) -> None:
        """Docker could not be reached."""
        self._failed_at = self._clock.monotonic()
        if self._since is None:
            self._since = self._failed_at
        if not self._first_rows and not self._rows():
            try:
                self._first_rows = tuple(self._store.scan(WorkloadRow))
            except StoreError:
                # The names of the applications are missing in the problem until the ring answers.
                return

    def silent_s(self) -> float:
        """Seconds since Docker does not answer, 0 if it does."""
        since = self._since
        return 0.0 if since is None else max(1.0, self._clock.monotonic() - since)

    def is_dead(self, wait_s: float) -> bool:
        """Whether Docker has not answered for so many seconds, and not in the last call either."""
        is_recent = self._clock.monotonic() - self._failed_at <= _RECENT_S
        return is_recent and self.silent_s() >= wait_s

    def problems(self) -> list[Problem]:
        """Since when Docker has not answered, and which applications may be down."""
        silent_s = self.silent_s()
        if silent_s < GRACE_S:
            return []
        rows = self._rows() or self._first_rows
        wanted = {row.name for row in rows
                  if row.owner == self._host and row.desired_state == RUNNING}
        names = sorted(wanted - self.running)
        down = ', so these applications may be down: %s' % listed(names) if names else ''
        text = 'Docker has not answered for %s%s' % (age(silent_s), down)
        return [Problem(kinds.DOCKER_SILENT, text, 'To find out why: systemctl status docker')]
