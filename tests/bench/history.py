# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What restore points cost an application, against restic by hand; and what a short period saves."""

from __future__ import annotations

import json
import os
import statistics
import time
from dataclasses import replace
from itertools import pairwise

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, tags_of
from integration.fleet import Fleet
from simulator.fixtures.history import fleet_with_history, stored

from bench import fleet
from bench.downtime import CLEAN, COMPOSE, FOLDER, NAME, VOLUME

SIZE_MB, SMALL_MB = int(os.environ.get("SIZE_MB") or 2000), 300
DATA = f"/var/lib/docker/volumes/{VOLUME}/_data"
RESTIC = f"RESTIC_PASSWORD=x /opt/ringfleet/restic/restic -q --no-cache -r /var/lib/docker/{NAME}"
# Files of 10 MB. Half of each is random, so it shrinks as a database does.
FILL = "for n in $(seq {first} {last}); do (head -c 5000000 /dev/urandom; yes row | head -c 5000000) > {data}/$n; done"


def _sh(host: str, script: str) -> str:
    return fleet.on(host, "sh", "-ec", f"mkdir -p {FOLDER}; cd {FOLDER}; {script}")


def _deploy(host: str, labels: str, size_mb: int) -> None:
    text = COMPOSE.replace('{ringfleet.managed: "MANAGED"}', labels).replace("/rows/times", "/rows/times; echo $$now")
    fleet.run("docker", "exec", "-i", host, "sh", "-c", f"mkdir -p {FOLDER} && cat > {FOLDER}/compose.yaml", text=text)
    _sh(host, f"docker compose create; {FILL.format(first=1, last=size_mb // 10, data=DATA)}; docker compose up -d")


def _downtime_s(host: str, command: str) -> float:
    """The longest time in which the service has written nothing, while a command runs on its host."""
    last = _sh(host, f"sleep 1; docker logs --tail 1 {NAME}-clerk-1")
    # A restore replaces the container with its log.
    before = _sh(host, f"docker logs -f --tail 1 {NAME}-clerk-1 > /tmp/times 2> /dev/null & {command} > /dev/null; sleep 2; kill $! || true; cat /tmp/times")
    after = _sh(host, f"docker logs {NAME}-clerk-1")
    times = sorted(each for each in map(float, (before + after).split()) if each >= float(last))
    return max(later - earlier for earlier, later in pairwise(times))


def _line(what: str, ours: float, other: float, unit: str = "s") -> str:
    return f"{what}: {ours:.2f} {unit} against {other:.2f} {unit}, ratio {ours / other:.2f}"


def _wait_for_point(hosts: Fleet) -> None:
    hosts.until(lambda: [each for found in hosts[1].call("history.info", name=NAME)["applications"] for each in found["points"]
                         if each["has_data"] and len(each["places"]) == 2], "the first point", 1800)


def downtimes(names: list[str]) -> list[str]:
    """For a point of which 1 % has changed, and for a restore."""
    home, change = names[0], FILL.format(first=1, last=max(1, SIZE_MB // 1000), data=DATA)
    try:
        _deploy(home, "{}", SIZE_MB)
        _sh(home, f"{RESTIC} init; {RESTIC} backup {DATA}; {change}")
        by_hand = [_downtime_s(home, f"(docker compose stop; {step}; docker compose start)") for step in (
            f"{RESTIC} backup {DATA}", f"find {DATA} -mindepth 1 -delete; {RESTIC} restore latest:{DATA} --target {DATA}")]
        _deploy(home, '{ringfleet.managed: "true", ringfleet.standby: 1h}', 0)
        _wait_for_point(Fleet(names))
        _sh(home, change)
        ours = [_downtime_s(home, f"ringfleet {words}") for words in (f"backup {NAME}", f"restore {NAME} --to latest --yes")]
    finally:
        fleet.on(home, "sh", "-c", f"ringfleet release {NAME}; {CLEAN}; rm -rf /var/lib/docker/{NAME}")
    return [_line(f"downtime for a point of {SIZE_MB} MB", ours[0], by_hand[0]), _line("downtime of its restore", ours[1], by_hand[1])]


def lost_writes(names: list[str]) -> list[str]:
    """A power cut loses what is newer than the newest copy. So this samples the age of that copy, with a period of 10 s and of 60 s."""
    home, found, hosts = names[0], [], Fleet(names)
    try:
        for period_s, size_mb in ((10, SMALL_MB), (60, 0)):
            _deploy(home, f'{{ringfleet.managed: "true", ringfleet.standby: {period_s}s}}', size_mb)
            hosts.wait_for_adoption(NAME)
            fleet.on(home, "sh", "-c", f"until ringfleet accept-data {NAME} --yes; do sleep 1; done")

            def copies() -> list[dict]:
                return [each for each in hosts[2].call("standby.info")["copies"] if each["name"] == NAME and each["usable"]]

            hosts.until(copies, "a copy", 300)
            ages = [time.sleep(1) or min(each["age_s"] + 0.5 for each in copies()) for _second in range(65)]
            found.append((statistics.mean(ages), max(each["stretched_s"] for each in copies()) or period_s))
    finally:
        fleet.on(home, "sh", "-c", f"ringfleet release {NAME}; {CLEAN}")
    return [_line(f"mean loss in a power cut with {SMALL_MB} MB and a period of 10 s, in fact {found[0][1]} s", found[0][0], found[1][0])]


def listing() -> list[str]:
    """The CPU time of "ringfleet history shop" on all hosts together, in the simulator."""
    found = []
    for count in (100, 10):
        made = fleet_with_history()
        for host in (made["h2"], made["h3"]):
            repository = host.watcher.keeper.repository
            points = [replace(Point(f"{number:04x}{hour:04x}", f"app{number}" if number else "shop"), taken_at=hour, release="a")
                      for number in range(count) for hour in range(35)]
            stored(host).snapshots.update({each.id: ({**repository.tags, **tags_of(each)}, {}) for each in points})
            repository.refresh()
        began = time.process_time()
        for _call in range(200):
            json.dumps(made["h1"].call("history.info", name="shop"))
        found.append((time.process_time() - began) * 5)
    return [_line("history of one among 100 applications, against 10", *found, "ms")]
