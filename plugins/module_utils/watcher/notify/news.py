# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds failovers and restores among the events of the fleet."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from dataclasses import dataclass

from ...cluster.events import MOVED, RESTORED
from ...cluster.scheduler.cooldown import DOWN
from ...data.entries import Entry
from ...data.texts import lost_since
from ...errors import StoreError
from ...lib.clock import Clock
from ...model import FAILOVER, ClusterEvent
from ...moves.migration.request import readable_plan
from ...names import DRILL
from ...store.interface import Store
from .journal import FLAP_S, NotifyJournal

# The clocks of the hosts differ, and a write takes time.
_OVERLAP_MS = 60000


@dataclass(frozen=True)
class News:
    """A FAILOVER from ``host`` to ``target``, or an application RESTORED on ``host``."""

    kind: str
    at: int
    name: str
    host: str
    text: str
    target: str = ''


class Reporter:
    """:param entry_of: returns the entry of an application in the ledger."""

    def __init__(self, store: Store, clock: Clock, entry_of: Callable[[str], Entry]) -> None:
        self._store = store
        self._clock = clock
        self._entry_of = entry_of
        self._read_until = 0
        self._found: dict[str, News] = {}

    def untold(self, journal: NotifyJournal, is_skewed: bool) -> dict[str, News]:
        """{id: News} of what the journal lacks. Without the ring, what was known before.

        :param is_skewed: a clock is off, so a new event may look old.
        """
        now = self._clock.wall()
        # The journal remembers an event for FLAP_S. A wrong clock may have written ``since``.
        began = journal.since if journal.since <= now else 0
        oldest = max(began, now - FLAP_S * 1000 + _OVERLAP_MS)
        since = oldest if is_skewed else max(oldest, min(self._read_until, now) - _OVERLAP_MS)
        # The next call reads the same span again.
        with contextlib.suppress(StoreError):
            for event in self._store.events(since):
                ident = event.move or event.id
                if ident not in self._found and ident not in journal.events and (
                        news := self._news_in(event)):
                    self._found[ident] = news
            self._read_until = now
        self._found = {ident: each for ident, each in self._found.items()
                       if ident not in journal.events and each.at >= oldest}
        return dict(self._found)

    def _news_in(self, event: ClusterEvent) -> News | None:
        if event.kind == RESTORED:
            return News(RESTORED, event.sent_at, event.name, event.host, event.detail)
        plan = readable_plan(self._store.move(event.move)) if event.kind == MOVED else None
        if plan is None or plan.name == DRILL or plan.mode != FAILOVER and plan.trigger != DOWN:
            return None
        text = '%s went from %s to %s' % (plan.name, plan.source, plan.target)
        if plan.data and (entry := self._entry_of(plan.name)).forks.get(plan.source):
            text += ', without what it wrote after %s' % lost_since(entry, plan.source)
        elif plan.data:
            text += ', with the last copy of its data'
        return News(FAILOVER, event.sent_at, plan.name, plan.source, text, plan.target)
