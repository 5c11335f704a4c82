# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A move does not undo what a person does with Docker just before it or during it."""

from __future__ import annotations

import pytest


@pytest.fixture
def web(fleet, name):
    fleet[1].run(name, "--label", "ringfleet.mode=stop-first", "--stop-timeout", "1")
    fleet.wait_for_adoption(name)
    yield name
    fleet.remove(name)


def test_a_stop_just_before_a_move_lasts(fleet, web):
    fleet[1].docker("stop", web)
    fleet.move(web, fleet[2])
    assert (fleet.row(web)["desired_state"], fleet[2].inspect(web)["State"]["Running"]) == ("stopped", False)


@pytest.mark.parametrize("command, runs", [(["stop"], False), (["update", "--restart", "on-failure"], True)])
def test_a_change_aborts_a_move_that_waits_for_its_target(fleet, web, command, runs):
    fleet[2].sh("systemctl", "kill", "-s", "STOP", "ringfleet-watcher")
    try:
        ident = fleet[1].call("move.ask", name=web, target=fleet[2].name)["id"]
        fleet.until(lambda: fleet.row(web)["move"], "the claim")
        fleet[1].docker(*command, web)
    finally:
        fleet[2].sh("systemctl", "kill", "-s", "CONT", "ringfleet-watcher")
    move = fleet.wait_for_move(ident)
    assert move["outcome"] == "aborted" and "during the move" in str(move)
    assert fleet[1].inspect(web)["State"]["Running"] == runs
