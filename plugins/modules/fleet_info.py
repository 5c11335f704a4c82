#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fleet_info
short_description: Show the settings and the failover status of a fleet
version_added: 1.0.0
description:
  - Shows the members, the weights of the placement score, whether the fleet is paused, and whether failover is enabled.
  - Shows how many more hosts can fail, and which workloads wait for a new host and why. M(ringfleet.core.failover_plan) shows what the failure of
    each host would do.
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show the settings and the failover status
  ringfleet.core.fleet_info:
  register: fleet
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
hosts:
  description: Names of the members.
  returned: success
  type: list
  elements: str
weights:
  description: Weights of the placement score, C(alpha) for CPU, C(beta) for memory and C(tau) for the route time.
  returned: success
  type: dict
  sample: {alpha: 1.0, beta: 1.0, tau: 1.0}
pause:
  description: The pause of the fleet; if it is not paused, C(reason) is empty.
  returned: success
  type: dict
  contains:
    reason:
      description: Reason of the pause.
      type: str
    by:
      description: Who paused the fleet.
      type: str
    since_at:
      description: Start of the pause.
      type: str
    age_s:
      description: Seconds since the start of the pause.
      type: int
failover:
  description: Status of failover.
  returned: success
  type: dict
  contains:
    armed:
      description: Whether failover is enabled.
      type: bool
    reason:
      description: Why failover is disabled, or empty.
      type: str
    tolerance:
      description:
        - Number of C(hosts) that can still fail, whichever they are, before failover stops working. C(reasons) says what the loss of one more host would
          break, the quorum of some rows or the majority that failover needs.
        - The data of a failed ring node counts as missing until the node returns, or is replaced and repaired.
      type: dict
      sample: {hosts: 1, reasons: ["2 ring nodes down: some row may have no quorum of its 3 copies", "a majority needs 2 hosts, and 1 would be alive"]}
    pending:
      description:
        - Workloads that wait for a new host. Each has its C(name), the C(host) that is down, the C(coordinator) of the failover (empty until a host
          has claimed it), the C(reason) and C(under_way), which is V(true) while the failover makes progress.
      type: list
      elements: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(), supports_check_mode=True)
    run(module, lambda client: dict(client.call('fleet.info'), changed=False))


if __name__ == '__main__':
    main()
