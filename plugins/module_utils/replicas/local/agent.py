# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the replica of one application on this host in line with its ReplicaSet.

Each pass decides by the set and the containers alone, so it goes on after a crash at any point.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.spec_store import Spec
from ...cluster.workload_status import LEFTOVER
from ...engine.interface import Engine
from ...engine.labels import replicas_of
from ...errors import EngineError, EngineUnavailable, FilesError, LabelError, ScaleRefused
from ...lib.clock import Clock
from ...lib.fingerprint import without_figures
from ...model import RELEASED, WorkloadRow
from ...names import UP
from ...network.mesh.controller import Mesh
from ...settings import Settings
from ...store.interface import Store
from ...workloads.workloads import Workloads
from .. import rollout
from ..placement import Hosts
from ..replica_set import (
    DEPLOYED,
    HEALTHY,
    HELD,
    PLANNED,
    REFUSED,
    RESTARTED,
    SETTLED,
    STARTING,
    UNHEALTHY,
    WITHDRAWN,
    Replica,
    ReplicaSet,
)
from ..sets import Sets
from ..versions import VersionStore
from .containers import Containers, ids_of
from .conversion import Conversion, is_last
from .preparation import Preparation
from .readiness import Readiness

# New containers of a user are a deployment when nothing has changed for so long.
_QUIET_S = 3.0
# A command that has not renewed its hold for so long has ended.
_HOLD_S = 90.0
# Pause after a removal has failed. Meanwhile the set shows the reason.
_AGAIN_S = 30.0
# This reason stays until the next deployment.
_NOT_COPIED = 'is not copied to other hosts: '


