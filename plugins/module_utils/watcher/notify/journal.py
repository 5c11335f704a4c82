# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fleet has told people, and what it still has to send. Pure.

Times are wall-clock milliseconds. Two journals can be merged, because a host without the ring
goes on alone.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...from_dict import FromDict

# A problem that begins again within this time is flapping.
FLAP_S = 3600
# All hosts scan the table that has the journal.
MOST_WAITING, _MOST_CHARACTERS = 20, 40000
_WAIT_MS = 7 * 86400 * 1000


@dataclass(frozen=True)
class ToldProblem(FromDict):
    """A problem whose beginning was told. ``at``: when that or its end was told."""

    text: str
    at: int
    is_open: bool = True
    is_flapping: bool = False


@dataclass(frozen=True)
class Message(FromDict):
    """``level``: a type of Apprise. ``reached``: digests of the URLs that have it. A message that
    all have has no ``body``, and ``at`` is then the time of its delivery: if it were pruned at
    once, the next merge would bring it back. ``omitted``: as shortening.shortened returns it.
    """

    at: int
    title: str = ''
    body: str = ''
    level: str = ''
    reached: tuple[str, ...] = ()
    omitted: int = 0


@dataclass(frozen=True)
class NotifyJournal(FromDict):
    """``problems`` by their keys, ``messages`` by their ids. ``events``: {id of an event that was
    told: its time}. Events before ``since``, when notifications began, are not told.
    """

    since: int = 0
    problems: Mapping[str, ToldProblem] = field(default_factory=dict)
    events: Mapping[str, int] = field(default_factory=dict)
    messages: Mapping[str, Message] = field(default_factory=dict)

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> NotifyJournal:
        """The NotifyJournal that ``to_dict`` has written."""
        return cls(data.get('since', 0),
                   {key: ToldProblem.from_dict(each)
                    for key, each in data.get('problems', {}).items()},
                   data.get('events', {}),
                   {key: Message.from_dict(each) for key, each in data.get('messages', {}).items()})

    def open_problems(self) -> dict[str, ToldProblem]:
        """Those whose end was not told."""
        return {key: each for key, each in self.problems.items() if each.is_open}

    def waiting(self) -> list[tuple[str, Message]]:
        """(id, Message) of those that some URL lacks, oldest first."""
        return sorted(((ident, each) for ident, each in self.messages.items() if each.body),
                      key=lambda item: (item[1].at, item[0]))

    def with_receipts(self, reached: Mapping[str, list[str]], at: int) -> NotifyJournal:
        """After a delivery. :param reached: {digest of each URL: ids of messages that it got}."""
        messages = dict(self.messages)
        for ident, each in self.waiting() if reached else ():
            now = {*each.reached, *(url for url, got in reached.items() if ident in got)}
            messages[ident] = Message(max(each.at, at)) if now >= set(reached) else replace(
                each, reached=tuple(sorted(now)))
        return replace(self, messages=messages)

    def merged(self, other: NotifyJournal) -> NotifyJournal:
        """All that either of the two knows. The newer state of a problem wins."""
        problems, messages = dict(self.problems), dict(self.messages)
        for key, problem in other.problems.items():
            problems[key] = max(problems.get(key, problem), problem,
                                key=lambda each: (each.at, each.is_open, each.text))
        for ident, message in other.messages.items():
            mine = messages.get(ident, message)
            if mine.body and message.body:
                messages[ident] = replace(
                    mine, reached=tuple(sorted({*mine.reached, *message.reached})),
                    omitted=max(mine.omitted, message.omitted))
            else:
                messages[ident] = Message(max(mine.at, message.at))
        return NotifyJournal(max(self.since, other.since), problems,
                             {**self.events, **other.events}, messages)

    def pruned(self, now: int) -> NotifyJournal:
        """Without what no longer matters, and without the messages beyond the limits."""
        horizon = now - FLAP_S * 1000
        kept = {ident: len(each.body) for ident, each in self.waiting()[-MOST_WAITING:]
                if each.at > now - _WAIT_MS}
        while sum(kept.values()) > _MOST_CHARACTERS:
            del kept[next(iter(kept))]
        return NotifyJournal(
            self.since,
            {key: each for key, each in self.problems.items()
             if each.is_open or each.at >= horizon},
            {ident: at for ident, at in self.events.items() if at >= horizon},
            {ident: each for ident, each in self.messages.items()
             if ident in kept or not each.body and each.at >= horizon})
