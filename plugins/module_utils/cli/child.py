# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs Compose so that it gets the signals that are meant for the command."""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Callable, Mapping
from typing import NoReturn

from ..errors import RingfleetError

_SIGNALS = (signal.SIGCHLD, signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
_TICK_S = 20
_INVALID = 2


def execute(command: list[str], environment: Mapping[str, str]) -> NoReturn:
    """Become another program. :raises OSError: it cannot be started."""
    # Python ignores this signal, and the program would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execvpe(command[0], command, environment)


def run_child(become: Callable[[], object],
              tick: Callable[[], None] = lambda: None) -> tuple[int, int]:
    """Returns (its exit status as a shell gives it, the last signal that was passed on or 0).

    :param become: replaces the new process. :param tick: called every 20 seconds.
    """
    blocked = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
    try:
        child = os.fork()
        if child:
            return _wait(child, tick)
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
    try:
        become()
    except (RingfleetError, OSError) as exc:
        sys.stderr.write('%s\n' % exc)
        sys.stderr.flush()
    finally:
        os._exit(_INVALID)


def _wait(child: int, tick: Callable[[], None]) -> tuple[int, int]:
    number = 0
    while not (ended := os.waitpid(child, os.WNOHANG))[0]:
        received = signal.sigtimedwait(_SIGNALS, _TICK_S)
        if received is None:
            tick()
        elif received.si_signo != signal.SIGCHLD and not _is_ignored(received.si_signo):
            number = received.si_signo
            # Ctrl-C comes from the kernel, and has reached the child too.
            if received.si_pid or number != signal.SIGINT:
                os.kill(child, number)
    status = os.waitstatus_to_exitcode(ended[1])
    return status if status >= 0 else 128 - status, number


def _is_ignored(number: int) -> bool:
    """A blocked signal is received even under nohup."""
    return signal.getsignal(number) == signal.SIG_IGN
