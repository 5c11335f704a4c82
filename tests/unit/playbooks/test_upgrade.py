# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an upgrade checks before it changes anything. Runs on simulated hosts."""

from __future__ import annotations

import pathlib

import pytest
from simulator.fixtures.host_down import fleet_of
from simulator.live_fleet import FLEET, LiveFleet, playbook_text

from ansible_collections.ringfleet.core.plugins.module_utils.migrations.steps import PAUSE
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow

# h4 has left the fleet.
HOSTS = ("h1", "h2", "h3", "h4")


@pytest.mark.parametrize(("options", "unreachable", "reason", "message"), [
    ([], ("h1",), PAUSE, "The upgrade that was open is closed, and failovers work again. h1 is down"),
    pytest.param([], ("h1",), "by a person", "Nothing was changed. h1 is down", marks=pytest.mark.extended),
    pytest.param(["-e", "ringfleet_target=h2"], ("h4",), "", "", marks=pytest.mark.extended),
    pytest.param(["-e", "ringfleet_target=h2", "--limit", "h1,h3"], (), "", "Nothing was changed. h2 is not part of this run", marks=pytest.mark.extended),
    pytest.param(["-e", "ringfleet_target=h2,h4"], (), "", "Nothing was changed. h4 has left the fleet", marks=pytest.mark.extended),
])
def test_the_upgrade_starts_only_if_all_members_are_up(tmp_path: pathlib.Path, options: list, unreachable: tuple, reason: str, message: str) -> None:
    fleet = fleet_of(4)
    fleet["h1"].call("drain.start", host="h4")
    fleet.run_until(lambda: fleet["h1"].call("host.info", name="h4")["hosts"][0]["state"] == "drained", 60)
    fleet["h1"].call("exit.leave", host="h4")
    fleet["h1"].call("fleet.pause", reason=reason)
    live_fleet = LiveFleet(fleet, tmp_path)
    code, output = live_fleet.play(playbook_text("upgrade", "Switch to the new program"), *options, hosts=HOSTS, unreachable=unreachable, **FLEET)
    live_fleet.close()
    assert (code != 0, message in output) == (bool(message), True), output
    assert fleet["h2"].call("fleet.info")["pause"]["reason"] == reason.removeprefix(PAUSE)


@pytest.mark.extended
def test_hosts_that_were_not_taken_back_are_named(tmp_path: pathlib.Path) -> None:
    fleet = fleet_of(4)
    fleet.tables.rows[FleetRow]["schema"] = FleetRow("schema", "10", "nonce")
    for host in fleet.hosts.values():
        host.boot()
    fleet.run(15)
    live_fleet = LiveFleet(fleet, tmp_path)
    code, output = live_fleet.play(playbook_text("upgrade", "Switch to the new program"), "--limit", "h1,h2", hosts=HOSTS, unreachable=("h1",), **FLEET)
    live_fleet.close()
    assert (code != 0, "may still be open on h3, h4, so failovers may be off" in output, "work again" in output) == (True, True, False), output
