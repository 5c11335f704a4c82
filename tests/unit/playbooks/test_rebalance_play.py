# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook rebalance on simulated hosts with an unreachable first host: check mode, a real run and a second run."""

from __future__ import annotations

import pathlib

import pytest
from simulator.fixtures.adoption import fleet_of_three
from simulator.live_fleet import CARE, FLEET, LiveFleet

pytestmark = pytest.mark.extended

LABELS = {"ringfleet.managed": "true", "ringfleet.mode": "start-first", "simulator.cores": "0.06", "simulator.memory": "1000000"}
HOSTS = ("h1", "h2", "h3")
PLAYBOOK = CARE.format(playbook="rebalance")


@pytest.fixture
def live_fleet(tmp_path: pathlib.Path) -> LiveFleet:
    """A fleet in which h2 runs three containers."""
    fleet = fleet_of_three()
    for name in ("a", "b", "c"):
        fleet["h2"].engine.run(name, "web:1", LABELS)
    fleet.run(30)
    made = LiveFleet(fleet, tmp_path)
    yield made
    made.close()


def owners(live_fleet: LiveFleet) -> list[str]:
    return sorted(live_fleet.fleet.row(name).owner for name in ("a", "b", "c"))


def test_check_mode_predicts_the_run_and_a_second_run_changes_nothing(live_fleet: LiveFleet) -> None:
    code, output = live_fleet.play(PLAYBOOK, "--check", hosts=HOSTS, unreachable=("h1",), **FLEET)
    assert code == 0, output
    assert ("h2 -> h1, gains" in output, "h2 -> h3, gains" in output, output.count(": planned"), "changed=1" in output) == (True, True, 2, True)
    assert owners(live_fleet) == ["h2", "h2", "h2"]
    code, output = live_fleet.play(PLAYBOOK, hosts=HOSTS, unreachable=("h1",), **FLEET)
    assert code == 0, output
    assert (output.count(": done"), "changed=1" in output, owners(live_fleet)) == (2, True, ["h1", "h2", "h3"])
    code, output = live_fleet.play(PLAYBOOK, "--limit", "h3", hosts=HOSTS, **FLEET)
    assert code == 0, output
    assert ("no move would help enough" in output, "changed=0" in output) == (True, True)


def test_in_a_paused_fleet_nothing_moves_and_the_playbook_succeeds(live_fleet: LiveFleet) -> None:
    live_fleet.fleet["h1"].call("fleet.pause", reason="switches are replaced", by="ada")
    code, output = live_fleet.play(PLAYBOOK, "-e", "ringfleet_max_moves=1", hosts=HOSTS, **FLEET)
    assert code == 0, output
    assert "no container moves, because the fleet is paused (switches are replaced)" in output
    assert ("changed=0" in output, output.count(": planned"), owners(live_fleet)) == (True, 1, ["h2", "h2", "h2"])
