#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_info
short_description: Show the hosts of a fleet and whether they are alive
version_added: 1.0.0
description:
  - Shows all hosts as the answering host sees them, with three independent signals. These are the heartbeat of the watcher, the heartbeat of the
    ring node in Cassandra's gossip, and the answer of the guard to a probe.
  - Also shows the backup hosts, the lease, the clock skew and the load of each host.
  - Ages are measured with the clock of the answering host, from the last change of a counter.
options:
  name:
    description: Show only this host. Its name in the fleet is the C(inventory_hostname) with which it joined.
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show all hosts
  ringfleet.core.host_info:
  register: fleet

- name: Show one host
  ringfleet.core.host_info:
    name: h1
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
protocol:
  description: The number of the fleet's protocol. Only the playbook ringfleet.core.upgrade raises it.
  returned: success
  type: int
  sample: 12
  version_added: 2.0.0
suspects:
  description: Hosts that the answering host suspects to be down, because all three signals are silent.
  returned: success
  type: list
  elements: str
  sample: [h3]
detector_suspended:
  description:
    - Why the failure detector of the answering host is suspended, for example after the host itself had paused. Empty while it works.
  returned: success
  type: str
  sample: "it paused for 3.2 s, over for 1.0 of 5 s"
problems:
  description: Hosts that are not alive and clocks that are off, as texts.
  returned: success
  type: list
  elements: str
  sample: ["host h3: down"]
hosts:
  description: The hosts, sorted by name.
  returned: success
  type: list
  elements: dict
  contains:
    host:
      description: Name of the host in the fleet.
      type: str
    state:
      description: V(joining), V(normal), V(leaving), V(drained), V(left) or V(down).
      type: str
    generation:
      description: How often the host has joined.
      type: int
    since_at:
      description: Time of the last state change.
      type: str
    by:
      description: Who changed the state.
      type: str
    maintenance_until:
      description:
        - End of the planned maintenance, such as a reboot. Until then there is no failover for the host. Empty without maintenance.
      type: str
    maintenance_s:
      description: Remaining seconds of the maintenance, by the clock of the answering host; 0 without maintenance.
      type: int
    address:
      description: Address at which the other hosts reach it.
      type: str
    boot_id:
      description: Boot ID of its kernel.
      type: str
    facts:
      description:
        - Facts that placement labels can use besides the name of the host. These are C(rack), C(datacenter), C(architecture) and the facts set by the user.
          C(architecture) is missing until the Docker engine has answered once.
      type: dict
      sample: {architecture: amd64, rack: rack1, datacenter: dc1, disk: ssd}
    heartbeat:
      description:
        - The heartbeat of the watcher. C(age_s) is null if there was none yet. C(silent) is whether it counts as missing.
      type: dict
    gossip:
      description: The heartbeat of the ring node, with C(age_s) and C(silent) as above, and the node's status in gossip.
      type: dict
    probe:
      description:
        - The answers of the guard to probes. C(age_s) is the number of seconds since the last answer, null if there was none. C(boot_id) is from that
          answer. C(error) is why the last probe failed. C(silent) is whether the guard counts as unreachable.
      type: dict
    liveness:
      description:
        - Whether the host is alive. C(status) is V(alive), V(down) if all signals are silent or the host was marked down, V(in maintenance) during planned
          maintenance, V(not judged), or a combination of V(watcher down), V(ring node down) and V(unreachable).
        - C(since_s) is the number of seconds since the signals went silent, null if none is.
        - C(reason) is why the answering host would mark the host down or not. Empty for the answering host itself.
      type: dict
      sample: {status: alive, since_s: null, reason: h3 is alive}
    lease:
      description:
        - The lease that the host needs to run exclusive workloads. C(held) is whether it has a valid one, C(renewals) the number of renewals, C(ttl_s) the
          duration, 0 without a lease, and C(expired) whether another host marked it as expired.
        - C(age_s) is the number of seconds since the last renewal, null if unknown. C(fence_in_s) is the number of seconds until the guard stops the
          exclusive workloads, negative if that is past, and null for every host but the answering one.
      type: dict
      sample: {held: true, renewals: 812, ttl_s: 30.0, expired: false, age_s: 1.2, fence_in_s: null}
    clock:
      description:
        - Clock skew against the answering host, measured by heartbeats. C(ahead_s) is by how many seconds the clock is at least ahead, or behind if
          negative. 0 is no measurable skew; null is unknown, as for a host without heartbeats or with fewer than ten.
        - C(skewed) is whether the skew exceeds 2 s, the limit for joining. If one host reports all others as skewed, its own clock is wrong.
      type: dict
      sample: {ahead_s: -4.1, skewed: true}
    repair:
      description:
        - The last full repair of the ring node's data, due every week. C(age_s) is the number of seconds since it ended, null if unknown. C(ended_at) is
          its end, empty if unknown.
      type: dict
      sample: {age_s: 262144, ended_at: "2026-12-22T04:11:12.345Z"}
    backups:
      description: Its backup hosts, at most two. They monitor the host and are the first choice for its workloads. All members agree on them.
      type: list
      sample: [h2, h3]
    suspects:
      description: Hosts that this host suspects to be down, as of its last heartbeat.
      type: list
    routes:
      description: Smoothed route times from this host to the others in milliseconds; T of the placement score.
      type: dict
    load:
      description:
        - Load of the host as of its last heartbeat. CPU is in cores, memory in bytes, pressure in percent, or -1 if the kernel does not measure it.
        - C(overloaded) lists the reasons why the host is overloaded. C(unjudged) is why this cannot be determined now, for example during a move.
      type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(name={'type': 'str'}), supports_check_mode=True)
    run(module, lambda client: dict(client.call('host.info', name=module.params['name'] or ''), changed=False))


if __name__ == '__main__':
    main()
