# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person who edits the inventory and runs playbooks."""

from __future__ import annotations

import json

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from lab import restic, storage
from life.killed import kill_playbook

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
        kill_playbook("rotate", ("-e", json.dumps(self.variables)), play, task, after_s)

    def wait_until_outside(self, shop, point):
        self.fleet.until(lambda: any(each["id"] == point and "offsite" in each["places"] for each in shop.points()), "the point outside", 400)
        self.fleet.until(lambda: "the images of" not in self.fleet[1].call("history.info")["at_risk"], "its images outside", 400)
