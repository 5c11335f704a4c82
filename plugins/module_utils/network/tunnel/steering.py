# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spreads the packets that arrive through the tunnel over all CPUs (receive packet steering).

Many network cards choose a queue for UDP by the addresses alone. One CPU would then handle all
connections that another host passes on.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

_FILE = '/sys/devices/virtual/net/%s/queues/rx-0/rps_cpus'


def cpu_mask(cpus: Iterable[int]) -> str:
    """Numbers of CPUs in the kernel's notation: hexadecimal, with a comma every 32 bits."""
    bits = sum(1 << each for each in cpus)
    return ','.join('%08x' % (bits >> shift & 0xffffffff)
                    for shift in reversed(range(0, bits.bit_length(), 32)))


def steer(device: str) -> None:
    """Let a virtual device use the CPUs of this process, unless it has a list of CPUs already."""
    path = Path(_FILE % device)
    # The kernel refuses this in unprivileged containers. The tunnel is only slower there.
    with suppress(OSError):
        if not path.read_text('ascii').strip('0,\n'):
            path.write_text(cpu_mask(os.sched_getaffinity(0)), 'ascii')
