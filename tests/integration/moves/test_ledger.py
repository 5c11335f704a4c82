# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the removal of a container, the fleet still knows which host has its data."""

from __future__ import annotations


def test_an_empty_database_on_another_host_is_stopped_until_a_person_accepts_it(fleet, volume):
    name = volume
    fleet[1].run(name, "-v", f"{name}:/data")
    fleet.wait_for_adoption(name)
    fleet[1].docker("exec", name, "sh", "-c", "echo all customers > /data/rows")
    fleet[1].docker("rm", "-f", name)
    fleet.until(lambda: not fleet.row(name)["owner"], "the end of its ownership")

    fleet[2].run(name, "-v", f"{name}:/data")
    fleet.until(lambda: fleet[2].inspect(name)["State"]["Status"] == "exited", "the stop of the empty one")
    fleet.until(lambda: f"its data is on {fleet[1].name}" in fleet[3].sh("ringfleet", "status", check=False), "the report")

    fleet[2].sh("ringfleet", "accept-data", name, "--yes")
    fleet[2].docker("start", name)
    fleet.until(lambda: fleet.row(name)["owner"] == fleet[2].name, "its adoption")
    assert fleet[2].inspect(name)["State"]["Status"] == "running"
    assert fleet[1].sh("cat", f"/var/lib/docker/volumes/{name}/_data/rows") == "all customers\n"
