# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person stops Docker on a host that goes on. Its applications start elsewhere, and never run twice."""

from __future__ import annotations

import json

import pytest

from integration.clerk import owner_of

UNITS = ("docker.socket", "docker.service")
CONFIGURATION = "/etc/ringfleet/watcher.json"


@pytest.fixture
def short_wait(fleet):
    """The watchers wait 100 s for Docker instead of five minutes. The warning comes after one."""
    def configure(host, text):
        host.sh("sh", "-c", f"cat > {CONFIGURATION} && systemctl restart ringfleet-watcher", text=text)
        fleet.until(lambda: host.call("watcher.status")["registered"], f"the watcher of {host.name}")

    before = {host: host.sh("cat", CONFIGURATION) for host in fleet.hosts}
    for host, text in before.items():
        configure(host, json.dumps({**json.loads(text), "docker_wait_s": 100}))
    yield
    for host, text in before.items():
        configure(host, text)
    fleet.wait_until_alive()


def test_its_applications_start_elsewhere_with_their_data(fleet, name, short_wait, request):
    """No other host has a copy of the data. What the container wrote into itself comes along, too."""
    host, with_data = fleet[3], f"{name}-data"
    request.addfinalizer(lambda: fleet.remove(with_data))

    def problems():
        return " ".join(fleet[1].call("fleet.status")["problems"])

    host.run(name, "--restart", "unless-stopped")
    host.run(with_data, "--restart", "unless-stopped", "--volume", f"{name}:/data")
    host.run_in(with_data, "echo row > /data/row; echo page > /tmp/page; sync")
    fleet.wait_for_adoption(name, with_data)
    fleet.until(lambda: fleet.row(name)["spec_hash"] and fleet.row(with_data)["spec_hash"], "their specs to be stored")
    host.sh("systemctl", "stop", *UNITS)
    try:
        fleet.until(lambda: f"start on other hosts in about 1 min: {name}" in problems(), "the warning")
        fleet.until(lambda: all(row["owner"] != host.name and not row["move"] for row in map(fleet.row, (name, with_data))), "the failovers", 300)
        fleet.assert_runs_once(name)
        assert owner_of(fleet, with_data).run_in(with_data, "cat /data/row /tmp/page").split() == ["row", "page"]
        assert host.sh("systemctl", "is-active", "docker.service", check=False).strip() == "inactive"
    finally:
        host.sh("systemctl", "start", *UNITS)
    fleet.until(lambda: host.inspect(name) and host.inspect(name)["State"]["Status"] == "exited", "the old copy to stop")
    assert owner_of(fleet, name).inspect(name)["State"]["Status"] == "running"
    fleet.until(lambda: "Docker" not in problems(), "the end of the problem")
