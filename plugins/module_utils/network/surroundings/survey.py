# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds everything that an application takes from its host."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...engine.create_request import name_of, ports_of
from ...engine.labels import is_true
from ...lib import compose_file
from ...names import LABEL_MESH, LABEL_PROJECT, LABEL_SERVICE
from ...workloads.data import VOLUME
from ...workloads.file_versions import is_below
from ...workloads.host_files import MISSING
from ...workloads.mounts import (
    Mounts,
    compose_files,
    is_wide,
    lost_compose_files,
    may_exist,
    mounted_outside,
    mounted_paths,
    working_dir,
    working_dirs,
)
from ...workloads.workloads import Workloads
from ..tunnel.peers import DEVICE
from . import addresses, databases, dependencies, starters
from .dependencies import FIREWALL, FIREWALL_V6, Dependency
from .firewall.protection import ANY_PORT, Path, fingerprint, protects_alike
from .firewall.rules import SET_MARK, Firewall
from .host import Facts, Host

# Portainer runs Compose in its own container, in one of these folders.
_PORTAINER = re.compile(r'(/[^/]+)+/compose/\d+(/.*)?')
# Stands for the address of a container that does not run.
_SOME_CONTAINER, _SOME_V6 = '172.17.255.254', 'fdff::ffff'
# Lower ids belong to programs, and nobody logs in with them.
_PEOPLE = range(1000, 65534)


@dataclass(frozen=True)
class Profile:
    """What only changes with the containers or the files of an application.

    ``found``: dependencies that follow from these alone. ``paths``: how its ports are reached.
    """

    labels: Mapping[str, str]
    folder: str
    containers: tuple[str, ...]
    found: tuple[Dependency, ...]
    paths: tuple[Path, ...]


def dependencies_of(profile: Profile, facts: Facts, firewall: Firewall,
                    members: Collection[str],
                    before: Sequence[Dependency] = ()) -> tuple[Dependency, ...]:
    """All that its labels do not overrule. Pure.

    :param members: addresses of the fleet's hosts. :param before: the last result.
    """
    project = profile.labels.get(LABEL_PROJECT, '')
    found = [Dependency(dependencies.STARTER, each.name) for each in facts.starters
             if starters.starts(each, project, profile.folder, profile.containers)]
    for path in profile.paths:
        kind = FIREWALL_V6 if path.version == 6 else FIREWALL
        if path.address in (_SOME_CONTAINER, _SOME_V6):
            # It will probably get its address back.
            path = replace(path, address=next(
                (each.address for each in before
                 if (each.kind, each.port) == (kind, path.port) and each.address), path.address))
        if rules := _fingerprint(firewall, path, facts, members):
            subject = 'port %s' % path.port if path.port != ANY_PORT else 'the network of the host'
            found.append(Dependency(
                kind, subject + ' for IPv6' * (kind == FIREWALL_V6), path.port, path.inner,
                path.address, path.out, rules))
    return dependencies.not_ignored((*profile.found, *found), profile.labels)


def has_same_rules(protected: Dependency, facts: Facts, firewall: Firewall,
                   members: Collection[str], forwarded_to: str = '') -> bool:
    """Whether a host would protect the port of a FIREWALL as the application's host does. Pure.

    :param forwarded_to: an address of the fleet's network if the host only passes the port on.
    """
    # The container would get another address, and another bridge unless the user has named it.
    path = replace(_path_of(protected), is_exact=False,
                   out=re.sub(r'^br-[0-9a-f]{12}$', 'br-', protected.bridge))
    if protected.kind == FIREWALL_V6:
        if not facts.ipv6:
            # No client reaches this host that way.
            return True
        # Rules for a program of the owner see the client's own address, so they apply there.
        forwarded_to = forwarded_to and path.address and _SOME_V6
    if forwarded_to:
        path = replace(path, inner=int(path.port.partition('/')[0]), address=forwarded_to,
                       out='ringfleet', is_exact=True)
    # A stored dependency may lack its rules until the application's host has surveyed it again.
    return bool(protected.rules) and protects_alike(_fingerprint(firewall, path, facts, members),
                                                    protected.rules)


