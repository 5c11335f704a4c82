# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host stays in the ring while its clock is set back. The lab has one kernel, so libfaketime changes the clock of its ring node."""

from __future__ import annotations

import glob
import time

import pytest
from integration.fleet import sh

LIBRARY, OFFSET = "/usr/lib/libfaketime.so", "/etc/faketimerc"
DROP_IN = "/etc/systemd/system/ringfleet-node.service.d/clock.conf"
SETTINGS = f"""[Service]
Environment=LD_PRELOAD={LIBRARY} FAKETIME_CACHE_DURATION=1 FAKETIME_DISABLE_SHM=1
Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
"""
# Cassandra compares its two clocks every 10 s, and needs some 20 s to take a node for dead.
WATCHED_S = 30


def status_of(host, reader):
    return next(each["liveness"]["status"] for each in reader.call("host.info")["hosts"] if each["host"] == host.name)


def restart_node(fleet, host):
    host.sh("sh", "-c", "systemctl daemon-reload; systemctl restart ringfleet-node")
    fleet.until(lambda: host.sh("sh", "-c", "ss -Hltn sport = 9042"), "the ring node", 180)
    fleet.wait_until_alive()


@pytest.fixture(scope="module")
def host(fleet):
    chosen = fleet[2]
    sh("docker", "cp", glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0], f"{chosen.name}:{LIBRARY}")
    chosen.sh("sh", "-c", f"echo +0 > {OFFSET}; mkdir -p $(dirname {DROP_IN}); cat > {DROP_IN}", text=SETTINGS)
    try:
        restart_node(fleet, chosen)
        assert LIBRARY in chosen.sh("sh", "-c", "cat /proc/$(systemctl show -P MainPID ringfleet-node)/maps")
        yield chosen
    finally:
        chosen.sh("rm", DROP_IN)
        restart_node(fleet, chosen)
        chosen.sh("rm", LIBRARY, OFFSET)


# Cassandra ignores the time in a message if it is wrong by more than 15 minutes.
@pytest.mark.parametrize("back_s", [60, 3600])
def test_heartbeats_go_on_after_the_clock_was_set_back(fleet, host, back_s):
    host.sh("sh", "-c", f"echo -{back_s} > {OFFSET}")
    until = time.monotonic() + WATCHED_S
    while time.monotonic() < until:
        assert status_of(host, fleet[1]) == status_of(host, host) == "alive"
        time.sleep(1)
