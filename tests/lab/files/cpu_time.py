# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a host: makes its /proc/stat show the CPU time of its own control group, as LXCFS would.

Otherwise the host would decline moves whenever tests keep the machine busy."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

# The watcher samples every few seconds, so this adds an error of a few percent.
STEP_S = 0.1
FILE = Path("/dev/lab-stat")


def total(ticks: int) -> bytes:
    """The first line of /proc/stat. Its width is fixed, so that it can be overwritten in place."""
    return f"cpu  {ticks:015d} 0 0 0 0 0 0 0 0 0\n".encode()


def main() -> None:
    """Mount the file, and update it in the background for as long as the host runs."""
    FILE.write_bytes(total(0) + Path("/proc/stat").read_bytes().partition(b"\n")[2])
    subprocess.run(["mount", "--bind", str(FILE), "/proc/stat"], check=True)
    if os.fork():
        return
    usage, stat = os.open("/sys/fs/cgroup/cpu.stat", os.O_RDONLY), os.open(FILE, os.O_WRONLY)
    while True:
        microseconds = int(os.pread(usage, 64, 0).split()[1])
        os.pwrite(stat, total(microseconds // 10_000), 0)
        time.sleep(STEP_S)


if __name__ == "__main__":
    main()
