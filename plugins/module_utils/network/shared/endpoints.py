# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host tells the others about its containers on shared networks. Pure.

A shared network is one that several applications use, such as the network ``proxy`` of a reverse
proxy. Networks with the same name are one network for the whole fleet.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...engine.create_request import chosen_aliases, labels_of, name_of
from ...engine.interface import Summary
from ...from_dict import FromDict
from ...names import LABEL_PROJECT, LABEL_SERVICE, UP, workload_of
from ...workloads.networks import connects_hosts

# Labels and variables by which reverse proxies find a container. Other labels would make programs
# such as Watchtower, autoheal or Ofelia act on the ambassador.
_LABELS = ('traefik.', 'caddy', 'com.github.nginx-proxy.nginx-proxy.', LABEL_PROJECT, LABEL_SERVICE)
# nginx-proxy takes a container with this label for itself.
_PROXY_ITSELF = 'com.github.nginx-proxy.nginx-proxy.nginx'
_VARIABLES = ('VIRTUAL_', 'LETSENCRYPT_', 'ACME_', 'HTTPS_METHOD=', 'CERT_NAME=',
              'NETWORK_ACCESS=', 'HSTS=', 'SSL_POLICY=', 'SERVER_TOKENS=', 'EXTERNAL_HTTP_PORT=',
              'EXTERNAL_HTTPS_PORT=', 'ENABLE_HTTP_ON_MISSING_CERT=')
# Until the old container is removed, Compose renames the new one, and a rollback the old one.
_TEMPORARY = re.compile(r'[0-9a-f]{12}_|.+\.leftover-[0-9a-f]{12}$')


@dataclass(frozen=True)
class Endpoint(FromDict):
    """A container on a shared network.

    ``application``: the workload to which it belongs, managed or not. ``names``: those by which
    Docker finds it on this network. ``labels``, ``variables``: for reverse proxies. ``ports``: what
    it exposes, such as ``80/tcp``. ``number``: its address among those of its host, 0 if there was
    none left. ``fixed``: the address on this network that its user has chosen, or ''.
    ``is_unique``: the fleet does not manage it, and it has data, like a database. A container of
    the same name on another host is no substitute. ``is_proxy``: it is a reverse proxy with
    published ports.
    """

    network: str = ''
    container: str = ''
    application: str = ''
    managed: bool = False
    running: bool = False
    names: tuple[str, ...] = ()
    labels: dict[str, str] = field(default_factory=dict)
    variables: tuple[str, ...] = ()
    ports: tuple[str, ...] = ()
    number: int = 0
    fixed: str = ''
    is_unique: bool = False
    is_proxy: bool = False

    @property
    def key(self) -> tuple[str, str]:
        """What identifies it on its host."""
        return self.network, self.container

    @property
    def service(self) -> str:
        """Its Compose service, or ''."""
        return self.labels.get(LABEL_SERVICE, '')

    def is_in(self, services: Mapping[str, Container[str]]) -> bool:
        """Whether it belongs to one of {application: services}."""
        return self.service in services.get(self.application, ())

    @property
    def handles(self) -> tuple[str, ...]:
        """By what other containers reach it: its names, and its fixed address."""
        return (*self.names, self.fixed) if self.fixed else self.names

    @property
    def is_routed(self) -> bool:
        """Whether it has labels or variables for a reverse proxy."""
        return bool(self.variables) or any(
            not each.startswith('com.docker.') for each in self.labels)

    @property
    def is_only_client(self) -> bool:
        """Whether it is a reverse proxy without aliases. Applications call a proxy by an alias,
        usually a public domain name."""
        return self.is_proxy and set(self.names) <= {self.container, self.labels.get(LABEL_SERVICE)}

    def may_be_called(self, name: str) -> bool:
        """Whether programs may use this name of it.

        Proxies that find a container by its labels do not ask for the name of its service, which
        Compose adds by itself, and which many projects share: ``web``, ``app``, ``server``.
        """
        return not self.is_routed or name != self.labels.get(LABEL_SERVICE)


