# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the processes of a job's run on this host, also in containers."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Collection
from typing import NamedTuple

# In the environment of a job: its name, and the id of the run.
JOB_VARIABLE, RUN_VARIABLE = 'RINGFLEET_JOB', 'RINGFLEET_RUN'


class JobProcess(NamedTuple):
    """``started``: in ticks since the boot. It tells processes with the same id apart."""

    pid: int
    started: int


def of_run(ident: str, known: Collection[JobProcess] = (), child: int = 0) -> set[JobProcess]:
    """The living processes with the id of a run in their environment, and their descendants.

    :param known: an earlier result, and ``child``: the id of a child of the caller. These count
        even if they have dropped their environment.
    """
    variable = ('%s=%s' % (RUN_VARIABLE, ident)).encode()
    children: dict[int, list[JobProcess]] = {}
    waiting = []
    for pid in filter(str.isdecimal, os.listdir('/proc')):
        # The process may have ended, or belong to another user.
        with contextlib.suppress(OSError, IndexError):
            fields = _read(pid, 'stat').rpartition(b')')[2].split()
            if fields[0] == b'Z':
                continue
            process = JobProcess(int(pid), int(fields[19]))
            children.setdefault(int(fields[1]), []).append(process)
            if process.pid == child or process in known or (
                    variable in _read(pid, 'environ').split(b'\0')):
                waiting.append(process)
    found = set()
    while waiting:
        process = waiting.pop()
        found.add(process)
        waiting.extend(children.pop(process.pid, ()))
    return found


def _read(pid: str, name: str) -> bytes:
    with open('/proc/%s/%s' % (pid, name), 'rb') as stream:
        return stream.read()
