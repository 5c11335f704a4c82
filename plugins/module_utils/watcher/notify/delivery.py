# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the waiting messages to each URL, and calls the URL of the outside monitor."""

from __future__ import annotations

import hmac
from logging import Logger
from typing import NamedTuple

from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import ForEach
from .journal import Journal
from .receivers import PING, Courier, Receivers

# A receiver that is away for a moment would otherwise get two more messages about that.
_PROBLEM_S = 600.0
_CUT_OFF_S = 90.0


class _Failure(NamedTuple):
    """The monotonic seconds of the first and the last failure in a row."""

    since: float
    at: float
    why: str


class Delivery:
    """:param key: the fleet's key. Without it, the digest of a URL tells nothing."""

    def __init__(self, receivers: Receivers, courier: Courier, key: bytes, clock: Clock,
                 for_each: ForEach, log: Logger) -> None:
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

    def send(self, journal: Journal) -> Journal:
        """The journal after a try for each URL that is due. All are tried at the same time."""
        reached: dict[str, list[str]] = {digest: [] for digest in self._digests.values()}

        def send_to(url: str) -> None:
            digest, failure = self._digests[url], ''
            waiting = [each for each in journal.waiting() if digest not in each[1].reached]
            if waiting and not self._tries.ready(url):
                return
            while waiting:
                # After a failure, try the newest, in case the service refuses only the oldest.
                ident, message = waiting.pop(-1 if failure else 0)
                why = self._courier.send(url, message).reason
                if not why:
                    reached[digest].append(ident)
                elif failure:
                    break
                failure = failure or why
            (self._tries.failed if failure else self._tries.forget)(url)
            self._note(self._receivers.name(url), failure)

        self._for_each(send_to, self._receivers.urls)
        return journal.with_receipts(reached)

    def ping(self) -> None:
        """Tell the outside monitor that all is well, if there is one."""
        if self._receivers.ping:
            self._note(PING, self._courier.ping(self._receivers.ping).reason)

    def _note(self, name: str, failure: str) -> None:
        now, before = self._clock.monotonic(), self._failure(name)
        if not failure:
            self._failures.drop(name)
            return
        self._failures.put(name, _Failure(before.since if before else now, now, failure))
        if before is None or failure != before.why:
            self._log.warning('%s cannot be reached: %s', name, failure)

    def _failure(self, name: str) -> _Failure | None:
        """The last failure of a URL. It expires, because another sender may have taken over."""
        found: _Failure | None = self._failures.get(name)
        return found if found and self._clock.monotonic() - found.at < _PROBLEM_S else None

    def is_cut_off(self) -> bool:
        """Whether all URLs keep failing here. Another host may reach them."""
        found = [self._failure(self._receivers.name(url)) for url in self._receivers.urls]
        return bool(found) and all(each and each.at - each.since >= _CUT_OFF_S for each in found)

    def problems(self, journal: Journal, after_s: float = _PROBLEM_S) -> list[Problem]:
        """The URLs that have failed for this long, also for former senders."""
        ping, now = self._failure(PING), self._clock.wall()
        names = [self._receivers.name(url) for url, digest in self._digests.items() if any(
            digest not in each.reached and now - each.at >= after_s * 1000
            for _ident, each in journal.waiting())]
        names += [PING] if ping and ping.at - ping.since >= after_s else []
        return [self._problem(name) for name in names]

    def _problem(self, name: str) -> Problem:
        failure, url = self._failure(name), name.partition(' (')[0]
        return Problem(
            kinds.PING_FAILED if name == PING else kinds.NOTIFICATION_FAILED,
            '%s cannot be reached: %s' % (url, failure.why if failure else 'messages wait for it'),
            'To try it: ringfleet notify --test', subject=url)
