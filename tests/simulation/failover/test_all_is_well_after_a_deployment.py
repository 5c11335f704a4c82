# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pipeline deploys or rolls back, and runs "ringfleet status --wait 5m". Then the host fails.

Once that command has ended with status 0, a failover must start the version that was deployed, however soon the command followed.
The image was built on the host. The setting prefetch_s has its default.
"""
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import status
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, running
from simulator.fixtures.supervision import WEB, Shop


def shop():
    fleet = fleet_with_history({"ringfleet.standby": "15m"}, new_fleet(prefetch_s=60, settle_s=5))
    fleet.pace.may_rest = False
    fleet.run(70)
    return fleet


def after_status_and_a_failure(monkeypatch, fleet):
    """(what status has said, the containers that run in the end)."""
    monkeypatch.setattr(status, "time", SimpleNamespace(monotonic=fleet["h1"].clock.monotonic, sleep=fleet.run))
    said = ringfleet(fleet["h1"], "status", "--wait", "5m").splitlines()[0]
    power_off(fleet["h1"])
    fleet.pace.may_rest = True
    fleet.run(900)
    return said, {**running(fleet["h2"]), **running(fleet["h3"])}


@pytest.mark.parametrize("pause_s", [75, 30, 0], ids=["control: after 75 s", "after half a minute, as the manual advises", "at once"])
def test_the_deployed_version_fails_over(monkeypatch, pause_s):
    fleet = shop()
    deploy(fleet["h1"], "db:2", {"ringfleet.standby": "15m"})
    fleet.run(pause_s)
    said, found = after_status_and_a_failure(monkeypatch, fleet)
    assert found == {CONTAINER: "db:2"}, said


@pytest.mark.parametrize("pause_s", [75, 0], ids=["control: after 75 s", "at once"])
def test_the_version_that_was_rolled_back_does_not_return(monkeypatch, pause_s):
    fleet = shop()
    deploy(fleet["h1"], "db:2", {"ringfleet.standby": "15m"})
    fleet.run(130)
    ringfleet(fleet["h1"], "rollback", "shop", "--yes")
    assert running(fleet["h1"]) == {CONTAINER: "db:1"}
    fleet.run(pause_s)
    said, found = after_status_and_a_failure(monkeypatch, fleet)
    assert found == {CONTAINER: "db:1"}, said


@pytest.mark.parametrize("pause_s", [75, 0], ids=["control: after 75 s", "at once"])
def test_the_same_holds_for_ringfleet_compose(monkeypatch, pause_s):
    project = Shop(None, {"ringfleet.standby": "15m"}, prefetch_s=60, settle_s=5)
    project.fleet.run(130)
    assert Command(project, "web:2").run() == "done"
    project.fleet.run(pause_s)
    said, found = after_status_and_a_failure(monkeypatch, project.fleet)
    assert found.get(WEB) == "web:2", said
