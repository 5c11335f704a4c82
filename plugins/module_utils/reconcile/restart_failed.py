# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts containers that should run and that Docker leaves stopped.

- Containers that ran until the host or Docker went away. Docker starts only those with a restart policy.
- Containers whose start failed in the engine, for example because a port was taken at boot. Docker tries such a start only once.

A container that ended by itself is left to its restart policy, and an exclusive workload to leases/controller.py.
"""
from __future__ import annotations

from ..engine.create_request import name_of
from ..engine.health import failed_start
from ..errors import Conflict, NoSuchContainer, RingfleetError, StoreError
from ..lib.backoff import Backoff
from ..lib.notes import Notes
from ..model import RELEASED, RUNNING, WorkloadRow
from ..names import UP
from ..cluster.workload_status import OURS
from ..workloads import start_order
from ..workloads.host_files import MISSING
from ..workloads.mounts import mounted_only_by_others

# Seconds between two tries. They double up to Docker's own longest back-off. The first pause is also the time in which Docker's events arrive.
_FIRST_S, _LONGEST_S = 10.0, 60.0


class FailedStarts:
    """Starts the containers of each workload in a job of its own.

    :param core: watcher.core.Core. :param last_run: engine.last_run.LastRun. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, core, last_run, jobs):
        self._core = core
        self._store = core.store
        self._engine = core.engine
        self._workloads = core.workloads
        self._files = core.records
        self._reconciler = core.reconciler
        self._last_run = last_run
        self._jobs = jobs
        self._backoff = Backoff(core.clock.monotonic, _FIRST_S, _LONGEST_S)
        # By id: since when a container has been stopped, in monotonic seconds.
        self._known = {}
        # Ids of the containers that only wait for others of their project.
        self._waiting = set()
        self._reasons = Notes()

    def problems(self):
        """{container: problem} for all containers that could not be started so far."""
        return {name: 'Container %s does not start: %s' % (name, reason) for name, reason in self._reasons.all().items()}

    def run(self):
        """Start the tries that are due."""
        view = self._reconciler.view
        containers = {each.id: (each, workload) for workload in view.managed if view.statuses.get(workload.name) != RELEASED for each in workload.containers}
        stopped = {ident: found for ident, found in containers.items() if self._should_run(*found)}
        self._backoff.retain(stopped.__contains__)
        for ident in stopped.keys() - self._known.keys():
            self._backoff.begin(ident)
        now = self._core.clock.monotonic()
        self._known = {ident: self._known.get(ident, now) for ident in stopped}
        self._reasons.retain({container.name for container, _workload in stopped.values()})
        due = {}
        for ident, (_container, workload) in stopped.items():
            if ident in self._waiting or self._backoff.ready(ident):
                due.setdefault(workload.id, (workload, set()))[1].add(ident)
        for workload, idents in due.values() if self._core.members.registered else ():
            # Each container has its own pause, so one may be due before those that it depends on.
            interrupted = {each.id for each in workload.containers if each.id in stopped and self._last_run.ran(each.id)} - idents
            if any(now - self._known[ident] < _FIRST_S for ident in interrupted):
                continue
            idents |= interrupted
            if self._jobs.start('start ' + workload.id, lambda workload=workload, idents=idents: self._start(workload, idents)):
                for ident in idents:
                    self._backoff.failed(ident)
        if not self._core.passes.is_behind:
            self._last_run.update([ident for ident, (each, _workload) in containers.items() if each.state in UP], containers)

    def _should_run(self, container, workload):
        """Whether a container has stopped although it should run, and this task may start it."""
        view = self._reconciler.view
        row = view.rows.get(workload.name)
        if container.state not in ('created', 'exited') or view.statuses.get(workload.name) != OURS:
            return False
        # "docker compose stop" causes no event for a container that still waits for its turn.
        if any(self._reconciler.stopping(each.name) for each in workload.containers):
            return False
        return not row.exclusive and row.desired_state == RUNNING and container.name not in row.stopped and not row.move

    def _start(self, workload, idents):
        """Start those of these containers that did not end by themselves, in the order of their project."""
        try:
            containers = self._workloads.inspect(workload.id)
            wanted = {each['Id']: failed_start(each) for each in containers
                      if each['Id'] in idents and (failed_start(each) or self._last_run.interrupted(each))}
            if not wanted or not self._is_ours(workload):
                return
            reason = self.refusal(workload, [each for each in containers if each['Id'] in wanted])
            for container, waits in () if reason else start_order.in_turn(lambda: self._workloads.inspect(workload.id), wanted):
                self._start_one(container, waits, wanted)
        except (NoSuchContainer, StoreError, Conflict):
            # None of these errors explains why the containers do not start: keep the last reasons and try again later.
            return
        for each in containers if reason else ():
            if each['Id'] in wanted:
                self._reasons.put(name_of(each), reason)

    def _is_ours(self, workload):
        """Whether this host still runs the workload. Raises Conflict if its row is being changed.

        The write makes a takeover fail that was decided while this host was down: such a takeover names the row as it was.
        """
        row = self._store.read(WorkloadRow, workload.name)
        if row is None or (row.owner, row.instance, row.desired_state, row.move) != (self._core.host, workload.id, RUNNING, ''):
            return False
        self._store.swap(row, row)
        return True

    def refusal(self, workload, containers):
        """Why these inspected containers of a workload must not start, or ''. Every start of a container that was created before asks here.

        Docker would create an empty folder in place of a missing one, and a database would start empty.
        """
        gone = {each['Source'] for inspected in containers for each in inspected.get('Mounts') or ()
                if _is_local(each) and not self._files.network_storage(each['Source']) and self._files.kind(each['Source']) == MISSING}
        if gone:
            return '%s does not exist any more. Restore it, or check whether its disk is mounted' % ', '.join(sorted(gone))
        return self._workloads.data.refusal(workload.name, workload.id, unused=mounted_only_by_others(workload, {each['Id'] for each in containers}))

    def _start_one(self, container, waits, wanted):
        ident = container['Id']
        if waits:
            self._waiting.add(ident)
            return
        self._waiting.discard(ident)
        try:
            self._engine.start(ident)
        except (NoSuchContainer, StoreError):
            raise
        except RingfleetError as exc:
            self._reasons.put(name_of(container), str(exc))
            return
        self._core.log.warning('container %s has been started; %s', name_of(container), 'the engine had failed to start it: %s' % wanted[ident]
                               if wanted[ident] else 'it ran until this host or Docker went away')
        self._reconciler.dirty = True


def _is_local(mount):
    """Whether a mount is a folder or file of the host. The watcher does not see the devices of its host."""
    is_local = mount.get('Type') == 'bind' or mount.get('Type') == 'volume' and mount.get('Driver') == 'local'
    return is_local and bool(mount.get('Source')) and not (mount['Source'] + '/').startswith(('/dev/', '/proc/', '/sys/'))
