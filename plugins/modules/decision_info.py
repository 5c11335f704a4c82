#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: decision_info
short_description: Show why workloads were moved or not
version_added: 1.0.0
description:
  - Shows the placement decisions of the hosts. Each has the scores of all candidates and the weights, so that the choice can be recalculated.
    Decisions are kept for 30 days.
options:
  name:
    description: Show only decisions about this Compose project or single container, including those that explain why another container was moved instead.
    type: str
  host:
    description: Show only decisions of this host.
    type: str
  days:
    description: Number of days to show, including today; at most 31.
    type: int
    default: 1
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show why a workload runs on its current host
  ringfleet.core.decision_info:
    name: web
    days: 7
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
decisions:
  description: The decisions, newest first.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the decision.
      type: str
    host:
      description: The host that decided.
      type: str
    trigger:
      description:
        - C(asked) by a user, C(contention) on the host, C(anomaly) of the workload, C(rebalance) of the fleet, C(drain) of the host, or C(down)
          for a failover.
      type: str
    name:
      description: The workload; empty if the decision was about a whole host and nothing moved.
      type: str
    move:
      description: ID of the resulting move, or empty.
      type: str
    choice:
      description: The chosen host; empty if nothing moved.
      type: str
    reason:
      description: The reason as text.
      type: str
    limits:
      description: Why other workloads were not moved instead.
      type: list
      elements: str
    stayed:
      description: The entries of C(limits) about the workload O(name); empty without O(name).
      type: list
      elements: str
    need:
      description: The resources that the target had to have, C(cpu) in cores and C(memory) in bytes.
      type: dict
    rules:
      description: The placement labels of the workload at that time.
      type: list
      elements: str
    weights:
      description: The weights C(alpha), C(beta) and C(tau) at that time.
      type: dict
    candidates:
      description: All candidates, as in RV(ringfleet.core.target_info#module:candidates).
      type: list
    decided_at:
      description: Time of the decision, by the clock of the host that decided.
      type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(name={'type': 'str'}, host={'type': 'str'}, days={'type': 'int', 'default': 1}),
                           supports_check_mode=True)
    run(module, lambda client: dict(client.call(
        'decision.info', name=module.params['name'] or '', host=module.params['host'] or '', days=module.params['days']),
        changed=False))


if __name__ == '__main__':
    main()
