# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the user's hook command on events of hosts and their workloads, like Keepalived's notify scripts.

The command runs at most once for each event, on the host that caused or coordinated it. It runs outside the loop, one run of each kind of event
at a time, for 30 s at most. A failure is logged and counted, and has no other effect.
"""
from __future__ import annotations

import json
from collections import deque
from dataclasses import asdict, dataclass

from ..commands import execute
from ..fingerprint import without_figures
from ..redaction import parts_of, redacted
from ...names import DRILL

HOST_DOWN = 'host_down'
HOST_RETURNED = 'host_returned'
FAILOVER_DONE = 'failover_done'
FAILOVER_PENDING = 'failover_pending'
# The guard stopped an exclusive workload because the lease expired.
FENCED = 'fenced'
# What notifications tell (watcher/notify).
PROBLEM_BEGAN, PROBLEM_ENDED = 'problem_began', 'problem_ended'
KINDS = (HOST_DOWN, HOST_RETURNED, FAILOVER_DONE, FAILOVER_PENDING, FENCED, PROBLEM_BEGAN, PROBLEM_ENDED, 'failover', 'restored')

TIMEOUT_S = 30.0
# Events of one kind that may be queued. While a command hangs, further ones are dropped.
_QUEUED = 100


@dataclass(frozen=True)
class Event:
    """What the command receives. ``target``: the host where the workload runs now, or ''.

    ``told_by``: the host that runs the command. ``told_at``: its wall-clock millisecond.
    """
    event: str
    host: str
    container: str = ''
    target: str = ''
    reason: str = ''
    told_by: str = ''
    told_at: int = 0
    # The code of the problem, for problem_began and problem_ended.
    code: str = ''

    def environment(self):
        """The fields as environment variables RINGFLEET_*."""
        return {'RINGFLEET_' + name.upper(): str(value).replace('\0', '') for name, value in asdict(self).items()}


def run_command(argv, text, environment, timeout_s):
    """As lib.commands.execute. Returns only the failure, or ''."""
    return execute(argv, text, environment, timeout_s)[1]


class Hooks:
    """Queues the events and runs the command for them.

    :param command: the command as a list, () for none. :param host: the name of this host. :param run: as ``run_command``.
    :param jobs: lib.workers.Workers of its own, so that a slow command does not delay moves.
    :param ran: called with (event, 'done' or 'failed') after each run.
    """

    def __init__(self, command, host, clock, jobs, run, ran, log):
        self._command = tuple(command)
        self._host = host
        self._clock = clock
        self._jobs = jobs
        self._run = run
        self._ran = ran
        self._log = log
        self._queues = {kind: deque() for kind in KINDS}
        self._reasons = {}

    def tell(self, kind, host, container='', target='', reason='', code=''):
        """Run the command for an event. Any thread may call."""
        queue = self._queues[kind]
        if not self._command or container == DRILL:
            return
        if len(queue) >= _QUEUED:
            self._log.warning('the hook is not run for %s of %s: %d events are queued already', kind, container or host, len(queue))
            return
        queue.append(Event(kind, host, container, target, reason, self._host, self._clock.wall(), code))
        # Start at once and not in the next pass: this host may fail too.
        self._start(kind, queue)

    def pending(self, waiting):
        """Run the command for each workload that waits for its failover, once for each new reason. Other numbers in the same text are not new.

        :param waiting: {workload: (its failed host, reason)} of all waiting workloads. The reason is '' while the failover is in progress.
        """
        self._reasons = {name: reason for name, reason in self._reasons.items() if name in waiting}
        for name, (host, reason) in sorted(waiting.items()):
            bare = without_figures(reason)
            if reason and self._reasons.get(name) != bare:
                self._reasons[name] = bare
                self.tell(FAILOVER_PENDING, host, name, reason=reason)

    def run(self):
        """Start the queued runs."""
        for kind, queue in self._queues.items():
            if queue:
                self._start(kind, queue)

    def _start(self, kind, queue):
        self._jobs.start('hook ' + kind, lambda: self._run_queued(queue))

    def _run_queued(self, queue):
        while queue:
            event = queue.popleft()
            failure = self._run(self._command, json.dumps(asdict(event)) + '\n', event.environment(), TIMEOUT_S)
            self._ran(event.event, 'failed' if failure else 'done')
            if failure:
                failure = redacted(failure, [part for word in ' '.join(self._command).split() for part in parts_of(word)])
                self._log.warning('the hook for %s of %s %s', event.event, event.container or event.host, failure)
