# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that a mistaken deployment has left on other hosts do not take a project that is down."""

from __future__ import annotations

PROJECT = """
services:
  web:
    image: rflab-web:1
    labels: {ringfleet.managed: "true"}
  db:
    image: rflab-web:1
    volumes: ["rows:/data"]
volumes:
  rows:
"""


def test_the_database_returns_to_the_host_with_its_data(fleet, name):
    def compose(number, *arguments, check=True):
        fleet[number].sh("docker", "compose", "--project-directory", f"/srv/{name}", *arguments, check=check)

    def status(number):
        return fleet[number].call("workload.info", name=name)["workloads"][0]["local_status"]

    database = f"{name}-db-1"
    fleet.each(lambda host: host.sh("sh", "-c", f"mkdir /srv/{name} && cat > /srv/{name}/compose.yaml", text=PROJECT))
    try:
        compose(1, "up", "-d")
        fleet[1].run_in(database, "echo all customers > /data/rows")
        fleet.wait_for_adoption(name)
        fleet.move(name, fleet[2])
        fleet.until(lambda: fleet[1].docker("volume", "ls", "-q", "-f", "label=ringfleet.placeholder", "-f", f"name={name}"), "the placeholder")
        # It fails at the placeholder on the first host. The third one stops its empty database.
        compose(1, "up", "-d", check=False)
        compose(3, "up", "-d")
        fleet.until(lambda: not fleet[3].inspect(database)["State"]["Running"], "the stop of the duplicate")
        compose(2, "down")
        fleet.until(lambda: status(1) == status(3) == "stray copy", "both hosts to see the release")
        compose(2, "up", "-d")
        fleet.until(lambda: fleet.row(name)["owner"] == fleet[2].name, "the adoption")
        assert fleet[2].run_in(database, "cat /data/rows") == "all customers\n"
    finally:
        for number in (1, 3, 2):
            compose(number, "down", "-v", check=False)
        fleet.each(lambda host: host.sh("rm", "-rf", f"/srv/{name}"))
