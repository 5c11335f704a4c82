# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A part of the test suite, and its log. Commands of a part write to the log and have a deadline."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / ".cache"
LOGS = CACHE / "logs"
# Goes first on PATH, so that the virtual environment's commands are found even if it is not activated.
BIN = Path(sys.executable).parent
TAIL = 60
# Deadline in minutes for parts that run at idle priority, where they can take much longer than alone.
IDLE_MINUTES = 85
# Running commands of all parts, for kill_all().
_running: set[subprocess.Popen[bytes]] = set()


@dataclass(frozen=True)
class Outcome:
    """Result of a part: how many tests passed and failed, a one-line detail, and one line per failed test."""

    passed: int
    failed: int
    detail: str = ""
    names: tuple[str, ...] = ()

    @property
    def green(self) -> bool:
        """Whether at least one test passed and none failed."""
        return self.failed == 0 and self.passed > 0


@dataclass(frozen=True)
class Log:
    """The log file of a part; all its commands append to it."""

    path: Path

    def write(self, text: str) -> None:
        """Append text."""
        with self.path.open("a", encoding="utf-8") as stream:
            stream.write(text)

    def read(self) -> str:
        """The whole log, with invalid UTF-8 as escapes; empty if there is none."""
        return self.path.read_text(encoding="utf-8", errors="backslashreplace") if self.path.exists() else ""

    def tail(self) -> str:
        """The last lines, to print when the part fails."""
        return "\n".join(self.read().splitlines()[-TAIL:])

    def run(self, command: Sequence[str], *, env: Mapping[str, str] | None = None, cwd: Path = ROOT, minutes: float = 20) -> int:
        """Run a command and log its output. Returns its exit code, or 124 after the deadline, when the whole process group is killed."""
        self.write(f"$ {' '.join(command)}\n")
        with self.path.open("ab") as stream:
            process = subprocess.Popen(
                command, cwd=cwd, stdin=subprocess.DEVNULL, stdout=stream, stderr=subprocess.STDOUT,
                env={**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}", **(env or {})}, start_new_session=True,
            )
            _running.add(process)
            try:
                return process.wait(timeout=minutes * 60)
            except subprocess.TimeoutExpired:
                _kill(process)
                self.write(f"gates: killed after {minutes:g} minutes\n")
                return 124
            except BaseException:
                _kill(process)
                raise
            finally:
                _running.discard(process)


def kill_all() -> None:
    """Kill all running commands, including those of other threads."""
    for process in tuple(_running):
        _kill(process)


def _kill(process: subprocess.Popen[bytes]) -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


@dataclass(frozen=True)
class Part:
    """A part of the tests: its name, a description, and the function that runs it.

    A slow part also has the ``minutes`` that it takes, and the folders that it ``covers`` (gates/choice.py).
    """

    name: str
    what: str
    run: Callable[[Log], Outcome]
    minutes: float = 0
    covers: tuple[str, ...] = ()


@dataclass(frozen=True)
class Plan:
    """Parts that run together, on one lab.

    The first failure in ``early`` or in ``setup`` leaves out the later parts, apart from those that have begun in the ``background``.
    All parts ``on_lab`` run, even if one fails."""

    name: str
    early: tuple[Part, ...] = ()
    background: tuple[Part, ...] = ()
    setup: tuple[Part, ...] = ()
    on_lab: tuple[Part, ...] = ()

    @property
    def parts(self) -> tuple[Part, ...]:
        """All its parts."""
        return self.early + self.background + self.setup + self.on_lab
