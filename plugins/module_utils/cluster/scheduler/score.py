# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scores the candidate hosts of a move: A = (C * alpha + M * beta) / (T * tau), the greatest A wins. Pure.

Of hosts with nearly the same A, the one with the fewest workloads wins. Otherwise idle workloads would all go to the same host.

C is the host's free CPU and M its available memory, both without what is reserved for other moves and relative to the best candidate (0 to 1).
T is the smoothed route time in milliseconds, at least 1, so that the noise of a local network does not decide. tau scales all scores alike and
cannot change the choice.
"""
from __future__ import annotations

from dataclasses import dataclass

from ...from_dict import FromDict

LEAST_ROUTE_MS = 1.0
# Share of the greatest A from which a host counts as equal. The load of idle hosts differs by more than chance only beyond that.
NEARLY = 0.95


@dataclass(frozen=True)
class Weights(FromDict):
    """The weights of the score; all positive."""
    alpha: float = 1.0
    beta: float = 1.0
    tau: float = 1.0


@dataclass(frozen=True)
class Candidate:
    """A host that might run a workload.

    ``cpu_free`` in cores and ``memory_free`` in bytes, without what is reserved. ``route_ms`` is None if unmeasured. ``excluded``: why the host
    cannot be chosen, empty if it can. ``leaning``: how strongly placement labels favour it. ``workloads``: how many it has, or will have soon.
    """
    host: str
    cpu_free: float = 0.0
    memory_free: int = 0
    route_ms: float = None
    excluded: tuple = ()
    leaning: int = 0
    workloads: int = 0


@dataclass(frozen=True)
class Score:
    """A candidate with its C, M, T (milliseconds) and A. A is 0 if the host is excluded."""
    host: str
    c: float
    m: float
    t: float
    a: float
    excluded: tuple = ()
    leaning: int = 0
    workloads: int = 0

    def to_dict(self):
        """A candidate in a stored decision, from which the choice can be recomputed."""
        return {'host': self.host, 'C': self.c, 'M': self.m, 'T': self.t, 'A': self.a, 'excluded': list(self.excluded),
                'leaning': self.leaning, 'workloads': self.workloads}


def formula(c, m, t, weights):
    """The score A."""
    return (c * weights.alpha + m * weights.beta) / (t * weights.tau)


def score(candidates, weights):
    """The Scores of all candidates, best first."""
    fit = [each for each in candidates if not each.excluded]
    best_cpu = max((each.cpu_free for each in fit), default=0.0)
    best_memory = max((each.memory_free for each in fit), default=0)
    return ranked([rated(each, best_cpu, best_memory, weights) for each in candidates])


def rated(each, best_cpu, best_memory, weights):
    """The Score of a candidate. :param best_cpu, best_memory: the most that a candidate has free."""
    c = round(each.cpu_free / best_cpu, 4) if best_cpu > 0 else 0.0
    m = round(each.memory_free / best_memory, 4) if best_memory > 0 else 0.0
    t = t_of(each.route_ms)
    return Score(each.host, c, m, t, 0.0 if each.excluded else a_of(c, m, t, weights), tuple(each.excluded), each.leaning, each.workloads)


def t_of(route_ms):
    """The T of a route time."""
    return round(max(LEAST_ROUTE_MS, route_ms if route_ms is not None else LEAST_ROUTE_MS), 3)


def a_of(c, m, t, weights):
    """The rounded A, so that all hosts compare the same figures."""
    return round(formula(c, m, t, weights), 6)


def ranked(scores):
    """The Scores, best first: by placement labels, A and number of workloads, and at last by name, so that every host sorts them alike."""
    greatest = {}
    for each in scores:
        greatest[each.leaning] = max(each.a, greatest.get(each.leaning, 0.0))

    def order(each):
        is_near = each.a >= NEARLY * greatest[each.leaning]
        return bool(each.excluded), -each.leaning, (0, each.workloads) if is_near else (1, 0), -each.a, each.host
    return sorted(scores, key=order)


def choose(scores):
    """The name of the best host, or '' if every candidate is excluded. :param scores: best first."""
    return next((each.host for each in scores if not each.excluded), '')
