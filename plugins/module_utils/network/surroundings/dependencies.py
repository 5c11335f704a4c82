# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application takes from its host, and what follows from that. Pure.

| kind | if the application leaves |
|---|---|
| FIREWALLS | only hosts with the same rules take it, or pass its port on |
| PRIVATE_PORTS | other hosts pass it on only for members and private addresses |
| OWNER | no host takes it on which another person would own its private files |
| LOCAL_ADDRESS, STARTER, MANAGER | it would use other data or run twice, so it stays |
| all others | they are only named |
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from ...engine.labels import ignored
from ...from_dict import FromDict
from ...names import LABEL_IGNORE, LABEL_ON_CONFLICT, LABEL_REPLICAS
from ...notation import ALL, replica_count, word

FIREWALL, OWNER, STARTER, MANAGER = 'firewall', 'owner', 'starter', 'manager'
FIREWALL_V6 = 'firewall for IPv6'
FIREWALLS = (FIREWALL, FIREWALL_V6)
# The port of a known database server, and one that a label limits.
DATABASE, LIMITED = PRIVATE_PORTS = ('database', 'limited')
# An address that each host has for itself, and one that stays with this host.
LOCAL_ADDRESS, HOST_ADDRESS = 'local address', 'host address'
# Outside the project's folder: what containers mount, and what Compose reads.
MOUNTED, READ, NO_COMPOSE_FILE, UNPARSED = 'mounted', 'read', 'no compose file', 'unparsed'
# After "mv", Compose recreates only the services whose mounts have changed.
TWO_FOLDERS = 'two folders'

# {kind: (its word in the label ringfleet.ignore, its text)}
_KINDS = {
    **dict.fromkeys(FIREWALLS, ('firewall', 'firewall rules of its host protect %s: only hosts '
                                'with the same rules pass it on or take the application')),
    DATABASE: ('', 'other hosts pass its database %s on only for members and private addresses: '
                   'allow all clients with ringfleet.mesh.clients=all'),
    LIMITED: ('', 'other hosts pass %s on only for members and private addresses'),
    OWNER: ('owner', 'its private files belong to %s: no host takes it on which that id is '
                     'another user'),
    LOCAL_ADDRESS: ('address', 'it uses %s, which leads to another program on each host: use the '
                               'published port of a managed application instead'),
    HOST_ADDRESS: ('address', 'it uses %s, a program that stays on its host and fails with it'),
    STARTER: ('starter', '%s starts it, and would start a second copy after a move: use a restart '
                         'policy or "ringfleet compose" instead'),
    MANAGER: ('starter', '%s has deployed it, and would deploy a second copy after a move: allow '
                         'that with ringfleet.on_conflict=replace'),
    MOUNTED: ('files', 'it mounts %s from outside its project: after a move, changes on the old '
                       'host do not follow by themselves'),
    READ: ('files', 'Compose reads %s, which a move does not copy: put it into the folder of the '
                    'project, or on all hosts'),
    NO_COMPOSE_FILE: ('files', 'its Compose file %s is not on its host, so a move cannot bring it: '
                               'put it back there, with its whole folder if that was moved'),
    UNPARSED: ('files', 'its Compose file %s cannot be read, so the fleet assumes that it still '
                        'has all services: check it with "docker compose config"'),
    TWO_FOLDERS: ('files', 'its containers were deployed from %s, and a move brings only one '
                           'folder: run "docker compose up -d --force-recreate" in the right one'),
}


@dataclass(frozen=True)
class Dependency(FromDict):
    """``subject``: its name for people. ``port``: of an address or a FIREWALL, '' if unknown.

    A FIREWALL also has the fingerprint of its ``rules``, and the ``address`` and the port
    (``number``) of its container on the interface ``bridge``. The ``number`` of an OWNER is the
    user's id.
    """

    kind: str
    subject: str
    port: str = ''
    number: int = 0
    address: str = ''
    bridge: str = ''
    rules: str = ''

    @property
    def text(self) -> str:
        """What it means and what to do. A newer version may have stored another kind."""
        return _KINDS.get(self.kind, ('', 'it needs %s'))[1] % self.subject

    @property
    def overruling(self) -> str:
        """The label with which a person overrules it."""
        return '%s=%s' % (LABEL_IGNORE, _KINDS[self.kind][0])


def not_ignored(found: Iterable[Dependency], labels: Mapping[str, str]) -> tuple[Dependency, ...]:
    """Those that the labels of their application do not overrule, each once."""
    words, replicas = ignored(labels), replica_count(labels.get(LABEL_REPLICAS, '1'))
    kinds = {kind for kind, (its_word, _text) in _KINDS.items() if its_word in words}
    if word(labels.get(LABEL_ON_CONFLICT, '')) == 'replace':
        kinds.add(MANAGER)
    if replicas != 1:
        kinds.update((STARTER, MANAGER))
    if replicas == ALL:
        # An agent is meant to use the host on which it runs.
        kinds.add(LOCAL_ADDRESS)
    return tuple(dict.fromkeys(each for each in found if each.kind not in kinds))


def unmet(found: Iterable[Dependency], passed_on: Collection[str]) -> list[Dependency]:
    """Without the addresses that lead to one of these ports, which answer on every host."""
    return [each for each in found
            if each.kind not in (LOCAL_ADDRESS, HOST_ADDRESS) or each.port not in passed_on]


def pins(found: Iterable[Dependency], passed_on: Collection[str]) -> tuple[str, ...]:
    """Why an application must stay on its host."""
    return tuple('%s, or set the label %s' % (each.text, each.overruling)
                 for each in unmet(found, passed_on) if is_pin(each))


def is_pin(dependency: Dependency) -> bool:
    """Whether it keeps its application on its host, unless it is met."""
    return dependency.kind in (LOCAL_ADDRESS, STARTER, MANAGER)
