# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of one deployment on the application's host. See docs/contributing/deployments.md."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ..engine.health import UNHEALTHY, health_of
from ..engine.interface import Engine
from ..errors import EngineError, FilesError, NetworkError, OperationRefused, StoreError
from ..from_dict import FromDict
from ..lib.clock import Clock
from ..lib.texts import listed
from ..operations.runner import OperationRunner
from ..operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ..rpc import deployment as protocol
from ..rpc.operation_record import CANCELLED
from .containers import ServiceContainers, running_ids
from .handover import Handover, Starts
from .plan import Plan
from .policy import policy_of
from .supervision.baseline import Baseline
from .supervision.failure import ComposeEnd, Failure
from .supervision.lookout import Lookout
from .supervision.supervisor import Deployed, Supervisor

# A command that is silent for so long has lost its host.
_SILENT_S = 30.0
# For open requests; for the means to hold connections; for a health check after a pause.
_DRAIN_S, _PREPARE_S, _RECOVER_S = 10.0, 20.0, 15.0
# For so long after Compose, the next deployment lets waiting clients get their answers first.
_COURTESY_S = 30.0
# For a container whose twin serves meanwhile.
_READY_S = 120.0


@dataclass(frozen=True)
class Record(FromDict):
    """What a new watcher needs to go on."""

    # Plan.to_dict(), and the result of Supervisor.before.
    plan: dict[str, Any]
    before: dict[str, Any]
    # Of the services that change, or are watched again.
    update_configs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    copy: str = protocol.NEVER
    # The services for whose health Compose waits.
    awaited: Sequence[str] = ()
    # The name under which the command locks the application.
    locked_by: str = ''
    # The last turn that the command was given, and its last report.
    turn: str = protocol.WAIT
    report: str = ''
    # The argument of Handover.take.
    starts: Mapping[str, Starts] = field(default_factory=dict)
    # Whether the twins have passed their checks.
    uses_twins: bool = False
    # Failure.to_dict() of a twin, without its log.
    failure: dict[str, Any] = field(default_factory=dict)


