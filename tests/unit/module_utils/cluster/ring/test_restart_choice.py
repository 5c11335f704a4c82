# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which ring node is restarted, for every way in which three to five nodes can take each other for dead."""

from __future__ import annotations

import itertools
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.splits import Report, apart, to_restart
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.view import View


def ring(nodes, *pairs, copies=3, off=""):
    """(view, reports). In each pair, the first node takes the second one for dead."""
    splits = {node: tuple(other for one, other in pairs if one == node) for node in nodes if node not in off}
    return View(frozenset(nodes), frozenset(), copies), {node: Report(1, True, (*each, *off), each, each) for node, each in splits.items()}


def rows_with_quorum(nodes, down):
    """A row is the three nodes that have its copies."""
    return {row for row in itertools.combinations(nodes, 3) if len(set(row).difference(down)) >= 2}


def is_harmless(node, nodes, reports):
    before = {name: rows_with_quorum(nodes, each.down) for name, each in reports.items()}
    after = {name: rows_with_quorum(nodes, (*each.down, node)) for name, each in reports.items() if name != node}
    return all(rows == before[name] for name, rows in after.items()) and any(rows >= before[node] for rows in after.values())


@pytest.mark.parametrize(("nodes", "off"), [("abc", ""), ("abc", "a"), ("abcd", ""), ("abcd", "a"), ("abcde", "ab"), ("abcde", "abc")])
def test_no_restart_costs_a_quorum(nodes, off):
    possible = [pair for pair in itertools.permutations(nodes, 2) if set(off).isdisjoint(pair)]
    for pairs in (each for count in range(7) for each in itertools.combinations(possible, count)):
        view, reports = ring(nodes, *pairs, off=off)
        harmless = {node for node in set(itertools.chain(*pairs)) if is_harmless(node, nodes, reports)}
        assert all(apart(reports).intersection(pair) for pair in pairs)
        assert to_restart(view, reports) in (harmless or {None}), pairs


@pytest.mark.parametrize(("pairs", "chosen"), [
    (["ab"], "b"), (["ab", "ba"], "b"), (["ba", "ca"], "a"), (["ab", "ac"], "a"), (["ab", "ca"], "a"), (["ab", "bc", "ca"], None), ([], None)])
def test_the_node_in_most_splits_is_chosen(pairs, chosen):
    assert to_restart(*ring("abc", *pairs)) == chosen


def test_two_nodes_are_restarted_only_without_a_quorum():
    assert (to_restart(*ring("ab", "ab", "ba", copies=2)), to_restart(*ring("ab", "ab", copies=2))) == ("b", None)


def test_the_other_node_is_tried_during_a_pause():
    view, reports = ring("abc", "ab")
    assert to_restart(view, {**reports, "b": replace(reports["b"], pauses=True)}) == "a"


@pytest.mark.parametrize("change", [{"is_changing": True}, {"copies": 0}, {"nodes": frozenset("abcd")}])
def test_nothing_is_restarted_in_an_unknown_ring(change):
    view, reports = ring("abc", "ab")
    assert to_restart(replace(view, **change), reports) is None
