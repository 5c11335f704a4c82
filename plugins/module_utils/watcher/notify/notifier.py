# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells people what has changed, if this host is the sender. See docs/contributing/notify.md."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ...lib.clock import Clock
from ...lib.observability import hooks
from ...lib.problems import kinds
from ...lib.problems.problem import Problem, fields_of
from . import wording
from .batching import Batch, Batcher
from .delivery import Delivery
from .election import Election
from .journal import FLAP_S, Message, NotifyJournal, ToldProblem
from .news import Reporter
from .shared_journal import SharedJournal
from .survey import FleetState

PERIOD_S = 15.0
_MINUTE_S = 60.0 - PERIOD_S / 2
# The ring keeps this much of a problem, to say that it is over.
_KEPT_CHARACTERS = 200


class Notifier:
    """:param fleet: its name in messages. :param look: as Surveyor.look."""

    def __init__(self, *, clock: Clock, delivery: Delivery, election: Election, fleet: str,
                 hook: hooks.Hooks, host: str, journal: SharedJournal,
                 look: Callable[[], FleetState], new_id: Callable[[], str],
                 reporter: Reporter) -> None:
        self._clock = clock
        self._delivery = delivery
        self._election = election
        self._fleet = fleet
        self._hook = hook
        self._host = host
        self._journal = journal
        self._look = look
        self._new_id = new_id
        self._reporter = reporter
        self._batcher = Batcher()
        self._sync_due = self._ping_due = 0.0

    def run(self) -> None:
        """Call it every PERIOD_S on a worker. It also works without the ring."""
        now, is_sender = self._clock.monotonic(), self._election.sender == self._host
        if is_sender or now >= self._sync_due:
            self._sync_due = now + _MINUTE_S
            self._journal.sync()
        if not is_sender:
            self._batcher = Batcher()
            return
        if not self._journal.now.since:
            self._journal.put(replace(self._journal.now, since=self._clock.wall()))
        found = self._look()
        if self._clock.monotonic() - now > PERIOD_S:
            # Another host may have been the sender meanwhile.
            self._journal.sync()
        journal = self._journal.now
        is_skewed = any(each.kind == kinds.CLOCK_OFF for each in found.problems.values())
        batch = self._batcher.due(found, self._reporter.untold(journal, is_skewed), journal, now)
        if self._election.may_send:
            self._deliver(found, None if batch is None else self._tell(batch, found))
        # A failed ping is a problem too, but must not stop further pings.
        is_well = all(each.is_risk or each.kind in (kinds.PING_FAILED, kinds.RECIPIENT_REFUSED)
                      for key, each in found.problems.items() if key in self._batcher.lasting)
        if is_well and not found.is_blind and now >= self._ping_due:
            self._ping_due = now + _MINUTE_S
            self._delivery.ping()

    def problems(self) -> list[Problem]:
        """The URLs that keep failing, if this host is the sender."""
        is_sender = self._election.sender == self._host
        return self._delivery.problems(self._journal.now) if is_sender else []

    def _deliver(self, found: FleetState, new: Message | None) -> None:
        now = self._clock.wall()
        self._delivery.accept_receipts(self._journal, self._election.receipts)
        self._delivery.send(
            self._journal,
            lambda each: each if each == new else wording.delayed(each, found, self._host, now),
            lambda: self._election.may_send)

    def _tell(self, batch: Batch, found: FleetState) -> Message:
        now = self._clock.wall()
        journal = _noted(self._journal.now, batch, now)
        message = wording.message(batch, found, journal, self._fleet, self._host, now)
        self._journal.put(replace(journal, messages={**journal.messages, self._new_id(): message}))
        for problem in batch.begun.values():
            self._hook.tell(hooks.PROBLEM_BEGAN, problem.host, code=problem.kind.code,
                            reason=wording.with_remedy(problem))
        for key, text in batch.ended.items():
            code, host, *_others = fields_of(key)
            self._hook.tell(hooks.PROBLEM_ENDED, host, code=code, reason=wording.line(text))
        for each in batch.news.values():
            self._hook.tell(each.kind, each.host, each.name, each.target, wording.line(each.text))
        return message


def _noted(journal: NotifyJournal, batch: Batch, now: int) -> NotifyJournal:
    """The times of a problem rise even if a clock goes back, or a merge would undo the change."""
    problems = dict(journal.problems)
    for key, problem in batch.begun.items():
        before = problems[key].at if key in problems else 0
        problems[key] = ToldProblem(problem.text[:_KEPT_CHARACTERS], max(now, before + 1),
                                    is_flapping=now - before < FLAP_S * 1000)
    for key in batch.ended:
        problems[key] = replace(problems[key], at=max(now, problems[key].at + 1), is_open=False)
    return replace(journal, problems=problems, events={
        **journal.events, **{ident: each.at for ident, each in batch.news.items()}})
