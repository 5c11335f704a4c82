# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook drain on simulated hosts: plan, unreachable first host, limit, several hosts and a second run."""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.adoption import MANAGED, fleet_of_three
from simulator.live_fleet import FLEET, LiveFleet, playbook_text

HOSTS = ("h1", "h2", "h3")


@pytest.fixture
def live_fleet(tmp_path: pathlib.Path) -> LiveFleet:
    """A fleet in which h1 runs web."""
    fleet = fleet_of_three()
    fleet["h1"].engine.run("web", "web:1", {**MANAGED, "simulator.cores": "0.02", "simulator.memory": "1000000"})
    fleet.run(30)
    made = LiveFleet(fleet, tmp_path)
    yield made
    made.close()


def drain(live_fleet: LiveFleet, target: str, *options: str, **more: object) -> tuple[int, str]:
    return live_fleet.play(playbook_text("drain"), "-e", f"ringfleet_target={target}", *options, **{"hosts": HOSTS, **FLEET, **more})


def state(live_fleet: LiveFleet, host: str) -> str:
    return live_fleet.fleet["h3"].call("host.info", name=host)["hosts"][0]["state"]


def test_the_first_host_can_be_drained_while_it_is_unreachable(live_fleet: LiveFleet) -> None:
    live_fleet.fleet.tables.rows[HostRow]["h9"] = HostRow("h9", "left", 1, address="10.0.0.9")
    live_fleet.fleet.run(10)
    code, output = drain(live_fleet, "h1", "--check", unreachable=("h1",))
    assert code == 0, output
    assert ("h1: web -> h" in output, "h1: web: h3 has the score " in output, "h1: CPU " in output, "h3: CPU " in output) == (True, True, True, True), output
    assert "h9: load unknown" in output, output
    assert (state(live_fleet, "h1"), "changed=1" in output) == ("normal", True)
    code, output = drain(live_fleet, "h1", unreachable=("h1",))
    assert code == 0, output
    assert (state(live_fleet, "h1"), live_fleet.fleet.row("web").owner != "h1", "the host is drained" in output) == ("drained", True, True)
    code, output = drain(live_fleet, "h1", "--limit", "h3")
    assert (code, "no container has to move" in output, "changed=0" in output) == (0, True, True), output


def test_without_room_the_plan_is_printed_and_nothing_is_drained(live_fleet: LiveFleet) -> None:
    for host in ("h2", "h3"):
        live_fleet.fleet[host].cgroups.cores = 0.4
    live_fleet.fleet.run(15)
    code, output = drain(live_fleet, "h1", "--check")
    assert (code != 0, "no room for all applications of h1" in output) == (True, True)
    assert ("h1: web stays (" in output, "h2 excluded: " in output, "h3: CPU " in output) == (True, True, True), output
    assert state(live_fleet, "h1") == "normal"


def test_after_a_failed_drain_the_next_host_is_not_drained(live_fleet: LiveFleet) -> None:
    live_fleet.fleet["h1"].call("lock.take", name="web", by="ada", reason="nightly backup", for_s=600000)
    code, output = drain(live_fleet, "h1,h2", "-e", "ringfleet_drain_deadline=5s")
    assert (code != 0, "web: it is locked by ada" in output) == (True, True), output
    assert (state(live_fleet, "h1"), state(live_fleet, "h2")) == ("leaving", "normal")
