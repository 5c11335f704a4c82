# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the traffic from the services that stop, and gives it back when they are ready."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass

from ..engine.interface import Engine, Summary
from ..errors import EngineError
from ..lib.clock import Clock
from ..lib.workers import Lock
from ..network.switch.controller import TrafficSwitch
from .containers import ServiceContainers, running_ids
from .plan import targets

# The longest wait of connections.
HOLD_S = 60.0
# {id of a container: when it has started, as Docker writes it}. A restart keeps the id.
Starts = Mapping[str, str]


@dataclass
class _Absence:
    """A service that stops. ``old``: what is about to stop; empty once nothing will any more."""

    old: Starts
    # Monotonic second.
    since: float


class Handover:
    """The traffic of one deployment. Any thread may call. Raises as the engine and the switch do.

    :param needs: as in Plan. :param is_ready: (service, id of a container).
    """

    def __init__(self, ident: str, application: str, needs: Mapping[str, Sequence[str]],
                 is_ready: Callable[[str, str], bool], *, clock: Clock,
                 containers: ServiceContainers, engine: Engine, lock: Lock,
                 switch: TrafficSwitch) -> None:
        self._ident = ident
        self._application = application
        self._needs = needs
        self._is_ready = is_ready
        self._clock = clock
        self._containers = containers
        self._engine = engine
        self._lock = lock
        self._switch = switch
        self._absent: dict[str, _Absence] = {}
        # Whether the twins have passed their checks.
        self.uses_twins = False
        # As plan.targets.
        self.targets: Mapping[str, Sequence[str]] = {}

    def prepare(self, services: Collection[str]) -> bool:
        """Whether ``take`` may follow. Changes nothing for clients."""
        affected = sorted(targets(self._needs, services, {}))
        return not affected or self._switch.prepare(self._application, affected)

    def starts(self, services: Collection[str]) -> dict[str, Starts]:
        """The argument of ``take`` for the present containers of some services."""
        found = self._containers.of(self._application)
        return {name: {each: self._start_of(each) for each in running_ids(found.get(name, ()))}
                for name in sorted(services)}

    def take(self, services: Mapping[str, Starts]) -> None:
        """Keep new connections from services until they have started again and are ready."""
        with self._lock:
            now = self._clock.monotonic()
            self._absent.update({name: _Absence(old, now) for name, old in services.items()})
        self.update()

    def is_drained(self) -> bool:
        """Whether the services that get no new connections have answered the others."""
        found = self._containers.of(self._application)
        idents = running_ids(each for name in self.targets for each in found.get(name, ()))
        return not idents or self._switch.drain(self._application, idents)

    def are_twins_drained(self) -> bool:
        """The same for the twins."""
        idents = running_ids(self._containers.all_twins().get(self._ident, ()))
        return not idents or self._switch.drain(self._application, idents)

    def expect_no_stop(self) -> None:
        """A container that has not stopped by now stays, and may answer again."""
        with self._lock:
            for each in self._absent.values():
                each.old = {}

    def give_up_stopped(self) -> None:
        """Nobody will start the services that are down, so their clients need not wait."""
        found = self._containers.of(self._application)
        with self._lock:
            self._absent = {name: each for name, each in self._absent.items()
                            if running_ids(found.get(name, ()))}

    def update(self) -> None:
        """Give the traffic back to the services that are ready. Call it several times a second."""
        with self._lock:
            if not self._absent and not self.targets:
                return
            now, twins = self._clock.monotonic(), self.targets
            try:
                twins = self._running_twins()
                found = self._containers.of(self._application)
                self._absent = {name: each for name, each in self._absent.items()
                                if not self._is_back(name, each, found.get(name, ()))}
            finally:
                # The limit also holds while Docker fails.
                self._direct(twins, now)

    def give_back(self) -> None:
        """Let all services have their traffic, ready or not."""
        with self._lock:
            self._absent = {}
            self._direct({}, 0.0)

    def release(self) -> None:
        """The end."""
        with self._lock:
            self._absent, self.targets = {}, {}
            self._switch.release(self._application)

    def _direct(self, twins: Mapping[str, Sequence[str]], now: float) -> None:
        recent = [name for name, each in self._absent.items() if now < each.since + HOLD_S]
        # A twin serves without a limit.
        wanted = {name: twins[name] for name in self._absent
                  if twins.get(name) and name in self._needs}
        wanted.update(targets(self._needs, recent, twins))
        if wanted != self.targets:
            self._switch.direct(self._application, wanted)
            self.targets = wanted

    def _running_twins(self) -> dict[str, list[str]]:
        found = self._containers.twins(self._ident) if self.uses_twins else {}
        return {name: running_ids(each) for name, each in found.items()}

    def _is_back(self, name: str, absence: _Absence, containers: Sequence[Summary]) -> bool:
        running = running_ids(containers)
        if not running or absence.old and len(running) < len(containers):
            return False
        try:
            if any(self._start_of(each) == absence.old[each]
                   for each in running if each in absence.old):
                return False
            return all(self._is_ready(name, each) for each in running)
        except EngineError:
            # Compose is stopping or removing it.
            return False

    def _start_of(self, container: str) -> str:
        return str(self._engine.inspect(container)['State']['StartedAt'])
