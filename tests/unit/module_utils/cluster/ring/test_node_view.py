# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The view of a ring node in the output of nodetool 5.0."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.view import View, parse

OUTPUT = """Datacenter: dc1
===============
Status=Up/Down
|/ State=Normal/Leaving/Joining/Moving
--  Address   Load        Tokens  Owns (effective)  Host ID                               Rack
UN  10.0.0.1  118.85 KiB  16      74.9%             dfa516df-c219-464d-80a3-df9027ca13d8  rack1
UN  10.0.0.2  98.92 KiB   16      75.1%             82b9efb4-9fe1-415f-b47a-a646455b3a0f  rack1
DN  10.0.0.3  ?           16      73.0%             5f0d3107-8a50-4c28-aa5a-4f75b368a381  rack1
UN  10.0.0.4  110.13 KiB  16      76.9%             6f0d3107-8a50-4c28-aa5a-4f75b368a381  rack1

org.apache.cassandra.net:type=FailureDetector
{10.0.0.1/10.0.0.1:7000=UP, 10.0.0.2/10.0.0.2:7000=DOWN, /10.0.0.3:7000=DOWN, /10.0.0.4:7000=UP, /10.0.0.9:7000=DOWN}
"""
NODES = frozenset(f"10.0.0.{number}" for number in range(1, 5))


@pytest.mark.parametrize("text", [OUTPUT, OUTPUT.replace(".9%", ",9%")])
def test_the_failure_detector_says_which_members_are_down(text):
    assert parse(text) == View(NODES, frozenset({"10.0.0.2", "10.0.0.3"}), 3)


def test_addresses_of_ipv6_have_one_spelling():
    view = parse("UN  fd00:0:0:0:0:0:0:1  1 KiB  16  100.0%  id  rack1\n{/[fd00:0:0:0:0:0:0:1]:7000=UP}")
    assert view == View(frozenset({"fd00::1"}), frozenset(), 1)


def test_a_joining_node_is_noticed():
    assert parse(OUTPUT.replace("UN  10.0.0.4  110.13 KiB  16      76.9%", "UJ  10.0.0.4  110.13 KiB  16      ?")).is_changing


@pytest.mark.parametrize("text", ["", OUTPUT.partition("org.apache")[0], "nodetool: Failed to connect to '127.0.0.1:7199'"])
def test_half_an_answer_is_none(text):
    assert parse(text) is None
