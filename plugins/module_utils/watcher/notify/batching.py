# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what is told, and when. Pure: times are monotonic seconds of the caller."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from .journal import FLAP_S, NotifyJournal
from .news import News
from .survey import FleetState

# A problem must last this long to be told, and so must its end.
HOLD_S = 60.0
# How long a change waits for others, so that one cause gives one message.
LONGEST_WAIT_S = 240.0
# Until the problems that follow from a failover have shown up.
_AFTERMATH_S = 25.0


@dataclass(frozen=True)
class Batch:
    """The content of one message. Problems are by their keys, ``news`` by their ids."""

    begun: Mapping[str, Problem]
    ended: Mapping[str, str]
    news: Mapping[str, News]


class Batcher:
    """The timers of one sender. ``lasting``: the keys of the present problems that count."""

    def __init__(self) -> None:
        # {key: (first seen, last seen)}. A short gap does not reset the first time.
        self._seen: dict[str, tuple[float, float]] = {}
        self._missed: dict[str, float] = {}
        self._heard: dict[str, float] = {}
        self._due_since: float | None = None
        self.lasting: frozenset[str] = frozenset()

    def due(self, found: FleetState, news: Mapping[str, News], journal: NotifyJournal,
            now: float) -> Batch | None:
        """What to tell now. The caller must note it in the journal."""
        told = journal.open_problems()
        self._seen = {key: each for key, each in self._seen.items() if now - each[1] < HOLD_S}
        self._seen |= {key: (self._seen.get(key, (now, now))[0], now) for key in found.problems}
        self._heard = {ident: self._heard.get(ident, now) for ident in news}
        self._missed = {key: self._missed.get(key, now) for key in told
                        if key not in found.problems and not found.hides(key)}
        urgent = {each.key for key, each in found.problems.items()
                  if key not in told and _is_urgent(each, now - self._seen[key][0])}
        self.lasting = frozenset(
            key for key, each in found.problems.items()
            if key in told or now - self._seen[key][0] >= HOLD_S or each.key in urgent or (
                each.kind == kinds.NO_TOLERANCE and each.cause in urgent))
        batch = Batch(
            {key: each for key, each in found.problems.items()
             if key in self.lasting and key not in told},
            {key: told[key].text for key, since in self._missed.items()
             if now - since >= (FLAP_S if told[key].is_flapping else HOLD_S)}, news)
        if not (batch.begun or batch.ended or news):
            self._due_since = None
            return None
        self._due_since = now if self._due_since is None else self._due_since
        is_changing = any([found.is_changing, len(self.lasting) < len(found.problems),
                           *(now - since < HOLD_S for since in self._missed.values()),
                           *(now - since < _AFTERMATH_S for since in self._heard.values())])
        if is_changing and not urgent and now - self._due_since < LONGEST_WAIT_S:
            return None
        self._due_since = None
        return batch


def _is_urgent(problem: Problem, seen_s: float) -> bool:
    """A lost host is told at once. Without the ring, one failed probe does not prove that."""
    if problem.kind == kinds.FLEET_UNKNOWN:
        return bool(problem.peers) and seen_s > 0
    return problem.kind == kinds.HOST_DOWN