def bypassed(protected: Dependency, facts: Facts, firewall: Firewall, members: Collection[str],
             own: Collection[str]) -> tuple[str, ...]:
    """The interfaces whose rules for the port of a FIREWALL do not hold for the tunnel. Pure.

    :param own: the addresses at which other hosts reach this one.
    """
    path = _path_of(protected)
    rules, interfaces = _of_version(path, firewall, facts)
    # Tailscale marks its packets only to accept them, but a rule for a mark counts as unknown.
    rules = replace(rules, chains={
        name: tuple(each for each in its if each.action != SET_MARK or 'ts-forward' not in name)
        for name, its in rules.chains.items()})
    found = {name: [fingerprint(rules, path, {each: its}, members) for each in (name, DEVICE)]
             for name, its in interfaces.items()}
    # An open interface may be a private one, and the tunnel may have the rules of the public one.
    is_repeated = any(here == tunnel != '' for here, tunnel in found.values())
    return tuple(name for name, (here, tunnel) in sorted(found.items())
                 if here != tunnel and (here or not is_repeated) and any(
                     each in own for its in (facts.interfaces, facts.ipv6)
                     for each in its.get(name, ())))


def _path_of(protected: Dependency) -> Path:
    return Path(protected.port, protected.number, protected.address, protected.bridge,
                version=6 if protected.kind == FIREWALL_V6 else 4)


def _fingerprint(firewall: Firewall, path: Path, facts: Facts, members: Collection[str]) -> str:
    rules, interfaces = _of_version(path, firewall, facts)
    return fingerprint(rules, path, interfaces, members)


def _of_version(path: Path, firewall: Firewall,
                facts: Facts) -> tuple[Firewall, Mapping[str, Sequence[str]]]:
    """The rules and the interfaces for the IP version of a path."""
    if path.version == 6:
        return firewall.ipv6 or Firewall(), facts.ipv6
    return firewall, facts.interfaces


class Survey:
    """:param files: workloads.host_files.HostFiles."""

    def __init__(self, files: Any, host: Host) -> None:
        self._files = files
        self._host = host

    def profile(self, labels: Mapping[str, str], containers: Sequence[dict[str, Any]],
                workloads: Workloads, facts: Facts) -> Profile:
        """The Profile of inspected containers. Raises as Host and the engine do."""
        folder, mounts = working_dir(containers), workloads.mounts(containers)
        bridges = workloads.bridges(containers)
        paths = (path for each in containers for path in _paths(each, bridges))
        found = (*self._addresses(containers, mounts, facts), *self._project(containers, mounts),
                 *(Dependency(dependencies.MOUNTED, each) for each in (
                     *mounted_outside(containers, mounts.files),
                     *mounted_outside(containers, [one.path for one in mounts.data
                                                   if one.read_only and one.kind != VOLUME]))),
                 *self._owner(folder, mounts),
                 *(port for each in containers if is_true(labels.get(LABEL_MESH, 'true'))
                   for port in databases.private_ports(each)))
        return Profile(labels, folder, tuple(map(name_of, containers)), found,
                       tuple(dict.fromkeys(paths)))

    def _addresses(self, containers: Sequence[dict[str, Any]], mounts: Mounts,
                   facts: Facts) -> Iterator[Dependency]:
        services = {(each['Config'].get('Labels') or {}).get(LABEL_SERVICE) for each in containers}
        own = [*(each for its in facts.interfaces.values() for each in its),
               *(each for each in facts.names if each not in services)]
        published = {port.rpartition(':')[2] for each in containers
                     for port in ports_of({'config': each})}
        skipped = compose_files(containers)
        for each in containers:
            local = [*facts.bridges, *filter(None, (one.get('Gateway') for one in _networks(each))),
                     *(addresses.LOOPBACK if _shares_network(each) else ())]
            mounted = mounted_paths(each)
            files = self._files.texts({*(one for one in mounts.files if is_below(one, mounted)),
                                       *(one for one in mounted if is_below(one, mounts.files))})
            texts = [*addresses.settings_of(each), *(
                addresses.without_comments(text) for path, text in sorted(files.items())
                if path not in skipped)]
            found = [one for one in dict.fromkeys(addresses.named_in(each, texts, local, own))
                     if one.port not in published]
            yield from self._of_others(found, containers)

    def _of_others(self, found: list[Dependency],
                   containers: Sequence[dict[str, Any]]) -> Iterator[Dependency]:
        """Programs on the network of their host also name the ports on which they listen."""
        shares = found and any(map(_shares_network, containers))
        listeners = self._host.listeners() if shares else {}
        for each in found:
            is_own = any(one['Id'] in listeners.get(each.port, '') for one in containers)
            is_loopback = each.subject.partition(':')[0] in addresses.LOOPBACK
            if not is_own and (each.port in listeners or not is_loopback):
                yield each

    def _project(self, containers: Sequence[dict[str, Any]],
                 mounts: Mounts) -> Iterator[Dependency]:
        files, folder = self._files, working_dir(containers)
        named = [each for each in compose_files(containers) if not files.network_storage(each)]
        missing = lost_compose_files(containers, lambda path: may_exist(path, files))
        if _PORTAINER.fullmatch(folder) and (missing or folder.startswith('/data/')):
            yield Dependency(dependencies.MANAGER, 'Portainer')
            return
        folders = working_dirs(containers)
        if len(folders) > 1 and any(files.kind(each) == MISSING for each in folders):
            # The former folder must not come back: containers mount from the new one.
            yield Dependency(dependencies.TWO_FOLDERS, ' and '.join(folders))
        else:
            yield from (Dependency(dependencies.NO_COMPOSE_FILE, each) for each in missing)
        read = [*compose_files(containers, 'environment_file'), *named]
        for path, text in files.texts(named if compose_file.HAS_YAML else ()).items():
            file = compose_file.parse(text.encode())
            if file.error:
                yield Dependency(dependencies.UNPARSED, '%s (%s)' % (path, file.error))
            read += [posixpath.normpath(posixpath.join(posixpath.dirname(path), each))
                     for each in file.inputs if each.startswith(('/', '..'))]
        copied = [*mounts.files, *([] if is_wide(folder) else [folder])]
        yield from (Dependency(dependencies.READ, each) for each in read
                    if not is_below(each, copied) and not files.network_storage(each)
                    if files.kind(each) != MISSING)

    def _owner(self, folder: str, mounts: Mounts) -> Iterator[Dependency]:
        """Files keep their numeric owners on other hosts, because containers depend on that."""
        inside = [each for each in mounts.files if folder and is_below(each, (folder,))]
        for number in sorted(self._files.private_owners(inside)):
            name = self._host.user(number) if number in _PEOPLE else ''
            if name:
                yield Dependency(dependencies.OWNER, name, number=number)


