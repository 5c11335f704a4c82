# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices the deployments of Watchtower, of plain Compose and of replicas, and supervises them."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from ...cluster.last_pass import LastPass
from ...cluster.workload_status import OURS
from ...engine.interface import Inspected
from ...errors import EngineError, FilesError
from ...lib.clock import Clock
from ...lib.workers import Lock
from ...model import WorkloadRow
from ...names import LABEL_MOVE, LABEL_PROJECT, UP, application_of, is_replica, replica_name
from ...operations.runner import OperationRunner, State
from ...operations.steps import Ending, Steps
from ...replicas.local.containers import ids_of
from ...replicas.replica_set import HEALTHY, STARTING, UNHEALTHY, ReplicaSet
from ...replicas.rollback import Rollback
from ...replicas.sets import Sets
from ...rpc.operation_record import CANCELLED, DEPLOYMENT, SUPERVISION, Operation
from ...workloads.workload import Workload
from ..policy import UpdatePolicy
from . import texts
from .baseline import Baseline, fingerprints_of, service_of
from .compose_config import PolicyReader
from .judge import Judge
from .lookout import Lookout
from .shared import SharedStandings
from .standings import Standings
from .supervisor import Deployed, Supervisor
from .verdict import READY_S
from .way_back import WayBack

_STARTED = (STARTING, HEALTHY, UNHEALTHY)
# Between two looks at a version that has not been good so far.
_AGAIN_S = 5.0


