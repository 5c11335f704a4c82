# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The command "ringfleet once": runs a job on this host unless another host does.

The job is a child of the command, with its user, folder, terminal and streams. The watcher never
sees its command line, and may restart meanwhile.
"""

from __future__ import annotations

import contextlib
import os
import signal
import threading
import time
from argparse import Namespace
from collections.abc import Callable
from functools import partial
from typing import Any

from ..errors import JobRefused, RingfleetError, StoreError, WatcherUnavailable
from ..lib.job_processes import JOB_VARIABLE, RUN_VARIABLE, JobProcess, of_run
from ..rpc.client import Client
from . import timer

_RENEW_S, _RETRY_S, _STEP_S = 5.0, 0.5, 0.2
# How long the request for a run is repeated, and how long one try may take.
_BEGIN_S, _ANSWER_S = 10.0, 60.0
# Shares of the lease: the job gets SIGTERM after the first, and SIGKILL after the second too.
_VALID_SHARE, _GRACE_SHARE = 3 / 4, 1 / 8
_KEYBOARD = (signal.SIGINT, signal.SIGQUIT)
_ENDING = (*_KEYBOARD, signal.SIGTERM, signal.SIGHUP)
_PASSED = (*_ENDING, signal.SIGUSR1, signal.SIGUSR2)
# The folder of "ringfleet". The PATH of cron lacks it.
_BIN = '/usr/local/bin'
# As in a shell.
_NOT_EXECUTABLE, _NOT_FOUND, _SIGNALLED = 126, 127, 128


def once(client: Client, arguments: Namespace) -> int:
    """Returns the exit status of the job, or 0 if this host skips it."""
    name, ident = arguments.job, os.urandom(16).hex()
    if not arguments.words:
        raise JobRefused('The job has no command', 'Write: ringfleet once JOB -- COMMAND')
    call = partial(client.call, name=name, ident=ident)
    signals = {each for each in _PASSED if signal.getsignal(each) != signal.SIG_IGN}
    for each in sorted(signals.intersection(_ENDING)):
        signal.signal(each, signal.default_int_handler)
    try:
        lease = _begin(Client(client.path, _ANSWER_S), ident, arguments)
        if lease is None:
            return 0
        signal.pthread_sigmask(signal.SIG_BLOCK, {*signals, signal.SIGCHLD})
    except (RingfleetError, KeyboardInterrupt):
        with contextlib.suppress(RingfleetError):
            call('job.abandon')
        raise
    threading.Thread(target=lease.keep, args=(partial(call, 'job.renew'),), daemon=True).start()
    status, is_interrupted = _run(arguments, ident, lease, signals)
    lease.ended.set()
    try:
        _repeated(partial(call, 'job.end', exit_status=status, is_interrupted=is_interrupted),
                  arguments.lease)
    except RingfleetError as exc:
        arguments.say('The end of job %s cannot be reported, which blocks its next run: %s. '
                      'To end that: ringfleet jobs %s --clear' % (name, exc.message, name))
    return status


def exec_options(client: Client, host: str, application: str) -> list[str]:
    """Within a job: options for "compose exec" and "run" on a host, by which the fleet finds the
    process in the container if it outlives the job.
    """
    name, ident = os.environ.get(JOB_VARIABLE), os.environ.get(RUN_VARIABLE)
    if not name or not ident:
        return []
    _repeated(partial(client.call, 'job.enter', name=name, ident=ident, host=host,
                      application=application), _BEGIN_S)
    return ['-e', '%s=%s' % (RUN_VARIABLE, ident)]


def _now() -> float:
    """Seconds, including those in which the machine was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def _repeated(call: Callable[[], Any], patience_s: float) -> Any:
    deadline = _now() + patience_s
    while True:
        try:
            return call()
        except (StoreError, WatcherUnavailable):
            if _now() >= deadline or signal.sigpending().intersection(_ENDING):
                raise
        time.sleep(_RETRY_S)


class _RunLease:
    """The right to run. It counts from the start of a request, and never returns once lost."""

    def __init__(self, lease_s: float) -> None:
        self._valid_s = lease_s * _VALID_SHARE
        self._until = _now() + self._valid_s
        self.grace_s = lease_s * _GRACE_SHARE
        self.ended = threading.Event()
        self.obstacle = 'The watcher did not answer in time'

    def is_valid(self) -> bool:
        """Whether no other host can begin a run before this one could be stopped."""
        return _now() < self._until

    def keep(self, renew: Callable[[], bool]) -> None:
        """Renew it until ``ended`` is set."""
        while not self.ended.wait(_RENEW_S):
            began = _now()
            try:
                if not renew():
                    self.obstacle, self._until = 'The run was cleared or replaced', 0.0
                elif self.is_valid():
                    self._until = began + self._valid_s
            except RingfleetError as exc:
                self.obstacle = exc.message


