# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person stops Docker on a host that goes on. Its applications start elsewhere, and never run twice."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

UNITS = ("docker.socket", "docker.service")


@pytest.fixture
def without_docker(fleet: Any, name: str) -> Iterator[Any]:
    """The last host, on which the application ran until Docker was stopped."""
    host = fleet[3]
    host.run(name, "--restart", "unless-stopped")
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)["spec_hash"], "its spec to be stored")
    host.sh("systemctl", "stop", *UNITS)
    yield host
    host.sh("systemctl", "start", *UNITS)


def test_its_applications_start_elsewhere(fleet: Any, name: str, without_docker: Any) -> None:
    host = without_docker

    def problems() -> str:
        return " ".join(fleet[1].call("fleet.status")["problems"])

    fleet.until(lambda: f"start on other hosts in about 4 min: {name}" in problems(), "the warning")
    fleet.until(lambda: fleet.row(name)["owner"] != host.name and not fleet.row(name)["move"],
                "the failover", 420)
    fleet.assert_runs_once(name)
    assert host.sh("systemctl", "is-active", "docker.service", check=False).strip() == "inactive"
    new = next(each for each in fleet.hosts if each.name == fleet.row(name)["owner"])
    host.sh("systemctl", "start", *UNITS)
    fleet.until(lambda: host.inspect(name) and host.inspect(name)["State"]["Status"] == "exited",
                "the old copy to stop")
    assert new.inspect(name)["State"]["Status"] == "running"
    fleet.until(lambda: "Docker" not in problems(), "the end of the problem")


def test_its_data_is_sent_to_another_host(fleet: Any, name: str) -> None:
    """No other host has a copy of the data. What the container wrote into itself comes along, too."""
    host = fleet[3]
    host.run(name, "--restart", "unless-stopped", "--volume", f"{name}:/data")
    fleet.wait_for_adoption(name)
    host.run_in(name, "echo row > /data/row; echo page > /tmp/page; sync")
    fleet.until(lambda: fleet.row(name)["spec_hash"], "its spec to be stored")
    host.sh("systemctl", "stop", *UNITS)
    try:
        fleet.until(lambda: fleet.row(name)["owner"] != host.name and not fleet.row(name)["move"],
                    "the failover", 480)
        new = next(each for each in fleet.hosts if each.name == fleet.row(name)["owner"])
        assert new.run_in(name, "cat /data/row /tmp/page").split() == ["row", "page"]
    finally:
        host.sh("systemctl", "start", *UNITS)
