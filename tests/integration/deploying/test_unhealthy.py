# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container that hangs is restarted, and its row stays as it is."""

from __future__ import annotations

from integration.fleet import Fleet

# A restart empties /tmp, which ends the trouble.
CHECK = ("--tmpfs", "/tmp", "--health-cmd", "test ! -e /tmp/hangs", "--health-interval", "1s", "--health-retries", "2")


def test_a_container_that_hangs_is_restarted(fleet: Fleet, name: str) -> None:
    host = fleet[1]
    host.run(name, *CHECK)
    fleet.wait_for_adoption(name)

    def health() -> str:
        return str(host.inspect(name)["State"]["Health"]["Status"])

    fleet.until(lambda: health() == "healthy", "the first successful check")
    before = host.inspect(name)["State"]["StartedAt"]
    host.docker("exec", name, "touch", "/tmp/hangs")
    fleet.until(lambda: host.inspect(name)["State"]["StartedAt"] != before, "the restart")
    fleet.until(lambda: health() == "healthy", "a successful check")
    row = fleet.row(name)
    assert (row["owner"], row["desired_state"], row["epoch"]) == (host.name, "running", 1)
