# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures what ringfleet costs on a quiet host, and its watcher with 30 managed containers. Aims: 2 % of a core and 380 MB in all."""

from __future__ import annotations

import time

from bench import fleet

COUNT = 30
SETTLE_S = 240
SECONDS = 120
# For the two comparisons, in which the ring node has settled already.
SHORT_S = 60
SERVICES = ("ringfleet-node", "ringfleet-watcher", "ringfleet-guard")


def run(hosts: list[str]) -> list[str]:
    """Measure the last host without containers and without watchers, then the watcher of the first host with containers."""
    host = hosts[-1]
    # The compiler of a ring node that has just started takes CPU time, too.
    fleet.script(host, "process.py", str(SETTLE_S), *SERVICES)
    quiet = fleet.script(host, "process.py", str(SECONDS), *SERVICES)
    least = _without_watchers(hosts, host)
    with fleet.containers(hosts[0], COUNT):
        time.sleep(SHORT_S)
        fleet.wait_for_rest(hosts)
        busy = fleet.script(hosts[0], "process.py", str(SHORT_S), SERVICES[1])
    rows = {**quiet, "a quiet host in all": _total(quiet), "the same without watchers": _total(least),
            f"watcher, {COUNT} containers": busy[SERVICES[1]]}
    return [f"{'':<28}{'memory':>11}{'peak':>11}{'core':>9}",
            *(f"{name:<28}{seen['rss']:>7.1f} MiB{seen['peak']:>7.1f} MiB{seen['share']:>8.2%}" for name, seen in rows.items()),
            "aims: 380 MB and 2 % of a core for a quiet host"]


def _without_watchers(hosts: list[str], host: str) -> dict[str, dict[str, float]]:
    """What ring node and guard cost without any request. No change of the watcher can save this."""
    try:
        for each in hosts:
            fleet.on(each, "systemctl", "stop", SERVICES[1])
        return fleet.script(host, "process.py", str(SHORT_S), SERVICES[0], SERVICES[2])
    finally:
        for each in hosts:
            fleet.on(each, "systemctl", "start", SERVICES[1])


def _total(services: dict[str, dict[str, float]]) -> dict[str, float]:
    return {key: sum(each[key] for each in services.values()) for key in ("share", "rss", "peak")}
