# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the containers of this host's applications that should run and do not."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from logging import Logger

from ..cluster.last_pass import LastPass
from ..cluster.scheduler.placement_labels import replaces
from ..cluster.workload_status import OURS
from ..engine.create_request import labels_of, name_of
from ..engine.health import STARTING, failed_start, health_of
from ..engine.interface import Inspected
from ..engine.layer import ns_of
from ..errors import NoSuchContainer, RingfleetError, StoreError
from ..lib.backoff import Backoff
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..lib.outcome import Step
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.workers import Workers
from ..model import RELEASED, WorkloadRow
from ..names import (
    LABEL_MOVE,
    LABEL_PROJECT,
    LABEL_REPLACE,
    LABEL_SERVICE,
    UP,
    is_compose_successor,
    is_replica,
)
from ..workloads.start_order import are_conditions_met, jobs_of
from ..workloads.workload import Workload
from ..workloads.workloads import Workloads
from .decision import Action, Down, Stopper, decide, is_wanted
from .starter import Starter
from .stops import SETTLED_S, Stops

# Pauses double up to Docker's own longest back-off.
_AFTER_CRASH_S, _LONGEST_S = 1.0, 60.0
# A container that ran for so long has started well, so its next pause is the first one again.
_STEADY_S = 10.0


class Runner:
    """Each application starts in a job of its own, because a start may take long.

    :param record_stop: writes to its row that a container, by name, stays stopped, whether it has
        failed, and whether it has ended by itself.
    :param is_member: whether this host has registered with the fleet.
    :param deploying: returns the applications that "ringfleet compose" is deploying.
    :param switching: returns those whose containers a restore is replacing.
    """

    def __init__(self, host: str, last_pass: LastPass, workloads: Workloads, starter: Starter,
                 stops: Stops, record_stop: Callable[[Workload, str, bool, bool], None],
                 is_member: Callable[[], bool], clock: Clock, jobs: Workers, log: Logger,
                 deploying: Callable[[], Collection[str]] = tuple,
                 switching: Callable[[], Collection[str]] = tuple) -> None:
        self._switching = switching
        # {id of a workload whose job is running: its name}
        self._starting = Notes()
        self._deploying = deploying
        # {id of a container: since when nothing has kept Compose from starting it}
        self._unstarted = Notes()
        self._host = host
        self._last_pass = last_pass
        self._record_stop = record_stop
        self._workloads = workloads
        self._starter = starter
        self._stops = stops
        self._is_member = is_member
        self._clock = clock
        self._jobs = jobs
        self._log = log
        # By application. The first pause lets Docker's events arrive, and Docker try it first.
        self._tries = Backoff(clock.boottime, SETTLED_S, _LONGEST_S)
        self._crashes = Backoff(clock.boottime, _AFTER_CRASH_S, _LONGEST_S)
        # {id of a container that is down against its row: when it ended, or None}
        self._down: dict[str, float | None] = {}
        # {container: why it does not run}, {the same: what it waits for}, and the exclusive ones
        self._reasons, self._waiting = Notes(), Notes()
        # {container that its data keeps down: True}
        self._refused = Notes()
        self._exclusive: set[str] = set()

    def problems(self) -> dict[str, Problem]:
        """{container: problem} of ordinary containers that could not be started so far."""
        return {name: self._problem(name, 'Container %s does not start: %s' % (name, reason))
                for name, reason in self._reasons.all().items() if name not in self._exclusive}

    def _problem(self, container: str, text: str) -> Problem:
        name = next((workload.name for workload in self._last_pass.view.managed
                     if any(each.name == container for each in workload.containers)), container)
        return Problem(kinds.START_FAILED, text, application=name, subject=container)

    def exclusive_problems(self) -> list[Problem]:
        """The exclusive containers that do not run, sorted, also if they only wait."""
        waiting = {name: 'it waits for %s (depends_on)' % waits
                   for name, waits in self._waiting.all().items()}
        return [self._problem(name, '%s does not run: %s' % (name, reason))
                for name, reason in sorted({**waiting, **self._reasons.all()}.items())
                if name in self._exclusive]

    def dependents(self) -> set[str]:
        """Names of the exclusive containers that wait for others of their project."""
        return self._exclusive.intersection(self._waiting.all())

    def explained(self) -> set[str]:
        """Names of the containers for which "docker start" would be bad advice."""
        return self.dependents().union(self._refused.all())

    def is_starting(self, name: str) -> bool:
        """Whether a job may be about to start containers of an application."""
        return name in self._starting.all().values()

    def note_running(self) -> None:
        """Record which containers run, by a view that has all events. Raises like Stops.save."""
        view = self._last_pass.view
        states = {each.id: each.state for workload in view.managed for each in workload.containers
                  if view.statuses.get(workload.name) != RELEASED}
        self._stops.update([ident for ident, state in states.items() if state in UP], states)
        self._workloads.restarts.save()

    def run(self) -> None:
        """Start the jobs that are due."""
        view, down, exclusive = self._last_pass.view, dict[str, float | None](), set[str]()
        ours = [each for each in view.managed if view.statuses.get(each.name) == OURS]
        names, due = set[str](), []
        for workload in ours:
            row = view.rows[workload.name]
            if any(self._stops.is_listed_late(each.id) for each in workload.containers
                   if each.state == 'running'):
                # No further event would cause a pass.
                self._last_pass.dirty = True
            # "docker compose stop" causes no event for a container that is down already.
            if any(self._stops.is_stopping(each.name) for each in workload.containers):
                names.update(each.name for each in workload.containers
                             if self._waiting.get(each.name))
                exclusive.update(each.name for each in workload.containers if row.exclusive)
                down.update((each.id, self._down[each.id]) for each in workload.containers
                            if each.id in self._down and each.state not in UP)
                continue
            wanted = {each.id: each.name for each in workload.containers
                      if is_wanted(row, self._host, each.name, each.state)}
            down.update((ident, self._stops.ended_at(ident)) for ident in wanted)
            names.update(wanted.values())
            exclusive.update(wanted.values() if row.exclusive else ())
            if wanted and self._is_due(workload, row, wanted):
                due.append((workload, row))
        self._down, self._exclusive = down, exclusive
        present = {each.id for workload in ours for each in workload.containers}
        self._crashes.retain(present.__contains__)
        self._unstarted.retain(down)
        self._tries.retain(present.__contains__)
        for notes in (self._reasons, self._waiting, self._refused):
            notes.retain(names)
        for workload, row in due:
            started = self._jobs.start('start ' + workload.id, partial(self._try, workload, row))
            if started and not row.exclusive:
                self._tries.failed(workload.id)

    def _is_due(self, workload: Workload, row: WorkloadRow, wanted: Mapping[str, str]) -> bool:
        """Also begins the pauses of containers that have just gone down."""
        stops, new = self._stops, wanted.keys() - self._down.keys()
        for ident in wanted if row.exclusive else ():
            ended, started = stops.ended_at(ident), stops.started_at(ident)
            if ended is not None and ended != self._down.get(ident):
                if started is not None and ended - started >= _STEADY_S:
                    self._crashes.forget(ident)
                self._crashes.failed(ident)
        if row.exclusive:
            if new == wanted.keys():
                self._tries.forget(workload.id)
            return bool(self._tries.ready(workload.id))
        if new == wanted.keys() or any(map(stops.ran, new)):
            self._tries.begin(workload.id)
        is_waiting = not new and any(map(self._waiting.get, wanted.values()))
        return self._is_member() and (is_waiting or self._tries.ready(workload.id))

    def _try(self, workload: Workload, row: WorkloadRow) -> None:
        # In this order, either the job sees the restore, or the restore waits for the job.
        self._starting.put(workload.id, workload.name)
        try:
            due = {} if workload.name in self._switching() else self._decide(workload, row)
            if due:
                self._start(workload, row, due)
        except RingfleetError as exc:
            # These errors do not explain why an ordinary container is down, so its reason stays.
            if row.exclusive or not isinstance(exc, (NoSuchContainer, StoreError)):
                for each in workload.containers:
                    if each.id in self._down and (row.exclusive or self._stops.ran(each.id)):
                        self._reasons.put(each.name, str(exc))
        finally:
            self._starting.drop(workload.id)

    def _decide(self, workload: Workload, row: WorkloadRow) -> dict[str, Down]:
        """The containers to start now, by id. Records the end of those that stay stopped."""
        containers, due = self._workloads.inspect(workload.id), {}
        may_be_stopping = any(self._stops.may_be_stopping(each['Id']) for each in containers)
        self._workloads.restarts.ask_compose(containers)
        done = self._workloads.restarts.done(containers)
        for each in containers:
            down = self._down_of(each, containers,
                                 name_of(each) in done or self._stops.is_killed(each['Id']))
            if self._awaits_compose(workload, each, containers):
                down = replace(down, awaits_compose=True,
                               is_given_up=self._is_given_up(workload, each['Id'], containers))
            action = decide(row, self._host, down)
            if action is Action.RECORD_STOP and down.awaits_compose:
                self._log.warning('container %s stays down: Compose has not started it', down.name)
                self._record_stop(workload, down.name, True, False)
            elif action is Action.RECORD_STOP:
                self._log.info('container %s ended with exit code %d, and Docker would not restart '
                               'it either', down.name, down.exit_code)
                self._workloads.restarts.left_down(each['Id'])
                self._record_stop(workload, down.name, bool(down.exit_code), True)
            elif action is Action.START and not (may_be_stopping and self._waiting.get(down.name)):
                due[each['Id']] = down
            elif action is Action.LEAVE:
                self._waiting.drop(down.name)
        return due

    def _awaits_compose(self, workload: Workload, container: Inspected,
                        containers: Sequence[Inspected]) -> bool:
        labels = labels_of(container)
        if container['State']['Status'] != 'created' or LABEL_PROJECT not in labels or (
                LABEL_MOVE in labels):
            return False
        if workload.name not in self._deploying() and not is_compose_successor(
                name_of(container), labels, 'created'):
            # Compose has tried to start it, or would have but for a reboot.
            has_rebooted = ns_of(container['Created']) // 10**6 < self._stops.booted_at()
            if container['State'].get('Error') or has_rebooted and are_conditions_met(
                    container, containers):
                return False
        if LABEL_REPLACE in labels:
            return True
        # The guard interrupts Compose for a project that replaces the one on another host.
        return not (failed_start(container) or replaces(workload.labels))

    def _is_given_up(self, workload: Workload, ident: str, containers: Sequence[Inspected]) -> bool:
        now, jobs = self._clock.boottime(), jobs_of(containers)
        running = [each for each in containers if each['State']['Status'] == 'running']
        may_wait = any(health_of(each).check == STARTING or labels_of(each).get(
            LABEL_SERVICE) in jobs for each in running)
        # Without a running container, the record would stop the whole application.
        if may_wait or not running or workload.name in self._deploying():
            self._unstarted.drop(ident)
            return False
        since = self._unstarted.get(ident, now)
        self._unstarted.put(ident, since)
        return now >= since + SETTLED_S and not is_replica(workload.name)

    def _down_of(self, container: Inspected, project: Sequence[Inspected], is_done: bool) -> Down:
        ident, state = container['Id'], container['State']
        # The loop has not seen this end yet, so the container may have crashed this moment.
        ended = self._stops.ended_at(ident)
        is_seen = ident in self._down and self._down.get(ident) == ended
        return Down(name_of(container), state['Status'] if is_seen else 'running',
                    self._stops.stopper(container, project), is_done, state.get('ExitCode', 0),
                    bool(failed_start(container)),
                    ended is None or self._clock.boottime() - ended >= SETTLED_S,
                    not self._crashes.ready(ident), self._stops.has_just_ended(container),
                    is_alone=not any(each['State']['Status'] in UP for each in project))

    def _start(self, workload: Workload, row: WorkloadRow, due: Mapping[str, Down]) -> None:
        crashed = [ident for ident, each in due.items()
                   if row.exclusive and each.stopper is Stopper.ITSELF]
        outcome, turns = self._starter.resume(row, due, crashed)
        for ident, each in due.items():
            self._reasons.drop(each.name)
            self._refused.drop(each.name)
            if outcome.step is Step.REFUSE:
                self._reasons.put(each.name, outcome.reason)
                self._refused.put(each.name, True)
            elif each.name in turns.waiting:
                self._waiting.put(each.name, turns.waiting[each.name])
            elif each.name in turns.started:
                self._waiting.drop(each.name)
                if ident in crashed:
                    self._workloads.restarts.restarted(ident)
                self._log.warning('container %s has been started; %s', each.name, _why(each))
                self._last_pass.dirty = True
            elif each.name in turns.failed:
                self._waiting.drop(each.name)
                self._reasons.put(each.name, turns.failed[each.name])
            elif outcome.reason and row.exclusive:
                self._reasons.put(each.name, outcome.reason)
        if outcome.step is Step.REFUSE and row.exclusive:
            self._tries.begin(workload.id)


def _why(down: Down) -> str:
    if down.has_failed_start:
        return 'Docker had failed to start it'
    return {Stopper.SHUTDOWN: 'it ran until this host or Docker went away',
            Stopper.GUARD: 'the guard had stopped it',
            Stopper.FLEET: 'the fleet had stopped it',
            Stopper.ITSELF: 'it had ended with exit code %d' % down.exit_code,
            }.get(down.stopper, 'it should run')
