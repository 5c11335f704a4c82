# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the view of this host's ring node current, and asks the node as rarely as possible."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from .node import SystemdNode
from .view import View

# After news in the gossip, the node gets this time to agree with it. A failover gets the CPU first.
_SETTLE_S = 10.0
_TROUBLE_S = 20.0
_CALM_S = 600.0


@dataclass(frozen=True)
class Gossip:
    """``generations``: {address: the start of its node}. ``silent``: nodes that are not heard."""

    generations: Mapping[str, int]
    silent: frozenset[str]


class OwnView:
    """``view``: None while the node does not serve or may have changed its mind.

    ``read_at``: the monotonic second at which the node was asked for it.
    ``failures``: the number of reads without an answer since the last good one.
    """

    def __init__(self, node: SystemdNode, monotonic: Callable[[], float]) -> None:
        self._node, self._monotonic = node, monotonic
        self.view: View | None = None
        self.read_at, self.failures = -math.inf, 0
        self._due = monotonic() + _SETTLE_S
        self._gossip: Gossip | None = None

    def update(self, serves: bool, gossip: Gossip | None) -> None:
        """Ask the node if that is due. :param gossip: None while it cannot be read."""
        now = self._monotonic()
        # News while the view is unknown must not put the read off forever.
        if not serves or self.view is not None and gossip != self._gossip:
            self.forget()
        self._gossip = gossip
        if now >= self._due:
            self.view, self.read_at = self._node.view(), now
            self.failures = 0 if self.view else self.failures + 1
            agrees = self.view and gossip and self.view.down == gossip.silent
            self._due = now + (_CALM_S if agrees else _TROUBLE_S)

    def forget(self) -> None:
        """Drop the view, and ask the node again soon."""
        self.view, self._due = None, self._monotonic() + _SETTLE_S

    def read_again(self, at: float) -> None:
        """Ask the node at this monotonic second. If that was done, go on as in times of trouble."""
        self._due = min(self._due, at if self.read_at < at else self.read_at + _TROUBLE_S)
