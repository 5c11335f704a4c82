# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks of this watcher that keep failing, for the status on the other hosts."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...lib.problems import kinds
from ...lib.problems.problem import Problem

# Most failures end by themselves with the next run.
_GRACE_S = 60.0


class TaskFailures:
    """Notes since when each task fails.

    :param failures: () to {task: error}. :param docker_silent_s: () to the seconds since Docker
    does not answer. Meanwhile many tasks fail, and that is reported as one problem.
    """

    def __init__(self, failures: Callable[[], dict[str, str]], docker_silent_s: Callable[[], float],
                 clock: Any) -> None:
        self._failures = failures
        self._docker_silent_s = docker_silent_s
        self._clock = clock
        self._since: dict[str, float] = {}

    def problems(self) -> list[Problem]:
        """The tasks that have failed for a while, with their errors."""
        failures, now = self._failures(), self._clock.monotonic()
        self._since = {task: self._since.get(task, now) for task in failures}
        if self._docker_silent_s():
            return []
        return [Problem(kinds.TASK_FAILING, 'watcher task %s: %s' % (task, failures[task]),
                        subject=task)
                for task, since in self._since.items() if now - since >= _GRACE_S]
