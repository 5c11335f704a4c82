# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Slow work delays no requested point, and old points outside need no memory."""

from __future__ import annotations

import threading

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import archive
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator.fixtures.history import OUTSIDE, backup, deploy, fleet_with_history, new_fleet, points, read, restore


class StallingJobs:
    """Runs each job to its end, or until it calls ``stall``."""

    def __init__(self):
        self.running, self.end, self._own = {}, threading.Event(), threading.local()

    def start(self, key, call):
        if key in self.running:
            return False
        rests = threading.Event()

        def run():
            self._own.rests = rests
            try:
                call()
            except InterruptedError:
                pass
            finally:
                del self.running[key]
                rests.set()

        self.running[key] = thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return rests.wait()

    def stall(self):
        self._own.rests.set()
        self.end.wait()
        raise InterruptedError


@pytest.mark.parametrize("slow", ["backup_image", "copy"])
def test_a_requested_point_passes_images_and_other_points(slow):
    fleet, jobs = new_fleet(offsite=True), StallingJobs()
    host, real = fleet["h2"], fleet["h2"].restic.copy
    host.pools.update(dict.fromkeys(("restore points", "storing", "offsite", "sending"), jobs))
    host.boot()
    fleet_with_history(fleet=fleet).run(30)
    setattr(host.restic, slow, lambda *given: real(*given) if slow == "copy" and given[1].repository != OUTSIDE else jobs.stall())
    try:
        deploy(fleet["h1"], "db:2")
        fleet.run(70)
        assert jobs.running
        host.restic.copy = real
        point = backup(fleet)
        fleet.run(20)
        assert [each["places"] for each in points(fleet) if each["id"] == point["id"]] == [["h2", "h3", "offsite"]]
    finally:
        jobs.end.set()


def test_points_that_are_not_listed_are_restored_by_id_and_by_time(monkeypatch):
    monkeypatch.setattr(archive, "SPARE", 5)
    fleet = fleet_with_history({"ringfleet.history": "1 hourly"}, new_fleet(offsite=True))
    fleet.run(30)
    outside = fleet.repositories[OUTSIDE]
    tags, files = next(each for each in outside.snapshots.values() if each[0].get("why") == "hourly")
    times = [int(tags["taken_at"]) - (100 - number) * 3600_000 for number in range(100)]
    outside.snapshots = {**{f"old {number}": (dict(tags, id=f"abcd{number:04}", taken_at=str(at)), {
        name: f"hour {number}" if text == "first" else text for name, text in files.items()}) for number, at in enumerate(times)}, **outside.snapshots}
    for host in fleet.hosts.values():
        host.watcher.offsite.relist()
    assert len(points(fleet)) < 20
    for to, rows in ((time_of(times[30] + 60_000), "hour 30"), ("abcd0007", "hour 7")):
        restore(fleet, to=to)
        assert read(fleet["h1"]) == rows
