# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the logs of an application's containers open between the requests of "logs -f".

The command knows how far it has read. A session is only a cache: after any error the command
begins a new one.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any

from ...engine.interface import Engine, Summary
from ...engine.layer import ns_of
from ...engine.log_stream import LogStream
from ...errors import ContainerLocked, EngineError, EngineUnavailable, NoSuchContainer
from ...lib.clock import Clock
from ...names import LABEL_SERVICE, container_of

MOST_LINES = 10000
_ANSWER_BYTES = 1 << 20
_IDLE_S = 60.0
# Of all idle sessions. The watcher has 1024 file descriptors.
_MOST_STREAMS = 256


@dataclass
class _Followed:
    name: str
    # The time of the newest line that was read, in nanoseconds.
    position: int = 0
    stream: LogStream | None = None
    # Docker's StartedAt when the stream was opened.
    started: str = ''
    error: str = ''

    @property
    def is_open(self) -> bool:
        return self.stream is not None and self.stream.is_open


@dataclass
class _LogSession:
    containers: dict[str, _Followed] = field(default_factory=dict)
    used: float = 0.0

    def close(self) -> None:
        for each in self.containers.values():
            if each.stream is not None:
                each.stream.close()


class LogSessions:
    """:param check: raises unless the workload of this name belongs on this host."""

    def __init__(self, engine: Engine, clock: Clock, check: Callable[[str], None],
                 containers: Callable[[str], list[Summary]]) -> None:
        self._containers = containers
        self._engine = engine
        self._clock = clock
        self._check = check
        # Oldest first. A request takes its session out, so no other thread touches its streams.
        self._idle: dict[str, _LogSession] = {}
        self._lock = threading.Lock()

    def read(self, name: str, ident: str, positions: dict[str, int],
             lines: int, began_ns: int, services: Collection[str] = ()) -> list[dict[str, Any]]:
        """The containers of a workload on this host, each with its new lines.

        :param positions: by id and by name of a container, as earlier answers gave them.
        :param lines: begin with so many last lines; 0 to go on from ``positions``.
        :param began_ns: the start of the command. All later lines follow in the next answers.
        """
        with self._lock:
            session = self._idle.pop(ident, None)
        if session is None:
            self._check(name)
            session = _LogSession()
        try:
            listed = {each.id: each for each in self._containers(name)
                      if not services or each.labels.get(LABEL_SERVICE, each.name) in services}
            return self._read(session.containers, listed, positions, lines, began_ns)
        finally:
            session.used = self._clock.monotonic()
            with self._lock:
                self._idle[ident] = session
            self.expire()

    def expire(self) -> None:
        """Close the sessions of commands that have ended."""
        with self._lock:
            streams = sum(len(each.containers) for each in self._idle.values())
            for ident, session in list(self._idle.items()):
                if streams > _MOST_STREAMS or self._clock.monotonic() - session.used > _IDLE_S:
                    streams -= len(session.containers)
                    self._idle.pop(ident).close()

    def _read(self, followed: dict[str, _Followed], listed: dict[str, Summary],
              positions: dict[str, int], lines: int, began_ns: int) -> list[dict[str, Any]]:
        for ident, container in listed.items():
            followed.setdefault(ident, _Followed(container_of(container.name, ident)))
        found: list[dict[str, Any]] = []
        size = _ANSWER_BYTES // max(1, len(followed))
        for ident, each in list(followed.items()):
            new = []
            try:
                if ident in listed and not each.is_open:
                    new = self._open(listed[ident], each, positions, lines, began_ns)
                if each.stream is not None and not lines:
                    new, each.error = each.stream.read(size), each.stream.error
            except (NoSuchContainer, ContainerLocked):
                # It was removed just now, or the next request tries again.
                pass
            except EngineUnavailable:
                raise
            except EngineError as exc:
                each.stream, each.error = None, exc.message
            each.position = max([each.position, *(at for at, _text in new)])
            found.append({'id': ident, 'name': each.name, 'position': each.position, 'lines': new,
                          'is_open': each.is_open, 'error': each.error})
            if ident not in listed and not each.is_open:
                del followed[ident]
        return _last(found, lines) if lines else found

    def _open(self, container: Summary, followed: _Followed, positions: dict[str, int],
              lines: int, began_ns: int) -> list[tuple[int, str]]:
        """Open the log if it can have new lines. Returns its last ``lines``."""
        started = self._engine.inspect(container.id)['State']['StartedAt']
        is_running = container.state == 'running'
        if started == followed.started and (followed.error or not is_running):
            return []
        last: list[tuple[int, str]] = []
        since = followed.position or positions.get(container.id, 0)
        if lines:
            last = self._engine.log_lines(container.id, 0, lines)
            since = max((at for at, _text in last), default=0)
            if since > began_ns:
                last, since = [line for line in last if line[0] <= began_ns], began_ns
        elif not since:
            # After a move, the log begins with the lines of the former container of this name.
            since = positions.get(followed.name, 0)
            if is_running:
                # This host's clock may be behind. The command drops lines that it gets twice.
                since = min(since, ns_of(started) - 10 ** 9)
        # Without a limit, Docker searches the whole file.
        limit = MOST_LINES if lines or not since else 0
        followed.stream = self._engine.follow_log(container.id, since, limit)
        followed.position, followed.started, followed.error = since, started, ''
        return last


def _last(containers: list[dict[str, Any]], lines: int) -> list[dict[str, Any]]:
    """Keep only the last lines of all containers together, so that the answer stays small."""
    times = sorted(at for each in containers for at, _text in each['lines'])[-lines:]
    return [dict(each, lines=[line for line in each['lines'] if line[0] >= times[0]])
            for each in containers]
