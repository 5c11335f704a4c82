# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running ring nodes that take each other for dead, and which of them to restart. Pure.

Cassandra 5.0.8 never asks a node again whether it is up after that request was lost once
(apache/cassandra#4863). A restart of either node ends this, and most other causes too.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass

from ...from_dict import FromDict
from .view import View


@dataclass(frozen=True)
class Report(FromDict):
    """What a host says about its ring node, without the ring. All lists contain addresses.

    ``serves``: the node accepts clients, and ``down``, the nodes that it takes for dead, is
    current. ``doubted``: those of them whose hosts answer. ``split``: those that serve.
    ``blocked``: those of ``split`` whose port does not answer, or has only just begun to.
    ``pauses``: the pause after its last restart is not over. ``claims``: it is about to restart, or
    not back yet. ``turn`` changes with each report, because a guard repeats the last one forever.
    """

    turn: int = 0
    serves: bool = False
    down: tuple[str, ...] = ()
    doubted: tuple[str, ...] = ()
    split: tuple[str, ...] = ()
    blocked: tuple[str, ...] = ()
    pauses: bool = False
    claims: bool = False


# By address, only current ones.
Reports = Mapping[str, Report]


def apart(reports: Reports) -> frozenset[str]:
    """Few nodes without which all others see each other. A quorum cannot count on them."""
    pairs, found = _pairs(reports), set()
    while pairs:
        found.add(node := _by_pairs(pairs)[0])
        pairs = [pair for pair in pairs if node not in pair]
    return frozenset(found)


def to_restart(view: View, reports: Reports) -> str | None:
    """The address of the node whose restart may end a split and costs no quorum, or None.

    All hosts with the same reports choose the same node.
    """
    serving = {node: each for node, each in reports.items() if each.serves and node in view.nodes}
    unknown = view.nodes - serving.keys()
    # Nobody knows which quorum depends on a node that is up and does not report.
    if view.is_changing or not view.copies or any(
            unknown.difference(each.down) for each in serving.values()):
        return None
    pairs = [(one, other) for one, other in _pairs(serving) if other in serving
             if other not in serving[one].blocked and one not in serving[other].blocked]
    return next((node for node in _by_pairs(pairs)
                 if not serving[node].pauses and _keeps_quorums(node, serving, view)), None)


def _pairs(reports: Reports) -> list[tuple[str, str]]:
    return [(node, other) for node, each in reports.items() for other in each.split]


def _by_pairs(pairs: list[tuple[str, str]]) -> list[str]:
    """The nodes in these pairs, first those that are in most."""
    counts = Counter(node for pair in pairs for node in pair)
    return sorted(counts, key=lambda node: (counts[node], node), reverse=True)


def _keeps_quorums(node: str, serving: Reports, view: View) -> bool:
    """Whether each watcher keeps the quorum of each row while a node restarts.

    A watcher asks its own node, and others only while that is down.
    """
    others = [set(each.down) for name, each in serving.items() if name != node]
    return not any(_loses_a_row(view, down, down | {node}) for down in others) and not all(
        _loses_a_row(view, set(serving[node].down), down | {node}) for down in others)


def _loses_a_row(view: View, down: set[str], then_down: set[str]) -> bool:
    """Whether a row can have a quorum without ``down``, and none without ``then_down``.

    Each node has many ranges of tokens, so any choice of nodes may have the copies of a row.
    """
    quorum = view.copies // 2 + 1
    has_some = len(view.nodes - down) >= quorum
    return has_some and not then_down <= down and len(then_down) > view.copies - quorum