class Agent:
    """``state``: the last observed state of the replica, or ''. The ring may not have it yet.

    :param jobs: lib.workers.Workers for preparations.
    :param route: applies the known states to ports and names. :param wake: requests another pass.
    """

    def __init__(self, sets: Sets, name: str, jobs: Any, route: Callable[[], None],
                 wake: Callable[[], None], *, clock: Clock, conversion: Conversion, engine: Engine,
                 host: str, last_pass: LastPass, mesh: Mesh,
                 new_containers: Callable[[str], Containers], settings: Settings, store: Store,
                 version_store: VersionStore, workloads: Workloads) -> None:
        self._clock = clock
        self._conversion = conversion
        self._engine = engine
        self._host = host
        self._last_pass = last_pass
        self._mesh = mesh
        self._settings = settings
        self._store = store
        self._version_store = version_store
        self._workloads = workloads
        self._sets = sets
        self._name = name
        self._route = route
        self._containers = new_containers(name)
        self._readiness = Readiness(clock, settings)
        self._preparation = Preparation(
            self._containers.prepare, lambda call: jobs.start('prepare ' + name, call), clock,
            wake)
        # {what is watched: (its last value, since when)}
        self._since: dict[str, tuple[object, float]] = {}
        self._again_at = 0.0
        self.state = ''

    def run(self, hosts: Hosts, place: Callable[[ReplicaSet, Spec], ReplicaSet]) -> bool:
        """Take the next step. Returns whether to look again at once.

        :param place: as Coordinator.placed.
        :raises RingfleetError: the step failed, or an ordinary workload cannot have replicas.
        """
        found, workload = self._sets.known[self._name], self._containers.find()
        own = found.replicas.get(self._host)
        row = self._last_pass.view.rows.get(self._containers.replica_name)
        if workload is not None and workload.name == self._name:
            if self._conversion.claim_leftover(found, workload):
                return True
            self._convert(workload, own, place)
        elif _is_released(workload, row):
            self._sets.change(self._name, self._released)
            self._containers.give_up(workload)
        elif own is None:
            if self._name in self._workloads.replicated or row is not None and row.owner:
                self._remove_leftover(workload)
        elif own.state in (PLANNED, WITHDRAWN):
            self._replace(found, own, workload, row)
            return True
        elif found.held == self._host:
            self._hold(found, own, workload)
        elif own.state != REFUSED:
            return self._tend(found, own, workload, row, hosts)
        return False

    def _write(self, own: Replica, change: Callable[[ReplicaSet], ReplicaSet]) -> ReplicaSet:
        """Change the set, unless somebody else has changed what this replica does."""
        def checked(now: ReplicaSet) -> ReplicaSet:
            there = now.replicas.get(self._host)
            is_same = there and (there.state, there.revision) == (own.state, own.revision)
            return change(now) if is_same else now

        known = self._sets.known[self._name]
        return known if checked(known) == known else self._sets.change(self._name, checked)

    def _set(self, own: Replica, **fields: Any) -> None:
        if fields.get('reason', own.reason) != own.reason:
            fields.setdefault('is_uncopied', False)
        self._write(own, lambda now: now.changed(self._host, **fields))

    def _unchanged_s(self, what: str, value: object) -> float:
        now = float(self._clock.monotonic())
        if what not in self._since or self._since[what][0] != value:
            self._since[what] = (value, now)
        return now - self._since[what][1]

    def _look(self, workload: Any, before: str) -> str:
        if workload is None:
            return UNHEALTHY
        state = self._readiness.state(workload.inspected(self._engine),
                                      self._last_pass.view.rows.get(workload.name), before)
        is_early = state == HEALTHY and before == STARTING and not self._mesh.listens(workload.id)
        closed_s = self._unchanged_s('closed', is_early and workload.id)
        if is_early and closed_s < self._settings.health_wait_s:
            return STARTING
        return state

    def _convert(self, workload: Any, own: Replica | None,
                 place: Callable[[ReplicaSet, Spec], ReplicaSet]) -> None:
        if own is not None and own.state == PLANNED:
            self._set(own, state=REFUSED, reason='it has other containers of this name')
        # It has answered all requests so far, unless there are other replicas.
        before = STARTING if self._sets.known[self._name].replicas else HEALTHY
        self._conversion.convert(workload, Replica(
            self._look(workload, before), ports=self._containers.ports(workload)), place)

    def _released(self, now: ReplicaSet) -> ReplicaSet:
        after = now.without(self._host)
        return now if after == now else replace(after, wanted=len(after.replicas))

    def _remove_leftover(self, workload: Any) -> None:
        """The set has no replica here, for example after this host was down."""
        found = self._sets.read(self._name)
        if self._host in found.replicas:
            return
        # Without any set, this is a new ring. It adopts the containers as an ordinary workload.
        if found.revision:
            row = self._store.read(WorkloadRow, self._containers.replica_name)
            if _is_released(workload, row):
                return
            self._route()
            self._containers.remove(workload, True)
        self._workloads.replicated.discard(self._name)
        self._last_pass.look_again()

    def _replace(self, found: ReplicaSet, own: Replica, workload: Any, row: Any) -> None:
        """Remove the old containers, and start new ones unless the replica leaves."""
        containers, host, self.state = self._containers, self._host, ''
        self._route()
        try:
            if own.leaves:
                containers.remove(workload, True)
                self._write(own, lambda now: now.without(host))
                return
            if not containers.is_made_for(workload, own):
                if not self._is_prepared(found, own.version):
                    return
                if own.state != PLANNED or workload or row and row.instance:
                    containers.remove(workload, own.state == PLANNED)
                workload = None
            has_started, reason = containers.start(workload, own), ''
            if not has_started and self._look(containers.find(), STARTING) != UNHEALTHY:
                return
        except EngineUnavailable:
            raise
        except (EngineError, FilesError, ScaleRefused) as exc:
            if own.state == PLANNED:
                self._set(own, state=REFUSED, reason=str(exc))
                return
            self._again_at = self._clock.monotonic() + _AGAIN_S * own.leaves
            has_started, reason = False, _refusal(own, exc)
        workload = containers.find()
        is_old = workload is not None and not containers.is_made_for(workload, own)
        self._set(own, state=STARTING if has_started else UNHEALTHY, reason=reason,
                  version='' if is_old else own.version, containers=ids_of(workload),
                  ports=containers.ports(workload))

    def _is_prepared(self, found: ReplicaSet, version: str) -> bool:
        return self._preparation.is_ready(version, min((
            (each.version != version, host) for host, each in found.replicas.items()
            if host != self._host and each.containers), default=('',))[-1])

    def _hold(self, found: ReplicaSet, own: Replica, workload: Any) -> None:
        """Leave the containers to "ringfleet compose"."""
        self.state = ''
        if own.state != HELD:
            self._route()
            self._containers.wait_for_clients(workload)
            self._containers.end_unused(workload)
            self._set(own, state=HELD, reason='')
        if self._unchanged_s('hold', (found.held_by, found.renewals)) >= _HOLD_S:
            self._write(own, lambda now: replace(now, held='')
                        if now.renewals == found.renewals else now)

    def _tend(self, found: ReplicaSet, own: Replica, workload: Any, row: Any, hosts: Hosts) -> bool:
        """Report the health of the replica, and find out what happens to it next."""
        ids = ids_of(workload)
        is_new = not set(ids) <= set(own.containers)
        state = self._look(workload, own.state if own.state in SETTLED and not is_new else STARTING)
        self.state = UNHEALTHY if len(ids) < len(own.containers) and not is_new else state
        # Update the routes first, because the ring may be out of reach.
        self._route()
        is_quiet = self._unchanged_s('containers', workload) >= _QUIET_S
        if own.state in (DEPLOYED, RESTARTED) or is_new and is_quiet and not workload.is_changing:
            self._deploy(found, own, workload, state)
            return False
        if is_new:
            self._set(own, state=STARTING)
            return True
        # The coordinator may have released the row just before this host came back.
        is_leftover = self._last_pass.view.statuses.get(self._containers.replica_name) == LEFTOVER
        if workload and row and (row.owner or is_leftover) and row.instance != workload.id:
            self._containers.release_row(but=workload.id)
        before, found = found, self._write(
            own, lambda now: rollout.observed(now, self._host, self.state))
        if found != before:
            return True
        if is_last(found, self._host) and workload is not None:
            self._conversion.convert_back(self._name, workload)
            return False
        return self._take_turn(found, own, workload, hosts) or self.state == STARTING

    def _deploy(self, found: ReplicaSet, own: Replica, workload: Any, state: str) -> None:
        """Let the other replicas follow what a user has done to this one."""
        if workload is None and own.state == RESTARTED:
            # Compose had nothing to restart here. Only "down" removes an application.
            self._set(own, state=UNHEALTHY)
            return
        if workload is None:
            self._write(own,
                        lambda now: replace(now, wanted=0, is_placed=False).without(self._host))
            return
        is_same = own.state == DEPLOYED and ids_of(workload) == own.containers and own.version and (
            not self._workloads.files_differ(self._containers.spec(own.version).request))
        try:
            label = replicas_of(workload.labels)
            version = own.version if is_same else self._version_store.keep_version(
                workload, found.revision).digest
        except (ScaleRefused, LabelError) as exc:
            self._set(own, state=state, is_uncopied=True, reason='%s%s%s' % (
                _NOT_COPIED, 'it ' if isinstance(exc, ScaleRefused) else '', exc))
            return
        if own.state == DEPLOYED and not is_same and self._containers.reload(workload):
            state = STARTING
        made = replace(own, state=state, version=version, containers=ids_of(workload),
                       ports=self._containers.ports(workload), reason='', is_uncopied=False)
        self._write(own, lambda now: rollout.deployed(now, self._host, made, label))

    def _take_turn(self, found: ReplicaSet, own: Replica, workload: Any, hosts: Hosts) -> bool:
        """Withdraw the replica if it has to leave, is outdated or is gone. Returns as ``run``."""
        if workload is not None and self._clock.monotonic() < self._again_at:
            return False
        # A version that was never healthy stays as it is, with its logs.
        is_gone = own.state == UNHEALTHY and own.version == (found.proven or None) and (
            workload is None or ids_of(workload) != own.containers or workload.state not in UP)
        is_gone = self._unchanged_s('gone',
                                    is_gone and own) >= self._settings.recreate_s and is_gone
        is_outdated = own.version != found.version == found.proven
        if not (is_gone or is_outdated or own.leaves):
            is_lasting = own.state == UNHEALTHY or own.is_uncopied
            self._set(own, reason=own.reason if is_lasting else '')
            return False
        try:
            if not own.leaves and not self._is_prepared(found, found.proven):
                return True
            self._containers.check_removable(workload)
        except ScaleRefused as exc:
            # Figures in the reason change all the time.
            if without_figures(_refusal(own, exc)) != without_figures(own.reason):
                self._set(own, reason=_refusal(own, exc))
            return False
        if is_gone:
            self._set(own, state=WITHDRAWN, revision=found.revision, reason='')
        else:
            self._write(own, lambda now: rollout.withdrawn(
                now.changed(self._host, reason=''), self._host, hosts.alive)
                if now.version == found.version else now)
        return False


def _refusal(own: Replica, error: Exception) -> str:
    return 'cannot be %s: %s' % ('removed' if own.leaves else 'replaced', error)


def _is_released(workload: Any, row: Any) -> bool:
    """Whether the user has released these containers. Both arguments may be None."""
    return bool(workload and row and (row.desired_state, row.instance) == (RELEASED, workload.id))
