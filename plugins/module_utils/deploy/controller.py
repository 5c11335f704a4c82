# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Begins the deployments of this host, answers their commands, and cleans up after them."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from ..engine.create_request import image_name
from ..engine.interface import Engine, Event, Summary
from ..engine.labels import is_true
from ..errors import OperationRefused
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..lib.workers import ForEach, Hurry, Lock
from ..names import LABEL_EXCLUSIVE, LABEL_HELPER, LABEL_STANDBY, TWIN
from ..network.surroundings.databases import has_database_image
from ..network.switch.controller import TrafficSwitch
from ..operations import runner
from ..operations.steps import Ending, Steps
from ..rpc.deployment import ALWAYS, EXIT, HEALTHY, NEVER, WAIT, Service
from ..rpc.operation_record import BACKUP, DEPLOYMENT, SUPERVISION, Operation
from ..workloads.host_files import FOLDER, HostFiles
from . import texts
from .containers import ServiceContainers, running_ids
from .deployment import Deployment, Record
from .fresh_copy import FreshCopy
from .handover import Handover
from .plan import Running, plan
from .policy import policy_of
from .supervision.lookout import Lookout
from .supervision.supervisor import Supervisor

TASK = 'deployments'
_BUSY_S, _IDLE_S = 0.2, 10.0
Answer = dict[str, Any]


