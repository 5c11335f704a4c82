# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records why a workload did not move, with the candidates that were considered.

A request that finds no host is repeated every few seconds. It is recorded again only when the reason changes.
"""
from __future__ import annotations

from dataclasses import asdict, dataclass

from ...errors import StoreError
from ...lib.fingerprint import without_figures
from ...model import Decision


@dataclass(frozen=True)
class Considered:
    """A select_host.Choice with the Weights and the Need that it was made from."""
    choice: object
    weights: object
    need: object

    def columns(self):
        """The columns of a Decision that hold it."""
        return {'weights': asdict(self.weights), 'candidates': tuple(each.to_dict() for each in self.choice.scores),
                'need': {'cpu': self.need.cpu, 'memory': self.need.memory}, 'rules': self.need.rules.to_texts() if self.need.rules else ()}


NONE_MOVED = 'nothing moved, because %s'
# A reason that did not occur for so long is recorded again. Longer than the minute after a move in which nothing is decided.
_FORGET_S = 600.0
# This many decisions are written at once within a second, and the others by worker threads: a lost host may have hundreds of workloads that cannot move.
_AT_ONCE = 4


class DecisionLog:
    """Records the decisions of one host.

    :param new_id: returns an id for a new decision. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, store, clock, new_id, host, jobs):
        self._store = store
        self._clock = clock
        self._new_id = new_id
        self._host = host
        self._jobs = jobs
        # When the last second with decisions began, and their number since.
        self._began, self._count = 0.0, 0
        # {workload: (its last reason without figures, when that was last given)}
        self._last = {}

    def refuse(self, request, why, considered=None):
        """Record why a MoveRequest is not carried out.

        :param considered: Considered, if hosts were compared.
        :raises StoreError: nothing was recorded; the next call tries again. Also if a worker thread cannot write it.
        """
        columns = considered.columns() if considered is not None else {}
        self.record(request.name, request.trigger, request.reason(NONE_MOVED % why), limits=request.limits, **columns)

    def record(self, name, trigger, reason, **columns):
        """Record that nothing moves, unless this differs from the workload's last decision in figures only.

        :param name: the workload, or '' for a decision about the whole host. :param columns: more columns of the Decision.
        """
        now, bare = self._clock.monotonic(), without_figures(reason)
        before, at = self._last.get(name, ('', now))
        if before == bare and now - at <= _FORGET_S:
            self._last[name] = (bare, now)
            return
        decision = Decision(self._new_id(), self._host, trigger, name, reason=reason, decided_at=self._clock.wall(), **columns)
        self._began, self._count = count = (now, 1) if now - self._began >= 1.0 else (self._began, self._count + 1)
        is_late = count[1] > _AT_ONCE
        if not is_late:
            self._store.put_decision(decision)
        # Moves call this from their own threads. Replace the dictionary instead of resizing it while another thread iterates over it.
        recent = {key: each for key, each in self._last.items() if now - each[1] <= _FORGET_S}
        self._last = dict(recent, **{name: (bare, now)})
        if is_late:
            self._jobs.start(decision.id, lambda: self._write(decision))

    def _write(self, decision):
        try:
            self._store.put_decision(decision)
        except StoreError:
            self.forget(decision.name)

    def forget(self, name):
        """The workload moved: record its next decision even if the reason is the same as before."""
        self._last = {key: each for key, each in self._last.items() if key != name}
