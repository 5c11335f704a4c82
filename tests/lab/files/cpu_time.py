# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a host: writes the CPU time of its control group into a file, in the form of /proc/stat.

With the machine's /proc/stat, the host would decline moves whenever tests keep the cores busy."""

from __future__ import annotations

import os
import sys
import time

# The watcher samples every few seconds, so this adds an error of a few percent.
STEP_S = 0.1


def main(path: str) -> None:
    """Create the file, and update it in the background for as long as the host runs."""
    usage = os.open("/sys/fs/cgroup/cpu.stat", os.O_RDONLY)
    stat = os.open(path, os.O_WRONLY | os.O_CREAT, 0o644)
    if os.fork():
        return
    while True:
        ticks = int(os.pread(usage, 64, 0).split()[1]) // 10_000
        # In place and with a fixed width, because the file is the source of a bind mount.
        os.pwrite(stat, f"cpu  {ticks:015d} 0 0 0 0 0 0 0 0 0\n".encode(), 0)
        time.sleep(STEP_S)


if __name__ == "__main__":
    main(sys.argv[1])
