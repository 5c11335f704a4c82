# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leads the application of a drill over hosts of one architecture.

It starts on the first host, moves to each of the others and back, and is asked through all hosts
at each of them. Then it is asked over a shared network, is copied, loses its data, and starts from
the copy. The code that real applications use does all of that; this file only asks and checks.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, TypeVar

from ...cluster.config import ClusterConfig
from ...cluster.detector.detector import FailureDetector
from ...cluster.host_states import NORMAL, PARTING
from ...cluster.membership import Membership
from ...cluster.standby_copies import copies_of
from ...errors import MoveRefused, RingfleetError
from ...lib.texts import listed
from ...model import WorkloadRow
from ...moves.migration import state_machine
from ...moves.migration.api import ENDED
from ...names import DRILL
from ...operations.steps import Progress
from ...operations.waiting import Waiting, Waits
from ...rpc.registry import Registry
from ...store.interface import Store
from . import participant
from .ports import PortCheck
from .result import COPY, FAILED, FAILOVER, MOVE, NETWORK, PASSED, SKIPPED, START, DrillSteps, Step
from .route import Facts

_T = TypeVar('_T')
# Limits for busy hosts. Each step usually takes a few seconds.
_TASK_S, _MOVE_S, _NETWORK_S = 60.0, 300.0, 45.0
# On busy hosts, a request to the ring times out now and then. That must not fail a drill.
_TASK_TRIES = 4
_REFUSALS = (state_machine.DECLINED, state_machine.FAILED)
_DOCKER = 'Check Docker on %s: journalctl -u docker.'
_SSH = ('Check that %(source)s reaches the SSH server of %(target)s, and that the user ringfleet '
        'may log in: "journalctl -u ssh" on %(target)s. The playbook join names wrong settings.')


