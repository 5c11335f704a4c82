# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher's loop. Features register tasks; the loop runs each task when it is due and summarizes the state of this host in one message.

A task that fails does not stop the others: when the ring is out of reach, workloads are still sampled.
"""
from __future__ import annotations

from dataclasses import dataclass

from ..errors import RingfleetError
from ..lib.notes import Notes
from ..lib.workers import report_bug

_OVERRUN_S = 2.0
# Run tasks in the same cycle if they are due within this time, because each wake-up costs CPU time. From then on they stay together.
_TOGETHER_S = 0.05
# Reset systemd's watchdog this often during a long cycle.
_ALIVE_S = 1.0
# Period of the status message. Building it takes a fifth of the CPU time of an idle cycle.
_MESSAGE_S = 1.0
# Pause after a failed call on a thread of its own.
_RETRY_S = 1.0
# A task that has failed runs again after this time at the latest. Until then, the status reports its error.
_AGAIN_S = 10.0
# After so long in one task, what the others know is out of date.
_HUNG_S = 10.0


@dataclass
class _Task:
    """``period()`` returns seconds. ``jobs``: the Workers that run the task, or None for the loop's own thread."""
    name: str
    period: object
    call: object
    jobs: object = None
    due: float = 0.0
    ended: float = 0.0
    # It was hurried while its job ran, which may have missed the cause. The end of the job starts the next cycle.
    again: bool = False


class Loop:
    """Runs the tasks of one watcher.

    ``threads``: {name: call} of the calls that are repeated on threads of their own. Each returns the seconds until its next run.

    :param metrics: lib.observability.prometheus.Metrics. :param may_run: says by its name whether a task may run now.
    """

    # Called between tasks, once a second. It resets systemd's watchdog, which would otherwise kill the watcher when many tasks are slow in one cycle.
    alive = staticmethod(lambda: None)

    def __init__(self, clock, metrics, log, may_run=lambda name: True):
        self._may_run = may_run
        self._clock = clock
        self._metrics = metrics
        self._log = log
        self._tasks = []
        self._followers = {}
        self._parts = []
        self._failures = Notes()
        self._hurried = set()
        self._logged = None
        self._message_due = self._alive_due = 0.0
        self._blocking = None
        self.threads = {}
        self.message = ''
        # The parts of the message, without the errors of tasks.
        self.notes = self.remarks = ()

    # -- for features -----------------------------------------------------------------------------------------------

    def every(self, period, name, call, jobs=None):
        """Run ``call`` every ``period`` seconds.

        :param period: a number, or a function that returns one. :param jobs: lib.workers.Workers for a slow task.
        """
        self._tasks.append(_Task(name, period if callable(period) else lambda: period, call, jobs))

    def after(self, task, name, call):
        """Run ``call`` each time another task has succeeded."""
        self._followers.setdefault(task, []).append((name, call))

    def apart(self, name, call):
        """Repeat ``call`` on a thread of its own, so that slow tasks do not delay it. It returns the seconds until the next run."""
        self.threads[name] = lambda: self._do(name, call, _RETRY_S)

    def status(self, part, bare=lambda text: text, is_remark=False):
        """Add a part to the status message.

        :param part: returns a list of texts.
        :param bare: removes from a text what changes all the time, such as numbers. The message is logged only when a bare text changes.
        :param is_remark: no problem says the same, so "ringfleet status" shows it too.
        """
        self._parts.append((part, bare, is_remark))

    def hurry(self, name):
        """Run a task in the next cycle even if it is not due. Thread-safe."""
        self._hurried.add(name)

    # -- for the watcher --------------------------------------------------------------------------------------------

    @property
    def names(self):
        """Names of all tasks."""
        return (*(task.name for task in self._tasks), *(name for each in self._followers.values() for name, _call in each), *self.threads)

    def failures(self):
        """{task: error} of the tasks that failed in their last run, or that block the loop."""
        name, since = self._blocking or ('', self._clock.monotonic())
        blocked_s = self._clock.monotonic() - since
        return {**self._failures.all(), **({name: 'it has blocked the watcher for %d s' % blocked_s} if blocked_s >= _HUNG_S else {})}

    def cycle(self):
        """Run the tasks that are due. Returns the seconds until the next one is due."""
        began = self._clock.monotonic()
        for task in self._tasks:
            now = self._clock.monotonic()
            retries = now - task.ended >= _AGAIN_S and self._failures.get(task.name) is not None
            is_hurried = task.again or task.name in self._hurried
            if task.due > now + _TOGETHER_S and not is_hurried and not retries:
                continue
            self._hurried.discard(task.name)
            if not self._may_run(task.name):
                task.due = now + _RETRY_S
                continue
            if task.jobs is None:
                self._blocking = task.name, now
                self._run(task)
                self._blocking = None
            else:
                task.again = not task.jobs.start(task.name, lambda task=task: self._run(task)) and is_hurried
            # After the run, because it may change the period: the check that finds a new move must soon be followed by the next one.
            period = task.period()
            # A task that was hurried keeps its rhythm, and with it the wake-ups that it shares with others.
            planned = min(task.due, now + period) if task.due > now + _TOGETHER_S else min(task.due, now) + period
            task.due = planned if planned > now else now + period
            self._show_alive()
        ended = self._clock.monotonic()
        if ended >= self._message_due:
            self._message_due = ended + _MESSAGE_S
            self._update_message()
        self._metrics.cycle(ended - began)
        if ended - began > _OVERRUN_S:
            self._metrics.overran()
            self._log.warning('slow cycle of the loop: %.1f s', ended - began)
        return 0.0 if self._hurried else max(0.0, min(task.due for task in self._tasks) - ended)

    def _run(self, task):
        self._do(task.name, task.call)
        task.ended = self._clock.monotonic()
        if self._failures.get(task.name) is None:
            for name, call in self._followers.get(task.name, ()):
                self._do(name, call)
                self._show_alive()

    def _show_alive(self):
        now = self._clock.monotonic()
        if now >= self._alive_due:
            self._alive_due = now + _ALIVE_S
            self.alive()

    def _do(self, name, call, otherwise=None):
        """Returns the result of ``call``. If it fails, records the error and returns ``otherwise``."""
        if not self._may_run(name):
            return otherwise
        try:
            result = call()
            self._failures.drop(name)
            return result
        except RingfleetError as exc:
            self._failures.put(name, str(exc))
        except Exception as exc:  # pylint: disable=broad-except
            # A bug in one feature must stop neither the loop nor the other features.
            self._failures.put(name, 'a bug (%s), see the log of the watcher' % type(exc).__name__)
            self._metrics.bug()
            report_bug(self._log, exc)
        return otherwise

    def _update_message(self):
        """Rebuild the status message, and log it if it changed."""
        found = [(text, bare, is_remark) for part, bare, is_remark in self._parts for text in part() if text]
        self.remarks = tuple(text for text, _bare, is_remark in found if is_remark)
        texts = [(text, bare) for text, bare, _is_remark in found]
        self.notes, by_error = tuple(text for text, _bare in texts), {}
        for name, error in sorted(self.failures().items()):
            by_error.setdefault(error, []).append(name)
        texts.extend(('%s: %s' % (', '.join(names), error), str) for error, names in by_error.items())
        self.message = '; '.join(text for text, _bare in texts)
        logged = [bare(text) for text, bare in texts]
        if logged != self._logged:
            self._logged = logged
            self._log.info('%s', self.message)
