#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: leave
short_description: Remove a drained or dead host from a fleet
version_added: 1.0.0
description:
  - Checks that the host can leave, then sets its state to C(left) and informs the other members.
  - Part of the playbook ringfleet.core.exit, which also removes the ring node and stops the services. Run it on another member than the host
    that leaves.
options:
  host:
    description: Name of the host that leaves.
    type: str
    required: true
  dead:
    description: The host is down and will never return.
    type: bool
    default: false
  abandon:
    description:
      - With O(dead=true), give up the workloads that cannot run on another host. They lose their owner. A workload with the same name is adopted wherever
        it is started later.
      - For a living host, give up the restore points that only this host has.
    type: bool
    default: false
  disarm:
    description: Accept that failover stops working because fewer than three hosts remain.
    type: bool
    default: false
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: full
    details: Does not fail for a live host that is not drained yet, because it can still be drained.
notes:
  - Private to the playbook ringfleet.core.exit. Its options can change in any release.
"""

EXAMPLES = r"""
- name: Check whether a host can leave
  ringfleet.core.leave:
    host: h3
  check_mode: true

- name: Remove a drained host
  ringfleet.core.leave:
    host: h3
"""

RETURN = r"""
host:
  description: Name of the host.
  returned: success
  type: str
state:
  description: State of the host.
  returned: success
  type: str
  sample: left
address:
  description: Address of its ring node.
  returned: success
  type: str
drained:
  description: Whether it is drained or dead, so that it can leave now.
  returned: success
  type: bool
abandoned:
  description: Names of the workloads that are given up.
  returned: success
  type: list
  elements: str
waits_for:
  description: The history that other hosts must still copy from the drained host. Empty if there is none.
  returned: success
  type: str
  version_added: 1.12.0
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, asker, run
from ..module_utils.rpc.history import patient


def leave(module, client):
    """Return the module's result."""
    params, client = module.params, patient(client)
    request = {key: params[key] for key in ('host', 'dead', 'abandon', 'disarm')}
    answer = client.call('exit.check', **request)
    before = answer['state']
    if not module.check_mode:
        answer = client.call('exit.leave', by=asker(), **request)
    return dict({key: answer[key] for key in ('host', 'state', 'address', 'drained', 'abandoned')}, changed=before != 'left',
                waits_for=answer.get('waits_for', ''), diff={'before': {'state': before}, 'after': {'state': 'left'}})


def main():
    module = AnsibleModule(argument_spec(
        host={'type': 'str', 'required': True}, dead={'type': 'bool', 'default': False}, abandon={'type': 'bool', 'default': False},
        disarm={'type': 'bool', 'default': False}), supports_check_mode=True)
    run(module, lambda client: leave(module, client))


if __name__ == '__main__':
    main()
