# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person who edits the inventory and runs playbooks."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import time

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from lab import inventory, restic, storage

FIRST_SECRET = "the first secret of the lab, which opens nothing"
SECOND_SECRET = "the second secret of the lab, which opens nothing"


class Operator:
    def __init__(self, fleet, bucket, folder):
        self.fleet, self.bucket, self.folder = fleet, bucket, folder
        self.restic = Restic(str(restic.program().parent), has_scope=False)
        self.variables = {"ringfleet_secret": FIRST_SECRET, "ringfleet_offsite": self.offsite(1), "ringfleet_drill": False}

    def offsite(self, generation):
        return {"repository": f"{self.bucket}/{generation}", "environment": storage.KEYS}

    def place(self, name, password):
        return Location(f"{self.bucket}/{name}", password, str(self.folder), storage.KEYS)

    def prepare(self, generation, **variables):
        self.variables.update(variables, ringfleet_key_generation=generation, ringfleet_offsite=self.offsite(generation))

    def run(self, playbook, *options, fails=False, **variables):
        code, output = self.fleet.playbook(playbook, "-e", json.dumps({**self.variables, **variables}), *options)
        assert bool(code) == fails, output
        return output

    def kill_rotation(self, play, task, after_s):
        """Run the playbook, and kill it soon after a task of a play has begun."""
        argv = ["ansible-playbook", "-i", str(inventory.FILE), "ringfleet.core.rotate", "-e", json.dumps(self.variables)]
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

    def wait_until_outside(self, shop, point):
        self.fleet.until(lambda: any(each["id"] == point and "offsite" in each["places"] for each in shop.points()), "the point outside", 400)
        self.fleet.until(lambda: "the images of" not in self.fleet[1].call("history.info")["at_risk"], "its images outside", 400)
