# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only code that starts containers of users; tests/gates/test_layout.py checks that.

Every start takes the same steps: check the data, make sure that no other host may run the
application, and start its containers in the order of ``depends_on``.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ..cluster.leases.start_gate import StartGate
from ..data import texts
from ..data.ledger import Ledger
from ..engine.create_request import name_of
from ..engine.interface import Engine, Inspected
from ..engine.layer import NEVER
from ..engine.restart_policy import in_docker
from ..errors import EngineError, EngineUnavailable, NoSuchContainer
from ..lib.outcome import GO, Outcome, Step, refuse, wait_for
from ..lib.workers import ForEach
from ..model import RUNNING, WorkloadRow
from ..names import UP
from ..store.interface import Store
from ..workloads import networks, start_order
from ..workloads.host_files import HostFiles
from ..workloads.mounts import is_temporary, may_exist, mounted_only_by_others
from ..workloads.workloads import Workloads, stop_timeout_s
from .stops import Stops

_KERNEL = ('/dev/', '/proc/', '/sys/')


class _Occasion(Enum):
    # Containers that were just created. Each waits for its turn, and a failure ends the start.
    NEW = 'new'
    # Nobody will call again, and the ring may be out of reach. So none waits for another.
    AT_ONCE = 'at once'
    # After a crash or a shutdown. Each waits for its turn, and a failure keeps no other down.
    RESUME = 'resume'
    RESTART = 'restart'


@dataclass
class StartResult:
    """What became of containers, by name. ``waiting``: what each waits for. ``failed``: why."""

    started: list[str] = field(default_factory=list)
    waiting: dict[str, str] = field(default_factory=dict)
    failed: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class _Request:
    """``wanted`` chooses among the inspected containers. ``crashed``: as in start_order.in_turn."""

    name: str
    instance: str
    occasion: _Occasion
    wanted: Callable[[Inspected], bool]
    is_exclusive: bool = False
    crashed: Collection[str] = ()
    turns: StartResult = field(default_factory=StartResult)


