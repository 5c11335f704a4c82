# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks at the containers of a deployment, and lets verdict.py judge them."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace

from ...engine.create_request import image_name, labels_of, name_of
from ...engine.health import HEALTHY, NONE, STARTING, UNHEALTHY, health_of
from ...engine.interface import Engine, Inspected
from ...engine.layer import NEVER, ns_of
from ...errors import EngineError, EngineUnavailable, NoSuchContainer
from ...lib.clock import Clock
from ...lib.texts import listed
from ...names import LABEL_HELPER, LABEL_PROJECT, UP, is_one_off
from ...operations.steps import Progress, Steps, Wait
from ...replicas.local.readiness import has_finished
from ...runner.decision import Stopper
from ...runner.stops import Stops
from ...workloads.start_order import jobs_of
from ...workloads.workload import group
from ...rpc.deployment import CONTINUE
from ..policy import UpdatePolicy
from . import verdict
from .baseline import Baseline, fingerprints_of, service_of
from .failure import SUPERSEDED, Failure
from .verdict import Candidate, Sighting

_LOG_LINES, _LINE_LENGTH = 20, 500
# For containers that are still starting when their version has failed.
_PATIENCE_S = 600.0
_STEADY_S = 60.0


class Lookout:
    """Methods raise as the engine does. :param ports: those at which a container listens."""

    def __init__(self, *, clock: Clock, engine: Engine, ports: Callable[[str], Collection[int]],
                 stops: Stops) -> None:
        self._clock = clock
        self._engine = engine
        self._ports = ports
        self._stops = stops
        self.is_signalled = stops.is_signalled

    def containers(self, name: str) -> list[Inspected]:
        """The containers of a project, ordered by their names."""
        found = [each for each in self._engine.matching(LABEL_PROJECT, name)
                 if not is_one_off(each.labels)]
        return [container for each in group(found) if each.name == name
                for container in each.inspected(self._engine)]

    def baseline(self, name: str, spec_hash: str, idle: Collection[str]) -> Baseline:
        """What a project runs now."""
        containers = self.containers(name)
        running = [each for each in containers if each['State']['Status'] in UP]
        ports = {service_of(each): sorted(self._ports(each['Id'])) for each in running}
        return Baseline(
            spec_hash, {each['Id']: each['State']['StartedAt'] for each in containers},
            fingerprints_of(containers),
            {name_of(each): image_name(each) for each in containers},
            tuple(map(name_of, running)), tuple(idle), ports,
            {service_of(each): sorted(verdict.exposed_by(each)) for each in running
             if ports[service_of(each)] or self.age_s(each) >= verdict.READY_S})

    def age_s(self, container: Inspected) -> float:
        """The seconds since the last start of a container."""
        started = container['State']['StartedAt']
        return 0.0 if started == NEVER else float(self._clock.wall() / 1e3 - ns_of(started) / 1e9)

    def is_ready(self, service: str, container: Inspected, before: Baseline,
                 needs_health: bool = True) -> bool:
        """Whether a container can answer requests."""
        health = health_of(container)
        if health.status != 'running' or needs_health and health.check not in (NONE, HEALTHY):
            return False
        return verdict.accepts_connections(service, container, self._ports(container['Id']), before,
                                           self.age_s(container))

    def works(self, container: Inspected, before: Baseline, for_s: float | None = None) -> bool:
        """Whether a container is ready, or has done its work. :param for_s: its least age."""
        if container['State']['Status'] != 'running':
            return has_finished(container) or container['State']['Status'] == 'paused' and (
                health_of(container).check not in (STARTING, UNHEALTHY))
        return (for_s is None or self.age_s(container) >= for_s) and self.is_ready(
            service_of(container), container, before)

    def has_ended_by_itself(self, container: Inspected) -> bool:
        """Whether a container is known to have ended without a signal."""
        return self._stops.has_ended_by_itself(container) and (
            not self._stops.is_signalled(container['Id']))

    def has_crashed(self, container: Inspected, within_s: float) -> bool:
        """Whether a container has ended by itself, and has not run for so long since."""
        health, ident = health_of(container), container['Id']
        if health.status == 'exited':
            stopper = self._stops.stopper(container)
            return not self._stops.is_signalled(ident) and (
                stopper is Stopper.ITSELF or stopper is Stopper.UNKNOWN and bool(health.exit_code))
        # The event of its next start may still be on its way.
        has_ended = self._stops.ended_at(ident) is not None and not self._stops.is_signalled(ident)
        return health.status == 'restarting' or self.age_s(container) < within_s and bool(
            health.restarts or has_ended or self._stops.has_crashed(ident, math.inf))

    def watch(self, containers: Mapping[str, Sequence[str]], before: Baseline,
              policies: Mapping[str, UpdatePolicy],
              note_steady: Callable[[bool], None] | None = None,
              step: str = '') -> Steps[Failure | None]:
        """Wait until containers are ready, and their ``monitor_s`` is over. The failure of a
        service with ``continue`` is returned only after all others have passed.

        :param note_steady: learns whether all have been ready for a minute. :param step: its name.
        """
        tolerant = [name for name, each in policies.items() if each.failure_action == CONTINUE]
        tolerated = None
        candidates = {
            ident: Candidate(service, policies[service].monitor_s if service in policies else 0.0,
                             self._clock.monotonic())
            for service in sorted(containers) for ident in containers[service]}
        yield Progress(step or 'watching the new version of %s' % listed(sorted(containers)), True)
        while True:
            try:
                failure = self._judge(candidates, before)
            except EngineUnavailable:
                yield Wait('Docker', 1.0)
                continue
            if failure and failure.service not in tolerant:
                return failure
            tolerated = tolerated or failure
            candidates = {ident: each for ident, each in candidates.items() if not each.has_passed
                          if not failure or each.service != failure.service}
            if not candidates:
                return tolerated
            if note_steady:
                since = self._clock.monotonic() - _STEADY_S
                note_steady(all(each.ready_at is not None and each.ready_at <= since
                                for each in candidates.values()))
            unready = {each.service for each in candidates.values() if each.ready_at is None}
            yield Wait(listed(sorted(unready)) if unready else 'the end of "monitor"')

    def _judge(self, candidates: Mapping[str, Candidate], before: Baseline) -> Failure | None:
        for ident, each in candidates.items():
            try:
                seen = self._sight(each.service, ident, before)
            except NoSuchContainer:
                return Failure(each.service, SUPERSEDED)
            if failure := each.judge(seen, self._clock.monotonic()):
                return replace(failure, log=self.log(ident))
        return None

    def _sight(self, service: str, ident: str, before: Baseline) -> Sighting:
        container = self._engine.inspect(ident)
        health, labels = health_of(container), labels_of(container)
        project = self._engine.matching(LABEL_PROJECT, labels.get(LABEL_PROJECT, ident))
        jobs = jobs_of({'Config': {'Labels': each.labels}} for each in project)
        is_pending, stopper = service in jobs and health.status == 'running', None
        if health.status == 'created':
            others = [self._engine.inspect(each.id) for each in project if each.state in UP]
            is_pending = any(service_of(each) in jobs or health_of(each).check == STARTING
                             for each in others if not health_of(each).restarts)
        elif health.status == 'exited' and LABEL_HELPER in labels:
            stopper = Stopper.ITSELF
        elif health.status == 'exited' and not self._stops.may_be_stopping(ident):
            stopper = self._stops.stopper(container)
            # The row may have had that stop for long.
            if stopper is Stopper.ITSELF and self._stops.is_meant(ident):
                stopper = Stopper.PERSON
        has_ended = stopper in (Stopper.ITSELF, Stopper.UNKNOWN)
        is_job = service in jobs or not before.ports.get(service)
        has_restarted = health.restarts or health.status == 'restarting' or (
            health.status == 'running' and self._stops.has_crashed(ident))
        if before.is_untouched(container) and health.status == 'running':
            # It has recovered from any crash before this deployment.
            has_restarted = False
        return Sighting(container, self.is_ready(service, container, before), self.age_s(container),
                        stopper, has_ended or bool(has_restarted),
                        has_ended and is_job and has_finished(container), is_pending)

    def let_start(self, containers: Sequence[Inspected], before: Baseline,
                  has_data: bool) -> Steps[list[str]]:
        """Wait for the end of the present starts. Returns the services that are still starting."""
        until = self._clock.monotonic() + _PATIENCE_S
        while True:
            sightings = [(each, self._sight(service_of(each), each['Id'], before))
                         for each in containers]
            starting = [seen for each, seen in sightings if verdict.is_starting(seen, has_data)
                        if health_of(seen.container).started == health_of(each).started]
            containers = [seen.container for seen in starting]
            services = sorted(set(map(service_of, containers)))
            if self._clock.monotonic() >= until or not any(
                    seen.is_pending or seen.age_s < verdict.ready_limit_s(seen.container)
                    for seen in starting):
                return services
            yield Progress('letting the new containers finish their start', True)
            yield Wait(listed(services))

    def symptom(self, container: Inspected) -> Failure | None:
        """What is wrong with a container now, with its log."""
        found = verdict.symptom(container, self.age_s(container))
        return replace(found, log=self.log(container['Id'])) if found else None

    def log(self, ident: str) -> str:
        """The last lines of a container; '' if its log driver keeps none."""
        try:
            lines = self._engine.log_lines(ident, 0, _LOG_LINES)
        except EngineError:
            return ''
        return '\n'.join(text.rstrip()[:_LINE_LENGTH] for _at, text in lines)
