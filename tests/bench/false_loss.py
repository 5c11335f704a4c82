# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps all cores busy for ten minutes and counts how often a healthy host is marked down, and the problems that the hosts report."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from bench import fleet

MINUTES = 10
CHECK_EVERY_S = 5.0
BUSY = "while True: pass"


def run(hosts: list[str]) -> list[str]:
    """Run one busy process per core next to the lab. Reads the status of every host and the events."""
    cores = os.cpu_count() or 1
    begun, checks, problems = time.time(), 0, Counter()
    with busy_cores():
        while time.time() - begun < 60 * MINUTES:
            for host in hosts:
                # ringfleet exits with 1 if there is a problem. That is what is counted here, not an error.
                status = json.loads(fleet.on(host, "sh", "-c", "ringfleet status -o json; test $? -le 1"))
                checks += 1
                problems.update({each["code"] for each in status["problem_details"]})
            time.sleep(CHECK_EVERY_S)
    down = fleet.module(hosts[0], "event_info", since=int(time.time() - begun), kind="down")["events"]
    return [f"{cores} busy processes on {cores} cores for {MINUTES} minutes, {len(hosts)} hosts",
            f"healthy hosts marked down    {len(down)}", *(f"  {each['detail']}" for each in down),
            f"checks of the status         {checks}", *(f"  with {code}: {count}" for code, count in problems.most_common())]


@contextmanager
def busy_cores() -> Iterator[None]:
    """Run one busy process per core."""
    with ExitStack() as stack:
        for _core in range(os.cpu_count() or 1):
            stack.callback(_end, subprocess.Popen([sys.executable, "-c", BUSY]))
        yield


def _end(process: subprocess.Popen[bytes]) -> None:
    process.kill()
    process.wait()
