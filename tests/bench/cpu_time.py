# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU time of the programs on the lab's hosts."""

from __future__ import annotations

import os
from collections import Counter

from bench import fleet

_PROGRAMS = {"java": "ring nodes", "python": "watchers", "wireguard-go": "wireguard-go"}


def used(hosts: list[str]) -> Counter[str]:
    """{program: seconds of its running processes, and of their children that have ended}. Subtract two results."""
    found: Counter[str] = Counter()
    for host in hosts:
        # A process may end before it is read.
        for line in fleet.on(host, "sh", "-c", "cat /proc/[0-9]*/stat; true").splitlines():
            name, _bracket, rest = line.partition("(")[2].rpartition(")")
            found[_PROGRAMS.get(name, "Docker and others")] += sum(map(int, rest.split()[11:15])) / os.sysconf("SC_CLK_TCK")
    return found
