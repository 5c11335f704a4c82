# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a fifth node joined, the role adds one copy at a time, repairs after each step, and continues an interrupted run."""

from __future__ import annotations

import pathlib

import pytest
from simulator.cassandra_ring import address
from simulator.ring_node_play import Play, repaired

EACH = repaired(["h1", "h2", "h3", "h4", "h5"], False)
# Each play has a hundred tasks and takes a minute of CPU time.
pytestmark = pytest.mark.extended


def test_the_role_goes_from_three_copies_to_five_with_a_repair_at_four(tmp_path: pathlib.Path) -> None:
    play = Play(tmp_path, 5, copies=3)
    code, output = play("h5", "copies", member_change="replication", member_change_config={})
    assert code == 0, output
    assert play.seen() == ["4 copies", *EACH, "5 copies", *repaired(["h5"], True)]
    assert (play.ring().state["missed"], play.ring().is_settled()) == (False, True)


# Interrupted between the two ALTER statements, and during the first repair.
@pytest.mark.parametrize("cut", [1, 9])
def test_another_host_continues_an_interrupted_run(tmp_path: pathlib.Path, cut: int) -> None:
    play = Play(tmp_path, 5, copies=3)
    play.cut(cut)
    code, output = play("h5", "copies", member_change="replication", member_change_config={})
    assert (code, play.ring().copies(), play.ring().is_settled()) == (2, 4, False), output
    before = len(play.seen())
    code, output = play("h1", "copies", member_change="replication", member_change_config={})
    assert code == 0, output
    # The repairs of the first run are forgotten. If it ended between the two ALTER statements, the other keyspace needs another round.
    assert play.seen()[before:] == [*EACH, "5 copies", *(repaired(["h1"], True) if cut > 1 else EACH + repaired(["h1"], True))]
    assert (play.ring().state["missed"], play.ring().is_settled()) == (False, True)
    done = play.ring().state
    code, output = play("h2", "copies", member_change="replication", member_change_config={})
    assert (code, "changed=0" in output, play.ring().state) == (0, True, done), output


@pytest.mark.parametrize("known", [True, False])
def test_the_ring_is_not_settled_while_a_host_is_unreachable(tmp_path: pathlib.Path, known: bool) -> None:
    play = Play(tmp_path, 5, unreachable=("h2",), copies=3)
    members = {each: address(each) for each in play.hosts if known or each != "h2"}
    code, output = play("h5", "copies", member_change="replication", member_change_config={}, member_hosts=members)
    assert code == 2 and "and the hosts of 10.0.0.2 cannot be reached or are not in the inventory" in " ".join(output.split()), output
    assert (play.seen(), play.ring().is_settled()) == (["4 copies"], False)
