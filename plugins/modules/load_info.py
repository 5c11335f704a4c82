#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: load_info
short_description: Show the load of hosts and workloads
version_added: 1.0.0
description:
  - Shows the load reports that the hosts share. The report of a workload combines resource usage from its control group, its health, and errors found
    in its log.
options:
  host:
    description: Show only this host.
    type: str
  name:
    description: Show only this Compose project or single container.
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show the load of the whole fleet
  ringfleet.core.load_info:
  register: fleet_load

- name: Show the load of one workload
  ringfleet.core.load_info:
    name: web
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
hosts:
  description: The hosts, sorted by name.
  returned: success
  type: list
  elements: dict
  contains:
    host:
      description: Name of the host in the fleet.
      type: str
    not_reporting:
      description:
        - Empty while the host reports. Otherwise its status, such as V(down) or V(watcher down); C(load) and C(workloads) are then outdated.
      type: str
    age_s:
      description: Age of the last report in seconds; null without a report.
      type: int
    load:
      description: Load of the host. CPU is in cores, memory in bytes, pressure in percent, or -1 if the kernel does not measure it.
      type: dict
    workloads:
      description:
        - One report for each Compose project and single container that the host owns. C(containers) has the figures of each container of a project.
        - C(cpu_throttled) is the share of periods in which the workload reached its own CPU limit. C(pinned) is why it cannot move.
        - C(data) tells why no other host can start the workload while its host is down, for example because only its host has its volumes.
        - C(mode) is V(start-first) or V(stop-first). C(rebalance) is the value of its label C(ringfleet.rebalance). C(rules) are its placement labels, such
          as V(require disk=ssd).
        - C(anomaly) is V(none), V(mild) or V(severe), with the C(reasons). C(own_fault) means that the workload causes the problem itself and a move would
          not help. Such an anomaly is never V(severe).
        - C(started) is the start of the current run, C(restarts) the number of restarts by Docker, C(exit_code) the exit code of the last run. C(oom_kills) is
          how often the workload was killed at its own memory limit since the watcher started to monitor it.
      type: list
      elements: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(host={'type': 'str'}, name={'type': 'str'}), supports_check_mode=True)
    run(module, lambda client: dict(client.call('load.info', host=module.params['host'] or '',
                                                name=module.params['name'] or ''), changed=False))


if __name__ == '__main__':
    main()
