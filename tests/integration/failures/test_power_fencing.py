# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that hangs is switched off and on. One that is missing after an outage of most hosts is awaited."""

from __future__ import annotations

import time

import pytest

from integration.clerk import owner_of
from integration.fencing import power_fencing, wait_for_copies
from integration.fleet import sh


@pytest.fixture(scope="module", autouse=True)
def _agents(fleet):
    # On a busy machine, the usual lease can run out before the agent has done its work.
    with power_fencing(fleet, fleet[3], lease_ttl_s=60.0):
        yield


def warnings_of(host):
    return [line for line in host.sh("journalctl", "-u", "ringfleet-watcher", "--since", "-3min").splitlines() if "WARNING" in line][-6:]


def test_a_frozen_host_is_switched_off_and_on(fleet, name, volume):
    frozen = fleet[3]

    def state(field):
        return sh("docker", "inspect", "-f", f"{{{{.State.{field}}}}}", frozen.name).strip()

    def has_failed_over():
        row = fleet.row(name)
        assert row["owner"] != frozen.name and not row["move"], fleet[1].sh("ringfleet", "status", check=False)
        return True

    frozen.run(name, "-v", f"{volume}:/data", "--label", "ringfleet.standby=1m", command=("sh", "-c", "echo started >> /data/log; sleep 9999"))
    wait_for_copies(fleet, name)
    started_at = state("StartedAt")
    # A host of the lab boots within seconds. If it is back before the commit, it rightly keeps the application.
    frozen.sh("systemctl", "disable", "ringfleet-watcher")
    sh("docker", "pause", frozen.name)
    try:
        fleet.until(lambda: state("StartedAt") != started_at, "the host to be switched on again")
        fleet.until(has_failed_over, "the failover")
    finally:
        sh("docker", "unpause", frozen.name, check=False)
        fleet.until(lambda: frozen.sh("systemctl", "enable", "--now", "ringfleet-watcher") is not None, "its watcher")
    assert owner_of(fleet, name).docker("exec", name, "cat", "/data/log").split() == ["started"] * 2
    events = fleet[1].sh("ringfleet", "events").splitlines()
    assert any(f"{frozen.name}: it was switched off by" in each for each in events), "\n".join([*events[-8:], *warnings_of(fleet[1]), *warnings_of(fleet[2])])
    fleet.wait_until_alive()
    assert [host for host, status, _ident in fleet.copies(name) if status in ("running", "paused")] == [fleet.row(name)["owner"]]
    fleet.remove(name)


def test_a_host_that_returns_late_after_an_outage_keeps_its_newest_data(fleet, name, volume):
    late = fleet[3]
    late.run(name, "-v", f"{volume}:/data", "--label", "ringfleet.standby=1h", command=("sleep", "9999"))
    wait_for_copies(fleet, name)
    late.docker("exec", name, "sh", "-c", "echo newest > /data/log")
    # The hosts of the lab share the uptime of this machine, so the second one freezes instead of booting.
    sh("docker", "pause", fleet[2].name)
    with fleet.without(late):
        try:
            time.sleep(30)
        finally:
            sh("docker", "unpause", fleet[2].name)
        fleet.until(lambda: f"ringfleet use-copy {name}" in fleet[1].sh("ringfleet", "status", check=False), "the wait for the late host")
        assert fleet.copies(name) == []
    fleet.until(lambda: late.run_in(name, "cat /data/log") == "newest\n", "the application on its host")
    assert fleet.row(name)["owner"] == late.name
    fleet.remove(name)
