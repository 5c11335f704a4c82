# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics that come from "ringfleet status": its problems, and the costs of a failure."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Any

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
_COSTS = (
    ('ringfleet_failure_lost_writes_seconds', 'lost_s',
     'Writes that a workload would lose if its host failed now.'),
    ('ringfleet_failure_lost_files_seconds', 'files_lost_s',
     'The same for its data beside a streamed database.'),
    ('ringfleet_failure_downtime_seconds', 'downtime_s',
     'Estimated downtime of a workload if its host failed now.'))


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
        self._costs: list[dict[str, Any]] = []

    def gauges(self) -> Iterator[Gauge]:
        """Does not block."""
        now = self._clock.monotonic()
        if self._scrapes != self._metrics.scrapes:
            self._scrapes, self._wanted_until = self._metrics.scrapes, now + _SCRAPED_S
        if now >= self._wanted_until:
            self._found, self._costs = None, []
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
        for name, key, about in _COSTS:
            yield Gauge(name, about, ('workload',), tuple(
                ((each['name'],), math.inf if each[key] is None else each[key])
                for each in self._costs))

    def _examine(self) -> None:
        began = self._clock.monotonic()
        try:
            status = examine(self._api)
        except RingfleetError as exc:
            self._costs = []
            self._found = while_unknown(self._api.call('watcher.status'), [str(exc)])
        else:
            self._found = list(map(Problem.from_dict, status['problem_details']))
            self._costs = status['costs']
            pause_s = (self._clock.monotonic() - began) / _SHARE
            self._due = max(self._due, began + min(pause_s, 4 * _PERIOD_S))