class Supervisions:
    """``run`` needs a thread of its own, and raises as the store does."""

    def __init__(self, *, clock: Clock, host: str, judge: Judge, last_pass: LastPass,
                 lock: Lock, lookout: Lookout, new_id: Callable[[], str],
                 operations: OperationRunner, policies: PolicyReader, rollback: Rollback,
                 sets: Sets, shared: SharedStandings, standings: Standings,
                 supervisor: Supervisor, way_back: WayBack) -> None:
        self._way_back = way_back
        self._clock = clock
        self._host = host
        self._judge = judge
        self._last_pass = last_pass
        self._lock = lock
        self._lookout = lookout
        self._new_id = new_id
        self._operations = operations
        self._policies = policies
        self._rollback = rollback
        self._sets = sets
        self._shared = shared
        self._standings = standings
        self._supervisor = supervisor
        self._deploying: Collection[str] = ()
        # {project: (what the last look at its version has found, when the next one is due)}
        self._looks: dict[str, tuple[object, float]] = {}
        operations.on_restart(SUPERVISION, self._steps)

    def is_open(self, name: str) -> bool:
        """Whether the replica of this host is being supervised, or is about to be."""
        with self._lock:
            own = self._sets.known.get(name, ReplicaSet()).replicas.get(self._host)
            standing, view = self._standings.known.get(name), self._last_pass.view
            replica = replica_name(name, self._host)
            is_here = view.statuses.get(replica) == OURS or replica in view.arriving
            if is_here and own and standing and own.version and own.state in _STARTED:
                return standing.seen != (own.version,) or self._is_supervised(name)
            return self._is_supervised(name)

    def _is_supervised(self, name: str) -> bool:
        return name in self._operations.subjects((SUPERVISION,))

    def run(self) -> None:
        """Look at all projects. Asks neither Docker nor the ring about those that are settled."""
        if self._last_pass.last_run_at is None:
            return
        view, deploying = self._last_pass.view, self._operations.subjects((DEPLOYMENT,))
        if set(self._deploying).difference(deploying):
            # The reconciler has postponed its writes.
            self._last_pass.look_again()
        self._deploying = deploying
        for workload in view.managed:
            name = application_of(workload.name)
            is_busy = name in deploying or self._is_supervised(name) or (
                self._supervisor.is_restoring(name))
            # The reconciler reports what Docker refuses, and containers that stay as they are.
            with self._lock, contextlib.suppress(EngineError):
                if workload.is_changing and name not in deploying:
                    self._way_back.tidy_if_abandoned(name)
                elif view.statuses.get(workload.name) == OURS and (
                        LABEL_PROJECT in workload.labels and not is_busy) and (
                            not view.rows[workload.name].move):
                    self._look(name, workload, view.rows[workload.name])
        names = {application_of(row.name) for row in view.rows.values() if row.owner == self._host}
        names.update(deploying, map(application_of, view.arriving),
                     filter(self._is_supervised, self._standings.known),
                     (name for name, each in dict(self._sets.known).items()
                      if self._host in each.replicas))
        self._standings.retain(names)
        self._looks = {name: each for name, each in self._looks.items() if name in names}
        for name in sorted(self._standings.known):
            if view.statuses.get(name) == OURS:
                self._shared.publish(name)

    def _look(self, name: str, workload: Workload, row: WorkloadRow) -> None:
        standing, version = self._standings.of(name), ''
        seen = tuple(each.id for each in workload.containers)
        if is_replica(workload.name):
            own = self._sets.known.get(name, ReplicaSet()).replicas.get(self._host)
            if own is None or not own.version or own.state not in _STARTED:
                return
            version, seen = own.version, (own.version,)
            if own.containers != ids_of(workload) and seen == standing.seen:
                return
        if not set(seen) <= set(standing.seen):
            self._notice(name, workload, row, seen, version)
        elif standing.due:
            self._watch(name, version)
        elif standing.report and standing.unproven == standing.stopped and (
                standing.reported_until <= self._clock.wall()):
            self._standings.change(name, report='')
        elif workload.name not in self._last_pass.view.uninspected:
            self._note_good(name, row, seen, version)

    def _notice(self, name: str, workload: Workload, row: WorkloadRow, seen: tuple[str, ...],
                version: str) -> None:
        """A project has new containers, or its replica has a new version."""
        standing, containers = self._standings.of(name), self._lookout.containers(name)
        if [each['Id'] for each in containers] != [each.id for each in workload.containers]:
            return
        moves = {each.id: each.labels.get(LABEL_MOVE, '') for each in workload.containers}
        noted = {'seen': seen, 'moves': tuple(sorted(set(moves.values()))), 'unread': '',
                 'fingerprints': fingerprints_of(containers)}
        if not standing.seen and not version:
            self._shared.inherit(row, containers, all(moves.values()))
            self._standings.change(name, **noted)
            return
        if version and self._rollback.is_rollback(name, version):
            self._standings.change(name, **noted, unproven=(), pending={},
                                   report=standing.report if standing.is_returning else '')
            return
        is_by_person = any(move in ('', *standing.moves) for ident, move in moves.items()
                           if ident not in standing.seen and ident not in standing.good.starts)
        new = [each for each in containers if version or each['Id'] not in standing.seen]
        policies: dict[str, UpdatePolicy] = {}
        if standing.good.spec_hash and (version or is_by_person):
            policies, noted['unread'] = self._policies_of(name, new)
        if name in self._operations.subjects((DEPLOYMENT,)):
            return
        if version or is_by_person:
            self._note_deployment(name, containers, new, policies)
        else:
            # A restore proves nothing about a version that it leaves as it is.
            proven = set(map(service_of, standing.changed(new)))
            if proven:
                proven.update(standing.outdated)
            self._standings.settle(name, containers, proven | standing.proven_by_return(containers))
        self._standings.change(name, **noted)
        if self._standings.of(name).due:
            self._watch(name, version)

    def _policies_of(self, name: str,
                     new: Sequence[Inspected]) -> tuple[dict[str, UpdatePolicy], str]:
        """The policies to follow, or why that is not possible."""
        try:
            return self._policies.of(name, new), ''
        except FilesError as exc:
            return {}, texts.UNREADABLE % exc.message

    def _note_deployment(self, name: str, containers: Sequence[Inspected],
                         new: Sequence[Inspected], policies: dict[str, UpdatePolicy]) -> None:
        self._supervisor.protect_kept(name)
        standing, replaced = self._standings.of(name), set(map(service_of, new))
        # Compose and Watchtower replace the containers of one deployment one after the other.
        gap_s = (self._clock.wall() - standing.seen_at) / 1e3 - max(map(self._lookout.age_s, new))
        is_separate = not standing.is_proven and (not standing.due or gap_s >= READY_S)
        if is_separate and replaced.isdisjoint({*policies, *standing.unproven}):
            # This may be Watchtower, so nobody has accepted a failed service that still runs.
            self._standings.accept(name, standing.changed(new), but=[
                service_of(each) for each in containers if each['State']['Status'] in UP])
        self._standings.expect(name, {service: each.to_dict() for service, each in policies.items()
                                      if service in replaced})
        self._standings.settle(name, containers, replaced - policies.keys())

    def _watch(self, name: str, version: str) -> None:
        """Begin a watch, or go on with one that a command or a move has ended."""
        standing = self._standings.of(name)
        starts = {each['Id']: each['State']['StartedAt'] for each in self._lookout.containers(name)
                  if service_of(each) not in standing.due
                  if service_of(each) in standing.unproven or standing.good.has(each)}
        state = {'before': replace(standing.good, starts=starts).to_dict(), 'version': version,
                 'policies': standing.due}
        operation = Operation(self._new_id(), SUPERVISION, name)
        self._operations.start(operation, self._steps(operation, state), '', **state)

    def _steps(self, operation: Operation, state: State) -> Steps[Ending]:
        name = operation.subject
        policies = {key: UpdatePolicy.from_dict(each) for key, each in state['policies'].items()}
        steps = self._supervisor.supervise(Deployed(
            operation.id, name, Baseline.from_dict(state['before']), policies, _hold_nothing,
            may_repeat=True, version=state['version']))
        try:
            while not (reason := self._reason_to_give_way(name, state['version'])):
                yield next(steps)
        except StopIteration as end:
            ending: Ending = end.value
            return ending
        except Exception:
            # After a cancellation or an error, the watch must not begin again and again.
            self._supervisor.end_watch(name)
            raise
        return Ending(reason, CANCELLED)

    def _reason_to_give_way(self, name: str, version: str) -> str:
        if self._supervisor.is_restoring(name):
            return ''
        row = self._last_pass.view.rows.get(name)
        if row and not version and (row.move or row.owner not in ('', self._host)):
            return 'The watch goes on after the move.'
        is_deployed = name in self._operations.subjects((DEPLOYMENT,))
        return 'Another deployment has begun.' if is_deployed else ''

    def _note_good(self, name: str, row: WorkloadRow, seen: tuple[str, ...], version: str) -> None:
        """Remember the present version for the next deployment, as soon as it works."""
        standing, now = self._standings.of(name), self._clock.monotonic()
        spec_hash = version or self._supervisor.deployed_spec(row)
        found = (seen, spec_hash, row.stopped, standing.unproven, standing.excused)
        is_whole = bool(spec_hash) and seen == standing.seen
        last, due = self._looks.get(name, (None, 0.0))
        if found == last and now < due or not (standing.unproven or is_whole):
            return
        self._looks[name] = found, now + _AGAIN_S
        containers = self._lookout.containers(name)
        if not containers or not version and tuple(each['Id'] for each in containers) != seen:
            return
        age_s = min(map(self._lookout.age_s, containers))
        self._judge.review(name, row, containers)
        if not (is_whole and self._judge.is_good(name, row, containers)):
            return
        good = self._lookout.baseline(name, spec_hash, row.stopped)
        if list(good.starts) == [each['Id'] for each in containers]:
            self._standings.note_good(name, good)
            if not (self._standings.of(name).unproven or self._standings.of(name).former.starts):
                # A young container may open more ports.
                self._looks[name] = found, now + READY_S if age_s < READY_S else float('inf')


def _hold_nothing(_services: Collection[str]) -> Steps[None]:
    yield from ()
