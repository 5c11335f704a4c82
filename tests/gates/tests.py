# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts that run pytest. The tests are counted from its JUnit file, which also keeps the time of each."""

from __future__ import annotations

import sys
from dataclasses import dataclass

from gates import counting
from gates.part import Log, Outcome


@dataclass(frozen=True)
class Pytest:
    """The function of a part that runs the tests in ``paths``: folders, files or ids of tests. Fails if one is missing.

    ``marker`` is passed to ``-m``. ``workers`` is the number of parallel processes, 0 for none.
    """

    paths: tuple[str, ...]
    marker: str = ""
    minutes: float = 20
    workers: int = 0
    options: tuple[str, ...] = ()

    def __call__(self, log: Log) -> Outcome:
        report = log.path.with_suffix(".xml")
        report.unlink(missing_ok=True)
        command = [sys.executable, "-m", "pytest", "-q", f"--junitxml={report}", "--durations=10", "-m", self.marker, *self.options, *self.paths]
        spread = ["-n", str(self.workers), "--dist", "worksteal"] if self.workers else []
        code = log.run(command + spread, minutes=self.minutes)
        if not report.exists():
            return Outcome(0, 1, f"pytest: exit code {code}")
        outcome = counting.junit(report.read_text(encoding="utf-8"))
        if code and not outcome.failed:
            return Outcome(outcome.passed, 1, f"pytest: exit code {code}")
        return outcome
