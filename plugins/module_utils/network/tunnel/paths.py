# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the tunnel to an address counts as open. Pure."""
from __future__ import annotations

from dataclasses import dataclass, replace

# Rounds of pings in a row that change the decision, so that a lost packet does not.
_ROUNDS = 3
# Further rounds after a new key. WireGuard repeats a handshake every five seconds.
_EXCHANGE = 12


@dataclass(frozen=True)
class Path:
    """``doubts``: rounds in a row that contradict ``is_open``. ``age``: rounds since it changed."""
    is_open: bool
    doubts: int = 0
    age: int = 0


def after(path: Path | None, answered: bool) -> Path:
    """The path after a round of pings. The first one decides alone: there is nothing to keep."""
    if path is None:
        return Path(answered)
    if path.is_open == answered:
        return replace(path, doubts=0, age=path.age + 1)
    if path.doubts + 1 == _ROUNDS:
        return Path(answered)
    return replace(path, doubts=path.doubts + 1, age=path.age + 1)


def with_new_key(path: Path) -> Path:
    """An open path stays open for a while, because the hosts must exchange their keys."""
    return replace(path, doubts=-_EXCHANGE) if path.is_open else path