def _begin(client: Client, ident: str, arguments: Namespace) -> _RunLease | None:
    asked, calendars = _now(), timer.calendars()

    def served() -> dict[str, Any]:
        for each in client.call('job.info')['jobs'] if calendars else ():
            # A timer fires once on each host, so a run of this host means that this is a retry.
            if each['name'] == arguments.job and timer.is_served(calendars, each['began_at']) and (
                    each['host'] != client.call('watcher.status')['host']):
                return {'granted': False,
                        'reason': 'it has run on %s since its timer was due' % each['host']}
        return {}

    def ask() -> _RunLease | None:
        lease = _RunLease(arguments.lease)
        answer = served() or client.call(
            'job.begin', name=arguments.job, ident=ident, window_s=arguments.window,
            lease_s=arguments.lease, every_s=arguments.every,
            waited_ms=int((_now() - asked) * 1000))
        if not answer['granted']:
            if arguments.verbose:
                arguments.say('Job %s is skipped: %s.' % (arguments.job, answer['reason']))
            return None
        if not lease.is_valid():
            raise WatcherUnavailable(lease.obstacle)
        return lease

    try:
        return _repeated(ask, _BEGIN_S)
    except (StoreError, WatcherUnavailable) as exc:
        raise type(exc)('Job %s does not run on this host: %s' % (arguments.job, exc.message),
                        exc.remedy) from exc


def _run(arguments: Namespace, ident: str, lease: _RunLease,
         signals: set[signal.Signals]) -> tuple[int, bool]:
    """Returns the exit status, and whether the job was interrupted."""
    if _BIN not in os.get_exec_path():
        os.environ['PATH'] = os.pathsep.join([*os.get_exec_path(), _BIN])
    # If the caller ignores this signal, the kernel discards the exit status.
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    try:
        pid = os.posix_spawnp(
            arguments.words[0], arguments.words,
            {**os.environ, JOB_VARIABLE: arguments.job, RUN_VARIABLE: ident},
            # Python ignores these two, and the job would inherit that.
            setsigmask=(), setsigdef=(signal.SIGPIPE, signal.SIGXFSZ))
    except (OSError, ValueError) as exc:
        # Not the name of the program: by mistake, that may be "PASSWORD=...".
        arguments.say('The command of job %s cannot be started: %s. Check its path.' % (
            arguments.job, getattr(exc, 'strerror', 'it is empty')))
        return _NOT_FOUND if isinstance(exc, FileNotFoundError) else _NOT_EXECUTABLE, False
    child = _Child(pid, ident)
    while child.is_running() and lease.is_valid():
        received = signal.sigtimedwait({*signals, signal.SIGCHLD}, _STEP_S)
        if received is not None and received.si_signo in signals:
            child.pass_on(received)
    if child.is_running():
        child.stop(lease.grace_s)
        arguments.say('Job %s was stopped, because another host may start it: %s.' % (
            arguments.job, lease.obstacle))
        return child.status or 1, True
    if child.is_interrupted:
        child.stop(lease.grace_s)
    return child.status, child.is_interrupted


class _Child:
    """The processes of a run. They stay in this process group, so that they keep the terminal."""

    def __init__(self, pid: int, ident: str) -> None:
        self._pid = pid
        self._ident = ident
        self._known: set[JobProcess] = set()
        self.status = 0
        self.is_interrupted = False

    def is_running(self) -> bool:
        """Whether the first process runs. Its end sets ``status``."""
        if self._pid:
            ended, status = os.waitpid(self._pid, os.WNOHANG)
            if ended:
                self._pid, self.status = 0, os.WEXITSTATUS(status)
                if os.WIFSIGNALED(status):
                    self.status, self.is_interrupted = _SIGNALLED + os.WTERMSIG(status), True
        return bool(self._pid)

    def pass_on(self, received: signal.struct_siginfo) -> None:
        """Give the job a signal that this process has got."""
        if received.si_signo not in _ENDING:
            with contextlib.suppress(OSError):
                os.kill(self._pid, received.si_signo)
            return
        self.is_interrupted = True
        # The terminal has sent Ctrl-C to the whole group already.
        if received.si_pid or received.si_signo not in _KEYBOARD:
            self._send(received.si_signo)

    def stop(self, grace_s: float) -> None:
        """End all processes, by force after ``grace_s``."""
        deadline = _now() + grace_s
        self._send(signal.SIGTERM)
        # Processes of other users cannot be killed. They block the next run.
        while self.is_running() or (self._known and _now() < deadline + grace_s):
            time.sleep(_STEP_S)
            self._send(signal.SIGKILL if _now() >= deadline else 0)

    def _send(self, number: int) -> None:
        self._known = of_run(self._ident, self._known, self._pid)
        # Parents first, or a shell would go on with its next command.
        for each in sorted(self._known, key=lambda each: (each.started, each.pid)):
            with contextlib.suppress(OSError):
                os.kill(each.pid, number)
