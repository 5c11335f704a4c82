# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host needs for 100 containers of another host that it reaches by name: memory with everything
that Docker starts for them, and CPU time compared with that before."""

from __future__ import annotations

import time

import docker

from bench import fleet

NETWORK, GUEST, MOST = f"{fleet.PREFIX}-shared", f"{fleet.PREFIX}-guest", 100
MEASURED_S, LIMIT_S = 60, 900


def run(hosts: list[str]) -> list[str]:
    """The containers run on the second host, and the first one has an ambassador for each."""
    here, there = hosts[:2]
    for host in (here, there):
        fleet.remove(host)
        fleet.on(host, "sh", "-c", f"docker network inspect {NETWORK} || docker network create {NETWORK}")
    try:
        fleet.on(here, "docker", "run", "-d", "--name", GUEST, "--network", NETWORK, fleet.IMAGE)
        before = _cpu_share(here)
        with fleet.containers(there, MOST, "--network", NETWORK):
            fleet.until("all ambassadors", lambda: _helpers(here)["count"] > MOST, LIMIT_S)
            after, helpers = _cpu_share(here), _helpers(here)
        return [f"memory of {helpers['count']} helpers: {helpers['own_mb']:.0f} MB of their own, {helpers['mb']:.0f} MB with their share",
                f"CPU time per second: {after * 1000:.0f} ms   before {before * 1000:.0f} ms   ratio {after / before:.2f}"]
    finally:
        fleet.remove(here)


def _helpers(host: str) -> dict[str, float]:
    return fleet.script(host, "helpers.py")


def _cpu_share(host: str) -> float:
    """Seconds of CPU time of a quiet host per second."""
    # What has just started or stopped is busy for a while.
    time.sleep(30)
    began = _cpu_s(host)
    time.sleep(MEASURED_S)
    return (_cpu_s(host) - began) / MEASURED_S


def _cpu_s(host: str) -> float:
    return docker.APIClient().stats(host, stream=False, one_shot=True)["cpu_stats"]["cpu_usage"]["total_usage"] / 1e9
