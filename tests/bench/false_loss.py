# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps all cores busy for ten minutes and counts how often a healthy host is suspected or marked down. The aim is never."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from bench import fleet

MINUTES = 10
CHECK_EVERY_S = 5.0
BUSY = "while True: pass"


def run(hosts: list[str]) -> list[str]:
    """Run one busy process per core next to the lab. Reads the status of every host and the events."""
    cores = os.cpu_count() or 1
    begun, checks, suspected, without_ring = time.time(), 0, 0, 0
    with busy_cores():
        while time.time() - begun < 60 * MINUTES:
            for host in hosts:
                # ringfleet exits with 1 if a host is suspected or the ring is unreachable. That is what is counted here, not an error.
                status = fleet.on(host, "sh", "-c", "ringfleet --json status; test $? -le 1")
                checks += 1
                suspected += "suspected" in status
                without_ring += "The ring is out of reach" in status
            time.sleep(CHECK_EVERY_S)
    down = fleet.module(hosts[0], "event_info", since=int(time.time() - begun), kind="down")["events"]
    return [f"{cores} busy processes on {cores} cores for {MINUTES} minutes, {len(hosts)} hosts",
            f"healthy hosts marked down    {len(down)}", *(f"  {each['detail']}" for each in down),
            f"checks with a suspected host {suspected} of {checks}", f"checks without the ring      {without_ring} of {checks}"]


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
