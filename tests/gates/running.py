# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs parts: until the first failure, all of them regardless of failures, or in the background."""

from __future__ import annotations

import contextlib
import fcntl
import os
import signal
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from gates import failures
from gates.part import LOGS, Log, Outcome, Part, Plan, kill_all

# With 1 the kernel compares priorities only within a session, and each worker process of Ansible creates a session of its own.
SESSION_PRIORITIES = Path("/proc/sys/kernel/sched_autogroup_enabled")
# Parts that run in the background at the same time. Some use one core only, and would leave the other idle.
LANES = 2


@dataclass(frozen=True)
class Run:
    """One run. ``done`` has the outcome of each finished part and its duration in seconds."""

    done: dict[str, tuple[Outcome, float]] = field(default_factory=dict)

    def follow(self, plan: Plan, after_lab: Callable[[], None]) -> None:
        """Run the parts of a plan. Calls ``after_lab`` as soon as the lab is no longer needed, also after an interrupt."""
        if not self.until_failure(plan.early):
            return
        if not plan.setup + plan.on_lab:
            self.run_all(plan.background)
            return
        with self.in_background(plan.background):
            try:
                if self.until_failure(plan.setup):
                    self.run_all(plan.on_lab)
            finally:
                after_lab()

    def until_failure(self, parts: Sequence[Part]) -> bool:
        """Run parts until one fails. Returns whether all passed."""
        return all(self._run(part) for part in parts)

    def run_all(self, parts: Sequence[Part]) -> None:
        """Run all parts, even after a failure: these runs are slow, so one run should show every problem."""
        for part in parts:
            self._run(part)

    @contextlib.contextmanager
    def in_background(self, parts: Sequence[Part]) -> Iterator[None]:
        """Run all parts at idle priority while the body runs. Waits for them at the end; kills them if the body raises."""

        over, waiting = threading.Event(), iter(parts)

        def run_idle() -> None:
            # Applies to this thread and to every process that it starts.
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
            for part in waiting:
                if not over.is_set():
                    self._run(part)

        threads = [threading.Thread(target=run_idle, name="background", daemon=True) for _lane in range(LANES)]
        with _without_session_priorities():
            for thread in threads:
                thread.start()
            try:
                yield
                for thread in threads:
                    thread.join()
            except BaseException:
                over.set()
                for thread in threads:
                    while thread.is_alive():
                        kill_all()
                        thread.join(1)
                raise

    def _run(self, part: Part) -> bool:
        # One write for the line and its end, because several parts begin at once.
        print(f"... {part.name}: {part.what}\n", end="", flush=True)
        begun = time.monotonic()
        if part.covers:
            # Beforehand, because a part that hangs is killed together with this process.
            failures.note(part.name, has_passed=False)
        outcome = run_part(part)
        if part.covers:
            failures.note(part.name, outcome.green)
        seconds = time.monotonic() - begun
        self.done[part.name] = (outcome, seconds)
        # The summary is missing if the whole run is killed at its deadline.
        print(f"    {part.name} took {seconds:.0f} s", flush=True)
        return outcome.green


@contextlib.contextmanager
def _without_session_priorities() -> Iterator[None]:
    """Let the kernel compare the priorities of all processes, if the setting exists and this user may change it. Restores it at the end."""
    if not os.access(SESSION_PRIORITIES, os.W_OK):
        yield
        return
    before = SESSION_PRIORITIES.read_text(encoding="ascii")
    SESSION_PRIORITIES.write_text("0", encoding="ascii")
    try:
        yield
    finally:
        SESSION_PRIORITIES.write_text(before, encoding="ascii")


def interrupt_on_sigterm() -> None:
    """Treat SIGTERM like Ctrl-C. Otherwise the commands would keep running, because each has its own session."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def run_part(part: Part) -> Outcome:
    """Run one part. An exception is logged and counts as a failure. A lock keeps two runs of the same part in this checkout apart."""
    with (LOGS / f"{part.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return _run_locked(part)


def _run_locked(part: Part) -> Outcome:
    log = Log(LOGS / f"{part.name}.log")
    log.path.unlink(missing_ok=True)
    try:
        outcome = part.run(log)
    except Exception as error:  # any error fails only this part, so that the summary is still printed
        log.write(traceback.format_exc())
        outcome = Outcome(0, 1, f"{type(error).__name__}: {error}")
    if not outcome.green:
        detail = outcome.detail or ("" if outcome.passed or outcome.failed else "no test ran")
        outcome = replace(outcome, failed=max(outcome.failed, 1), detail=detail)
        print(f"--- {log.path} (last lines)\n{log.tail()}\n---", flush=True)
    return outcome
