# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the engine's events on a separate thread and hands them to the loop in order.

A file keeps the time of the last event that was handled. After a restart the watcher requests the events since then; otherwise it would undo a
``docker stop`` or ``docker rm`` that happened during the restart. dockerd remembers its last 256 events.
"""
from __future__ import annotations

import os
import queue
import threading

from ..errors import EngineError

_RECONNECT_S = 2.0


class Events:
    """The event stream of one engine.

    :param on_event: called after each event, to wake the loop. :param path: file with the time of the last handled event, in Unix seconds.
    """

    # Called with each event on the reading thread, for what cannot wait for the loop. It must not block.
    tap = staticmethod(lambda event: None)

    def __init__(self, engine, clock, on_event, log, path):
        self._engine = engine
        self._clock = clock
        self._on_event = on_event
        self._log = log
        self._path = path
        self._queue = queue.SimpleQueue()
        self._taken = self._settled = 0
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._follow, name='events', daemon=True)

    def start(self):
        """Start reading."""
        self._thread.start()

    def stop(self):
        """Stop reading. The thread ends with its connection or with the process."""
        self._stop.set()

    def take(self):
        """All events since the last call. None in the list marks an interruption of the stream. Never blocks."""
        found = []
        while not self._queue.empty():
            found.append(self._queue.get_nowait())
        self._taken = max([self._taken, *(event.at for event in found if event is not None)])
        return found

    def settle(self):
        """Record that all events taken so far were handled, so that they are not requested again after a restart."""
        if self._taken <= self._settled:
            return
        try:
            self._write(self._taken)
        except OSError as exc:
            self._log.warning('%s cannot be written: %s. After a restart, the watcher may handle events twice', self._path, exc)
        self._settled = self._taken

    def _write(self, second):
        with open(self._path + '.new', 'w', encoding='ascii') as stream:
            stream.write('%d\n' % second)
        os.replace(self._path + '.new', self._path)

    def _resume_at(self):
        """The Unix second from which to request events."""
        now = self._clock.wall() // 1000
        try:
            with open(self._path, encoding='ascii') as stream:
                # If the clock was set back, the time in the file is in the future and would hide all events until then.
                return min(int(stream.read()), now)
        except (OSError, ValueError):
            self._taken = now
            return now

    def _follow(self):
        since = self._resume_at()
        while not self._stop.is_set():
            try:
                for event in self._engine.events(since):
                    since = max(since, event.at)
                    self._queue.put(event)
                    self.tap(event)
                    self._on_event()
                    if self._stop.is_set():
                        return
            except EngineError as exc:
                self._log.warning('the event stream of the Docker engine was interrupted: %s', exc)
            self._queue.put(None)
            self._on_event()
            self._stop.wait(_RECONNECT_S)
