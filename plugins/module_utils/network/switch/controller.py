# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds or redirects the new connections to Compose services while they are deployed.

The containers of the services come and go, so the rules are where the connections begin: in the
other containers of their networks, in the gateways for other hosts, and on the host for published
ports. Ambassadors only keep the names and the routes of proxies alive.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field

from ...engine.health import STARTING, health_of
from ...engine.interface import Engine
from ...errors import ContainerLocked, NetworkError, NoSuchContainer
from ...lib.clock import Clock
from ...lib.workers import Lock
from ...names import UP
from ..shared.controller import NOTICED_S, SharedNetworks
from ..shared.namespaces import Namespaces
from .diverters import THIS_HOST, Diverters
from .plan import SwitchPlan, bindings_of, for_client

_IDLE_S, _BUSY_S = 1.0, 0.25
# After the release, ambassadors wait at most this long for the first result of a health check.
_STARTING_S = 600.0


@dataclass
class _Switched:
    """``drains``: {container: when its drain began}. ``unsettled_at``: the last time after the
    release at which proxies still had a change to notice."""

    plan: SwitchPlan
    drains: dict[str, float] = field(default_factory=dict)
    released_at: float | None = None
    unsettled_at: float = 0.0


class TrafficSwitch:
    """Any thread may call its methods, and repeat them after an EngineError or a NetworkError."""

    def __init__(self, diverters: Diverters, *, clock: Clock, engine: Engine,
                 namespaces: Namespaces, new_lock: Callable[[], Lock],
                 shared_networks: SharedNetworks) -> None:
        self._diverters = diverters
        self._clock = clock
        self._engine = engine
        self._namespaces = namespaces
        self._shared = shared_networks
        self._lock = new_lock()
        self._switched: dict[str, _Switched] = {}

    @property
    def directed(self) -> dict[str, dict[str, tuple[str, ...]]]:
        """{application: {service: ids of its twins, none while its connections wait}}."""
        return {name: each.plan.targets for name, each in list(self._switched.items())
                if each.released_at is None}

    def prepare(self, application: str, services: Collection[str]) -> bool:
        """Begin to create what clients need before these services stop. Returns if it exists."""
        with self._lock:
            self._apply_with_ambassadors(self._begin(application, services).plan)
        return self._shared.is_arranged(application)

    def direct(self, application: str, targets: Mapping[str, Sequence[str]]) -> None:
        """Send new connections from outside the project to other containers.

        :param targets: {service: ids of these containers}. Without any, the connections wait.
            Services that are not named get their connections themselves.
        """
        with self._lock:
            switched = self._begin(application, targets)
            plan, wanted = switched.plan, {name: tuple(each) for name, each in targets.items()}
            if wanted != plan.targets:
                switched.drains.clear()
            plan.twins.update({each: self.ports(each) for ids in wanted.values() for each in ids})
            plan.targets = wanted
            self._apply_with_ambassadors(plan)

    def drain(self, application: str, containers: Collection[str]) -> bool:
        """End idle connections from outside the project to containers that get no new ones.
        Returns whether all requests have been answered."""
        with self._lock:
            switched, now = self._switched.get(application), self._clock.monotonic()
            if switched is None:
                switched = _Switched(SwitchPlan(application, {}, running=self._engine.containers()))
            own = switched.plan.own_addresses()
            waited = {each: now - switched.drains.setdefault(each, now) for each in containers}
        busy = [each for each in sorted(containers) if (pid := self._pid(each))
                if not self._namespaces.end_idle(pid, own, waited[each])]
        return not busy

    def ports(self, container: str) -> frozenset[int]:
        """The TCP ports at which a container listens for others. Empty on the host's network."""
        # The container is just starting or stopping.
        with suppress(ContainerLocked, NetworkError):
            if pid := self._pid(container):
                return self._namespaces.ports(pid)
        return frozenset()

    def release(self, application: str) -> None:
        """Give all connections back. Ambassadors and rules go when no proxy needs them any more."""
        with self._lock:
            switched = self._switched.get(application)
            if switched is not None and switched.released_at is None:
                switched.plan.targets = {}
                switched.released_at = switched.unsettled_at = self._clock.monotonic()
                self._apply()

    def run(self) -> float:
        """Follow the containers and renew the rules. Returns the seconds until the next run."""
        with self._lock:
            self._switched = {name: each for name, each in self._switched.items()
                              if not self._wind_up(each)}
            self._apply()
            return _BUSY_S if self._switched else _IDLE_S

    def _begin(self, application: str, services: Collection[str]) -> _Switched:
        switched = self._switched.get(application)
        if switched is None:
            switched = _Switched(SwitchPlan(application, self._engine.networks()))
        plan = switched.plan
        known = plan.bindings if switched.released_at is None else ()
        for service in sorted(set(services).difference(known)):
            ids = [each.id for each in self._engine.containers()
                   if plan.service_of(each) == service]
            plan.ports[service] = frozenset(port for each in ids for port in self.ports(each))
            plan.bindings[service] = {
                binding for each in ids for binding in bindings_of(self._engine.inspect(each))}
        switched.released_at = None
        self._switched[application] = switched
        return switched

    def _apply_with_ambassadors(self, plan: SwitchPlan) -> None:
        # The rules come first, because a new ambassador refuses connections for a moment.
        self._apply()
        if self._shared.endpoints(plan.application, plan.bindings) or any(
                map(plan.networks_of, plan.running)):
            self._shared.stand_in(plan.application, plan.bindings)

    def _apply(self) -> None:
        plans = [each.plan for _name, each in sorted(self._switched.items())]
        if not plans:
            self._diverters.change({})
            return
        waiting, fixed = self._diverters.waiting(), self._shared.fixed_addresses()
        running = [each for each in (*self._engine.containers(), *self._engine.helpers())
                   if each.state in UP]
        for plan in plans:
            plan.observe(running, self._shared.endpoints(plan.application, plan.bindings), waiting)
        wanted = {each.id: rules for each in running if (rules := for_client(each, plans, fixed))}
        if any(bound for plan in plans for bound in plan.bindings.values()):
            wanted[THIS_HOST] = [each for plan in plans for each in plan.for_host()]
        self._diverters.change(wanted)

    def _wind_up(self, switched: _Switched) -> bool:
        """Dismiss the ambassadors after a release. Returns whether the rules can go too."""
        if switched.released_at is None:
            return False
        plan, now = switched.plan, self._clock.monotonic()
        if now - switched.released_at >= _STARTING_S:
            self._shared.stand_in(plan.application, ())
            return True
        if plan.application in self._shared.deployed:
            # Traefik ignores a container until it is healthy.
            if not any(self._is_starting(each.id) for each in plan.containers()):
                self._shared.stand_in(plan.application, ())
            switched.unsettled_at = now
        elif not self._shared.is_arranged(plan.application):
            switched.unsettled_at = now
        return now - switched.unsettled_at >= NOTICED_S

    def _is_starting(self, container: str) -> bool:
        try:
            return bool(health_of(self._engine.inspect(container)).check == STARTING)
        except (NoSuchContainer, ContainerLocked):
            return True

    def _pid(self, container: str) -> int:
        """0 unless the container runs with a network namespace of its own."""
        try:
            found = self._engine.inspect(container)
        except NoSuchContainer:
            return 0
        mode = found['HostConfig'].get('NetworkMode') or ''
        return 0 if mode == 'host' or mode.startswith('container:') else int(found['State']['Pid'])
