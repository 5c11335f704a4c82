# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides where the new connections to the services of a deployment go. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_network
from typing import Any, NamedTuple

from ...engine.interface import Inspected, Summary
from ...names import LABEL_HELPER, LABEL_PROJECT, LABEL_SERVICE, is_one_off
from ...workloads.networks import connects_hosts
from ..kernel.nftables import of_version
from ..shared import helpers
from ..shared.endpoints import Endpoint
from .ruleset import ANY_V4, ANY_V6, Diversion, Flow

_WILDCARDS = {'': (ANY_V4, ANY_V6), '0.0.0.0': (ANY_V4,), '::': (ANY_V6,)}


class PortBinding(NamedTuple):
    """A published TCP port. ``inner``: the port of the container."""

    address: str
    port: int
    inner: int


class Addressee(NamedTuple):
    """The container that clients expect at an address."""

    network: str
    service: str
    container: str


def bindings_of(container: Inspected) -> set[PortBinding]:
    """The ports that a container publishes, now or from its start."""
    host = container['HostConfig']
    if host.get('NetworkMode') == 'host':
        return set()
    ports = container['NetworkSettings'].get('Ports') or host.get('PortBindings') or {}
    return {PortBinding(address, int(each['HostPort']), int(inner.partition('/')[0]))
            for inner, bound in ports.items() if inner.endswith('/tcp') for each in bound or ()
            if (each.get('HostPort') or '').isdigit() and int(each['HostPort'])
            for address in _WILDCARDS.get(each.get('HostIp') or '') or (each['HostIp'],)}


def _ranges(network: Mapping[str, Any], key: str) -> list[str]:
    configured = (network.get('IPAM') or {}).get('Config') or ()
    return of_version(4, [each[key] for each in configured if each.get(key)])