class Deployments:
    """Any thread may call. Methods raise as the engine and the store do."""

    def __init__(self, *, clock: Clock, containers: ServiceContainers, engine: Engine,
                 for_each: ForEach, fresh_copy: FreshCopy, hurry: Hurry, new_id: Callable[[], str],
                 new_lock: Callable[[], Lock], operations: runner.OperationRunner,
                 lookout: Lookout, records: HostFiles, supervisor: Supervisor,
                 switch: TrafficSwitch) -> None:
        self._clock = clock
        self._containers = containers
        self._engine = engine
        self._files = records
        self._for_each = for_each
        self._fresh_copy = fresh_copy
        self._hurry = hurry
        self._lookout = lookout
        self._new_id = new_id
        self._new_lock = new_lock
        self._operations = operations
        self._supervisor = supervisor
        self._switch = switch
        # {id: its Deployment, until the traffic is released}
        self._active = Notes()
        # Whether there may be twins. Compose may create one after the end of its deployment.
        self._may_have_twins = True
        operations.on_restart(DEPLOYMENT, self._resume)

    def is_free(self, name: str, replaces: bool) -> bool:
        """Whether no deployment of an application is in the way of a command.

        :param replaces: the command changes containers. One that is only watching gives way to it.
        """
        first = self._operations.holder(name)
        if first is not None and first.kind == SUPERVISION:
            return False
        for each in self._operations.all():
            active = self._active.get(each.id)
            if (each.kind, each.subject) != (DEPLOYMENT, name) or not (each.is_open or active):
                continue
            if active and replaces and active.gives_way():
                active.has_successor = True
                with contextlib.suppress(OperationRefused):
                    self._operations.cancel(each.id)
            return bool(active and active.ending and not replaces)
        return True

    def begin(self, name: str, services: Mapping[str, Service], copy: str,
              locked_by: str) -> Answer:
        """The answer of compose.begin."""
        unproven = self._supervisor.unproven(name)
        update_configs = {service: each.update_config for service, each in services.items()
                          if each.update_config is not None
                          if each.changes or each.is_selected and service in unproven}
        if copy != ALWAYS and not any(each.changes for each in services.values()):
            if not update_configs:
                return {}
            copy = NEVER
        if not self.is_free(name, True):
            return {'is_busy': True}
        before, containers = self._supervisor.before(name), self._containers.of(name)
        labels = [each.labels for found in containers.values() for each in found]
        running = {service: self._running(found, services.get(service, Service()))
                   for service, found in containers.items() if running_ids(found)}
        planned, refused = plan(services, running,
                                any(is_true(each.get(LABEL_EXCLUSIVE, '')) for each in labels))
        awaited = {other for each in services.values() if each.is_selected
                   for other, condition in each.depends_on.items() if condition == HEALTHY}
        record = Record(
            planned.to_dict(), before, update_configs, copy,
            sorted(awaited.difference(planned.stopping)) if any(
                LABEL_STANDBY in each for each in labels) else (), locked_by)
        ident = self._new_id()
        deployment = self._new(ident, name, record)
        deployment.notes.extend(texts.announcement(name, services, running, planned, refused))
        try:
            self._operations.start(Operation(ident, DEPLOYMENT, name), deployment.steps(), name,
                                   record=record.to_dict())
        except OperationRefused:
            return {'is_busy': True}
        self._add(ident, deployment)
        return {'id': ident, 'twins': planned.twins, 'prerequisites': planned.prerequisites}

    def before_run(self, name: str) -> Answer:
        """The answer of compose.before_run."""
        operation = Operation(self._new_id(), BACKUP, name)
        self._operations.start(operation, self._fresh_copy.before_run(name))
        return {'id': operation.id}

    def follow(self, ident: str, report: str) -> Answer:
        """The answer of compose.follow."""
        deployment, operation = self._active.get(ident), self._operations.get(ident)
        turn, notes = WAIT, []
        if deployment:
            deployment.hear(report)
            turn, notes = deployment.record.turn, list(deployment.notes)
            if deployment.ending:
                operation = operation.ended(deployment.ending.outcome, deployment.ending.message)
        return {'turn': turn if operation.is_open else EXIT, 'notes': notes,
                'operation': operation.to_dict(),
                'log': '' if operation.is_open else self._supervisor.log_of(ident)}

    def period_s(self) -> float:
        """Seconds until the next ``run``."""
        return _BUSY_S if self._active.all() else _IDLE_S

    def run(self) -> None:
        """Direct the traffic, even while a step of its deployment blocks."""
        self._for_each(self._update, sorted(self._active.all()))

    def event(self, event: Event) -> None:
        """Take note of an engine's event."""
        if event.labels.get(LABEL_HELPER) == TWIN:
            self._may_have_twins = True

    def sweep(self) -> None:
        """Remove the twins of deployments that have ended early."""
        if not self._may_have_twins:
            return
        # First, because an event may come meanwhile.
        self._may_have_twins, found = False, [TWIN]
        try:
            found = sorted(self._containers.all_twins())
            for ident in found:
                if not self._operations.get(ident).is_open and not self._active.get(ident):
                    self._containers.remove_twins(ident)
        finally:
            self._may_have_twins |= bool(found)

    def _update(self, ident: str) -> None:
        handover = self._active.get(ident).handover
        if self._operations.get(ident).is_open:
            handover.update()
        else:
            handover.release()
            self._active.drop(ident)

    def _running(self, containers: Sequence[Summary], service: Service) -> Running:
        first = self._engine.inspect(running_ids(containers)[0])
        mounts = [each for each in first.get('Mounts') or () if each['Type'] != 'tmpfs']
        writable = {each['Destination']: each['Source'] for each in mounts if each.get('RW')}
        may_share = service.changes and (
            service.share_volumes or policy_of(service.update_config or {}).starts_first)
        databases = [path for path, source in writable.items() if may_share
                     if has_database_image(first) or self._has_database(source)]
        return Running(image_name(first), bool(self._switch.ports(first['Id'])),
                       min(writable, default=''), min(databases, default=''),
                       {each.get('Name') or each['Source']: each.get('RW') for each in mounts})

    def _has_database(self, path: str) -> bool:
        files = self._files
        try:
            # The search could hang on a server.
            return not files.network_storage(path) and bool(
                files.database_in(path, 0) if files.kind(path) == FOLDER else
                files.has_database(path))
        except OSError:
            # In doubt, only one container gets it.
            return True

    def _resume(self, operation: Operation, state: runner.State) -> Steps[Ending]:
        deployment = self._new(operation.id, operation.subject, Record.from_dict(state['record']))
        self._add(operation.id, deployment)
        return deployment.steps()

    def _add(self, ident: str, deployment: Deployment) -> None:
        self._active.put(ident, deployment)
        self._hurry(TASK)

    def _new(self, ident: str, name: str, record: Record) -> Deployment:
        return Deployment(
            ident, name, record, copy=partial(self._fresh_copy.take, name, record.copy),
            new_handover=partial(
                Handover, ident, name, clock=self._clock, containers=self._containers,
                engine=self._engine, lock=self._new_lock(), switch=self._switch),
            clock=self._clock, containers=self._containers, engine=self._engine,
            lookout=self._lookout, operations=self._operations, supervisor=self._supervisor)
