# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which helpers a host has, and the rules of these and of its containers. Pure."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from ipaddress import IPv4Network
from typing import Any

from ...engine.health import UNHEALTHY, health_of
from ..kernel.traffic import Traffic
from . import helpers, way
from .arrangement import Helper
from .endpoints import Endpoint, address_of
from .memory import Known
from .plan import Ambassador, Book

# A proxy keeps its connections open and spreads its requests over containers. So each replica of
# another host has an ambassador of its own, up to this number.
_MOST_AMBASSADORS = 8


@dataclass(frozen=True)
class Layout:
    """``containers``: {name: container in the Book of ``host``, as the engine inspects it}.
    ``closed``: names of those that are about to stop. ``moving``: applications whose clients have
    to try again. ``down``: hosts. ``traffic``: by application, for those with replicas.
    ``deployed``: {application: its services that are being deployed here}.
    """

    host: str
    fleet_range: IPv4Network
    books: Mapping[str, Book]
    containers: Mapping[str, Any]
    closed: Container[str]
    moving: Container[str]
    down: frozenset[str]
    traffic: Mapping[str, Traffic]
    deployed: Mapping[str, Container[str]]

    @cached_property
    def reserved(self) -> set[str]:
        """Addresses that containers get when they start here."""
        return {each.fixed for book in self.books.values() for each in book.endpoints if each.fixed}

    @cached_property
    def _used(self) -> set[str]:
        return {address_of(each, network) for each in self.containers.values()
                for network in each['NetworkSettings']['Networks']}

    @cached_property
    def _endpoints(self) -> dict[tuple[str, tuple[str, str]], Endpoint]:
        return {(host, each.key): each for host, book in self.books.items()
                for each in book.endpoints if each.number}

    def known(self, wanted: Ambassador, before: Known) -> Known:
        """What to remember of the container of an ambassador."""
        others = self._replicas(wanted.endpoint).keys() - {self.host}
        here = self._target(self.host, wanted.endpoint) if wanted.host == self.host else ''
        is_only_here = wanted.host == self.host and wanted.endpoint.application not in self.traffic
        return before.after(
            here, max(0 if is_only_here else 1, min(_MOST_AMBASSADORS, len(others))))

    def ambassadors(self, wanted: Ambassador, known: Known) -> Iterator[Helper]:
        """The ambassadors and keepers of a container."""
        endpoint, replicas = wanted.endpoint, self._replicas(wanted.endpoint)
        traffic = self.traffic.get(endpoint.application)
        ended = self.down | (traffic.failing if traffic else frozenset())
        rules = partial(
            way.ambassador, self.fleet_range, patient=endpoint.application in self.moving,
            down=[book.host_number for host, book in self.books.items()
                  if host in ended and book.host_number >= 0], keeps_open=traffic is not None,
            serving=frozenset(replicas.values()))
        targets = list(replicas.values()) if traffic else self._owner(wanted)
        # Clients find the replica of this host by themselves.
        others = [address for host, address in replicas.items() if host != self.host]
        count = max(known.ambassadors, 1 if endpoint.is_in(self.deployed) else 0)
        for number in range(count):
            fixed = wanted.fixed if wanted.fixed not in self._used and not number else ''
            yield Helper(helpers.ambassador(wanted, number), endpoint.network,
                         partial(rules, others[number::count] or targets, fixed),
                         needs_spare=endpoint.is_in(self.deployed))
        for number, address in enumerate(known.addresses):
            if address not in self._used and address not in self.reserved:
                # In a deployment, the new container usually gets the address of the old one.
                yield Helper(helpers.keeper(wanted, address if number else ''), endpoint.network,
                             partial(rules, targets, ''), address, endpoint.is_in(self.deployed))

    def _owner(self, wanted: Ambassador) -> list[str]:
        """The address of a container without replicas; none while its connections wait."""
        runs = wanted.endpoint.running and wanted.host not in self.down
        if not runs and wanted.endpoint.application in self.moving:
            return []
        return list(filter(None, [self._target(wanted.host, wanted.endpoint)]))

    def _replicas(self, like: Endpoint) -> dict[str, str]:
        """{host: address} of the containers that serve in place of this one."""
        traffic = self.traffic.get(like.application)
        found = ((host, self._endpoints.get((host, like.key)))
                 for host in sorted(traffic.serving if traffic else ()))
        return {host: address for host, each in found
                if each and each.running and each.application == like.application
                if (address := self._target(host, each))}

    def _target(self, host: str, endpoint: Endpoint) -> str:
        if host == self.host:
            container = self.containers.get(endpoint.container)
            return address_of(container, endpoint.network) if container else ''
        return way.fleet_address(self.fleet_range, self.books[host].host_number, endpoint.number)

    def connected(self, found: Iterable[Ambassador]) -> list[str]:
        """The networks that need a gateway."""
        elsewhere = {each.network for host, book in self.books.items() if host != self.host
                     for each in book.endpoints}
        here = {each.network for each in self.books[self.host].endpoints}
        return sorted({each.endpoint.network for each in found} | here & elsewhere)

    def gateway(self, network: str, peers: Sequence[str], mtu: int) -> Helper:
        """:param peers, mtu: as for way.gateway."""
        routes = {}
        for each in self._own((network,)):
            if each.is_in(self.deployed) and not self._target(self.host, each):
                # The former route stays. Without one, the gateway would not answer ARP requests.
                continue
            waits = each.container in self.closed or (
                each.application in self.moving or each.application in self.traffic)
            routes[each.number] = self._target(self.host, each) or (way.HOLD if waits else '')
        rules = way.gateway(self.fleet_range, network, self.books[self.host].host_number, peers,
                            routes, mtu)
        return Helper(helpers.gateway(network), network, lambda _own: rules)

    def receivers(self, networks: Container[str]) -> Iterator[tuple[Any, way.Rules]]:
        """(inspected container that others may reach on these networks, its Rules)."""
        found: dict[str, list[Endpoint]] = {}
        for each in self._own(networks):
            # A locked container keeps the rules that it has.
            if self._target(self.host, each) and self.containers[each.container]['State']['Pid']:
                found.setdefault(each.container, []).append(each)
        number = self.books[self.host].host_number
        for name, endpoints in sorted(found.items()):
            container, traffic = self.containers[name], self.traffic.get(endpoints[0].application)
            fails = traffic is not None and self.host in traffic.failing and (
                health_of(container).check == UNHEALTHY)
            yield container, way.receiver(
                [way.fleet_address(self.fleet_range, number, each.number) for each in endpoints],
                name in self.closed, traffic is not None and self.host not in traffic.serving,
                [self._target(self.host, each) for each in endpoints if fails])

    def _own(self, networks: Container[str]) -> list[Endpoint]:
        return [each for each in self.books[self.host].endpoints
                if each.network in networks and each.number]
