# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows on standard error what a command is waiting for."""

from __future__ import annotations

import contextlib
import os
import threading
import time
from collections.abc import Callable, Iterator
from typing import TextIO

from ..errors import StoreUnavailable, WatcherUnavailable
from ..notation import age, size_text
from ..rpc.operation_record import Operation

# The longest silence without a terminal. It leaves room for a busy host within ten seconds.
_AGAIN_S = 8.0
_TICK_S, _ESTIMATE_S = 0.5, 2.0
_BAR = 20
_ERASE = '\r\033[K'


def amount(operation: Operation) -> str:
    """The bytes that it has copied, or ''."""
    done = size_text(operation.done_bytes)
    if operation.total_bytes:
        return '%s of %s' % (done, size_text(operation.total_bytes))
    return '%s so far' % done if operation.done_bytes else ''


class ProgressDisplay:
    """Prints a line for each step. Below it, a terminal has one line that changes; any other
    stream gets that line every few seconds.
    """

    def __init__(self, stream: TextIO, monotonic: Callable[[], float] = time.monotonic) -> None:
        self._stream = stream
        self._monotonic = monotonic
        self._is_terminal = stream.isatty() and os.environ.get('TERM') != 'dumb'
        self._lock = threading.RLock()
        self._is_drawn = self._is_paused = False
        self._began = self._written = monotonic()
        # When the present transfer was first seen, and its bytes then.
        self._first = (self._began, 0)
        # The last one that was shown.
        self._operation = Operation()

    @contextlib.contextmanager
    def waiting(self, what: str = '') -> Iterator[None]:
        """Keep showing signs of life, even while a call blocks.

        If the command is interrupted, say how to wait for its operation again.
        """
        def repeat() -> None:
            while not ended.wait(_TICK_S):
                self.tick()

        self._operation = Operation(waits_for=what)
        self._began = self._written = self._monotonic()
        ended, thread = threading.Event(), threading.Thread(target=repeat, daemon=True)
        thread.start()
        try:
            yield
        except (KeyboardInterrupt, StoreUnavailable, WatcherUnavailable):
            if self._operation.id and self._operation.is_open:
                self.say(_how_to_return(self._operation))
            raise
        finally:
            ended.set()
            thread.join()
            self._erase()

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """Print no progress while a person answers a question."""
        self._is_paused = True
        try:
            yield
        finally:
            self._began = self._written = self._monotonic()
            self._is_paused = False

    def say(self, text: str, stream: TextIO | None = None) -> None:
        """Print a line that stays. :param stream: another one, which may share the terminal."""
        with self._lock:
            self._erase()
            if stream is None:
                self._write(text + '\n')
                self._written = self._monotonic()
            else:
                stream.write(text + '\n')
                stream.flush()

    def show(self, operation: Operation) -> None:
        """Take the newest state of an operation. The command itself prints the result."""
        with self._lock:
            last, self._operation, now = self._operation, operation, self._monotonic()
            is_new = operation.step != last.step
            if is_new or not 0 < last.done_bytes <= operation.done_bytes:
                self._first = (now, operation.done_bytes)
            if is_new and operation.step:
                self._began = now
                self.say('  %s%s.' % (operation.step[0].upper(), operation.step[1:].rstrip('.')))
            if operation.is_open:
                self.tick()

    def tick(self) -> None:
        """Show that the step goes on, if that is due."""
        with self._lock:
            now = self._monotonic()
            if self._is_paused:
                return
            if not self._is_terminal:
                if now - self._written >= _AGAIN_S:
                    self.say(self._status(now))
            elif now - self._began >= _ESTIMATE_S or amount(self._operation):
                # A line that wraps cannot be erased.
                self._write(_ERASE + self._status(now)[:self._columns() - 1])
                self._is_drawn = True

    def _status(self, now: float) -> str:
        done, total = self._operation.done_bytes, self._operation.total_bytes
        what = ' '.join(self._operation.waits_for.split())
        if what or not (total or done):
            return '    still waiting%s after %s' % (' for ' + what if what else '',
                                                     age(now - self._began))
        text = amount(self._operation)
        seconds, sent = now - self._first[0], done - self._first[1]
        # Until then, the time has gone into comparing files.
        if seconds >= _ESTIMATE_S and sent >= min(1 << 20, total / 100) and done < total:
            text += ', %s/s, %s left' % (size_text(sent / seconds),
                                         age(max(1, (total - done) * seconds / sent)))
        width = min(_BAR, self._columns() - len('    [] ' + text) - 1) if self._is_terminal else 0
        if width > 0 and total:
            text = '[%s] %s' % (('#' * (width * done // total)).ljust(width, '-'), text)
        return '    ' + text

    def _columns(self) -> int:
        try:
            return os.get_terminal_size(self._stream.fileno()).columns or 80
        except OSError:
            return 80

    def _erase(self) -> None:
        if self._is_drawn:
            self._is_drawn = False
            self._write(_ERASE)

    def _write(self, text: str) -> None:
        # A log on a full disk must not end the wait for a backup.
        with contextlib.suppress(OSError):
            self._stream.write(text)
            self._stream.flush()


def _how_to_return(operation: Operation) -> str:
    text = 'The %s was not cancelled. To wait for it again: ringfleet operations --wait %s' % (
        operation.title, operation.id)
    if operation.can_cancel:
        text += '\nTo cancel it: ringfleet operations --cancel %s' % operation.id
    return text
