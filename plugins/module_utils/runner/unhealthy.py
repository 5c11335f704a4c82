# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts containers whose health check fails: a process that hangs often works again.

A check counts only if it has passed since the container started. Until then the container may be
busy with a migration or with recovery after a crash, which a restart would interrupt. For the same
reason, a restart that does not help is not repeated. Another host is tried instead
(cluster/load/anomaly.py).
"""
from __future__ import annotations

from collections.abc import Callable, Collection
from functools import partial
from logging import Logger
from typing import Any

from ..cluster.config import ClusterConfig
from ..cluster.locks.lock import lock_of
from ..cluster.workload_status import OURS
from ..engine.health import HEALTHY, UNHEALTHY, Health, health_of
from ..engine.interface import Event
from ..engine.labels import restarts_unhealthy
from ..errors import LabelError, NoSuchContainer, RingfleetError, StoreError
from ..lib.clock import Clock
from ..lib.files.record import RecordFiles
from ..lib.notes import Notes
from ..lib.outcome import Step
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..model import RUNNING, WorkloadRow
from ..store.interface import Store
from ..workloads.host_files import HostFiles
from ..workloads.workloads import Workloads
from .starter import Starter
from .stops import Stops

_RECORD = 'healthy-runs'
# Seconds between two restarts of a container. They double up to the longest one.
_FIRST_S, _LONGEST_S = 60.0, 3600.0
# After so many seconds without a restart, the pauses begin again with the first one.
_STEADY_S = 2 * _LONGEST_S
# Seconds until a container is checked again that must not be restarted now, such as a locked one.
_AGAIN_S = 10.0
# After this many restarts, the container is reported as a problem.
_OFTEN = 3


class Unhealthy:
    """Restarts the unhealthy containers of this host, each in a job of its own.

    :param view: () to the cluster.snapshot.Snapshot of this host.
    :param health: the last known Health of the container with an id, or None.
    :param jobs: as lib.workers.Workers.
    """

    def __init__(self, view: Callable[[], Any], health: Callable[[str], Health | None], jobs: Any,
                 *, clock: Clock, config: ClusterConfig, host: str, log: Logger, records: HostFiles,
                 starter: Starter, stops: Stops, store: Store, workloads: Workloads,
                 restarted: Notes) -> None:
        self._clock = clock
        self._config = config
        self._host = host
        self._log = log
        self._starter = starter
        self._stops = stops
        self._store = store
        self._workloads = workloads
        self._view = view
        self._health = health
        self._jobs = jobs
        self._records: RecordFiles = records
        # {id of a container: the start since which its check has passed}
        self._passed: dict[str, str] = self._records.read_record(_RECORD)
        # Ids of running containers for which an event has reported the same. Samples can miss that.
        self._became_healthy: set[str] = set()
        # {id of a container: (number of its restarts, when the last one was)}
        self._restarted = restarted
        # {id of a container: when it may be looked at again}
        self._due = Notes()
        # {id of an unhealthy container: why it is not restarted}
        self._refused = Notes()

    def event(self, event: Event) -> None:
        """Take note of an event of the engine."""
        if event.health == HEALTHY:
            self._became_healthy.add(event.id)
        elif event.action in ('start', 'die', 'destroy'):
            self._became_healthy.discard(event.id)

    def stream_broke(self) -> None:
        """Containers may have started again without an event."""
        self._became_healthy.clear()

    def problems(self) -> list[Problem]:
        """What a person should know about restarts."""
        found = list(self._refused.all().values())
        for workload in self._view().managed:
            for each in workload.containers:
                count, _at = self._restarted.get(each.id, (0, 0.0))
                if count >= _OFTEN:
                    text = '%s has been restarted %d times because its health check failed' % (
                        _who(workload, each), count)
                    remedy = 'To find out why: ringfleet logs %s' % workload.name
                    found.append(
                        Problem(kinds.RESTARTED_OFTEN, text, remedy, workload.name, each.name))
        return found

    def run(self) -> None:
        """Note which checks have passed, and restart the containers whose checks fail since."""
        view, passed, now = self._view(), dict(self._passed), self._clock.monotonic()
        present = {each.id: (each, workload) for workload in view.managed
                   if view.statuses.get(workload.name) == OURS for each in workload.containers}
        failing = set()
        for ident, (container, workload) in present.items():
            health = self._health(ident)
            if health is not None and health.check == HEALTHY:
                passed[ident] = health.started
            elif health is not None and health.check == UNHEALTHY:
                failing.add(ident)
                # A signal may begin a stop, which a restart would undo.
                if now >= self._due.get(ident, 0.0) and not self._stops.may_be_stopping(ident):
                    self._jobs.start('restart ' + ident, partial(self._look, workload, container))
        self._refused.retain(failing)
        self._restarted.retain([ident for ident, (_count, at) in self._restarted.all().items()
                                if ident in present and now - at < _STEADY_S])
        self._due.retain(present)
        passed = {ident: at for ident, at in passed.items() if ident in present}
        if view.managed and passed != self._passed:
            self._passed = passed
            self._records.write_record(_RECORD, passed)

    def _look(self, workload: Any, container: Any) -> None:
        """Restart an unhealthy container, unless something forbids that."""
        ident = container.id
        self._due.put(ident, self._clock.monotonic() + _AGAIN_S)
        try:
            containers = self._workloads.inspect(workload.id)
            found = next((each for each in containers if each['Id'] == ident), None)
            health = health_of(found or {})
            if (health.status, health.check) != ('running', UNHEALTHY):
                return
            if not self._has_passed(found):
                return
            if not self._is_wanted(container, containers) or not self._may_restart(workload):
                return
            reason = self._starter.check(workload.name, workload.id).reason
            reason = reason or self._restart(workload, container)
        except (NoSuchContainer, StoreError):
            # It is gone, or nobody knows whether it is still ours. The next pass looks again.
            return
        except RingfleetError as exc:
            reason = str(exc)
        if reason:
            text = '%s is unhealthy and cannot be restarted: %s' % (
                _who(workload, container), reason)
            self._refused.put(ident, Problem(kinds.RESTART_FAILED, text, application=workload.name,
                                             subject=container.name))

    def _has_passed(self, inspected: Any) -> bool:
        """Whether the check has passed since the start. Docker's log of checks cannot tell: it has
        only five, also from earlier runs."""
        ident, started = inspected['Id'], inspected['State']['StartedAt']
        return ident in self._became_healthy or self._passed.get(ident) == started

    def _restart(self, workload: Any, container: Any) -> str:
        """Restart a container, and those that use its network, which ends with it. Returns why
        its data does not allow that, or ''.
        """
        now = self._clock.monotonic()
        count = self._restarted.get(container.id, (0, 0.0))[0] + 1
        self._restarted.put(container.id, (count, now))
        self._due.put(container.id, now + min(_FIRST_S * 2 ** (count - 1), _LONGEST_S))
        self._log.warning('container %s is restarted: its health check fails', container.name)
        outcome = self._starter.restart(workload.name, workload.id, [container.id])
        if outcome.step is Step.REFUSE:
            return str(outcome.reason)
        for other in self._view().managed:
            for each in other.containers:
                if each.network_mode == 'container:' + container.id and each.state == 'running':
                    self._log.warning('container %s is restarted: it uses the network of container '
                                      '%s', each.name, container.name)
                    self._starter.restart(other.name, other.id, [each.id])
        return ''

    def _is_wanted(self, container: Any, containers: Collection[Any]) -> bool:
        """Whether the label, or by default the lack of data, allows a restart."""
        try:
            wanted = restarts_unhealthy(container.labels)
        except LabelError:
            # The label is reported as a problem.
            return False
        return not self._workloads.mounts(containers).data if wanted is None else wanted

    def _may_restart(self, workload: Any) -> bool:
        """Whether a Workload is this host's, and nobody works on it or on the fleet."""
        row = self._store.read(WorkloadRow, workload.name)
        if row is None or lock_of(row, self._clock.wall()) or self._config.pause().reason:
            return False
        return (row.owner, row.instance, row.desired_state, row.move) == (
            self._host, workload.id, RUNNING, '')


def _who(workload: Any, container: Any) -> str:
    name = 'application %s' % workload.name
    if container.name == workload.name:
        return name
    return 'container %s of %s' % (container.name, name)
