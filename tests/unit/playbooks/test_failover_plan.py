# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook failover_plan on simulated hosts. It asks any reachable member, and fails if the fleet cannot tolerate the loss of a host."""

from __future__ import annotations

import pathlib

import pytest
from simulator.fixtures.adoption import MANAGED, fleet_of_three
from simulator.live_fleet import CARE, FLEET, LiveFleet

PLAYBOOK = CARE.format(playbook="failover_plan")
HOSTS = ("h1", "h2", "h3")


@pytest.fixture
def live_fleet(tmp_path: pathlib.Path) -> LiveFleet:
    """A fleet in which h1 runs web and h2 runs disk, which is pinned to it."""
    fleet = fleet_of_three()
    fleet["h1"].engine.run("web", "web:1", MANAGED)
    fleet["h2"].engine.run("disk", "web:1", MANAGED, Privileged=True)
    fleet.run(20)
    made = LiveFleet(fleet, tmp_path)
    yield made
    made.close()


def test_it_fails_if_a_container_would_wait_and_prints_the_targets_of_the_others(live_fleet: LiveFleet) -> None:
    code, output = live_fleet.play(PLAYBOOK, hosts=HOSTS, unreachable=("h1",), **FLEET)
    assert code != 0
    assert "The fleet does not tolerate the failure of h2" in output
    assert "h1: web -> h" in output
    assert "h1: may fail" in output
    assert "h2: disk waits: it cannot run elsewhere" in output


@pytest.mark.parametrize("option", [
    "ringfleet_accept=di*", *(pytest.param(each, marks=pytest.mark.extended) for each in ("ringfleet_target=h1,h3", "ringfleet_fail=false"))])
def test_the_waiting_container_can_be_excluded_or_accepted(live_fleet: LiveFleet, option: str) -> None:
    code, output = live_fleet.play(PLAYBOOK, "-e", option, "--check", "--limit", "h3", hosts=HOSTS, **FLEET)
    assert code == 0, output
    assert "changed=0" in output


def test_a_variable_of_another_playbook_is_refused(live_fleet: LiveFleet) -> None:
    code, output = live_fleet.play(PLAYBOOK, "-e", "ringfleet_partial=true", hosts=HOSTS, **FLEET)
    assert (code != 0, "ringfleet_partial is not a variable of ringfleet" in output) == (True, True)
