# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs restores step by step in jobs, and tells commands how far they are."""

from __future__ import annotations

from collections.abc import Generator
from dataclasses import dataclass
from functools import partial
from logging import Logger

from ...errors import HistoryError, RingfleetError
from ...lib.notes import Notes
from ...lib.workers import Lock, Workers

# Yields what it does or waits for, and returns its result for people.
Operation = Generator[str, None, str]
OPEN, DONE, FAILED = 'open', 'done', 'failed'
_REMEMBERED = 100


@dataclass
class Progress:
    """``subject``: what no other operation may work on meanwhile."""

    subject: str
    steps: Operation
    outcome: str = OPEN
    message: str = 'waiting for its turn'


class Operations:
    """The operations since this watcher has started, by their ids."""

    def __init__(self, jobs: Workers, lock: Lock, log: Logger) -> None:
        self._jobs = jobs
        self._lock = lock
        self._log = log
        self._known = Notes()

    def open(self) -> dict[str, Progress]:
        """Those that have not ended."""
        return {ident: each for ident, each in self._known.all().items() if each.outcome == OPEN}

    def of(self, ident: str) -> Progress | None:
        """The operation with an id."""
        found: Progress | None = self._known.get(ident)
        return found

    def start(self, ident: str, subject: str, steps: Operation) -> None:
        """``run`` takes its steps. :raises HistoryError: another one works on the subject."""
        with self._lock:
            if any(each.subject == subject for each in self.open().values()):
                raise HistoryError('Another restore works on %s' % subject, 'Wait for its end.')
            self._known.retain({*self.open(), *sorted(self._known.all())[-_REMEMBERED:]})
            self._known.put(ident, Progress(subject, steps))

    def run(self) -> None:
        """Let each operation go on."""
        for ident, each in self.open().items():
            self._jobs.start(ident, partial(self._advance, each))

    def _advance(self, progress: Progress) -> None:
        """Take steps until one repeats its text, which means that it waits."""
        if progress.outcome != OPEN:
            return
        outcome, message = FAILED, 'An internal error. See "journalctl -u ringfleet-watcher".'
        try:
            while (step := next(progress.steps)) != progress.message:
                progress.message = step
            outcome, message = OPEN, step
        except StopIteration as end:
            outcome, message = DONE, end.value
        except RingfleetError as exc:
            message = str(exc)
        finally:
            if outcome != OPEN:
                self._log.warning('restore of %s: %s', progress.subject, message)
            progress.message, progress.outcome = message, outcome
