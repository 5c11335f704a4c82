# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Did a version become healthy? Without I/O."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from ...engine.create_request import name_of
from ...engine.health import NONE, STARTING, UNHEALTHY, health_of
from ...engine.interface import Event, Inspected
from .points import HEALTHY, NEVER_HEALTHY

# A version that crashes so soon was not healthy, until it has run for so long.
LENGTH_S = 60.0


@dataclass
class Probation:
    """The first runs of the containers of a version. Times are monotonic seconds."""

    began: float
    containers: Collection[str]
    _checked: float | None = None
    _signalled: set[str] = field(default_factory=set)
    _ended: set[str] = field(default_factory=set)
    # A row has them as stopped if their restart policy leaves them down.
    _failed: set[str] = field(default_factory=set)
    _starts: tuple[str, ...] = ()
    _steady_since: float = 0.0
    _is_unproven: bool = False

    def set_unproven(self, is_unproven: bool) -> None:
        """Note whether the deployment of the version is still being watched, or has failed."""
        if is_unproven != self._is_unproven:
            self._is_unproven, self._checked = is_unproven, None

    def event(self, event: Event) -> None:
        """Note a container that ends although nobody has stopped it."""
        if event.id[:12] not in self.containers:
            return
        self._checked = None
        if event.action == 'kill':
            self._signalled.add(event.id)
        elif event.action == 'start':
            self._signalled.discard(event.id)
        elif event.action == 'die' and event.id not in self._signalled:
            self._ended.add(event.id)

    def is_due(self, now: float, period_s: float) -> bool:
        """Whether to judge again: after each period, and after each event."""
        return self._checked is None or now >= self._checked + period_s

    def judge(self, containers: Sequence[Inspected], idle: Collection[str], known: str,
              now: float, settle_s: float) -> str:
        """Point.health. :param idle: names of stopped containers. :param known: the last result."""
        if starts_of(containers) != self._starts:
            self._starts, self._steady_since = starts_of(containers), now
        self._checked, steady_s = now, now - self._steady_since
        found = {each['Id']: health_of(each) for each in containers
                 if name_of(each) not in idle or each['Id'] in self._failed}
        self._failed = {ident for ident, each in found.items() if each.status == 'exited'
                        if each.exit_code and ident not in self._signalled}
        # A container that ends with success beside others has done its work.
        found = {ident: each for ident, each in found.items()
                 if each.status != 'exited' or each.exit_code} or found
        are_up = all(each.status in ('running', 'paused') for each in found.values())
        if self._is_unproven:
            return NEVER_HEALTHY
        if self._ended & found.keys() and not (are_up and steady_s >= LENGTH_S):
            return NEVER_HEALTHY
        if known == HEALTHY or not found:
            return known
        for ident, each in found.items():
            is_waiting = each.status in ('created', 'restarting') or each.check == STARTING
            if ident in self._failed or is_waiting or each.check == UNHEALTHY:
                return NEVER_HEALTHY
        if not are_up:
            return known
        is_early = steady_s < settle_s and any(each.check == NONE for each in found.values())
        return '' if is_early else HEALTHY


def starts_of(containers: Sequence[Inspected]) -> tuple[str, ...]:
    """Changes whenever one of these containers starts."""
    return tuple(sorted(each['State']['StartedAt'] for each in containers))
