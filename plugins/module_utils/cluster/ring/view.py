# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ring as one node sees it, read from the output of nodetool. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass
from ipaddress import ip_address

# "UN  10.0.0.2  1.2 MiB  16  100.0%  ...". Some languages write a comma.
_NODE = re.compile(r'^[UD?]([NJLM]) +([0-9a-f.:]+) .*?(?:(\d+[.,]\d+)%.*)?$', re.MULTILINE)
# "/10.0.0.2:7000=UP" and "/[fd00:0:0:0:0:0:0:2]:7000=UP"
_UP = re.compile(r'/\[?([0-9a-f.:]+)\]?:\d+=UP\b')


@dataclass(frozen=True)
class View:
    """``nodes``: the addresses of all nodes. ``down``: those that this node takes for dead.

    ``copies``: of each row, 0 if unknown. ``is_changing``: a node joins or leaves.
    """

    nodes: frozenset[str]
    down: frozenset[str]
    copies: int
    is_changing: bool = False


def parse(text: str) -> View | None:
    """The View in the output of the unit ringfleet-ring-view, or None if it is incomplete.

    The letters U and D of "nodetool status" are not enough: a node that restarted quickly can keep
    its U, while the failure detector, which decides about requests, takes it for dead.
    """
    rows, up = _NODE.findall(text), set(map(canonical, _UP.findall(text)))
    if not rows or not up:
        return None
    nodes = frozenset(canonical(address) for _state, address, _share in rows)
    # The shares of all nodes add up to 100 % for each copy.
    copies = round(sum(float(row[2].replace(',', '.') or 0) for row in rows) / 100)
    return View(nodes, nodes - up, copies, any(state != 'N' for state, _address, _share in rows))


def canonical(address: str) -> str:
    """An address in one spelling. Java writes IPv6 without "::"."""
    return str(ip_address(address))