class Deployment:
    """``notes``: lines for the person. ``ending``: set as soon as the command may end.

    :param copy: takes the fresh copy, and returns a note or ''.
    :param new_handover: (Plan.needs, is_ready) to a Handover.
    """

    def __init__(self, ident: str, name: str, record: Record, *, clock: Clock,
                 containers: ServiceContainers, copy: Callable[[], Steps[str]], engine: Engine,
                 new_handover: Callable[..., Handover], operations: OperationRunner,
                 lookout: Lookout, supervisor: Supervisor) -> None:
        self._ident = ident
        self._name = name
        self._clock = clock
        self._containers = containers
        self._copy = copy
        self._engine = engine
        self._lookout = lookout
        self._operations = operations
        self._supervisor = supervisor
        self._plan = Plan.from_dict(record.plan)
        self._before = Baseline.from_dict(record.before)
        self._policies = {name: policy_of(each) for name, each in record.update_configs.items()}
        self._report, self._heard_at = record.report, clock.monotonic()
        self._ended_at: float | None = None
        self.record = record
        self.handover = new_handover(self._plan.needs, self._is_ready)
        self.notes: list[str] = []
        self.has_successor = False
        self.ending: Ending | None = None

    def hear(self, report: str) -> None:
        """The command lives. Only the first end that it reports counts."""
        self._heard_at = self._clock.monotonic()
        if report and self._report not in protocol.ENDS:
            self._report = report

    def gives_way(self) -> bool:
        """Whether the next deployment may cancel this one."""
        if self._ended_at is None:
            return False
        return not self.handover.targets or self._clock.monotonic() >= self._ended_at + _COURTESY_S

    def steps(self) -> Steps[Ending]:
        """The operation, also after a restart. deploy/controller.py cleans up after any end."""
        record, handover = self.record, self.handover
        failure = Failure.from_dict(record.failure) if record.failure else None
        if record.turn == protocol.WAIT and not (yield from self._begin()):
            return Ending('The command has ended. Nothing was deployed.', CANCELLED)
        if record.turn == protocol.RUN_COMPOSE:
            handover.uses_twins = record.uses_twins
            yield from self._try(partial(handover.take, record.starts), _PREPARE_S)
        elif not failure:
            failure = yield from self._before_compose()
        if not failure:
            yield Progress('running Compose')
            while not self._has_ended():
                yield Wait()
        self._note(report=self._report)
        self._ended_at = self._clock.monotonic()
        handover.expect_no_stop()
        end = ComposeEnd.FAILED if failure else ComposeEnd(self._report)
        unreached = () if self.record.turn == protocol.RUN_COMPOSE else (
            *self._plan.twins, *self._plan.migrated)
        try:
            ending = yield from self._supervisor.supervise(Deployed(
                self._ident, self._name, self._before, self._policies, self._take_traffic, end,
                failure, unreached=unreached))
        except Cancelled:
            if not self.has_successor:
                self._supervisor.end_watch(self._name)
            raise
        self._supervisor.give_way(self._ident)
        with contextlib.suppress(Cancelled):
            yield from self._finish(ending)
        return ending

    def _begin(self) -> Steps[bool]:
        """Take the copy, and wait for the end of a pause. Returns whether the command lives."""
        # Proxies need some seconds to notice this, which pass during the next steps.
        yield from self._try(partial(self.handover.prepare, self._plan.stopping), 0.0)
        with contextlib.closing(self._copy_with_note()) as copying:
            for step in copying:
                if self._has_ended():
                    return False
                yield step
        # Compose gives up at a database whose health check has failed during the pause.
        yield from self._try(self._are_awaited_healthy, _RECOVER_S)
        opening = partial(self._supervisor.open, self._name, self.record.locked_by)
        if error := (yield from self._try(opening, _PREPARE_S)):
            raise OperationRefused('Nothing was deployed: %s' % error, 'Try again.')
        return not self._has_ended()

    def _copy_with_note(self) -> Steps[None]:
        if note := (yield from self._copy()):
            self.notes.append(note)

    def _are_awaited_healthy(self) -> bool:
        found = self._containers.of(self._name) if self.record.awaited else {}
        return all(health_of(self._engine.inspect(each)).check != UNHEALTHY
                   for name in self.record.awaited for each in running_ids(found.get(name, ())))

    def _before_compose(self) -> Steps[Failure | None]:
        """Check the twins, take the traffic, and give the command its turn."""
        starts_first = self._plan.twins or self._plan.prerequisites
        failure = (yield from self._check_twins()) if starts_first else None
        if failure and self._policies[failure.service].failure_action != protocol.CONTINUE:
            self._note(failure=replace(failure, log='').to_dict())
            return failure
        if not self._has_ended():
            self.handover.uses_twins = not failure
            yield from self._take_traffic(self._plan.stopping)
        if not self._has_ended():
            self._note(turn=protocol.RUN_COMPOSE, uses_twins=not failure)
        return None

    def _check_twins(self) -> Steps[Failure | None]:
        yield Progress('starting a twin of %s' % listed(self._plan.twins) if self._plan.twins else
                       'running %s first' % listed(self._plan.prerequisites))
        self._note(turn=protocol.START_TWINS)
        while self._report != protocol.TWINS_STARTED:
            if self._has_ended():
                return None
            yield Wait()
        twins = {name: [each.id for each in found]
                 for name, found in self._containers.twins(self._ident).items()}
        # The real container is monitored in any case.
        policies = {name: policy_of({'monitor': '0s', **each})
                    for name, each in self.record.update_configs.items()}
        watching = self._lookout.watch(twins, self._before, policies)
        try:
            while not self._has_ended():
                if isinstance(step := next(watching), Wait):
                    yield step
        except StopIteration as end:
            failure: Failure | None = end.value
            return failure
        return None

    def _take_traffic(self, services: Collection[str]) -> Steps[None]:
        """Prepare the stop of services. They stop even if their connections cannot wait."""
        def take() -> None:
            starts = handover.starts(services)
            self._note(starts={**self.record.starts, **starts})
            handover.take(starts)

        handover = self.handover
        yield Progress('letting open requests finish')
        for step in (partial(handover.prepare, services), take):
            if error := (yield from self._try(step, _PREPARE_S)):
                self.notes.append('Requests may fail during this deployment: %s' % error)
        yield from self._try(handover.is_drained, _DRAIN_S)

    def _finish(self, ending: Ending) -> Steps[None]:
        handover, twins = self.handover, self._plan.twins
        if not twins:
            self.ending = ending
        handover.expect_no_stop()
        yield from self._try(handover.give_up_stopped, 0.0)
        yield Progress('giving the connections to the new containers', True)
        yield from self._try(lambda: not handover.targets, _READY_S)
        if twins:
            yield Progress('removing the twin of %s' % listed(twins))
            yield from self._try(handover.give_back, _PREPARE_S)
            yield from self._try(handover.are_twins_drained, _DRAIN_S)
            yield from self._try(partial(self._containers.remove_twins, self._ident), 0.0)

    def _try(self, call: Callable[[], bool | None], limit_s: float) -> Steps[Exception | None]:
        """Repeat a call while it fails or returns False. Returns its last error."""
        until = self._clock.monotonic() + limit_s
        while True:
            error = None
            try:
                if call() is not False:
                    return None
            except (EngineError, NetworkError, StoreError) as exc:
                error = exc
            if self._clock.monotonic() >= until:
                return error
            yield Wait()

    def _is_ready(self, service: str, container: str) -> bool:
        """Whether a container accepts connections. With a policy, it must also be healthy."""
        return self._lookout.is_ready(service, self._engine.inspect(container), self._before,
                                      service in self._policies)

    def _has_ended(self) -> bool:
        """Whether the command will not run Compose any more."""
        if self._clock.monotonic() >= self._heard_at + _SILENT_S:
            self.hear(protocol.INTERRUPTED)
        return self._report in protocol.ENDS

    def _note(self, **changes: Any) -> None:
        record = replace(self.record, **changes)
        # A full disk must not prevent a deployment. The runner writes it again.
        with contextlib.suppress(FilesError):
            self._operations.remember(self._ident, record=record.to_dict())
        self.record = record
