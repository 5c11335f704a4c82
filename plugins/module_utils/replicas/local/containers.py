# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and removes the replica of an application on this host. Each step can be repeated."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from logging import Logger
from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of, released
from ...cluster.spec_store import Spec, kept
from ...engine import images
from ...engine.create_request import ports_of
from ...engine.interface import Engine
from ...engine.layer import ns_of
from ...errors import EngineError, EngineUnavailable, ScaleRefused
from ...lib.clock import Clock
from ...lib.outcome import Step
from ...model import GIVEN_UP, RUNNING, Placement, WorkloadRow
from ...moves.images.peer_pull import NOWHERE, PeerPull
from ...moves.migration.admission import Admission
from ...moves.migration.request import plan_from
from ...names import LABEL_MOVE, UP, application_of, replica_name
from ...network.mesh.controller import Mesh
from ...network.mesh.routes import published
from ...network.shared.controller import SharedNetworks
from ...runner.starter import Starter
from ...store.interface import Store
from ...workloads import layers
from ...workloads.file_versions import is_below
from ...workloads.mounts import mounted_paths
from ...workloads.workloads import Workloads
from ..replica_set import PLANNED, Replica
from ..versions import OWN_PROJECT

_MADE = 'replica-'
# Open connections get this time before their container is asked to stop.
_FINISH_S = 2.0


def ids_of(workload: Any) -> tuple[str, ...]:
    """Replica.containers of a Workload, or of None."""
    return tuple(each.id[:12] for each in workload.containers) if workload else ()


