# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes hosts for 1 to 4 s, as snapshots of virtual machines do, while all cores are busy. No host should be marked down."""

from __future__ import annotations

import os
import random
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import docker

from bench import fleet

ROUNDS, SEED = int(os.environ.get("FREEZES", "60")), 1
# One host is frozen so many times in a row. A host that was frozen judges no others for some seconds, so taking turns would prove nothing.
IN_A_ROW = 20
AWAKE_S = 1.5


def run(hosts: list[str]) -> list[str]:
    """Takes about four seconds for each round."""
    chance, engine, begun, lengths = random.Random(SEED), docker.APIClient(), time.time(), []
    with _busy_cores():
        for number in range(ROUNDS):
            host = hosts[number // IN_A_ROW % len(hosts)]
            time.sleep(AWAKE_S if number % IN_A_ROW else 10)
            engine.pause(host)
            began = time.monotonic()
            try:
                time.sleep(chance.uniform(1, 4))
            finally:
                engine.unpause(host)
            lengths.append(time.monotonic() - began)
    down = fleet.module(hosts[0], "event_info", since=int(time.time() - begun), kind="down")["events"]
    return [f"{ROUNDS} freezes of {min(lengths):.1f} to {max(lengths):.1f} s: {len(down)} hosts marked down", *(each["detail"] for each in down)]


@contextmanager
def _busy_cores() -> Iterator[None]:
    with ExitStack() as stack:
        for _core in range(os.cpu_count() or 1):
            process = stack.enter_context(subprocess.Popen([sys.executable, "-c", "while True: pass"]))
            stack.callback(process.kill)
        yield
