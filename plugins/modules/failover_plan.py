#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: failover_plan
short_description: Show what would happen if a host failed now
version_added: 1.0.0
description:
  - Simulates the failure of one host at a time with the planner that a real failover uses. Changes nothing.
  - Shows which host would take over which workload, which workloads would stay down and why, which data would lose its quorum, and whether
    failover is enabled at all.
  - Fails if the fleet cannot tolerate the loss of one of the hosts, so that a scheduled run works as an early warning.
options:
  hosts:
    description: Names of the hosts to check; by default all members.
    type: list
    elements: str
    default: []
  accept:
    description:
      - Workloads that may stay down until their host returns, as a list of name patterns. They are reported but do not make the module fail.
    type: list
    elements: str
    default: []
  fail:
    description: Fail if the fleet cannot tolerate the loss of one of the hosts.
    type: bool
    default: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Check that the fleet can tolerate the loss of any one host
  ringfleet.core.failover_plan:
    accept: [backup-*]

- name: Show the failover plan for one host
  ringfleet.core.failover_plan:
    hosts: [h3]
    fail: false
  register: plan
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success or when a host cannot be lost
  type: str
  sample: h1
armed:
  description: Whether failover is enabled.
  returned: success or when a host cannot be lost
  type: bool
reason:
  description: Why failover is disabled, or empty.
  returned: success or when a host cannot be lost
  type: str
copies:
  description: Number of copies that the ring keeps of each row.
  returned: success or when a host cannot be lost
  type: int
dependencies:
  description: For each workload, a list of what it takes from its host and what does not come along. Each entry has a C(subject) and a C(text).
  returned: success or when a host cannot be lost
  type: dict
  version_added: 1.7.0
hosts:
  description: The plan for each host.
  returned: success or when a host cannot be lost
  type: list
  elements: dict
  contains:
    host:
      description: Name of the host.
      type: str
    can_be_lost:
      description: Whether all its workloads would run again, except those in O(accept).
      type: bool
    reasons:
      description: Why it cannot be lost.
      type: list
      elements: str
    backups:
      description: Its backup hosts.
      type: list
      elements: str
    costs:
      description: What the loss of this host would cost each of its workloads that is not stopped.
      type: list
      elements: dict
      version_added: 1.15.0
      contains:
        name:
          description: Name of the workload.
          type: str
        host:
          description: Its host.
          type: str
        failover:
          description: The mode in force, V(manual), V(wait), V(fast) or V(immediate). Empty without standby copies.
          type: str
        lost_s:
          description: Seconds of writes that no other host has. Null if its data has no copy.
          type: int
        files_lost_s:
          description: The same for data beside a database whose log is streamed. Otherwise equal to C(lost_s).
          type: int
        downtime_s:
          description: Estimated seconds until its containers start elsewhere. Null if it would wait for its host or for a person.
          type: int
        note:
          description: Names the programs that save so seldom that they decide C(lost_s). Otherwise empty.
          type: str
          version_added: 1.17.0
        text:
          description: The same for people.
          type: str
    takes:
      description: Workloads that other hosts would take over, in this order.
      type: list
      elements: dict
      contains:
        name:
          description: Name of the workload.
          type: str
        target:
          description: The host that would take it over.
          type: str
        priority:
          description: Its priority.
          type: int
        after:
          description: What the takeover would wait for, such as the end of the lease for an exclusive workload. Empty if it could start at once.
          type: str
        reason:
          description: Why this target was chosen.
          type: str
    waits:
      description: Workloads that would stay down.
      type: list
      elements: dict
      contains:
        name:
          description: Name of the workload.
          type: str
        reason:
          description: Why it would stay down.
          type: str
        stopped:
          description: Whether its user had stopped it anyway.
          type: bool
        obstacle:
          description: V(pinned), V(no place), or V(under way) while its data or images are being copied after a deployment. Empty if it is stopped.
          type: str
          version_added: 1.13.0
        accepted:
          description: Whether it matches O(accept), or has a usable copy and a manual failover.
          type: bool
    rows:
      description: Rows of the fleet's tables that would have no quorum, counting the ring nodes that are already down.
      type: dict
      contains:
        share:
          description: Their share of all rows, from 0 to 1; null if the tokens of a ring node are unknown.
          type: float
        workloads:
          description: Workloads whose rows are affected.
          type: list
          elements: str
        hosts:
          description: Hosts whose rows are affected.
          type: list
          elements: str
        reason:
          description: The problem as text; empty if every row keeps its quorum.
          type: str
        unknown:
          description: Hosts whose tokens are unknown.
          type: list
          elements: str
    before:
      description:
        - Current utilisation of every other host, C(cpu) and C(memory) from 0 to 1.
        - In a plan for all hosts of a fleet with more than 200 hosts, only that of the hosts that would take over workloads.
      type: dict
    after:
      description: Expected utilisation of the same hosts after the failover.
      type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def failover_plan(module, client):
    """Return the module's result."""
    params = module.params
    plan = dict(client.call('failover.plan', hosts=params['hosts'], accept=params['accept']), changed=False)
    critical = ['%s (%s)' % (each['host'], '; '.join(each['reasons'])) for each in plan['hosts'] if not each['can_be_lost']]
    if critical and params['fail']:
        module.fail_json(msg='The fleet cannot tolerate the loss of %s' % ' or '.join(critical), **plan)
    return plan


def main():
    module = AnsibleModule(argument_spec(
        hosts={'type': 'list', 'elements': 'str', 'default': []}, accept={'type': 'list', 'elements': 'str', 'default': []},
        fail={'type': 'bool', 'default': True}), supports_check_mode=True)
    run(module, lambda client: failover_plan(module, client))


if __name__ == '__main__':
    main()