def _shares_network(container: Mapping[str, Any]) -> bool:
    return bool(container['HostConfig'].get('NetworkMode') == 'host')


def _networks(container: Mapping[str, Any]) -> list[dict[str, Any]]:
    found = (container.get('NetworkSettings') or {}).get('Networks') or {}
    return [dict(each or {}, Name=name) for name, each in sorted(found.items())]


def _paths(container: Mapping[str, Any], bridges: Mapping[str, str]) -> Iterator[Path]:
    """How other machines reach the ports of an inspected container. ``bridges``: by network."""
    if _shares_network(container):
        ports = [ANY_PORT, *sorted(container['Config'].get('ExposedPorts') or ())]
        yield from (Path(port, version=version) for version in (4, 6) for port in ports)
        return
    networks = _networks(container)
    # Docker chooses one of several networks, so a rule for any of them may count.
    ends = [(each.get('IPAddress') or _SOME_CONTAINER, 'docker0' if each['Name'] == 'bridge'
             else bridges.get(each['Name']) or 'br-%s' % each.get('NetworkID', '')[:12])
            for each in networks]
    is_default = container['HostConfig'].get('NetworkMode') in ('default', 'bridge')
    ends = ends or [(_SOME_CONTAINER, 'docker0' if is_default else 'br-')]
    own_v6 = [each.get('GlobalIPv6Address') or _SOME_V6 for each in networks] or [_SOME_V6]
    for port, bindings in sorted((container['HostConfig'].get('PortBindings') or {}).items()):
        inner, protocol = posixpath.split(port if '/' in port else port + '/tcp')
        for binding in bindings or ():
            number, address = binding.get('HostPort') or '', binding.get('HostIp') or ''
            if not number.isdigit() or address.startswith(('127.', '::1')):
                continue
            outer = '%s/%s' % (number, protocol)
            yield from (Path(outer, int(inner), *end) for end in ends)
            if not address or ':' in address:
                # Docker forwards IPv6, or its proxy takes the connection on the host.
                yield from (Path(outer, int(inner), own, end[1], version=6)
                            for own, end in zip(own_v6, ends))
                yield Path(outer, version=6)
