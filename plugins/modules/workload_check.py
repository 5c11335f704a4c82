#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: workload_check
short_description: Check what a fleet could do for the applications of a Docker host
version_added: 1.0.0
description:
  - Shows for each Compose project and container whether it can move to another host, and whether it starts elsewhere if its host fails.
  - The host need not be a member of a fleet, and nothing has to be installed on it. The playbook C(ringfleet.core.check) uses this module.
options:
  docker_socket:
    description: Socket of the Docker engine. Empty for a host without Docker.
    type: path
    default: /var/run/docker.sock
  members:
    description: Addresses of the hosts of the fleet. Firewall rules that admit just these do not make two hosts different.
    type: list
    elements: str
    default: []
    version_added: 1.7.0
  ports:
    description: Ports that the fleet passes on, such as V(8080/tcp). By default, those that are published on this host.
    type: list
    elements: str
    default: []
    version_added: 1.7.0
  more_addresses:
    description: Further IP addresses at which this host answers published ports. The firewall rules of their interfaces must hold for the tunnel too.
    type: list
    elements: str
    default: []
    version_added: 1.18.0
  others:
    description: Applications of other hosts, as RV(workloads) has them there.
    type: list
    elements: dict
    default: []
    version_added: 1.7.0
extends_documentation_fragment:
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Check the applications of this host
  ringfleet.core.workload_check:
  register: checked
"""

RETURN = r"""
workloads:
  description: All Compose projects and single containers, sorted by name.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Name of the Compose project or container.
      type: str
    containers:
      description: Names of its containers.
      type: list
    result:
      description: V(moves), V(moves with its data) or V(stays).
      type: str
    reasons:
      description: Why it cannot move.
      type: list
    dependencies:
      description:
        - What it takes from its host. Each has a C(kind), a C(subject), a C(text), and C(pins), whether it keeps the application there.
        - C(closes_tunnel) is true for firewall rules that keep a port from coming through the tunnel.
      type: list
      elements: dict
      version_added: 1.7.0
    text:
      description: All of this in one line, and what happens if its host fails.
      type: str
refusals:
  description: What this host will not do for the applications in O(others), because its firewall or its users differ.
  returned: success
  type: list
  elements: str
  version_added: 1.7.0
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.reader import EngineReader
from ..module_utils.errors import report
from ..module_utils.network.surroundings.check import Check
from ..module_utils.network.surroundings.host import Host


def check(warn, docker_socket, members, ports, more_addresses, others):
    here = Check(Host(), members)
    workloads = here.workloads(EngineReader(docker_socket), ports, more_addresses) if docker_socket else []
    for each in here.warnings:
        warn(each)
    return {'changed': False, 'workloads': workloads, 'refusals': list(here.refusals(others))}


def main():
    module = AnsibleModule({'docker_socket': {'type': 'path', 'default': '/var/run/docker.sock'},
                            'members': {'type': 'list', 'elements': 'str', 'default': []}, 'ports': {'type': 'list', 'elements': 'str', 'default': []},
                            'more_addresses': {'type': 'list', 'elements': 'str', 'default': []},
                            'others': {'type': 'list', 'elements': 'dict', 'default': []}}, supports_check_mode=True)
    report(module, lambda: check(module.warn, **module.params))


if __name__ == '__main__':
    main()
