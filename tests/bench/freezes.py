# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes hosts for 1 to 4 s, as snapshots of virtual machines do, while all cores are busy. No host should be marked down."""

from __future__ import annotations

import random
import time

import docker

from bench import false_loss, fleet

ROUNDS, SEED = 200, 1
# One host is frozen so many times in a row. A host that was frozen judges no others for some seconds, so taking turns would prove nothing.
IN_A_ROW = 50
AWAKE_S = 1.5


def run(hosts: list[str]) -> list[str]:
    """Takes a quarter of an hour."""
    chance, engine, begun, lengths = random.Random(SEED), docker.APIClient(), time.time(), []
    with false_loss.busy_cores():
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
