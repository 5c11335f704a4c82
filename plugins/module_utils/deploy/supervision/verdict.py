# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Is a new container ready, and is its version bad? The only place that decides it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from ...engine.health import HEALTHY, STARTING, UNHEALTHY, has_check, health_of
from ...engine.interface import Inspected
from ...runner.decision import Stopper
from . import failure
from .baseline import Baseline, service_of
from .failure import Failure

READY_S = 60
# A container that has listened at only some of the former ports for so long has dropped the others.
_ALL_PORTS_S = 20.0
# Linux chooses ports from here on for programs that ask for any.
_EPHEMERAL = 32768
# In these network modes, the ports of a container cannot be told from those of others.
_BORROWED = ('host', 'container')


def _tcp(ports: Iterable[str] | None) -> set[int]:
    parts = (each.partition('/') for each in ports or ())
    return {int(number) for number, _slash, protocol in parts
            if number.isdecimal() and protocol in ('', 'tcp')}


def exposed_by(container: Inspected) -> set[int]:
    """The TCP ports that a container exposes or publishes."""
    return _tcp(container['Config'].get('ExposedPorts')) | _published_by(container)


def _published_by(container: Inspected) -> set[int]:
    return _tcp(container['HostConfig'].get('PortBindings'))


def accepts_connections(service: str, container: Inspected, listening: Collection[int],
                        before: Baseline, age_s: float) -> bool:
    """Whether a container listens where its clients expect it. :param age_s: since its start."""
    if (container['HostConfig'].get('NetworkMode') or '').partition(':')[0] in _BORROWED:
        return True
    exposed, published = exposed_by(container), _published_by(container)
    once_exposed = set(before.exposed.get(service, ()))

    def lasting(ports: Iterable[int]) -> set[int]:
        return {each for each in ports if each < _EPHEMERAL or each in exposed | once_exposed}

    now, former = lasting(listening), lasting(before.ports.get(service, ()))
    if not former:
        unknown = published - once_exposed
        return not unknown or bool(now & published)
    is_healthy = health_of(container).check == HEALTHY
    wanted = former - (once_exposed - exposed)
    if not wanted:
        return bool(now) or is_healthy
    if wanted & published:
        wanted, now = wanted & published, now & published
    return wanted <= now or bool(now) and (is_healthy or age_s >= _ALL_PORTS_S)


def ready_limit_s(container: Inspected) -> int:
    """The seconds that a container has to become ready. Docker decides when its start is over."""
    if not has_check(container):
        return READY_S
    check = container['Config']['Healthcheck']
    # Docker's defaults.
    try_ns = check.get('Interval') or 30e9
    if health_of(container).check == STARTING:
        try_ns += check.get('Timeout') or 30e9
    total_ns = (check.get('StartPeriod') or 0) + (check.get('Retries') or 3) * try_ns
    return max(READY_S, int(total_ns / 1e9))


@dataclass(frozen=True)
class Sighting:
    """A container at one moment."""

    container: Inspected
    is_ready: bool
    # Since its last start.
    age_s: float
    # Only if it has exited.
    stopper: Stopper | None = None
    # It has ended by itself since the deployment, and may run again.
    has_crashed: bool = False
    # It is a job, such as a migration, that has succeeded.
    has_finished: bool = False
    # It is a job that still runs, or it waits for a job or another container.
    is_pending: bool = False


@dataclass
class Candidate:
    """A container of the new version. Times are monotonic seconds."""

    service: str
    monitor_s: float
    # When it last ran, or had a reason not to.
    excused_at: float
    started_at: float | None = None
    ready_at: float | None = None
    has_passed: bool = False

    def judge(self, seen: Sighting, now: float) -> Failure | None:
        """The Failure, if there is one. Sets ``has_passed`` when ``monitor_s`` is over."""
        health = health_of(seen.container)
        if seen.stopper is Stopper.PERSON:
            return Failure(self.service, failure.SUPERSEDED)
        if seen.has_finished:
            self.has_passed = True
        elif seen.has_crashed:
            return Failure(self.service, failure.CRASHED, exit_code=health.exit_code)
        elif seen.is_pending or health.status == 'paused':
            self.excused_at = now
        elif health.status == 'running':
            self.excused_at = now
            return self._judge_running(seen, now)
        else:
            self.ready_at = None
            if now >= self.excused_at + READY_S:
                return Failure(self.service, failure.NOT_STARTED)
        return None

    def _judge_running(self, seen: Sighting, now: float) -> Failure | None:
        check, limit_s = health_of(seen.container).check, ready_limit_s(seen.container)
        if self.started_at is None:
            # The restart of an unhealthy container does not give it more time.
            self.started_at = now - seen.age_s
        if self.ready_at is None and seen.is_ready:
            self.ready_at = now
        if self.ready_at is None:
            kind = failure.NOT_HEALTHY if check in (STARTING, UNHEALTHY) else failure.NOT_LISTENING
            is_late = now >= self.started_at + limit_s
            return Failure(self.service, kind, limit_s=limit_s) if is_late else None
        if check == UNHEALTHY:
            return Failure(self.service, failure.TURNED_UNHEALTHY)
        self.has_passed = now >= self.ready_at + self.monitor_s
        return None


def symptom(container: Inspected, age_s: float) -> Failure | None:
    """The Failure of a new container for which Compose has waited in vain."""
    health, service = health_of(container), service_of(container)
    if health.restarts or health.status in ('exited', 'restarting') and health.exit_code:
        return Failure(service, failure.CRASHED, exit_code=health.exit_code)
    if health.check == UNHEALTHY:
        return Failure(service, failure.NOT_HEALTHY, limit_s=int(age_s))
    return None


def is_starting(seen: Sighting, has_data: bool) -> bool:
    """Whether a container must not be interrupted. One that has no health check and does not
    listen yet may be migrating data.
    """
    health = health_of(seen.container)
    if health.status not in ('running', 'paused'):
        return False
    if not has_data:
        return health.check == STARTING and not seen.has_crashed
    if seen.is_pending or health.check == STARTING:
        return True
    is_early = seen.age_s < ready_limit_s(seen.container)
    return not seen.is_ready and (is_early or not has_check(seen.container))
