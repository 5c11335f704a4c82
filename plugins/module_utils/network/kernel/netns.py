# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enters network namespaces without starting a program."""

from __future__ import annotations

import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager

from ...errors import NetworkError

# In place of a process: the namespace of the caller.
HOST = 0
_CLONE_NEWNET = 0x40000000


def path_of(pid: int) -> str:
    """The file that represents the network namespace of a process."""
    return '/proc/%s/ns/net' % (pid or 'thread-self')


@contextmanager
def entered(pid: int) -> Iterator[None]:
    """Sockets and programs that this thread opens belong to the network namespace of a process.

    :raises NetworkError: in place of each OSError, for example if the process has ended.
    """
    try:
        with open(path_of(HOST), 'rb') as own, open(path_of(pid), 'rb') as other:
            _enter(other.fileno())
            try:
                yield
            finally:
                _enter(own.fileno())
    except OSError as exc:
        raise NetworkError('The network of process %d cannot be used: %s' % (pid, exc.strerror),
                           'Check that its container runs.') from exc


def _enter(descriptor: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, _CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