def endpoints(containers: Iterable[Mapping[str, Any]], networks: Iterable[str],
              managed: frozenset[str]) -> list[Endpoint]:
    """The endpoints of inspected containers on these networks, without numbers.

    :param managed: names of the workloads of the fleet.
    """
    found = []
    for each in containers:
        attached = (each.get('NetworkSettings') or {}).get('Networks') or {}
        for network in sorted(set(attached) & set(networks)):
            found.append(_endpoint(each, network, attached[network] or {}, managed))
    return found


def steady(found: Iterable[Endpoint], before: Iterable[Endpoint],
           deployed: Mapping[str, Container[str]]) -> list[Endpoint]:
    """The endpoints as if the services that are being deployed kept running.

    Their labels do follow, because Traefik drops a route whose containers disagree about it.
    """
    known = {each.key: each for each in before}
    result = {key: each for key, each in known.items() if each.is_in(deployed)}
    for new in found:
        # Compose shuffles the variables, and any change replaces the ambassadors.
        former = known.get(new.key, new).variables
        each = replace(new, variables=former) if set(former) == set(new.variables) else new
        if each.key in result:
            result[each.key] = replace(each, running=each.running or result[each.key].running)
        elif not (each.is_in(deployed) and _TEMPORARY.match(each.container)):
            result[each.key] = each
    return list(result.values())


def _endpoint(container: Mapping[str, Any], network: str, attached: Mapping[str, Any],
              managed: frozenset[str]) -> Endpoint:
    labels, name = labels_of(container), name_of(container)
    application = workload_of(name, labels)
    names = {name, *chosen_aliases(container, attached)}
    config, chosen = container['Config'], attached.get('IPAMConfig') or {}
    return Endpoint(
        network, name, application, application in managed,
        container['State']['Status'] in UP, tuple(sorted(names)),
        {key: value for key, value in sorted(labels.items())
         if key.startswith(_LABELS) and key != _PROXY_ITSELF},
        tuple(each for each in config.get('Env') or () if each.startswith(_VARIABLES)),
        tuple(sorted(config.get('ExposedPorts') or ())),
        fixed=chosen.get('IPv4Address') or '',
        is_unique=application not in managed and _has_own_data(container),
        is_proxy=_is_proxy(container) and bool(container['HostConfig'].get('PortBindings')))


def _is_proxy(container: Mapping[str, Any]) -> bool:
    mounts, published = container.get('Mounts') or (), container['HostConfig'].get('PortBindings')
    return any(each['Destination'].endswith('docker.sock') for each in mounts) or any(
        each.get('HostPort') in ('80', '443') for port in (published or {}).values()
        for each in port or ())


def _has_own_data(container: Mapping[str, Any]) -> bool:
    """Reverse proxies do not count: people run one on each host, with its own certificates."""
    return not _is_proxy(container) and any(
        each.get('RW') and each['Type'] != 'tmpfs' for each in container.get('Mounts') or ())


def as_inspected(listed: Summary) -> dict[str, Any]:
    """The state and the addresses of a locked container. Its process is unknown."""
    networks = {name: {'IPAddress': address} for name, address in listed.addresses.items()}
    return {'State': {'Status': listed.state, 'Pid': None},
            'NetworkSettings': {'Networks': networks}}


def address_of(container: Mapping[str, Any], network: str) -> str:
    """The IPv4 address of a running container on a network, or ''."""
    attached = (container.get('NetworkSettings') or {}).get('Networks') or {}
    running = container['State']['Status'] in UP
    return (attached.get(network) or {}).get('IPAddress') or '' if running else ''


def used_by_several(networks: Mapping[str, Mapping[str, Any]],
                    users: Mapping[str, Iterable[str]]) -> set[str]:
    """Names of the networks that are not just the inner network of one Compose project.

    :param networks: {name: the engine's inspect}. :param users: {network: names of the applications
        with containers on it}.
    """
    return {name for name, each in networks.items() if connects_hosts(each) and set(
        users.get(name, ())) - {(each.get('Labels') or {}).get(LABEL_PROJECT)}}
