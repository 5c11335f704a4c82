# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers which containers run, to tell after a reboot which ones it interrupted.

After a reboot, Docker shows the same for a container that the reboot stopped and for one that had
ended long before. A record on the disk makes the difference: a container leaves it when its end is
seen. The watcher stops before Docker in a shutdown, and dockerd forgets its events when it stops.
"""
from __future__ import annotations

from collections.abc import Collection
from typing import Any, Protocol

from ..files.record import Record, RecordFiles
from ..lib.timestamps import is_before
from .interface import Event
from .layer import ns_of

_RECORD, _INTERRUPTED = 'last-run', 'interrupted'
# The times in the record are this old at most.
_REFRESH_MS = 60_000
# A shutdown of Docker or of the host stops all containers within this time.
_SHUTDOWN_MS = 600_000
# If Docker goes away so soon after it stopped a container, it did that for its own shutdown.
_OWN_STOP_S = 60.0
# The events of Docker arrive within this time.
_EVENTS_MS = 10_000


class Clock(Protocol):
    """What this file needs of lib.clock.SystemClock."""

    def monotonic(self) -> float:
        """Seconds."""

    def boottime(self) -> float:
        """Seconds since the boot."""

    def wall(self) -> int:
        """Milliseconds since the epoch."""


class LastRun:
    """The containers that run, or ran when Docker or this host went away."""

    def __init__(self, records: RecordFiles, clock: Clock) -> None:
        self._records = records
        self._clock = clock
        # {id: when the container was last seen running, in wall-clock milliseconds}
        self._written: dict[str, int] = records.read_record(_RECORD)
        self._seen = dict(self._written)
        # Ids of the containers that were last seen running before this host booted.
        self.before_boot = {ident for ident, seen in self._seen.items() if seen < self.booted_at()}
        self._killed: set[str] = set()
        # {id: wall-clock millisecond at which the watcher stopped the container}
        self._interrupted = Record(records, _INTERRUPTED)
        # {id: (when it was stopped, in monotonic seconds, and its value in _seen)}
        self._stopped: dict[str, tuple[float, int]] = {}

    def event(self, event: Event) -> None:
        """Take note of an event of Docker."""
        if event.action == 'kill':
            self._killed.add(event.id)
        elif event.action == 'start':
            self._killed.discard(event.id)
            self._stopped.pop(event.id, None)
            self._seen[event.id] = self._clock.wall()
            # Events from before the interruption may still arrive.
            stopped_at = self._interrupted.entries().get(event.id)
            if stopped_at and not is_before(event.at_ms, stopped_at, self._clock.wall()):
                self._interrupted.drop(event.id)
        elif event.action == 'die':
            seen = self._seen.pop(event.id, None)
            if seen is not None and event.id in self._killed:
                self._stopped[event.id] = (self._clock.monotonic(), seen)

    def interrupt(self, idents: Collection[str]) -> None:
        """The watcher is about to stop containers that must start again as after a reboot."""
        for ident in idents:
            self._interrupted.put(ident, self._clock.wall())

    def is_interruption(self, event: Event) -> bool:
        """Whether an event belongs to such a stop. The next watcher may receive it again."""
        return event.action in ('kill', 'die', 'stop') and event.id in self._interrupted.entries()

    def booted_at(self) -> int:
        """When this host booted, in wall-clock milliseconds."""
        return self._clock.wall() - round(self._clock.boottime() * 1000)

    def stream_broke(self, shutdown_s: float = 0.0) -> None:
        """Docker went away after a shutdown of so many seconds. It may have stopped containers."""
        now = self._clock.monotonic()
        self._seen.update({ident: seen for ident, (at, seen) in self._stopped.items()
                           if now - at < shutdown_s + _OWN_STOP_S})
        self._stopped.clear()

    def update(self, running: Collection[str], present: Collection[str]) -> None:
        """Note which containers run, and forget those that are not present. Raises like save()."""
        now = self._clock.wall()
        self._seen = {ident: seen for ident, seen in self._seen.items() if ident in present}
        self._seen.update(dict.fromkeys(running, now))
        self._killed.intersection_update(present)
        for ident in self._interrupted.entries().keys() - set(present):
            self._interrupted.drop(ident)
        self._stopped = {ident: each for ident, each in self._stopped.items() if ident in present}
        self.save()

    def save(self) -> None:
        """Write the record if it has changed. Works while the ring is out of reach.

        :raises FilesError: it cannot be written.
        """
        is_old = any(
            seen - self._written.get(ident, 0) >= _REFRESH_MS for ident, seen in self._seen.items())
        if is_old or self._seen.keys() != self._written.keys():
            self._records.write_record(_RECORD, self._seen)
            self._written = dict(self._seen)

    def ran(self, ident: str) -> bool:
        """Whether a container runs, or ran when Docker or this host went away."""
        return ident in self._seen

    def interrupted(self, inspected: dict[str, Any]) -> bool:
        """Whether a container that is down now ran until Docker or this host went away.

        If it ended while no watcher ran, and long before the reboot, a person may have stopped it.
        """
        seen = self._seen.get(inspected['Id'])
        if seen is None:
            return False
        try:
            ended = ns_of(inspected['State'].get('FinishedAt') or '') // 10 ** 6
        except ValueError:
            return True
        # After a power failure, Docker notes the time of its next start.
        return ended <= seen + _SHUTDOWN_MS or ended >= self.booted_at()

    def awaits_start(self, inspected: dict[str, Any]) -> bool:
        """Like ``interrupted``, but never for a container whose end may not have been noted yet."""
        ident = inspected['Id']
        noted_before = max(self.booted_at(), self._clock.wall() - _EVENTS_MS)
        is_noted = ident in self._interrupted.entries() or self._seen.get(ident, 0) < noted_before
        return is_noted and inspected['State']['Status'] == 'exited' and self.interrupted(inspected)
