# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts new containers, and waits until they are healthy."""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...data.history.timeline import PROBATION_S
from ...engine import labels
from ...engine.create_request import labels_of, name_of
from ...engine.health import STARTING, UNHEALTHY, health_of
from ...engine.interface import Inspected
from ...errors import HistoryError
from ...lib.clock import Clock
from ...lib.outcome import Step
from ...lib.texts import listed
from ...model import WorkloadRow
from ...moves.migration.context import Watch
from ...moves.migration.request import plan_from
from ...names import LABEL_SERVICE
from ...operations.steps import Progress, Steps, Wait
from ...settings import Settings
from ...workloads.restarts import in_force_for
from ...workloads.workloads import Workloads
from ..starter import Starter

# For the lease, and for containers that wait for others.
_MORE_S = 120.0
# Until all containers of a project have had their turn to start.
_TURNS_S = 600.0
# Between two starts of a container that crashes.
_AGAIN_S = 5.0


class FirstStart:
    """Health is judged as in a move, with more patience: a restored database first replays its
    log. Meanwhile its health check may fail, and its clients may crash.
    """

    def __init__(self, *, clock: Clock, settings: Settings, starter: Starter, watch: Watch,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._settings = settings
        self._starter = starter
        self._watch = watch
        self._workloads = workloads

    def run(self, name: str, instance: str, spec: Spec, idle: Collection[str],
            is_exclusive: bool, can_cancel: bool = False) -> Steps[None]:
        """Yields what it waits for. :raises HistoryError: they do not become healthy."""
        plan = replace(plan_from(spec, WorkloadRow(name), None, id='', source='', target='',
                                 running=True), idle=tuple(idle))
        yield Progress('waiting until it is healthy', can_cancel)
        began = self._clock.monotonic()
        patient_until = began + self._settings.health_wait_s + plan.health_grace
        restarted_at, again = -math.inf, list[str]()
        while True:
            outcome = self._starter.start_new(name, instance, idle, is_exclusive, again)
            if outcome.step is Step.REFUSE:
                raise HistoryError('it cannot start: %s' % outcome.reason)
            is_healthy, now = self._watch.of_new(instance, plan).healthy, self._clock.monotonic()
            ran = [each for each in self._workloads.inspect(instance) if name_of(each) not in idle]
            is_up = any(each['State']['Status'] == 'running' for each in ran)
            if is_healthy and outcome.step is Step.GO and now >= restarted_at + PROBATION_S:
                if is_up:
                    return
                # After a clean reboot, all containers look like jobs that have done their work.
                raise HistoryError('its containers have ended')
            crashed = [each for each in ran
                       if each['State']['Status'] == 'exited' and each['State']['ExitCode']]
            may_heal = is_up and now < patient_until and all(
                _restarts(each, spec) for each in crashed)
            if is_healthy is False and not may_heal or now > patient_until + _MORE_S:
                symptoms = '; '.join(self.symptoms(instance, idle).values())
                raise HistoryError('it did not become healthy: %s' % (
                    symptoms or outcome.reason or 'it took too long'))
            again = []
            if crashed and may_heal and now >= restarted_at + _AGAIN_S:
                restarted_at, again = now, [each['Id'] for each in crashed]
            unwell = [each for each in ran
                      if each in crashed or health_of(each).check in (STARTING, UNHEALTHY)]
            yield Wait(listed([name_of(each) for each in unwell]))

    def resume(self, name: str, instance: str, idle: Collection[str], is_exclusive: bool,
               resumed: Collection[str]) -> Steps[None]:
        """Only start the new containers, and the stopped ones among ``resumed``. Raises as ``run``.
        """
        stopped = {each['Id']: each['State']['StartedAt']
                   for each in self._workloads.inspect(instance)
                   if each['State']['Status'] == 'exited' and name_of(each) in resumed}
        until = self._clock.monotonic() + _TURNS_S
        while True:
            again = [each['Id'] for each in self._workloads.inspect(instance)
                     if stopped.get(each['Id']) == each['State']['StartedAt']]
            outcome = self._starter.start_new(name, instance, idle, is_exclusive, again)
            if outcome.step is Step.GO:
                return
            if outcome.step is Step.REFUSE or self._clock.monotonic() > until:
                raise HistoryError('it cannot start: %s' % outcome.reason)
            yield Wait()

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


def _restarts(container: Inspected, spec: Spec) -> bool:
    """Whether its user wants it restarted after a crash. In a trial it has another name."""
    service = labels_of(container).get(LABEL_SERVICE)
    for each in spec.request['containers']:
        own = each['config'].get('Labels') or {}
        if own.get(LABEL_SERVICE) == service:
            if labels.is_exclusive(spec.labels):
                return bool(in_force_for(spec.request)[each['name']] != labels.NO)
            return each['name'] in Workloads.restart_policies(spec.request)
    return False
