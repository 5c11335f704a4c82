# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs jobs on thread pools and repeats calls on threads. No exception is lost."""
from __future__ import annotations

import os
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import ContextManager, Protocol, TypeVar

_AFTER_BUG_S = 1.0
_Item = TypeVar('_Item')
# A threading.Lock, or what the simulator has in its place.
Lock = ContextManager[object]


class Hurry(Protocol):
    """Runs tasks of the watcher's loop at once, by their names."""

    def __call__(self, *tasks: str) -> None:
        """Call it."""


class ForEach(Protocol):
    """The function ``for_each``."""

    def __call__(self, call: Callable[[_Item], object], items: Sequence[_Item]) -> None:
        """Call it."""


def report_bug(log, exc):
    """Log an unexpected exception."""
    log.error('a bug, please report it: %s: %s', type(exc).__name__, exc, exc_info=exc)


def for_each(call, items):
    """Call a function for each item, each on a thread of its own if there are several. Raises the first exception after all calls have ended."""
    if len(items) < 2:
        for each in items:
            call(each)
        return
    with ThreadPoolExecutor(len(items)) as pool:
        running = [pool.submit(call, each) for each in items]
    for each in running:
        each.result()


def leave(status, limit_s):
    """Exit with a status. Python would wait for all running jobs; this waits only so many seconds."""
    timer = threading.Timer(limit_s, os._exit, (status,))
    timer.daemon = True
    timer.start()
    raise SystemExit(status)


class Workers:
    """A pool of threads for jobs of one kind, so that slow ones do not delay others. At most one job per key runs at a time.

    :param size: maximum number of threads; they start when needed.
    :param on_bug: called with each exception that a job raises. :param on_end: called after each job, to wake the loop.
    """

    def __init__(self, name, size, on_bug, on_end):
        self._pool = ThreadPoolExecutor(size, thread_name_prefix=name)
        self._on_bug = on_bug
        self._on_end = on_end
        self._running = set()
        self._lock = threading.Lock()

    def start(self, key, call):
        """Run ``call`` as a job unless one with this key runs already. Returns whether it was started."""
        with self._lock:
            if key in self._running:
                return False
            self._running.add(key)
        self._pool.submit(self._run, key, call)
        return True

    def _run(self, key, call):
        try:
            call()
        except Exception as exc:  # pylint: disable=broad-except
            # The executor would drop the exception silently.
            self._on_bug(exc)
        finally:
            with self._lock:
                self._running.discard(key)
            self._on_end()


class Repeater:
    """Repeats a call on its own thread, so that a slow loop does not delay it.

    :param call: returns the seconds until the next call.
    :param on_bug: called with each exception that the call raises. The next call follows a second later.
    """

    def __init__(self, name, call, on_bug):
        self._call = call
        self._on_bug = on_bug
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name=name, daemon=True)

    def start(self):
        """Start the thread."""
        self._thread.start()

    def stop(self):
        """Stop the thread after the current call."""
        self._stop.set()
        self._thread.join()

    def _run(self):
        pause = 0.0
        while not self._stop.wait(pause):
            try:
                pause = self._call()
            except Exception as exc:  # pylint: disable=broad-except
                # The thread must survive: it renews the lease, among others.
                self._on_bug(exc)
                pause = _AFTER_BUG_S
