# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.paths import after
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers import Peer, mac, peers

H2, H3 = ("h2", "10.0.0.2", ()), ("h3", "10.0.0.3", ("fd00::3",))


def numbers(found: tuple[Peer, ...]) -> dict[str, int]:
    return {each.host: each.number for each in found}


def test_hosts_keep_their_numbers_while_others_come_and_go() -> None:
    assert numbers(peers([H2, H3], "10.0.0.1", {})) == {"h2": 1, "h3": 2}
    assert numbers(peers([H3], "10.0.0.1", {"10.0.0.2": 1, "10.0.0.3": 2})) == {"h3": 2}
    # A name that comes first in the alphabet does not push the others.
    assert numbers(peers([("h0", "10.0.0.9", ()), H3], "10.0.0.1", {"10.0.0.3": 1})) == {"h0": 2, "h3": 1}


def test_the_marks_of_two_hosts_and_of_two_uses_differ() -> None:
    found = peers([H2, H3], "10.0.0.1", {})
    marks = [mark for each in found for mark in (each.packets, each.coming)]
    assert len(set(marks)) == 4


def test_a_host_without_an_address_of_the_tunnels_version_is_left_out() -> None:
    assert numbers(peers([H2, ("h4", "fd00::4", ("10.0.0.4",))], "10.0.0.1", {})) == {"h2": 1}


def test_every_host_computes_the_same_mac_address() -> None:
    assert mac("10.0.0.2") == "02:52:0a:00:00:02"
    assert mac("fd00::2") != mac("fd00::3")


def test_three_rounds_in_a_row_change_a_path() -> None:
    path, seen = None, []
    for answered in (True, False, False, True, False, False, False, True, True, True):
        path = after(path, answered)
        seen.append(path.is_open)
    assert seen == [True] * 6 + [False] * 3 + [True]
