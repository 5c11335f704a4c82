# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts new containers, and waits until they are healthy."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...engine.create_request import name_of
from ...engine.health import STARTING, UNHEALTHY, health_of
from ...errors import HistoryError
from ...lib.clock import Clock
from ...lib.outcome import Step
from ...model import WorkloadRow
from ...moves.migration.context import Watch
from ...moves.migration.request import plan_from
from ...settings import Settings
from ...workloads.workloads import Workloads
from ..starter import Starter

# For the lease, and for containers that wait for others.
_MORE_S = 120.0


class FirstStart:
    """Health is judged as in a move."""

    def __init__(self, *, clock: Clock, settings: Settings, starter: Starter, watch: Watch,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._settings = settings
        self._starter = starter
        self._watch = watch
        self._workloads = workloads

    def run(self, name: str, instance: str, spec: Spec, idle: Collection[str],
            is_exclusive: bool) -> Iterator[str]:
        """Yields what it waits for. :raises HistoryError: they do not become healthy."""
        plan = replace(plan_from(spec, WorkloadRow(name), None, id='', source='', target='',
                                 running=True), idle=tuple(idle))
        until = self._clock.monotonic() + self._settings.health_wait_s + plan.health_grace + _MORE_S
        while True:
            outcome = self._starter.start_new(name, instance, idle, is_exclusive)
            if outcome.step is Step.REFUSE:
                raise HistoryError('it cannot start: %s' % outcome.reason)
            is_healthy = self._watch.of_new(instance, plan).healthy
            if is_healthy and outcome.step is Step.GO:
                # After a clean reboot, all containers look like jobs that have done their work.
                ran = [each for each in self._workloads.inspect(instance)
                       if name_of(each) not in idle]
                ended = [each for each in ran if each['State']['Status'] != 'running']
                if len(ended) < len(ran):
                    return
                raise HistoryError('its containers have ended')
            if is_healthy is False or self._clock.monotonic() > until:
                symptoms = '; '.join(self.symptoms(instance, idle).values())
                raise HistoryError('it did not become healthy: %s' % (
                    symptoms or outcome.reason or 'it took too long'))
            yield 'waiting until it is healthy'

    def symptoms(self, instance: str, idle: Collection[str]) -> dict[str, str]:
        """{container: what is wrong}. Without log lines: all hosts and readers see these texts."""
        found = {}
        for each in self._workloads.inspect(instance):
            name, state = name_of(each), health_of(each)
            if state.status == 'exited' and name not in idle and state.exit_code:
                found[name] = 'container %s ended with exit code %d' % (name, state.exit_code)
            elif state.status == 'running' and state.check in (STARTING, UNHEALTHY):
                found[name] = 'the health check of container %s does not pass' % name
        return found
