# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the slow parts that a change needs, and those that fit into CI's time. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from gates.part import Part, Plan
from gates.tests import Pytest

PRODUCT = "plugins/module_utils"
# Each subfolder of these counts by itself, with all that it contains.
_DIVIDED = ("plugins", "roles", "molecule", "tests", "tests/integration")


def folder_of(path: str) -> str:
    """The folder that a part must cover for a file. In module_utils, every folder counts by itself."""
    parent = PurePosixPath(path).parent
    if parent.is_relative_to(PRODUCT):
        return str(parent)
    return next((str(each) for each in reversed((parent, *parent.parents))
                 if each.name and str(each) not in _DIVIDED), str(parent))


def covered(part: Part) -> set[str]:
    """The folders that a part names, and those of its own tests."""
    own = [path.partition("::")[0] for path in part.run.paths] if isinstance(part.run, Pytest) else []
    return {*part.covers, *(folder_of(path if path.endswith(".py") else f"{path}/file") for path in own)}


def slow_parts(shares: Sequence[Plan]) -> list[Part]:
    """The parts to choose from. The others only prepare the lab."""
    return list({part.name: part for share in shares for part in share.parts if part.covers}.values())


def touched(parts: Sequence[Part], changed: Mapping[str, int]) -> list[Part]:
    """The parts that cover a changed folder. First come those that test the most untested lines per minute.

    :param changed: {folder: the number of its changed lines}.
    """
    left = [part for part in parts if covered(part) & changed.keys()]
    weights, found = {folder: float(lines) for folder, lines in changed.items()}, []
    while left:
        best = max(left, key=lambda part: sum(weights.get(each, 0) for each in sorted(covered(part))) / part.minutes)
        found.append(best)
        left.remove(best)
        # A second test of a folder is worth less than the first test of another.
        weights.update({each: weights[each] / 4 for each in covered(best) & weights.keys()})
    return found


def in_order(parts: Sequence[Part], changed: Mapping[str, int], failed: Collection[str], turn: int) -> list[Part]:
    """All parts: those that have failed, those that the change touches, and the others in turn."""
    first = turn % len(parts)
    in_turn = [*parts[first:], *parts[:first]]
    return list(dict.fromkeys([*(part for part in in_turn if part.name in failed), *touched(in_turn, changed), *in_turn]))


def plans_for(parts: Sequence[Part], shares: Sequence[Plan]) -> list[Plan]:
    """Plans that run these parts, the plan of the first part first. Parts of one share have one lab."""
    chosen: dict[Plan, list[Part]] = {}
    for part in parts:
        homes = [share for share in shares if part in share.parts]
        chosen.setdefault(next((share for share in homes if share in chosen), homes[0]), []).append(part)
    return [_only(share, own) for share, own in chosen.items()]


def _only(share: Plan, parts: Collection[Part]) -> Plan:
    early, background, on_lab = (tuple(part for part in stage if part in parts) for stage in (share.early, share.background, share.on_lab))
    needs_lab = on_lab or any(part in parts for part in share.setup)
    return replace(share, early=early, background=background, setup=share.setup if needs_lab else (), on_lab=on_lab)


def minutes_of(plans: Sequence[Plan]) -> float:
    """How long plans take on the machine of the estimates."""
    return sum(part.minutes for plan in plans for part in plan.parts)


def fitting(parts: Sequence[Part], shares: Sequence[Plan], minutes: float) -> list[Plan]:
    """Plans with as many of the parts as fit. A part never gives way to a later one."""
    chosen: list[Part] = []
    for part in parts:
        if minutes_of(plans_for([*chosen, part], shares)) <= minutes:
            chosen.append(part)
    return plans_for(chosen, shares)
