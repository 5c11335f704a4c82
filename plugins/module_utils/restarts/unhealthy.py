# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts containers whose health check fails: a process that hangs often works again.

A check counts only if it has passed since the container started. Until then the container may be
busy with a migration or with recovery after a crash, which a restart would interrupt. For the same
reason, a restart that does not help is not repeated. Another host is tried instead
(monitoring/anomaly.py).
"""
from __future__ import annotations

from collections.abc import Callable, Collection
from functools import partial
from typing import Any

from ..cluster.workload_status import OURS
from ..engine.health import HEALTHY, UNHEALTHY, Health, health_of
from ..engine.interface import Event
from ..engine.labels import restarts_unhealthy
from ..errors import LabelError, NoSuchContainer, RingfleetError, StoreError
from ..files.record import RecordFiles
from ..lib.notes import Notes
from ..locks.lock import lock_of
from ..model import RUNNING, WorkloadRow
from ..workloads.workloads import stop_timeout_s

_RECORD = 'healthy-runs'
# Seconds between two restarts of a container. They double up to the longest one.
_FIRST_S, _LONGEST_S = 60.0, 3600.0
# After so many seconds without a restart, the pauses begin again with the first one.
_STEADY_S = 2 * _LONGEST_S
# Seconds until a container is checked again that must not be restarted now, such as a locked one.
_AGAIN_S = 10.0
# Seconds without a restart after a signal. It may begin a stop, which a restart would undo.
_STOP_S = 30.0
# After this many restarts, the container is reported as a problem.
_OFTEN = 3


class Unhealthy:
    """Restarts the unhealthy containers of this host, each in a job of its own.

    :param core: watcher.core.Core. :param view: () to the reconcile.snapshot.Snapshot of this host.
    :param health: the last known Health of the container with an id, or None.
    :param refusal: why the inspected containers of a Workload must not start now, or ''.
    :param jobs: as lib.workers.Workers.
    """

    def __init__(self, core: Any, view: Callable[[], Any], health: Callable[[str], Health | None],
                 refusal: Callable[[Any, Collection[Any]], str], jobs: Any) -> None:
        self._core = core
        self._view = view
        self._health = health
        self._refusal = refusal
        self._jobs = jobs
        self._records: RecordFiles = core.records
        # {id of a container: the start since which its check has passed}
        self._passed: dict[str, str] = self._records.read_record(_RECORD)
        # Ids of running containers for which an event has reported the same. Samples can miss that.
        self._became_healthy: set[str] = set()
        # {id of a running container: when it last got a signal}
        self._signalled: dict[str, float] = {}
        # {id of a container: (number of its restarts, when the last one was)}
        self._restarted = Notes()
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
            self._signalled.pop(event.id, None)
        elif event.action == 'kill':
            self._signalled[event.id] = self._core.clock.monotonic()

    def stream_broke(self) -> None:
        """Containers may have started again without an event."""
        self._became_healthy.clear()

    def problems(self) -> list[str]:
        """What a person should know about restarts."""
        found = [text for _ident, text in sorted(self._refused.all().items())]
        for workload in self._view().managed:
            for each in workload.containers:
                count, _at = self._restarted.get(each.id, (0, 0.0))
                if count >= _OFTEN:
                    found.append(
                        '%s has been restarted %d times because its health check failed. To find '
                        'out why: ringfleet logs %s' % (_who(workload, each), count, workload.name))
        return found

    def restarted(self, ident: str) -> bool:
        """Whether a container was restarted lately. If it is unhealthy again, that did not help."""
        return self._restarted.get(ident) is not None

    def run(self) -> None:
        """Note which checks have passed, and restart the containers whose checks fail since."""
        view, passed, now = self._view(), dict(self._passed), self._core.clock.monotonic()
        present = {each.id: (each, workload) for workload in view.managed
                   if view.statuses.get(workload.name) == OURS for each in workload.containers}
        self._signalled = {ident: at for ident, at in self._signalled.items() if now - at < _STOP_S}
        failing = set()
        for ident, (container, workload) in present.items():
            health = self._health(ident)
            if health is not None and health.check == HEALTHY:
                passed[ident] = health.started
            elif health is not None and health.check == UNHEALTHY:
                failing.add(ident)
                if now >= self._due.get(ident, 0.0) and ident not in self._signalled:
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
        core, ident = self._core, container.id
        self._due.put(ident, core.clock.monotonic() + _AGAIN_S)
        try:
            containers = core.workloads.inspect(workload.id)
            found = next((each for each in containers if each['Id'] == ident), None)
            health = health_of(found or {})
            if (health.status, health.check) != ('running', UNHEALTHY):
                return
            if not self._has_passed(found):
                return
            if not self._is_wanted(container, containers) or not self._may_restart(workload):
                return
            reason = self._refusal(workload, containers)
            if not reason:
                self._restart(container, stop_timeout_s(found))
        except (NoSuchContainer, StoreError):
            # It is gone, or nobody knows whether it is still ours. The next pass looks again.
            return
        except RingfleetError as exc:
            reason = str(exc)
        if reason:
            self._refused.put(ident, '%s is unhealthy and cannot be restarted: %s' % (
                _who(workload, container), reason))

    def _has_passed(self, inspected: Any) -> bool:
        """Whether the check has passed since the start. Docker's log of checks cannot tell: it has
        only five, also from earlier runs."""
        ident, started = inspected['Id'], inspected['State']['StartedAt']
        return ident in self._became_healthy or self._passed.get(ident) == started

    def _restart(self, container: Any, timeout_s: float) -> None:
        """Restart a container, and those that use its network, which ends with it."""
        core, now = self._core, self._core.clock.monotonic()
        count = self._restarted.get(container.id, (0, 0.0))[0] + 1
        self._restarted.put(container.id, (count, now))
        self._due.put(container.id, now + min(_FIRST_S * 2 ** (count - 1), _LONGEST_S))
        core.log.warning('container %s is restarted: its health check fails', container.name)
        core.engine.restart(container.id, timeout_s)
        for workload in self._view().managed:
            for each in workload.containers:
                if each.network_mode == 'container:' + container.id and each.state == 'running':
                    core.log.warning('container %s is restarted: it uses the network of container '
                                     '%s', each.name, container.name)
                    core.engine.restart(each.id, stop_timeout_s(core.engine.inspect(each.id)))

    def _is_wanted(self, container: Any, containers: Collection[Any]) -> bool:
        """Whether the label, or by default the lack of data, allows a restart."""
        try:
            wanted = restarts_unhealthy(container.labels)
        except LabelError:
            # The label is reported as a problem.
            return False
        return not self._core.workloads.mounts(containers).data if wanted is None else wanted

    def _may_restart(self, workload: Any) -> bool:
        """Whether a Workload is this host's, and nobody works on it or on the fleet."""
        core = self._core
        row = core.store.read(WorkloadRow, workload.name)
        if row is None or lock_of(row, core.clock.wall()) or core.config.pause().reason:
            return False
        return (row.owner, row.instance, row.desired_state, row.move) == (
            core.host, workload.id, RUNNING, '')


def _who(workload: Any, container: Any) -> str:
    name = 'application %s' % workload.name
    if container.name == workload.name:
        return name
    return 'container %s of %s' % (container.name, name)
