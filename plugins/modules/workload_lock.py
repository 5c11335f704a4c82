#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: workload_lock
short_description: Lock a workload to its host
version_added: 1.0.0
description:
  - While a workload is locked, for example during a backup, it is neither moved nor removed, and nobody else can lock it.
  - A lock ends at its deadline. Failover ignores it, because the workload no longer runs on its old host; the decision says so.
  - Runs on any member. If two users try to lock a workload at the same time, one succeeds and the other is refused.
options:
  name:
    description: Name of a Compose project or of a single container.
    type: str
    required: true
  state:
    description: Whether the workload is locked.
    type: str
    choices: [present, absent]
    default: present
  reason:
    description: Reason shown to other users, up to 200 characters. Required with O(state=present).
    type: str
  by:
    description:
      - Name of the lock's owner, up to 200 characters. Only the same name can extend or release the lock.
      - Defaults to the user as which Ansible logged in on the host. Name the job if several jobs run as the same user.
    type: str
  duration:
    description:
      - Length of the lock in seconds from now, at most 604800 (7 days).
      - Locking again extends the lock if less than 90 % of this time is left, and never shortens it.
    type: int
    default: 3600
  force:
    description: With O(state=absent), release the lock even if it belongs to someone else.
    type: bool
    default: false
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  idempotent:
    support: partial
    details: Locking again is a change if less than 90 % of O(duration) is left.
"""

EXAMPLES = r"""
- name: Lock the shop during its backup
  ringfleet.core.workload_lock:
    name: shop
    reason: nightly backup
    by: backup job
    duration: 1800

- name: Release the lock after the backup
  ringfleet.core.workload_lock:
    name: shop
    by: backup job
    state: absent

- name: Release the lock of a job that crashed
  ringfleet.core.workload_lock:
    name: shop
    state: absent
    force: true
"""

RETURN = r"""
name:
  description: Name of the workload.
  returned: success
  type: str
lock:
  description: The current lock; in check mode, the expected one. Without a lock its C(by) is empty.
  returned: success
  type: dict
  contains:
    by:
      description: Who locked the workload.
      type: str
    reason:
      description: Reason of the lock.
      type: str
    until:
      description: End of the lock.
      type: str
    left_s:
      description: Remaining seconds.
      type: int
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, person, run
from ..module_utils.rpc.durations import with_durations


def comparable(lock):
    """The lock without its remaining time, which would show up as a difference in every run."""
    return {key: lock[key] for key in ('by', 'reason', 'until')}


def workload_lock(module, client):
    """Return the module's result."""
    params, check = module.params, module.check_mode
    by = params['by'] or person()
    if params['state'] == 'present':
        answer = client.call('lock.take', name=params['name'], by=by, reason=params['reason'], for_s=params['duration'], check=check)
    else:
        answer = client.call('lock.release', name=params['name'], by=by, force=params['force'], check=check)
    return {'changed': answer['changed'], 'name': answer['name'], 'lock': answer['lock'],
            'diff': {'before': comparable(answer['before']), 'after': comparable(answer['lock'])}}


def main():
    module = with_durations(AnsibleModule)(
        argument_spec(name={'type': 'str', 'required': True}, state={'type': 'str', 'choices': ['present', 'absent'], 'default': 'present'},
                      reason={'type': 'str'}, by={'type': 'str'}, duration={'type': 'int', 'default': 3600},
                      force={'type': 'bool', 'default': False}),
        supports_check_mode=True, required_if=[('state', 'present', ('reason',))])
    run(module, lambda client: workload_lock(module, client))


if __name__ == '__main__':
    main()
