# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the failover modes of this host's applications, and publishes them with their copies."""

from __future__ import annotations

from collections.abc import Callable, Container
from dataclasses import replace

from ...cluster.standby_copies import change_copies, copies_of
from ...engine import failover_label
from ...engine.failover_label import IMMEDIATE, WAIT, Choice, asked
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...names import LABEL_STANDBY_FAILOVER
from ...store.interface import Store
from ...workloads.workload import Workload
from .inspector import Inspection


class FailoverModes:
    """Only the reconciler calls it."""

    def __init__(self, store: Store) -> None:
        self._store = store
        # {application: (the epoch in which its mode was published, that mode)}
        self._published: dict[str, tuple[int, str]] = {}

    def choose(self, workload: Workload, found: Inspection | None) -> Choice | None:
        """None while that is unknown; then nothing must change."""
        labels = workload.labels
        wish = failover_label.choose(labels)
        if len({asked(each.labels) for each in workload.containers
                if LABEL_STANDBY_FAILOVER in each.labels}) > 1 and wish.mode:
            return Choice(WAIT, True, 'its services disagree on it', 'Give all the same value')
        if wish.mode in ('', WAIT):
            return wish
        if wish.mode == IMMEDIATE and found is None:
            return None
        return failover_label.choose(labels, found.hazard if found else '')

    def begin(self, names: Container[str]) -> None:
        """Begin a pass over the applications with these names."""
        self._published = {name: each for name, each in self._published.items() if name in names}

    def publish(self, row: WorkloadRow, mode: str, has_time: Callable[[], bool]) -> None:
        """Store the mode of an application of this host if it is new. Raises as the store does."""
        known = self._published.get(row.name, (row.epoch, ''))
        if known == (row.epoch, mode) or not has_time():
            return
        value = '' if mode == WAIT else mode
        if copies_of(self._store, row.name).failover != value:
            now = self._store.read(WorkloadRow, row.name)
            if now is None or (now.owner, now.epoch) != (row.owner, row.epoch):
                return
            change_copies(self._store, row.name, lambda found: replace(found, failover=value))
        self._published[row.name] = row.epoch, mode


def refusal(workload: Workload, choice: Choice) -> Problem:
    """The Problem of a label that does not count."""
    return Problem(kinds.LABEL_INVALID, 'Label %s=%s of application %s has no effect: %s' % (
        LABEL_STANDBY_FAILOVER, asked(workload.labels), workload.name, choice.refusal),
        choice.remedy)
