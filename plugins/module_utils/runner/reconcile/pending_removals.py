# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removals of workloads that were just seen and still wait for confirmation.

A removal releases the container, unless a new container takes the name in time, or a prune removed a workload that had ended by itself.
"""
from __future__ import annotations

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Removal:
    """The containers ``idents`` of a workload were removed, which counts from ``due`` on. ``by_hand``: a user had stopped one before. ``pruned``: a
    prune followed. ``was_stopped``: as runner.stops.Stops.is_meant.
    """
    idents: frozenset
    due: float
    by_hand: bool = False
    pruned: bool = False
    was_stopped: bool = False


class PendingRemovals:
    """The removals that wait for confirmation.

    :param clock: ``monotonic()`` seconds. :param recreate_s: seconds within which a removed workload may be recreated.
    """

    def __init__(self, clock, recreate_s):
        self._clock = clock
        self._recreate_s = recreate_s
        self._removals = {}

    def destroyed(self, ident, workload, by_hand, was_stopped):
        """A container was removed. :param workload: name of its workload. :param by_hand: a user had stopped it."""
        before = self._removals.get(workload, Removal(frozenset(), 0.0))
        self._removals[workload] = Removal(before.idents | {ident}, self._clock.monotonic() + self._recreate_s,
                                           before.by_hand or by_hand, was_stopped=before.was_stopped or was_stopped)

    def pruned(self):
        """A prune ended. The engine reports its removals just before, so all removals that still wait count as pruned."""
        self._removals = {name: replace(each, pruned=True) for name, each in self._removals.items()}

    def removing(self, name, ident):
        """Whether the removal of the container ``ident`` of a workload waits for confirmation."""
        return name in self._removals and ident in self._removals[name].idents

    def all(self):
        """{workload: its Removal}, confirmed or not."""
        return dict(self._removals)

    def removals(self):
        """[(workload, Removal)] of the confirmed removals that were not dropped yet."""
        now = self._clock.monotonic()
        return [(name, each) for name, each in self._removals.items() if each.due <= now]

    def drop(self, name):
        """A removal was handled."""
        del self._removals[name]