class Starter:
    """``name`` is that of an application, ``instance`` the id of its copy on this host, and
    ``idle`` has the names of containers that stay stopped. Methods raise as store and engine do.
    """

    def __init__(self, host: str, store: Store, engine: Engine, workloads: Workloads,
                 files: HostFiles, ledger: Ledger, gate: StartGate, stops: Stops,
                 for_each: ForEach) -> None:
        self._host = host
        self._store = store
        self._engine = engine
        self._workloads = workloads
        self._files = files
        self._ledger = ledger
        self._gate = gate
        self._stops = stops
        self._for_each = for_each

    def start_new(self, name: str, instance: str, idle: Collection[str] = (),
                  is_exclusive: bool = False, again: Collection[str] = ()) -> Outcome:
        """Start containers that have never run. Call it again while some wait for others.

        :param again: the ids of others whose first run has failed.
        """
        def is_due(container: Inspected) -> bool:
            is_new = container['State']['Status'] == 'created' and name_of(container) not in idle
            return is_new or container['Id'] in again

        return self._start(_Request(name, instance, _Occasion.NEW, is_due, is_exclusive))

    def start_at_once(self, name: str, instance: str, idle: Collection[str] = ()) -> Outcome:
        """Start all containers that are down, without a lease and without the ring."""
        return self._start(_Request(name, instance, _Occasion.AT_ONCE, lambda each: (
            each['State']['Status'] not in UP and name_of(each) not in idle)))

    def hand_to_docker(self, name: str, instance: str,
                       policies: Mapping[str, Mapping[str, object]]) -> Outcome:
        """Give the containers of a new copy their restart policies, by name. Docker restarts only
        those that end after that, so start the others.
        """
        # Docker has decided about their ends, of which the events may not have arrived yet.
        decided = {each['Id'] for each in self._workloads.inspect(instance)
                   if in_docker(each['HostConfig']) and self._stops.has_just_ended(each)}

        def has_ended(container: Inspected) -> bool:
            policy, state = policies.get(name_of(container)), container['State']
            if policy is None or state['Status'] != 'exited':
                return False
            if container['Id'] in decided or self._stops.is_signalled(container['Id']):
                # Docker would not restart it after "docker stop" either.
                return False
            return bool(state['ExitCode'] or policy['Name'] != 'on-failure')

        self._workloads.set_restart(instance, policies)
        outcome = self._start(_Request(name, instance, _Occasion.AT_ONCE, has_ended))
        if outcome.step is Step.REFUSE:
            # Docker will never try, so the runner must when their data is back.
            self._stops.interrupt([each['Id'] for each in self._workloads.inspect(instance)
                                   if has_ended(each)])
        return outcome

    def resume(self, row: WorkloadRow, idents: Collection[str],
               crashed: Collection[str]) -> tuple[Outcome, StartResult]:
        """Start containers of an application that this host owns, by their ids."""
        request = _Request(row.name, row.instance, _Occasion.RESUME,
                           lambda each: each['Id'] in idents, row.exclusive, crashed)
        return self._start(request), request.turns

    def restart(self, name: str, instance: str, idents: Collection[str]) -> Outcome:
        """Restart running containers, by their ids. The guard already knows exclusive ones."""
        return self._start(_Request(name, instance, _Occasion.RESTART,
                                    lambda each: each['Id'] in idents))

    def check(self, name: str, instance: str) -> Outcome:
        """Whether ``start_at_once`` would refuse. Changes nothing."""
        request = _Request(name, instance, _Occasion.AT_ONCE, lambda _each: True)
        return self._check_data(request, self._workloads.inspect(instance))

    def _start(self, request: _Request) -> Outcome:
        containers = self._workloads.inspect(request.instance)
        due = [each for each in containers if request.wanted(each)]
        if not due:
            return GO
        outcome = self._check_data(request, due)
        if outcome.step is not Step.GO:
            return outcome
        if request.is_exclusive:
            def under_lease(allowed: Callable[[], bool]) -> str:
                self._stops.withdraw([each['Id'] for each in containers])
                return self._in_order(request, containers, due, allowed)

            return wait_for(self._gate.start(request.name, request.instance, under_lease))
        if request.occasion is _Occasion.RESUME and not self._claim(request):
            return wait_for('its row names another copy')
        return wait_for(self._in_order(request, containers, due, lambda: True))

    def _check_data(self, request: _Request, due: Sequence[Inspected]) -> Outcome:
        """Docker would create an empty folder for a missing one, and a database would use it."""
        name, instance = request.name, request.instance
        verdict = self._ledger.check_folders(name, instance)
        if verdict.may_start and request.occasion is _Occasion.RESUME:
            verdict = self._ledger.check(name, instance)
        if not verdict.may_start:
            return refuse(texts.with_remedy(verdict, name))
        storage = self._workloads.data.storage
        unused = mounted_only_by_others(self._workloads.find(instance), {
            each['Id'] for each in due}) if storage.unmounted(name) else ()
        if unmounted := storage.unmounted(name, unused):
            return refuse('%s. Bring the data back. If what is there is right: ringfleet '
                          'accept-data %s' % ('; '.join(unmounted), name))
        gone = sorted({path for each in due for path in self._missing_mounts(each)})
        return refuse('%s does not exist any more. Restore it, or check whether its disk is mounted'
                      % ', '.join(gone) if gone else '')

    def _missing_mounts(self, container: Inspected) -> list[str]:
        """Folders and files of this host that a container had at its last start, and are gone."""
        state = container['State']
        if state.get('StartedAt', NEVER) == NEVER and not state.get('Error'):
            return []
        paths = {each.get('Source') or '': each.get('Name')
                 for each in container.get('Mounts') or ()
                 if each.get('Type') == 'bind' or each.get('Driver') == 'local'}
        # The watcher does not see the devices of its host.
        return [path for path, volume in paths.items()
                if path and not (path + '/').startswith(_KERNEL)
                if not may_exist(path, self._files)
                if not is_temporary(path, self._files)
                if not volume or self._workloads.data.is_plain(volume)]

    def _claim(self, request: _Request) -> bool:
        """Whether this host still runs an ordinary application. The write makes a takeover fail
        that was decided while this host was down, because that names the row as it was.
        """
        row = self._store.read(WorkloadRow, request.name)
        wanted = (self._host, request.instance, RUNNING, '')
        if row is None or (row.owner, row.instance, row.desired_state, row.move) != wanted:
            return False
        self._store.swap(row, row)
        return True

    def _in_order(self, request: _Request, containers: Sequence[Inspected],
                  due: Sequence[Inspected], allowed: Callable[[], bool]) -> str:
        """Returns what some containers still wait for, or ''.

        :param allowed: asked before each start, because this host may have been frozen.
        """
        turns, lapsed = request.turns, []

        def start(container: Inspected) -> None:
            if allowed():
                self._start_one(request, container)
            else:
                lapsed.append(container)

        has_turns = request.occasion in (_Occasion.NEW, _Occasion.RESUME)
        for level in start_order.in_turn(
                containers, lambda: self._workloads.inspect(request.instance) if has_turns else (),
                {each['Id'] for each in due}, request.crashed):
            turns.waiting.update((name_of(each), waits) for each, waits in level if waits)
            ready = [each for each, waits in level if not waits]
            # A helper may have the fixed address of a container (network/shared/arrangement.py).
            is_fixed = any(map(networks.has_fixed_address, ready))
            with self._workloads.address_lock if is_fixed else contextlib.nullcontext():
                self._for_each(start, ready)
            if lapsed:
                return 'the lease ended while its project was starting'
        return next(iter(turns.waiting.values()), '')

    def _start_one(self, request: _Request, container: Inspected) -> None:
        try:
            if request.occasion is _Occasion.RESTART:
                self._engine.restart(container['Id'], stop_timeout_s(container))
            else:
                self._engine.start(container['Id'])
        except EngineError as exc:
            if request.occasion is not _Occasion.RESUME or isinstance(
                    exc, (EngineUnavailable, NoSuchContainer)):
                raise
            request.turns.failed[name_of(container)] = str(exc)
        else:
            request.turns.started.append(name_of(container))
