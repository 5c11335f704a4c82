# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter cut_clients."""

from __future__ import annotations

DOCUMENTATION = r"""
name: cut_clients
short_description: Say which clients an upgrade would cut off
version_added: "1.17.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Private to the roles of this collection.
options:
  _input:
    description: The hosts, as M(ringfleet.core.host_info) returns them.
    type: list
    elements: dict
    required: true
  workloads:
    description: As M(ringfleet.core.workload_info) returns them.
    type: list
    elements: dict
    required: true
  checked:
    description: The managed applications, as M(ringfleet.core.workload_check) returns them.
    type: list
    elements: dict
    required: true
  refusals:
    description: What that module says about their firewall rules for IPv6 on other hosts.
    type: list
    elements: str
    required: true
  settings:
    description: The watchers' settings after the upgrade.
    type: dict
    required: true
  accept:
    description: Glob patterns of the applications that may lose clients, separated by commas.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the reasons
  ansible.builtin.debug:
    msg: >-
      {{ hosts | ringfleet.core.cut_clients(workloads=[], checked=[], refusals=[], settings={},
                                            accept='') }}
"""

RETURN = r"""
_value:
  description: Each reason with its applications and its remedy.
  type: list
  elements: str
"""

from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from ipaddress import ip_network
from typing import Any

from ..module_utils.lib.problems import kinds
from ..module_utils.lib.problems.heartbeat import decoded
from ..module_utils.names import LABEL_MESH_CLIENTS, application_of
from ..module_utils.network.mesh.ruleset import PRIVATE
from ..module_utils.network.surroundings.dependencies import DATABASE
from ..module_utils.settings import KEYS

Entries = Sequence[Mapping[str, Any]]


def cut_clients(hosts: Entries, *, workloads: Entries, checked: Entries, refusals: Sequence[str],
                settings: Mapping[str, Any], accept: str) -> list[str]:
    """See DOCUMENTATION."""
    def matters(name: str) -> bool:
        return not any(fnmatchcase(name, each.strip()) for each in accept.split(','))

    members = [each for each in hosts if each['state'] != 'left']
    if len(members) < 2:
        return []
    sources, port, encryption = (settings.get(each, KEYS[each].default) for each in (
        'mesh_sources', 'tunnel_port', 'tunnel_encryption_port'))
    published = {application_of(each['name']) for each in workloads
                 if each.get('owner') and each.get('ports') and sources}
    names = ', '.join(sorted(filter(matters, published)))
    found = list(_tunnels(members, names, bool(int(encryption)))) if int(port) else []
    dependent = [(each['name'], one) for each in checked for one in each['dependencies']
                 if each['name'] in published and matters(each['name'])]
    found += ['%s: its %s would not come through the tunnel, because firewall rules name an '
              'interface. Repeat them for the interface ringfleet' % (name, one['subject'])
              for name, one in dependent if one.get('closes_tunnel') and int(port)]
    if not all(map(_is_private, sources)):
        found += [
            '%s: other hosts would no longer pass its database %s on for public addresses. Give '
            'the service the label %s=all, or %s=private' % (
                name, one['subject'], LABEL_MESH_CLIENTS, LABEL_MESH_CLIENTS)
            for name, one in dependent if one['kind'] == DATABASE]
    # Each begins with the name of its application.
    found += ['%s. Add the same rules there, or set the label ringfleet.ignore=firewall' % each
              for each in refusals if matters(each.partition(':')[0])]
    return list(dict.fromkeys(found))


def _tunnels(members: Entries, names: str, encrypts: bool) -> Iterator[str]:
    """:param names: of the applications that would lose clients."""
    for host, load in ((each['host'], each['load']) for each in members if each.get('load')):
        codes = {each.kind for each in decoded(load.get('problems', ()),
                                               load.get('problem_fields', ()))}
        if encrypts and load.get('tunnel_key') == '':
            # Also without published ports: shared networks would end too.
            yield ('%s does not encrypt the tunnel, so shared networks and published ports%s would '
                   'not pass through it. Install WireGuard there, or upgrade with '
                   'ringfleet_tunnel_encryption_port: 0' % (host, names and ' of ' + names))
        elif names and 'tunnel_key' not in load:
            yield ('%s: their ports would need the tunnel, which the version on %s lacks. Upgrade '
                   'with ringfleet_tunnel_port: 0, then remove that and run join' % (names, host))
        elif names and codes & {kinds.TUNNEL_FAILED, kinds.TUNNEL_BLOCKED}:
            yield ('%s: their ports would not be passed on where the tunnel is closed, as %s '
                   'reports. Mend what "ringfleet status" says about it, or set '
                   'ringfleet_tunnel_port: 0' % (names, host))


def _is_private(source: str) -> bool:
    own = ip_network(source, strict=False)
    return any(own[0] in each and own[-1] in each for each in map(ip_network, PRIVATE))


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, object]:
        """Called by Ansible."""
        return {'cut_clients': cut_clients}
