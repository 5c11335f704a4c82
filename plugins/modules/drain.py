#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: drain
short_description: Move all managed workloads off a host
version_added: 1.0.0
description:
  - Puts a host into the state C(leaving) and waits until it is C(drained). The watcher of that host moves its managed workloads to other hosts, a
    few at a time and exclusive ones last. It continues if this task is interrupted.
  - A leaving or drained host receives no workloads, and a drained one adopts none, until the playbook ringfleet.core.join makes it a normal member again.
  - Runs on any member and can drain any host. As a task it prints its progress, at most once every 5 seconds.
options:
  host:
    description: Name of the host to drain.
    type: str
    required: true
  together:
    description:
      - Other hosts that are drained in the same run. They receive no workloads, and the remaining hosts must have room for the workloads of all.
    type: list
    elements: str
    default: []
  partial:
    description: Start even if the other hosts do not have room for all workloads, and move those that fit.
    type: bool
    default: false
  deadline:
    description:
      - Seconds after which no further move is started, at most 604800. If workloads are left by then, the host stays C(leaving) and the module fails
        with the reasons.
    type: int
    default: 3600
  begin:
    description: With V(false), do not start a drain, only watch one that is in progress.
    type: bool
    default: true
  wait:
    description: Wait until the drain has ended.
    type: bool
    default: true
  timeout:
    description:
      - Seconds to wait. By default the O(deadline) plus 300 seconds for moves that are still open. The drain continues after that.
    type: int
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: full
    details: Shows the current and the expected utilisation of every host.
  idempotent:
    support: full
    details: Nothing changes if the host is already drained or being drained.
"""

EXAMPLES = r"""
- name: Show where the workloads of a host would go
  ringfleet.core.drain:
    host: h3
  check_mode: true
  register: plan

- name: Drain a host for maintenance
  ringfleet.core.drain:
    host: h3
    deadline: 1800
"""

RETURN = r"""
host:
  description: Name of the host.
  returned: success or when the drain failed
  type: str
state:
  description: State of the host.
  returned: success or when the drain failed
  type: str
  sample: drained
total:
  description: Number of managed workloads on the host when the drain started, as far as known.
  returned: success or when the drain failed
  type: int
moved:
  description: Workloads that were moved. Their C(outcome) is V(done), or V(unhealthy) if the workload runs on the target but is not healthy.
  returned: success or when the drain failed
  type: list
  elements: dict
  contains: &move
    name:
      description: Name of the workload.
      type: str
    target:
      description: The target host. Empty for a replica, whose requests the other replicas take over.
      type: str
    step:
      description: The last step of the move, see RV(ringfleet.core.move_info#module:moves).
      type: str
    move:
      description: ID of the move.
      type: str
    outcome:
      description: Outcome of the move, see RV(ringfleet.core.move_info#module:moves).
      type: str
under_way:
  description: Workloads that are being moved.
  returned: success or when the drain failed
  type: list
  elements: dict
  contains: *move
left:
  description: Names of the workloads that are still on the host.
  returned: success or when the drain failed
  type: list
  elements: str
blockers:
  description: Why workloads cannot move yet. An entry with the name of the host concerns all of them, for example because its watcher is silent.
  returned: success or when the drain failed
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload or of the host.
      type: str
    reason:
      description: The reason.
      type: str
    remedy:
      description: How to solve the problem.
      type: str
deadline_at:
  description: Time after which no further move is started; empty if no drain was started.
  returned: success or when the drain failed
  type: str
ended:
  description: Whether the drain has ended, successfully or not.
  returned: success or when the drain failed
  type: bool
departures:
  description:
    - The plan for every workload of the host and of the hosts in O(together), made before the drain started. Empty with O(begin=false).
  returned: success, when the drain was refused or when it failed
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload.
      type: str
    host:
      description: The host that it leaves.
      type: str
    target:
      description: The planned target; empty if the workload stays.
      type: str
    pinned:
      description: Why it cannot move to any host, or empty.
      type: str
    ends:
      description: Whether it is a replica that ends without a successor, because no other host can take one.
      type: bool
    reason:
      description: Why this target was chosen, or why there is none.
      type: str
    candidates:
      description: All candidates, as in RV(ringfleet.core.target_info#module:candidates).
      type: list
before:
  description: Utilization of every host before the drain, C(cpu) and C(memory) from 0 to 1. Empty with O(begin=false).
  returned: success, when the drain was refused or when it failed
  type: dict
after:
  description: Expected utilisation of every host after the drain. Empty with O(begin=false).
  returned: success, when the drain was refused or when it failed
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import DrainRefused
from ..module_utils.rpc import operations
from ..module_utils.rpc.client import argument_spec, asker, run
from ..module_utils.rpc.durations import with_durations

STATUS = ('host', 'state', 'total', 'moved', 'under_way', 'left', 'blockers', 'deadline_at', 'ended')
# Time for moves that are still open at the deadline.
MORE_S = 300


def drain(module, client):
    """Return the module's result."""
    params, host, plan = module.params, module.params['host'], {'departures': [], 'before': {}, 'after': {}}
    if params['begin']:
        plan = client.call('drain.plan', hosts=[host, *params['together']])
        status = _start(module, client, plan)
    else:
        status = dict(client.call('drain.status', host=host), changed=False)
    changed = status['changed']
    if params['wait'] and not module.check_mode:
        wait_s = params['deadline'] + MORE_S if params['timeout'] is None else params['timeout']
        status = operations.drain(client, host, wait_s)
    result = dict({key: status[key] for key in STATUS}, changed=changed, departures=plan['departures'], before=plan['before'], after=plan['after'],
                  diff={'before': plan['before'], 'after': plan['after'] if changed else plan['before']})
    if module.check_mode:
        return result
    if status['failure']:
        module.fail_json(msg=status['failure'], **result)
    if params['wait'] and not status['ended']:
        module.fail_json(msg='Host %s still has %s after %d s. The drain continues; run this task again to watch it.' % (
            host, ', '.join(status['left']) or 'an open move', wait_s), **result)
    return result


def _start(module, client, plan):
    """Start the drain and return its status. A refusal includes the plan, which shows the reasons."""
    params = module.params
    try:
        return client.call('drain.start', host=params['host'], by=asker(), deadline_s=params['deadline'],
                           partial=params['partial'], avoid=params['together'], check=module.check_mode)
    except DrainRefused as exc:
        module.fail_json(msg=str(exc), kind=type(exc).__name__, remedy=exc.remedy, changed=False, departures=plan['departures'],
                         before=plan['before'], after=plan['after'])


def main():
    module = with_durations(AnsibleModule)(argument_spec(
        host={'type': 'str', 'required': True}, together={'type': 'list', 'elements': 'str', 'default': []},
        partial={'type': 'bool', 'default': False}, deadline={'type': 'int', 'default': 3600}, begin={'type': 'bool', 'default': True},
        wait={'type': 'bool', 'default': True}, timeout={'type': 'int'}), supports_check_mode=True)
    run(module, lambda client: drain(module, client))


if __name__ == '__main__':
    main()
