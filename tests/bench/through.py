# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares connections that another host passes on with direct ones, in turns: requests per second, each on a new connection, and megabytes per second."""

from __future__ import annotations

import re
import shutil
import statistics
from collections.abc import Iterator
from contextlib import contextmanager

from lab import engine

from bench import fleet
from bench.clients import addresses

PORT = 9201
ROUNDS = 7
SECONDS = 3
CLIENTS = 8
FILE_MB = 8
# Without a limit, the ratio shows only the CPU time of all hosts together.
LINK = "1gbit"
FACTORS = {"": 1e-6, "K": 1e-3, "M": 1.0, "G": 1e3}


def run(hosts: list[str]) -> list[str]:
    """Without encryption, and with it. The ratios compare medians of seven rounds."""
    if not shutil.which("wrk"):
        engine.install("wrk")
    return fleet.plain_and_encrypted(lambda: _compare(hosts))


def _compare(hosts: list[str]) -> list[str]:
    owner, other = addresses(hosts[:2])
    with fleet.containers(hosts[0], 1, "-p", f"{PORT}:80") as names:
        fleet.on(hosts[0], "docker", "exec", names[0], "dd", "if=/dev/zero", "of=/www/file", "bs=1M", f"count={FILE_MB}")
        fleet.wait_for_ports(hosts[1], [PORT], fleet.PREFIX)
        lines = []
        for what, path, place, rate in (("requests/s", "", 0, ""), ("MB/s", "file", 1, ""), (f"MB/s, {LINK}", "file", 1, LINK)):
            direct, through = [], []
            with _links(hosts if rate else [], rate):
                for _round in range(ROUNDS):
                    direct.append(_measure(owner, path)[place])
                    through.append(_measure(other, path)[place])
            mine, own = statistics.median(through), statistics.median(direct)
            lines.append(f"{what:<13}through another host {mine:8.0f}   direct {own:8.0f}   ratio {mine / own:.2f}")
    return lines


@contextmanager
def _links(hosts: list[str], rate: str) -> Iterator[None]:
    """Limit what each of these hosts sends, as its network card would."""
    try:
        for host in hosts:
            fleet.on(host, "tc", "qdisc", "replace", "dev", "eth0", "root", "tbf", "rate", rate, "burst", "1mb", "latency", "50ms")
        yield
    finally:
        for host in hosts:
            fleet.on(host, "tc", "qdisc", "delete", "dev", "eth0", "root")


def _measure(address: str, path: str) -> tuple[float, float]:
    """(requests per second, megabytes per second)."""
    output = fleet.run("wrk", "-t1", f"-c{CLIENTS}", f"-d{SECONDS}s", f"http://{address}:{PORT}/{path}")
    requests, amount, unit = re.search(r"Requests/sec: +([\d.]+)\s+Transfer/sec: +([\d.]+)([KMG]?)B", output).groups()
    return float(requests), float(amount) * FACTORS[unit]
