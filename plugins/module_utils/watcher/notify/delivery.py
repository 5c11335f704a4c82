# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the waiting messages to each URL, and calls the URL of the outside monitor."""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Callable, Collection
from contextlib import AbstractContextManager
from logging import Logger
from typing import NamedTuple

from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import ForEach
from .journal import MOST_WAITING, NotifyJournal, Message
from .receivers import PING, Courier, Receivers
from .result import Fate, SendResult
from .shared_journal import SharedJournal

# A receiver that is away for a moment would otherwise get two more messages about that.
_PROBLEM_S = 600.0
_CUT_OFF_S = 90.0
# After this time, further messages wait for the next survey of the fleet.
_PASS_S = 15.0
# After this many refusals of a message, the later ones go first.
_MOST_REFUSALS = 3


class _Failure(NamedTuple):
    """The monotonic seconds of the first and the last failure in a row."""

    since: float
    at: float
    why: str
    fate: Fate

    def is_lasting(self) -> bool:
        """Whether another host should try. It would repeat an unconfirmed message at once."""
        if self.fate == Fate.PARTLY_SENT:
            return False
        return self.at - self.since >= (_PROBLEM_S if self.fate == Fate.UNCONFIRMED else _CUT_OFF_S)


def _receipt(digest: str, ident: str) -> str:
    return hashlib.sha256((digest + ident).encode()).hexdigest()[:10]


class Delivery:
    """``is_sending``: a message may be on its way. ``receipts``: for the last deliveries.

    :param key: the fleet's key. Without it, the digest of a URL tells nothing.
    """

    def __init__(self, receivers: Receivers, courier: Courier, key: bytes, clock: Clock,
                 for_each: ForEach, log: Logger, lock: AbstractContextManager[object]) -> None:
        self._receivers = receivers
        self._courier = courier
        self._digests = {url: hmac.digest(key, b'notify ' + url.encode(), 'sha256').hex()[:12]
                         for url in receivers.urls}
        self._clock = clock
        self._for_each = for_each
        self._log = log
        self._tries = Backoff(clock.monotonic, 10.0, 60.0)
        # {name of a URL: _Failure}
        self._failures = Notes()
        # Both by (URL, id of a message).
        self._refusals = Notes()
        self._postponed = Backoff(clock.monotonic, 300.0, 3600.0)
        self._lock = lock
        self.is_sending = False
        self.receipts: tuple[str, ...] = ()

    def accept_receipts(self, journal: SharedJournal, receipts: Collection[str]) -> None:
        """Note what other senders have delivered, but may have been unable to write to the ring."""
        journal.put(journal.now.with_receipts({
            digest: [ident for ident in journal.now.messages if _receipt(digest, ident) in receipts]
            for digest in self._digests.values()}, self._clock.wall()))

    def send(self, journal: SharedJournal, up_to_date: Callable[[Message], Message],
             may_send: Callable[[], bool]) -> None:
        """Send the waiting messages to all URLs in parallel, oldest first.

        :param up_to_date: returns a message with the present state of the fleet.
        """
        waiting, end = dict(journal.now.waiting()), self._clock.monotonic() + _PASS_S
        self._postponed.retain(lambda key: key[1] in waiting)
        self._refusals.retain([key for key in self._refusals.all() if key[1] in waiting])

        def send_to(url: str) -> None:
            name = self._receivers.name(url)
            missing = [ident for ident, each in waiting.items()
                       if self._digests[url] not in each.reached]
            due = [ident for ident in missing if self._postponed.ready((url, ident))]
            if not missing and not self._is_partial(name):
                self._tries.forget(url)
                self._failures.drop(name)
            elif not due and (last := self._failure(name)):
                self._note(name, SendResult(last.fate, last.why))
            for ident in due:
                if not (self._tries.ready(url) and may_send()):
                    break
                result = self._courier.send(url, up_to_date(waiting[ident]))
                self._note(name, result)
                if result.fate not in (Fate.SENT, Fate.PARTLY_SENT):
                    self._retry_later(url, ident, result.fate)
                    break
                self._record(journal, url, ident)
                if self._clock.monotonic() >= end:
                    break

        self.is_sending = bool(waiting)
        try:
            self._for_each(send_to, self._receivers.urls)
        finally:
            self.is_sending = False

    def _record(self, journal: SharedJournal, url: str, ident: str) -> None:
        """At once, because the watcher may end while another URL takes its time."""
        self._tries.forget(url)
        with self._lock:
            self.receipts = (*self.receipts, _receipt(self._digests[url], ident))[-MOST_WAITING:]
            self.accept_receipts(journal, self.receipts)

    def _retry_later(self, url: str, ident: str, fate: Fate) -> None:
        key = url, ident
        if fate == Fate.REFUSED:
            self._refusals.put(key, self._refusals.get(key, 0) + 1)
        if fate == Fate.UNCONFIRMED or self._refusals.get(key, 0) >= _MOST_REFUSALS:
            self._postponed.failed(key)
        else:
            self._tries.failed(url)

    def ping(self) -> None:
        """Tell the outside monitor that all is well, if there is one."""
        if self._receivers.ping:
            self._note(PING, self._courier.ping(self._receivers.ping))

    def test(self, url: str, message: Message) -> str:
        """Send a message at once. Returns why that failed, or ''."""
        result = self._courier.send(url, message)
        if result.fate == Fate.SENT:
            self._failures.drop(self._receivers.name(url))
        return result.reason

    def _note(self, name: str, result: SendResult) -> None:
        now, before = self._clock.monotonic(), self._failure(name)
        if result.fate == Fate.SENT:
            self._failures.drop(name)
            return
        self._failures.put(name, _Failure(before.since if before else now, now, result.reason,
                                          result.fate))
        if before is None or result.reason != before.why:
            self._log.warning('%s cannot be reached: %s', name, result.reason)

    def _failure(self, name: str) -> _Failure | None:
        """The last failure of a URL. It expires, because another sender may have taken over."""
        found: _Failure | None = self._failures.get(name)
        return found if found and self._clock.monotonic() - found.at < _PROBLEM_S else None

    def _is_partial(self, name: str) -> bool:
        """Whether a recipient of the last message was refused. Nothing waits for such a URL."""
        found = self._failure(name)
        return found is not None and found.fate == Fate.PARTLY_SENT

    def is_cut_off(self) -> bool:
        """Whether all URLs keep failing here. Another host may reach them."""
        found = [self._failure(self._receivers.name(url)) for url in self._receivers.urls]
        return bool(found) and all(each and each.is_lasting() for each in found)

    def problems(self, journal: NotifyJournal, after_s: float = _PROBLEM_S) -> list[Problem]:
        """The URLs that have failed for this long, also for former senders."""
        ping, now = self._failure(PING), self._clock.wall()
        names = [self._receivers.name(url) for url, digest in self._digests.items() if any(
            digest not in each.reached and now - each.at >= after_s * 1000
            for _ident, each in journal.waiting())]
        names += [PING] if ping and ping.at - ping.since >= after_s else []
        names += filter(self._is_partial, map(self._receivers.name, self._receivers.urls))
        return [self._problem(name) for name in dict.fromkeys(names)]

    def _problem(self, name: str) -> Problem:
        failure, url = self._failure(name), name.partition(' (')[0]
        kind = kinds.RECIPIENT_REFUSED if self._is_partial(name) else kinds.NOTIFICATION_FAILED
        return Problem(
            kinds.PING_FAILED if name == PING else kind,
            '%s cannot be reached: %s' % (url, failure.why if failure else 'messages wait for it'),
            'To try it: ringfleet notify --test', subject=url)
