# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet logs -f": merges the logs of an application from all its hosts."""

from __future__ import annotations

import contextlib
import heapq
import json
import os
import select
import threading
import time
from argparse import Namespace
from collections import OrderedDict
from collections.abc import Callable, Sequence
from concurrent.futures import Future, wait
from functools import partial
from typing import Any, NoReturn, TextIO

from ..errors import RingfleetError
from ..lib.log_line import LogLine
from ..rpc.client import Client

_PERIOD_S, _FIRST_ANSWER_S, _ANSWER_S = 0.5, 3.0, 1.0
# After so many lines in one round, more are probably waiting.
_MANY_LINES = 200
_LINES = 100
_REMEMBERED_LINES, _REMEMBERED_POSITIONS = 50000, 1000


def follow(client: Client, arguments: Namespace) -> NoReturn:
    """Print lines until Ctrl-C. :raises BrokenPipeError: nobody reads them any more."""
    def show(lines: list[LogLine]) -> None:
        for each in lines:
            is_json = arguments.output == 'json'
            text = json.dumps(each._asdict()) if is_json else each.shown(arguments.name)
            arguments.out.write(text + '\n')
        arguments.out.flush()

    follower = LogFollower(client, arguments.name, arguments.lines or _LINES, arguments.say,
                           services=arguments.services)
    try:
        while True:
            show(follower.next_lines())
            if len(follower.held) < _MANY_LINES:
                time.sleep(_PERIOD_S)
            if _has_no_reader(arguments.out):
                raise BrokenPipeError
    except KeyboardInterrupt:
        show(follower.held)
        raise


def _has_no_reader(stream: TextIO) -> bool:
    """Without this check, "| head" would wait for the next line of a quiet application."""
    errors = select.poll()
    with contextlib.suppress(OSError):
        errors.register(stream, select.POLLERR)
    return bool(errors.poll(0))


def _on_thread(call: Callable[[], Any]) -> Future[Any]:
    """Unlike an executor, it does not delay the exit while a host is silent."""
    future: Future[Any] = Future()

    def work() -> None:
        try:
            future.set_result(call())
        except Exception as exc:  # pylint: disable=broad-except
            future.set_exception(exc)

    threading.Thread(target=work, daemon=True).start()
    return future


class _LogSource:
    """A host that is read. ``lines``: how many old lines it still has to send."""

    def __init__(self, workload: str, lines: int = 0) -> None:
        self.workload = workload
        self.lines = lines
        self.session = ''
        self.request: Future[Any] | None = None
        # The host and the containers whose errors were shown.
        self.failing: set[str] = set()


class LogFollower:
    """Asks all hosts of an application in rounds. A slow host misses rounds, and delays no other.

    :raises RingfleetError: the application is unknown, or the user may not read logs.
    """

    def __init__(self, client: Client, name: str, lines: int, say: Callable[[str], None],
                 start: Callable[[Callable[[], Any]], Future[Any]] = _on_thread,
                 now_ns: Callable[[], int] = time.time_ns, services: Sequence[str] = ()) -> None:
        self._services = list(services)
        self._began_ns = now_ns()
        self._client = client
        self._say = say
        self._start = start
        self._tail = max(lines, 1)
        self._locate = partial(client.call, 'logs.hosts', name=name)
        self._hosts: dict[str, str] = self._locate()
        self._locating = start(self._locate)
        self._sources = {host: _LogSource(each, self._tail) for host, each in self._hosts.items()}
        # {(workload, name of a container) or ('', its id): the time of its newest line}
        self._positions: OrderedDict[tuple[str, str], int] = OrderedDict()
        # {hash of a line: id of its container}. In a move, two containers have the same lines.
        self._recent: OrderedDict[int, str] = OrderedDict()
        # Lines wait for one round, in which earlier ones of other containers may arrive.
        self.held: list[LogLine] = []
        if not self._hosts:
            say('%s runs on no host. Waiting for it.' % name)

    def next_lines(self) -> list[LogLine]:
        """The lines of one round, merged by time. Those of one container keep their order."""
        self._update_hosts()
        asked = [self._ask(host, each) for host, each in self._sources.items() if not each.request]
        wait(asked, _FIRST_ANSWER_S if self._tail else _ANSWER_S)
        logs: dict[tuple[str, str], list[LogLine]] = {}
        new = [line for host, each in list(self._sources.items())
               for line in self._take(host, each)]
        for line in self.held + new:
            logs.setdefault((line.workload, line.container), []).append(line)
        merged = list(heapq.merge(*logs.values(), key=lambda line: line.time_ns))
        if self._tail:
            merged, self._tail = merged[-self._tail:], 0
            return merged
        due = set(self.held)
        end = max((number for number, line in enumerate(merged, 1) if line in due), default=0)
        self.held = merged[end:]
        return merged[:end]

    def _update_hosts(self) -> None:
        if self._locating.done():
            # Without the ring nothing moves, so the known hosts stay right.
            with contextlib.suppress(RingfleetError):
                self._hosts = self._locating.result()
            self._locating = self._start(self._locate)
        for host, workload in self._hosts.items():
            self._sources.setdefault(host, _LogSource(workload)).workload = workload

    def _ask(self, host: str, source: _LogSource) -> Future[Any]:
        source.session = source.session or os.urandom(8).hex()
        positions = {key: at for (workload, key), at in self._positions.items()
                     if workload in ('', source.workload)}
        source.request = self._start(partial(
            self._client.call, 'logs.follow', name=source.workload, host=host,
            session=source.session, positions=positions, lines=source.lines,
            began_ns=self._began_ns, services=self._services))
        return source.request

    def _take(self, host: str, source: _LogSource) -> list[LogLine]:
        if source.request is None or not source.request.done():
            return []
        request, source.request = source.request, None
        try:
            containers, source.lines = request.result(), 0
            errors = {each['name']: each['error'] for each in containers if each['error']}
        except RingfleetError as exc:
            # The lost answer may have had lines. A new session reads them again.
            containers, source.session = [], ''
            errors = {source.workload: str(exc)}
        for name in sorted(errors.keys() - source.failing):
            self._say('Waiting for the log of %s on %s: %s' % (name, host, errors[name]))
        source.failing = set(errors)
        if host not in self._hosts and not any(each['is_open'] for each in containers):
            del self._sources[host]
        return [line for each in containers for line in self._unseen(host, source.workload, each)]

    def _unseen(self, host: str, workload: str, container: dict[str, Any]) -> list[LogLine]:
        ident, name = container['id'], container['name']
        for key in (('', ident), (workload, name)):
            self._positions[key] = max(self._positions.pop(key, 0), container['position'])
        found = [LogLine(at, host, workload, name, text) for at, text in container['lines']
                 if self._recent.setdefault(hash((workload, name, at, text)), ident) == ident]
        while len(self._recent) > _REMEMBERED_LINES:
            self._recent.popitem(last=False)
        while len(self._positions) > _REMEMBERED_POSITIONS:
            self._positions.popitem(last=False)
        return found