@dataclass
class SwitchPlan:
    """What is known about the services of one application.

    ``networks``: {name: as the engine inspects it}. ``bindings``, ``ports``: what each service
    published and listened at in the beginning. ``targets``: as for TrafficSwitch.direct. ``twins``:
    {each target so far: its ports}. ``running``: the containers and helpers of the host.
    """

    application: str
    networks: Mapping[str, Mapping[str, Any]]
    bindings: dict[str, set[PortBinding]] = field(default_factory=dict)
    ports: dict[str, frozenset[int]] = field(default_factory=dict)
    targets: dict[str, tuple[str, ...]] = field(default_factory=dict)
    twins: dict[str, frozenset[int]] = field(default_factory=dict)
    running: Sequence[Summary] = ()
    _addressees: dict[str, Addressee] = field(default_factory=dict)
    # {(address that Docker has given to another container, port, port of the client or 0, the
    # client): the former Addressee}
    _displaced: dict[tuple[str, int, int, str], Addressee] = field(default_factory=dict)

    def service_of(self, container: Summary) -> str:
        """The service of a container of this application, otherwise ''."""
        labels = container.labels
        if labels.get(LABEL_PROJECT) != self.application or LABEL_HELPER in labels:
            return ''
        return '' if is_one_off(labels) else labels.get(LABEL_SERVICE, '')

    def containers(self) -> list[Summary]:
        """The running containers of the services that are deployed."""
        return [each for each in self.running if self.service_of(each) in self.bindings]

    def own_addresses(self) -> tuple[str, ...]:
        """Those of the project's containers and twins."""
        return tuple(sorted({address for each in self.running if self._is_own(each)
                             for address in each.addresses.values()}))

    def _is_own(self, container: Summary) -> bool:
        if LABEL_HELPER in container.labels:
            return container.id in self.twins
        return bool(container.labels.get(LABEL_PROJECT) == self.application)

    def observe(self, running: Sequence[Summary], endpoints: Mapping[str, Endpoint],
                waiting: Collection[Flow]) -> None:
        """Learn the present addresses. Former ones count until another container has them.

        :param endpoints: those of the services, by their fleet addresses.
        """
        self.running = running
        found = {address: Addressee(network, self.service_of(each), each.name)
                 for each in self.containers() for network, address in each.addresses.items()
                 if connects_hosts(self.networks.get(network, {}))}
        for address, endpoint in endpoints.items():
            found[address] = Addressee(endpoint.network, endpoint.service, endpoint.container)
            found.update({own: found[address] for each in running for own in each.addresses.values()
                          if helpers.stands_for(each.name, endpoint)})
        for address, taker in ((own, each) for each in running for own in each.addresses.values()):
            if address in self._addressees and LABEL_HELPER in taker.labels and (
                    LABEL_SERVICE not in taker.labels):
                # No client looks for a keeper, which may try several addresses.
                found.pop(address, None)
                continue
            before = self._addressees.pop(address, None)
            now = found[address].service if address in found else self.service_of(taker)
            if before is None or before.service == now:
                continue
            for flow in waiting:
                if flow.destination == address:
                    self._displaced.setdefault(
                        (address, flow.port, flow.source_port, flow.source), before)
            # Services often swap their addresses, and proxies notice that only after seconds.
            if self.ports.get(now):
                for port in self.ports[before.service] - self.ports[now]:
                    self._displaced[address, port, 0, ''] = before
        self._addressees.update(found)

    def networks_of(self, client: Summary) -> set[str]:
        """The networks on which a container or gateway is a client from outside the project."""
        if self._is_own(client):
            return set()
        shared = {each.network for each in self._addressees.values()} & set(client.addresses)
        return {name for name in shared
                if LABEL_HELPER not in client.labels or client.name == helpers.gateway_name(name)}

    def for_displaced(self, network: str) -> Iterator[Diversion]:
        """The rules for connections that are meant for the former holder of an address."""
        for (address, port, source_port, source), each in sorted(self._displaced.items()):
            if each.network == network:
                yield Diversion((address,), self._targets(each), port,
                                (source,) if source else (), source_port)

    def for_services(self, network: str) -> Iterator[Diversion]:
        """The rules for all addresses at which the clients on a network expect the services."""
        for address, each in sorted(self._addressees.items()):
            if each.network == network:
                targets = self._targets(each)
                is_diverted = each.service in self.targets or targets and address not in targets
                yield Diversion((address,), targets if is_diverted else None)

    def for_others(self, network: str) -> Iterator[Diversion]:
        """A proxy may learn of a new container before the watcher, so unknown addresses wait."""
        inspected = self.networks.get(network, {})
        subnets = _ranges(inspected, 'Subnet')
        if subnets:
            # Docker does not always show the address of the host, which then is the first one.
            known = {*(_ranges(inspected, 'Gateway') or map(_first_address, subnets)),
                     *(each.addresses[network] for each in self.running
                       if network in each.addresses)}
            yield Diversion(tuple(sorted(known)), None)
            yield Diversion(tuple(subnets), ())

    def _targets(self, addressee: Addressee) -> tuple[str, ...]:
        if addressee.service in self.targets:
            found = self._twins_of(addressee.service)
        else:
            found = [each for each in self.running if self.service_of(each) == addressee.service]
            found = [each for each in found if each.name == addressee.container] or found
        return tuple(sorted(each.addresses[addressee.network] for each in found
                            if addressee.network in each.addresses))

    def _twins_of(self, service: str) -> list[Summary]:
        return [each for each in self.running if each.id in self.targets[service]]

    def for_host(self) -> Iterator[Diversion]:
        """The rules for published ports."""
        own = self.own_addresses()
        bridges = {name: each for name, each in sorted(self.networks.items())
                   if each.get('Driver') == 'bridge' and not each.get('Internal')}
        inside = tuple(subnet for each in bridges.values() for subnet in _ranges(each, 'Subnet'))
        for service in sorted(self.targets):
            # Docker gives a container its default route on the first of these networks.
            twins = sorted(each.addresses[min(names)] for each in self._twins_of(service)
                           if (names := bridges.keys() & each.addresses))
            for address, port, inner in sorted(self.bindings[service]):
                # The new version may publish another port of its container.
                is_closed = any(inner not in self.twins[each] for each in self.targets[service])
                if ':' in address or is_closed:
                    yield Diversion((address,), (), port)
                    continue
                if own:
                    yield Diversion((address,), None, port, own)
                if twins and inside:
                    # Docker forwards nothing between its networks.
                    yield Diversion((address,), (), port, inside)
                yield Diversion((address,), tuple('%s:%d' % (each, inner) for each in twins), port)


def _first_address(subnet: str) -> str:
    return str(ip_network(subnet, strict=False)[1])


def for_client(client: Summary, plans: Iterable[SwitchPlan],
               fixed: Iterable[str]) -> list[Diversion]:
    """The rules of a container or gateway. Empty if it is no client of these deployments.

    :param fixed: addresses for which ambassadors answer, unknown to Docker.
    """
    shared = [(plan, network) for plan in plans for network in sorted(plan.networks_of(client))]
    if not shared:
        return []
    return [*(each for plan, network in shared for each in plan.for_displaced(network)),
            *(each for plan, network in shared for each in plan.for_services(network)),
            *(Diversion((address,), None) for address in sorted(fixed)),
            *(each for plan, network in shared for each in plan.for_others(network))]
