# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the steps of an operation wait for a condition, or for the answers of other hosts."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Generator, Mapping
from functools import partial
from typing import Any, TypeVar

from ..errors import EngineUnavailable, RingfleetError, StoreError, WatcherUnavailable
from ..lib.clock import Clock
from ..lib.texts import listed
from ..lib.workers import Hurry
from ..rpc import peers
from ..store.interface import Store
from .steps import Wait

_T = TypeVar('_T')
Waits = Generator[Wait, None, _T]
Answer = dict[str, Any]

_RING_S = 20.0
_ANSWER_S = 45.0


class Waiting:
    """Waits without blocking a thread: each method yields until it has its result."""

    def __init__(self, *, clock: Clock, hurry: Hurry, new_id: Callable[[], str],
                 store: Store) -> None:
        self._clock = clock
        self._hurry = hurry
        self._new_id = new_id
        self._store = store

    def until(self, look: Callable[[], _T], is_done: Callable[[_T], bool],
              limit_s: float, what: str = '') -> Waits[_T]:
        """The first result of ``look`` that ``is_done``, or the last one after ``limit_s``.

        :param what: as in Wait.
        :raises StoreError, EngineUnavailable: still after that time.
        """
        deadline = self._clock.monotonic() + limit_s
        while self._clock.monotonic() < deadline:
            with contextlib.suppress(StoreError, EngineUnavailable):
                found = look()
                if is_done(found):
                    return found
            yield Wait(what)
        return look()

    def result(self, call: Callable[[], _T]) -> Waits[_T]:
        """The result of a call, which is repeated while the ring fails for a moment."""
        return self.until(call, lambda _found: True, _RING_S, 'the ring')

    def recording(self, record: Callable[[], object]) -> Waits[str]:
        """Record a version, as patiently as ``result``. Returns '', or a line for the Ending: the
        version runs all the same.
        """
        try:
            yield from self.result(record)
        except RingfleetError as exc:
            return '\nThis version is not in its history yet: %s. The watcher keeps trying.' % (
                exc.message.rstrip('.'))
        return ''

    def pause(self, seconds: float) -> Waits[None]:
        """Let time pass."""
        return self.until(lambda: None, bool, seconds)

    def calls(self, method: str, params: Mapping[str, Mapping[str, Any]],
              ) -> Waits[dict[str, Answer | RingfleetError]]:
        """Call a method on several hosts at once. Returns {host: its answer or its error}.

        The calls go through the ring, so that they also arrive where SSH does not work.

        :param params: {host: the parameters for it}.
        """
        sent = {}
        for host, each in params.items():
            until = self._clock.wall() + int(_ANSWER_S * 1000)
            sent[host] = yield from self.result(
                partial(peers.send, self._store, self._new_id(), host, method, each, until))
        self._hurry('moves')
        found: dict[str, Answer | RingfleetError] = {}

        def collect() -> bool:
            for host in sorted(sent.keys() - found.keys()):
                if (answer := self._answer(sent[host])) is not None:
                    found[host] = answer
            return len(found) == len(sent)

        yield from self.until(collect, bool, _ANSWER_S, 'an answer of %s' % listed(sorted(sent)))
        return {host: found.get(host, WatcherUnavailable(
            'its watcher has not answered within %d s' % _ANSWER_S,
            'Run "ringfleet status" on %s.' % host)) for host in sent}

    def call(self, host: str, method: str, **params: Any) -> Waits[Answer]:
        """The same for one host. :raises RingfleetError: its error."""
        answer = (yield from self.calls(method, {host: params}))[host]
        if isinstance(answer, RingfleetError):
            raise answer
        return answer

    def problems(self, attempt: Callable[[list[str]], Waits[dict[str, str]]], hosts: list[str],
                 limit_s: float) -> Waits[dict[str, str]]:
        """Try something until it works for all hosts, or ``limit_s`` has passed.

        :param attempt: (hosts) to {host: its problem}, which is also the last result.
        """
        deadline = self._clock.monotonic() + limit_s
        while True:
            found = yield from attempt(hosts)
            if not found or self._clock.monotonic() >= deadline:
                return found
            hosts = sorted(found)
            yield from self.pause(0.5)

    def _answer(self, ident: str) -> Answer | RingfleetError | None:
        try:
            return peers.answer(self._store, ident)
        except StoreError:
            raise
        except RingfleetError as exc:
            return exc
