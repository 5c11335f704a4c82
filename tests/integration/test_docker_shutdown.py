# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker stops, restarts or crashes while docker.socket listens, and one container delays the shutdown."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.extended


@pytest.mark.parametrize("number, command", [
    (1, "systemctl restart docker"),
    (2, "systemctl stop docker && sleep 5 && ! systemctl is-active docker && systemctl start docker"),
    (3, "systemctl restart docker & sleep 5; systemctl kill -s KILL ringfleet-watcher; wait"),
    (1, "kill -9 $(cat /run/docker.pid); sleep 5; docker ps"),
], ids=["restart", "stop", "with the watcher", "crash"])
def test_everything_starts_again(fleet, name, number, command):
    host, names = fleet[number], (name, f"{name}-db", f"{name}-slow")
    try:
        host.run(names[0])
        host.run(names[1], "--label", "ringfleet.exclusive=true")
        host.run(names[2], "--stop-signal", "SIGWINCH", "--stop-timeout", "20")
        fleet.wait_for_adoption(*names)
        host.sh("sh", "-c", command)
        fleet.until(lambda: all(host.inspect(each)["State"]["Running"] for each in names), "all applications to run again", 60)
        assert {(fleet.row(each)["owner"], fleet.row(each)["desired_state"]) for each in names} == {(host.name, "running")}
    finally:
        fleet.remove(*names)
