# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU time for ten times the applications, points and jobs, in the simulator. A ratio near 10 is linear."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import PERIODIC, VERSION, tags_of
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import fleet_with_history, new_fleet, stored
from simulator.fleet import Fleet

Job = Callable[[], object]


def adopting(count: int) -> Job:
    """Applications begin to run on one host."""
    fleet = new_fleet()
    host = fleet["h1"]
    host.engine.add_image(image_of("web:1"))
    for number in range(count):
        host.engine.run(f"app{number}", "web:1", {"ringfleet.managed": "true", "simulator.cores": "0.001", "simulator.memory": str(1 << 20)})
    return lambda: fleet.run_until(lambda: len(host.watcher.timelines.known) == count)


def history(count: int) -> Job:
    """``ringfleet history`` lists the points of one application, of which half are deployments of the same tag."""
    fleet = fleet_with_history()
    for host in (fleet["h2"], fleet["h3"]):
        repository = host.watcher.keeper.repository
        first = next(each for each in repository.points() if each.has_data)
        points = [replace(first, id=f"{number:08x}", why=(VERSION, PERIODIC)[number % 2], step=number, deployment=number // 2, digest=str(number // 2))
                  for number in range(10, count)]
        stored(host).snapshots.update({each.id: ({**repository.tags, **tags_of(each)}, {}) for each in points})
        repository.refresh()
    return lambda: ringfleet(fleet["h1"], "history", "shop")


def jobs(count: int) -> Job:
    """``ringfleet jobs`` lists jobs, of which a third each run, have failed and have succeeded."""
    fleet = Fleet()
    fleet.run(10)
    for number in range(count):
        fleet["h1"].call("job.begin", name=f"job{number}", ident=f"{number:032x}", window_s=60, lease_s=60)
        if number % 3 < 2:
            fleet["h1"].call("job.end", name=f"job{number}", ident=f"{number:032x}", exit_status=1 - number % 3)
    return lambda: ringfleet(fleet["h1"], "jobs", code=1)


def _seconds(job: Job) -> float:
    began = time.process_time()
    job()
    return time.process_time() - began


def run() -> list[str]:
    lines = []
    for prepare, count in ((adopting, 30), (history, 300), (jobs, 100)):
        # The first call imports the code.
        prepare(2)()
        small, large = _seconds(prepare(count)), _seconds(prepare(10 * count))
        lines.append(f"{prepare.__name__}, {10 * count} against {count}: {large:.3f} s, {small:.3f} s, ratio {large / small:.1f}")
    return lines
