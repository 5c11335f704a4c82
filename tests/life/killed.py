# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook whose controller dies."""

from __future__ import annotations

import os
import signal
import subprocess
import time

from lab import inventory


def kill_playbook(name: str, options: tuple[str, ...], play: str, task: str, after_s: float) -> None:
    """Run a playbook, and kill it soon after a task of a play has begun."""
    argv = ["ansible-playbook", "-i", str(inventory.FILE), f"ringfleet.core.{name}", *options]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True) as process:
        output = ""
        for line in process.stdout:
            output += line
            if f"PLAY [{play}" in output and line.startswith("TASK") and task in line:
                time.sleep(after_s)
                # Ansible's workers have sessions of their own.
                workers = subprocess.run(["pgrep", "-P", str(process.pid)], capture_output=True, check=False).stdout.split()
                os.kill(process.pid, signal.SIGKILL)
                subprocess.run(["kill", "-9", "--", *(b"-" + each for each in workers)], capture_output=True, check=False)
                return
    raise AssertionError(f"it ended before {task}: {output[-3000:]}")