class Tour:
    """:param facts: of all hosts that take part."""

    def __init__(self, wait: Waiting, facts: Mapping[str, Facts], port: int, *, api: Registry,
                 config: ClusterConfig, detector: FailureDetector, members: Membership,
                 new_id: Callable[[], str], store: Store) -> None:
        self._api = api
        self._config = config
        self._detector = detector
        self._members = members
        self._new_id = new_id
        self._store = store
        self._wait = wait
        self._facts = facts
        self._port = port
        # The row of the application after the last step, and the data with which it answers.
        self._row = WorkloadRow(name=DRILL)
        self._data = ''
        self._visited: list[str] = []
        # Hosts whose failure was reported. Further steps would only wait for them.
        self._failed: set[str] = set()
        self._ports = PortCheck(wait, facts, port, lambda host: members.of(host).address)

    def steps(self, route: list[str]) -> DrillSteps[None]:
        """Yields as Script.steps. Leaves the application where it is at the end."""
        for step in self._steps(route):
            if isinstance(step, Step) and step.outcome == FAILED:
                rows = yield from self._wait.result(self._members.refresh)
                parting = [row.host for row in rows if row.host in route and row.state in PARTING]
                if parting:
                    # A drain refuses the application, or moves it by itself.
                    yield Step(step.name, parting[0], SKIPPED, 'its drain ends the drill')
                    return
            yield step

    def _steps(self, route: list[str]) -> DrillSteps[None]:
        starters = [host for host in route if self._facts[host].has_busybox]
        if not starters:
            yield Step(START, route[0], SKIPPED, 'it has no BusyBox with a web server',
                       'Install busybox-static there.')
        for host in starters:
            yield Progress('starting a test application on %s' % host)
            if (yield from self._try(START, host, self._start(host))) or self._row.owner:
                break
        if not self._visited:
            return
        others = [host for host in route if host not in (*self._failed, *self._visited)]
        if len(route) == 1:
            yield Step(MOVE, route[0], SKIPPED, 'no other host can take the application')
        for host in (*others, self._row.owner):
            if host != self._row.owner:
                yield Progress('moving it to %s' % host)
                yield from self._try(MOVE, host, self._move(host))
            if not self._data:
                return
            if host == self._row.owner:
                yield Progress('trying its port through the other hosts')
                yield from self._ports.steps(host, self._data)
        yield from self._ports.last_steps()
        yield Progress('trying its name on a shared network')
        yield from self._ask_by_name()
        yield Progress('copying its data to the backup hosts')
        copies = yield from self._copy()
        yield from self._fail_over([host for host in copies if host in route] or [
            host for host in copies
            if self._facts[host].architecture == self._facts[route[0]].architecture])

    def _try(self, name: str, host: str, attempt: Waits[str]) -> DrillSteps[bool]:
        """A step that brings the application to a host. Returns whether it has passed."""
        try:
            step = Step(name, host, PASSED, (yield from attempt))
        except RingfleetError as exc:
            step = Step(name, host, FAILED, exc.message, exc.remedy or _DOCKER % host)
            self._failed.add(host)
        yield step
        return step.outcome == PASSED

    def _start(self, host: str) -> Waits[str]:
        try:
            yield from self._wait.call(host, participant.DEPLOY, port=self._port)
            row = yield from self._wait_for_task(host, self._read_row, _is_adopted)
            if not _is_adopted(row):
                raise MoveRefused('the fleet has not adopted the application within %d s' % _TASK_S,
                                  'Run "ringfleet status" on %s.' % host)
        except RingfleetError:
            # The next host could not use the name of a container that has stayed here.
            yield from self._wait.calls(participant.REMOVE, {host: {}})
            raise
        self._row = row
        yield from self._arrive(host, '')
        return 'with a volume and port %d' % self._port

    def _move(self, target: str) -> Waits[str]:
        source = self._row.owner

        def request() -> Waits[str]:
            asked = yield from self._wait.result(partial(
                self._api.call, 'move.ask', name=DRILL, target=target, by=participant.BY))
            return str(asked['id'])

        yield from self._bring(target, request)
        return 'from %s, with its data' % source

    def _bring(self, target: str, request: Callable[[], Waits[str]]) -> Waits[None]:
        """Let a move run, and check its result. ``_data`` is '' if the tour must end.

        :param request: requests the move, and returns its id. An aborted move is tried once more,
            unless the target has refused it.
        :raises RingfleetError: the application does not run on the target with its data.
        """
        before = self._data
        move = yield from self._follow((yield from request()))
        if move['outcome'] == state_machine.ABORTED and not _has_step(move, *_REFUSALS):
            self._data = before
            move = yield from self._follow((yield from request()))
        if move['outcome'] == state_machine.ABORTED:
            self._data = before
        if move['outcome'] != state_machine.DONE:
            raise _failure_of(move)
        self._row = yield from self._wait.result(self._read_row)
        yield from self._arrive(target, before)

    def _follow(self, ident: str) -> Waits[Mapping[str, Any]]:
        """The move as in move.info, after its end or after ``_MOVE_S``."""
        self._data = ''
        move: Mapping[str, Any] = yield from self._wait.until(
            lambda: self._api.call('move.info', id=ident)['moves'][0],
            lambda found: found['outcome'] in ENDED, _MOVE_S)
        if move['outcome'] in ENDED:
            yield from self._wait.until(self._read_row, lambda row: row.move != ident, _TASK_S)
        return move

    def _wait_for_task(self, host: str, look: Callable[[], _T],
                       is_done: Callable[[_T], bool]) -> Waits[_T]:
        """As Waiting.until. By itself, a host repeats a failed task only after a minute."""
        for _try in range(_TASK_TRIES - 1):
            found = yield from self._wait.until(look, is_done, _TASK_S / _TASK_TRIES)
            if is_done(found):
                return found
            yield from self._wait.calls(participant.RETRY, {host: {}})
        return (yield from self._wait.until(look, is_done, _TASK_S / _TASK_TRIES))

    def _arrive(self, host: str, before: str) -> Waits[None]:
        data = (yield from self._wait.call(host, participant.READ))['data']
        if not data.startswith(before) or data == before:
            raise MoveRefused('the application has started without its data',
                              'Move no application with data to %s, and report this.' % host)
        self._data = data
        self._visited.append(host)

    def _read_row(self) -> WorkloadRow:
        return self._store.read(WorkloadRow, DRILL) or WorkloadRow(name=DRILL)

    def _ask_by_name(self) -> DrillSteps[None]:
        owner = self._row.owner
        clients = sorted(set(self._visited) - {owner})
        closed = [host for host in (owner, *clients) if not self._facts[host].has_tunnel]
        if closed or not clients:
            yield Step(NETWORK, owner, SKIPPED, 'ringfleet_tunnel_port is 0 on %s' % listed(closed)
                       if closed else 'the application was on no other host')
            return

        def ask(hosts: list[str]) -> Waits[dict[str, str]]:
            answers = yield from self._wait.calls(participant.ASK_BY_NAME, dict.fromkeys(hosts, {}))
            return {host: each.message if isinstance(each, RingfleetError)
                    else participant.WRONG_ANSWER for host, each in answers.items()
                    if isinstance(each, RingfleetError) or not each['data'].startswith(self._data)}

        wrong = yield from self._wait.problems(ask, clients, _NETWORK_S)
        for host, text in sorted(wrong.items()):
            yield Step(NETWORK, host, FAILED, 'a container does not reach the application on %s '
                       'by its name: %s' % (owner, text), 'Open the UDP ports of the tunnel '
                       'between the two hosts. "ringfleet status" shows other causes.')
        if len(wrong) < len(clients):
            yield Step(NETWORK, owner, PASSED, 'containers on %s reach it by its name' % listed(
                [host for host in clients if host not in wrong]))

    def _copy(self) -> DrillSteps[list[str]]:
        """Wait for the standby copies. Returns the hosts that have one."""
        owner = self._row.owner
        ready = self._facts.keys() - self._failed
        backups = [host for host in self._detector.backups().get(owner, ())
                   if host in ready and self._members.of(host).state == NORMAL]

        def complete() -> list[str]:
            known = copies_of(self._store, DRILL).hosts
            return [host for host in backups
                    if host in known and known[host].instance == self._row.instance]

        found = yield from self._wait_for_task(owner, complete, lambda hosts: hosts == backups)
        if found or not backups:
            yield Step(COPY, owner, PASSED if found else SKIPPED,
                       'to %s' % listed(found) if found else 'it has no backup host that is ready')
        if found == backups:
            return found
        answer = (yield from self._wait.calls(participant.READ, {owner: {}}))[owner]
        for host in (each for each in backups if each not in found):
            cause = answer['copies'].get(host, '') if isinstance(answer, dict) else str(answer)
            if not cause and isinstance(answer, dict) and answer['is_busy']:
                yield Step(COPY, host, SKIPPED, '%s is copying other applications' % owner)
            else:
                yield Step(COPY, host, FAILED, cause or 'none has arrived within %d s' % _TASK_S,
                           _SSH % {'source': owner, 'target': host})
        return found

    def _fail_over(self, targets: list[str]) -> DrillSteps[None]:
        pause = yield from self._wait.result(self._config.pause)
        if pause.reason or not targets:
            yield Step(FAILOVER, self._row.owner, SKIPPED, 'the fleet is paused (%s)' % pause.reason
                       if pause.reason else 'no other host can start it from a copy')
        else:
            yield Progress('starting it from the copy on %s' % targets[0])
            yield from self._try(FAILOVER, targets[0], self._lose(targets[0]))

    def _lose(self, target: str) -> Waits[str]:
        """The failover after a lost disk. It needs no host that is marked down."""
        source = self._row.owner

        def request() -> Waits[str]:
            ident: str = self._new_id()
            yield from self._wait.call(source, participant.LOSE, move=ident, target=target)
            return ident

        yield from self._bring(target, request)
        return 'after its data on %s was deleted' % source


def _is_adopted(row: WorkloadRow) -> bool:
    return bool(row.spec_hash and row.ports)


def _has_step(move: Mapping[str, Any], *names: str) -> bool:
    """Whether the target of a move has taken one of these steps."""
    return any(each['step'] == 'target ' + name for each in move['steps'] for name in names)


def _failure_of(move: Mapping[str, Any]) -> MoveRefused:
    """The cause and the remedy of a move that is not done. :param move: as in move.info."""
    if move['outcome'] not in ENDED:
        return MoveRefused('the move from %s has not ended within %d s' % (move['source'], _MOVE_S),
                           'Run "ringfleet why %s".' % DRILL)
    if move['outcome'] == state_machine.UNHEALTHY:
        return MoveRefused('the application is not healthy: %s' % move['target_note'])
    cause = 'from %(source)s: %(source_note)s' % move
    if _has_step(move, state_machine.DECLINED) or not move['mode']:
        return MoveRefused(cause, 'Correct that on %(target)s.' % move)
    if _has_step(move, state_machine.FAILED, state_machine.COMMITTED):
        return MoveRefused(cause)
    # The target was willing, so the source has given up sending the image or the data.
    return MoveRefused(cause, _SSH % move)