class Containers:
    """Methods raise as store and engine do. ``workload``: the result of ``find``.

    :param name: that of the application.
    """

    def __init__(self, name: str, *, clock: Clock, engine: Engine, host: str, key: bytes,
                 last_pass: LastPass, log: Logger, mesh: Mesh,
                 new_admission: Callable[[], Admission], peer_pull: PeerPull,
                 shared_networks: SharedNetworks, starter: Starter, store: Store,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._log = log
        self._mesh = mesh
        self._new_admission = new_admission
        self._peer_pull = peer_pull
        self._shared_networks = shared_networks
        self._starter = starter
        self._store = store
        self._workloads = workloads
        self._name = name
        self._spec: Spec | None = None
        self.replica_name = replica_name(name, host)

    def find(self) -> Any:
        """The Workload of the application on this host, be it a replica or not, or None."""
        return next((each for each in self._workloads.list()
                     if application_of(each.name) == self._name), None)

    def spec(self, version: str) -> Spec:
        """The specification of a version."""
        found = self._spec
        if found is None or found.digest != version:
            found = self._spec = kept(self._store, self._key, self._name, version)
        return found

    def ports(self, workload: Any) -> tuple[str, ...]:
        """Replica.ports."""
        containers = workload.inspected(self._engine) if workload else ()
        return tuple(sorted({port for each in containers for port in published(each)}))

    def prepare(self, version: str, source: str) -> bool:
        """Admit a version and get its images. Returns False while an image is on its way.

        :param source: another host with a replica, or ''. :raises ScaleRefused: it cannot run here.
        """
        spec, admission = self.spec(version), self._new_admission()
        own = [each for each in admission.workloads.list() if each.name == self.replica_name]
        used = {port for workload in own for each in self._workloads.container_requests(
            self._workloads.inspect(workload.id)) for port in ports_of(each)}
        plan = plan_from(spec, WorkloadRow(self._name), None, id='', source=source,
                         target=self._host, running=True)
        plan = replace(plan, ports=tuple(each for each in plan.ports if each not in used))
        reasons = admission.reasons_against(plan, spec.request, own)
        if reasons:
            raise ScaleRefused('; '.join(reasons))
        waits = {name: self._peer_pull.bring(name, image, (source,))
                 for name, image in images.missing(self._engine, plan.images).items()
                 if self._peer_pull.is_requested(name) or not images.fetch(
                     self._engine, name, image.digest, image.layers)}
        for name, reason in waits.items():
            if reason == NOWHERE:
                raise ScaleRefused('no registry has the image %s, and %s' % (name, reason))
        return not any(waits.values())

    @staticmethod
    def is_made_for(workload: Any, replica: Replica) -> bool:
        """Whether ``start`` has created these containers for a Replica."""
        return bool(workload) and workload.labels.get(LABEL_MOVE) == _MADE + str(replica.revision)

    def start(self, workload: Any, replica: Replica) -> bool:
        """Create and start the containers. Returns False while some wait for others."""
        spec = self.spec(replica.version)
        if workload is None or workload.state == 'created':
            for name, image in spec.images.items():
                if not images.is_here(self._engine, name, image.id, image.layers):
                    raise EngineError('The image %s is gone' % name)
            self._workloads.replicated.add(self._name)
            # A recreated replica waits for the helpers: it may have failed to resolve a name.
            with self._shared_networks.starting(self._name, replica.state == PLANNED) as created:
                ident = self._workloads.create(spec.request, _MADE + str(replica.revision),
                                               spec.images)
                created()
                outcome = self._starter.start_new(self.replica_name, ident)
        else:
            ident, outcome = workload.id, self._starter.start_new(self.replica_name, workload.id)
        if outcome.step is Step.REFUSE:
            raise EngineError(outcome.reason)
        if spec.request['paths']:
            # From now on, an edit by a person is not taken for a write of the containers.
            self._workloads.mounts(self._workloads.inspect(ident))
        if outcome.step is Step.GO:
            self._starter.hand_to_docker(self.replica_name, ident,
                                         self._workloads.restart_policies(spec.request))
        return outcome.step is Step.GO

    def reload(self, workload: Any) -> bool:
        """Restart the containers whose files have changed since their start. Compose does not, and
        the version would count as healthy without having run. Returns whether there were any."""
        workloads, containers = self._workloads, workload.inspected(self._engine)
        files = workloads.mounts(containers).files
        outdated = [each for each in containers if each['State']['Status'] in UP
                    if workloads.files_changed_since(
                        [path for path in mounted_paths(each) if is_below(path, files)],
                        ns_of(each['State']['StartedAt']))]
        for each in outdated:
            try:
                self._starter.restart(self.replica_name, workload.id, [each['Id']])
            except EngineUnavailable:
                raise
            except EngineError as exc:
                # The next pass finds the replica unhealthy, which stops the update.
                self._log.warning('replica %s: %s', self.replica_name, exc)
        return bool(outdated)

    def check_removable(self, workload: Any) -> None:
        """:raises ScaleRefused: the replica is locked, or has data."""
        row = self._store.read(WorkloadRow, self.replica_name)
        lock = lock_of(row, self._clock.wall()) if row else None
        if lock is not None:
            raise ScaleRefused('it is %s' % lock)
        data = self._workloads.mounts(self._workloads.inspect(workload.id)).data if workload else ()
        if data:
            raise ScaleRefused('it has data (%s)' % ', '.join(map(str, data)), OWN_PROJECT)

    def wait_for_clients(self, workload: Any) -> None:
        """Let the requests to a withdrawn replica end."""
        if workload is not None:
            self._mesh.wait_for_clients(workload.id, _FINISH_S)

    def end_unused(self, workload: Any) -> None:
        """End the connections that would only delay the stop of a withdrawn replica."""
        if workload is not None:
            self._shared_networks.end_unused(each.id for each in workload.containers)

    def remove(self, workload: Any, for_good: bool) -> None:
        """Stop and remove a withdrawn replica, and release its row.

        :param for_good: False if new containers replace it, even if its files cannot be kept.
        """
        if workload is not None:
            self.check_removable(workload)
            self.wait_for_clients(workload)
            self._shared_networks.leave(self._name)
            self.end_unused(workload)
            self._workloads.stop(workload.id)
            self._shared_networks.left(self._name)
            if not workload.labels.get(LABEL_MOVE, '').startswith(_MADE):
                # The original container may hold files that no other replica has.
                reason = layers.keep(self._workloads, workload.id)
                if reason and for_good:
                    raise ScaleRefused('its files cannot be put aside (%s)' % reason,
                                       'Save what you need, and remove it with "docker rm".')
                if reason:
                    self._log.warning('replica %s is replaced, but the files inside its containers '
                                      'cannot be put aside: %s', self.replica_name, reason)
            self._workloads.remove(workload.id)
        self.release_row()

    def release_row(self, but: str = '') -> None:
        """Let the reconciler adopt the next containers. :param but: an instance that stays."""
        row = self._store.read(WorkloadRow, self.replica_name)
        if but and (row is None or row.instance == but):
            return
        if row is not None and row.instance:
            self._store.swap(row, released(
                replace(row, owner='', instance='', desired_state=RUNNING)))
        self._store.drop_placement(self._host, self.replica_name)
        self._last_pass.look_again()

    def give_up(self, workload: Any) -> None:
        """Make a replica that its user has released an unmanaged workload."""
        self._store.put_placement(Placement(self._host, self._name, workload.id, GIVEN_UP))
        self._workloads.replicated.discard(self._name)
        self.release_row()
