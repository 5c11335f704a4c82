#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_check
short_description: Check whether a host can be a member of a fleet
version_added: 1.0.0
description:
  - Checks the operating system, the installed programs, memory, disk space, the ports between the members, and that the host belongs to no other ring.
  - Fails with all problems at once, each with its remedy. Changes nothing.
  - Compares the clock of the host with that of the controller, without a judgement.
  - The role P(ringfleet.core.member#role) runs it before it changes a host.
options:
  address:
    description: IP address at which the other members reach this host.
    type: str
    required: true
  more_addresses:
    description: Further IP addresses at which this host answers published ports.
    type: list
    elements: str
    default: []
  virtual_ip:
    description: IP address that the members share, empty for none.
    type: str
    default: ""
  witness:
    description: Whether this host needs no Docker, because it will only take part in votes.
    type: bool
    default: false
    version_added: 1.3.0
  peers:
    description: Names and IP addresses of the other members.
    type: dict
    default: {}
  reachable:
    description: Names of the members that are known to run. The others may be down.
    type: list
    elements: str
    default: []
  peer_ports:
    description: Ports of the other members that this host must be able to reach.
    type: list
    elements: int
    default: []
  ssh_port:
    description: Port at which the O(peers) expect the SSH server of this host. With V(0), neither it nor the file with their keys is checked.
    type: int
    default: 0
    version_added: 1.6.0
  own_ports:
    description: Ports of this host that the ring node will use.
    type: list
    elements: int
    default: []
  tunnel_port:
    description: UDP port of this host that the tunnel between the members will use, 0 for none.
    type: int
    default: 0
    version_added: 1.3.0
  tunnel_range:
    description: IPv4 range of the addresses that containers on shared networks have in the tunnel. The host must have no route into it.
    type: str
    default: 198.18.0.0/15
  tunnel_encryption_port:
    description: UDP port of this host at which WireGuard will receive the packets of the tunnel, 0 for no encryption.
    type: int
    default: 0
    version_added: 1.3.0
  ring:
    description: Name of the ring.
    type: str
    default: ringfleet
  datacenter:
    description: Datacenter of the ring node. It cannot be changed after the host has joined.
    type: str
    default: dc1
  rack:
    description: Rack of the ring node. It cannot be changed after the host has joined.
    type: str
    default: rack1
  tokens:
    description: Number of tokens of the ring node. It cannot be changed after the host has joined.
    type: int
    default: 16
  authority:
    description: Certificate of the fleet's certificate authority as PEM.
    type: str
    required: true
  generation:
    description: Generation of the fleet's keys.
    type: int
    default: 1
    version_added: 1.16.0
  node:
    description: The C(ring), C(tokens) and C(seeds) in the configuration of the ring node. The action plugin sets it.
    type: dict
    default: {}
    version_added: 2.0.0
  protocol:
    description: The protocol of the fleet, if a member has answered; 0 for one that does not name it. Only an upgrade may change it.
    type: int
    version_added: 2.0.0
  membership:
    description: A host that is V(rotating) its keys or has V(left) the fleet may have other keys.
    type: str
    choices: [usual, rotating, upgrading, left]
    default: usual
    version_added: 1.16.0
  systems:
    description: Supported operating systems, ID and list of VERSION_ID as in C(/etc/os-release).
    type: dict
    required: true
  memory_mb:
    description: MiB of memory that the host must have.
    type: int
    default: 0
  disk_mb:
    description: MiB of disk space that must be free.
    type: int
    default: 0
extends_documentation_fragment:
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Check the host
  ringfleet.core.host_check:
    address: 10.0.0.11
    peers: {h2: 10.0.0.12}
    peer_ports: [7000, 9042]
    authority: "{{ ringfleet_secret | ringfleet.core.ca_certificate }}"
    systems: {debian: ["12"]}
"""

RETURN = r"""
busybox:
  description: Whether the host has BusyBox, which drills need.
  returned: success
  type: bool
  version_added: 1.6.0
restic:
  description: Whether the host has a restic of its own that is new enough for restore points.
  returned: success
  type: bool
  version_added: 1.9.0
joined:
  description: Whether the host is a member of the ring.
  returned: success
  type: bool
node_running:
  description: Whether its ring node runs.
  returned: success
  type: bool
seeds:
  description: The seeds in the configuration of its ring node.
  returned: success
  type: list
  elements: str
interface:
  description: The network interface with O(address).
  returned: success
  type: str
  sample: eth0
virtual_interface:
  description: The network interface whose subnet contains O(virtual_ip), empty if there is none.
  returned: success
  type: str
  sample: eth1
hostname:
  description: The name that the host gives itself.
  returned: success
  type: str
system:
  description: ID and version of the operating system.
  returned: success
  type: list
  elements: str
  sample: [debian, "12"]
architecture:
  description: The machine's architecture.
  returned: success
  type: str
  sample: x86_64
python:
  description: Path and series of the Python interpreter.
  returned: success
  type: dict
  sample: {executable: /usr/bin/python3.11, series: "3.11"}
ssh_unit:
  description: The service of its SSH server.
  returned: success
  type: str
  sample: ssh.service
  version_added: 1.6.0
clock_ahead:
  description: Seconds by which the host's clock is at least and at most ahead of the controller's.
  returned: success
  type: list
  elements: float
  sample: [-0.3, 0.8]
program:
  description: The folder of the program that the host runs.
  returned: success
  type: str
  version_added: 2.0.0
java:
  description: Path and version of a Java that can run the ring node, null if there is none.
  returned: success
  type: dict
  sample: {path: /usr/lib/jvm/java-17-openjdk-amd64/bin/java, version: 17}
"""

import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import report
from ..module_utils.host_state.host import HostError
from ..module_utils.host_state.preflight import gather, problems, warnings
from ..module_utils.rpc.client import Client

RETURNED = ('busybox', 'restic', 'joined', 'node_running', 'seeds', 'hostname', 'system', 'architecture', 'python', 'java', 'ssh_unit',
            'virtual_interface', 'program')


def check(wanted, warn):
    """Return the module's result. ``clock``: when the check began and ended, for the action plugin."""
    begun = time.time()
    facts = gather(wanted, watcher=Client())
    found = problems(facts, wanted)
    if found:
        raise HostError('Nothing was changed on this host: %s' % '; '.join(found))
    for text in warnings(facts, wanted):
        warn(text)
    return dict({name: facts[name] for name in RETURNED}, interface=facts['addresses'][wanted['address']], clock=[begun, time.time()],
                changed=False)


def main():
    module = AnsibleModule({
        'address': {'type': 'str', 'required': True}, 'more_addresses': {'type': 'list', 'elements': 'str', 'default': []},
        'virtual_ip': {'type': 'str', 'default': ''}, 'peers': {'type': 'dict', 'default': {}},
        'witness': {'type': 'bool', 'default': False},
        'reachable': {'type': 'list', 'elements': 'str', 'default': []}, 'peer_ports': {'type': 'list', 'elements': 'int', 'default': []},
        'own_ports': {'type': 'list', 'elements': 'int', 'default': []}, 'ring': {'type': 'str', 'default': 'ringfleet'},
        'tunnel_port': {'type': 'int', 'default': 0}, 'ssh_port': {'type': 'int', 'default': 0},
        'tunnel_encryption_port': {'type': 'int', 'default': 0}, 'tunnel_range': {'type': 'str', 'default': '198.18.0.0/15'},
        'datacenter': {'type': 'str', 'default': 'dc1'}, 'rack': {'type': 'str', 'default': 'rack1'}, 'tokens': {'type': 'int', 'default': 16, 'no_log': False},
        'authority': {'type': 'str', 'required': True}, 'systems': {'type': 'dict', 'required': True}, 'memory_mb': {'type': 'int', 'default': 0},
        'generation': {'type': 'int', 'default': 1}, 'membership': {'type': 'str', 'default': 'usual', 'choices': ['usual', 'rotating', 'upgrading', 'left']},
        'node': {'type': 'dict', 'default': {}}, 'protocol': {'type': 'int'}, 'disk_mb': {'type': 'int', 'default': 0}}, supports_check_mode=True)
    report(module, lambda: check(module.params, module.warn))


if __name__ == '__main__':
    main()
