# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metric ringfleet_problem."""

from __future__ import annotations

from collections.abc import Iterator

from ...errors import RingfleetError
from ...lib.clock import Clock
from ...lib.observability.own_problems import OwnProblems
from ...lib.observability.prometheus import Gauge, Metrics
from ...lib.problems.problem import Problem, fields_of
from ...lib.workers import Workers
from ...rpc.registry import Registry
from .problems import examine, while_unknown

# The status reads the ring, and takes a second in a large fleet. So only a host that is scraped
# computes it, and spends at most this share of its time on that.
_PERIOD_S, _SHARE = 30.0, 0.01
_SCRAPED_S = 600.0


class ProblemMetric:
    """The problems of "ringfleet status". The first scrape gets only those of this host."""

    def __init__(self, api: Registry, clock: Clock, jobs: Workers, metrics: Metrics,
                 own: OwnProblems, host: str) -> None:
        self._api = api
        self._clock = clock
        self._jobs = jobs
        self._metrics = metrics
        self._own = own
        self._host = host
        self._scrapes = metrics.scrapes
        self._due = self._wanted_until = 0.0
        self._found: list[Problem] | None = None

    def gauges(self) -> Iterator[Gauge]:
        """Does not block."""
        now = self._clock.monotonic()
        if self._scrapes != self._metrics.scrapes:
            self._scrapes, self._wanted_until = self._metrics.scrapes, now + _SCRAPED_S
        if now >= self._wanted_until:
            self._found = None
        elif now >= self._due:
            self._due = now + _PERIOD_S
            self._jobs.start('examine', self._examine)
        found = self._found
        if found is None:
            found = [each.reported_by(self._host) for each in self._own.all()]
        labels = {(each.kind.code, each.kind.severity, each.host, each.application,
                   fields_of(each.cause)[0]) for each in found if not each.is_under_way}
        yield Gauge('ringfleet_problem', 'A problem that "ringfleet status" shows.',
                    ('code', 'severity', 'host', 'workload', 'cause'),
                    tuple((each, 1) for each in sorted(labels)))

    def _examine(self) -> None:
        began = self._clock.monotonic()
        try:
            self._found = list(map(Problem.from_dict, examine(self._api)['problem_details']))
        except RingfleetError as exc:
            self._found = while_unknown(self._api.call('watcher.status'), [str(exc)])
        else:
            pause_s = (self._clock.monotonic() - began) / _SHARE
            self._due = max(self._due, began + min(pause_s, 4 * _PERIOD_S))
