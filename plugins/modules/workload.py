#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: workload
short_description: Let the fleet manage workloads, or release them
version_added: 1.0.0
description:
  - A released workload keeps running where it is, with its own restart policy. The fleet no longer moves, monitors or recovers it, and does not
    adopt it again, even if it has the label C(ringfleet.managed=true). A new workload with the same name is adopted as usual.
  - With O(state=managed) the fleet adopts running workloads without recreating them, with or without the label. Workloads with the label
    C(ringfleet.managed=false) are refused.
  - Runs on any member and finds the workloads that the fleet knows on every host. Workloads that the fleet does not know yet are adopted only
    on the host on which the module runs.
options:
  name:
    description: Name of a Compose project or of a single container.
    type: str
    aliases: [project]
  pattern:
    description: Select all Compose projects and single containers whose names match this C(fnmatch) pattern, such as V(shop-*). Case sensitive.
    type: str
  state:
    description: V(managed) lets the fleet manage the workloads, V(released) makes it leave them alone.
    type: str
    choices: [managed, released]
    default: managed
  timeout:
    description: Seconds to wait for other hosts. A host that has not started by then will not do it later.
    type: int
    default: 30
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
"""

EXAMPLES = r"""
- name: Release the Compose project shop, on whichever host it runs
  ringfleet.core.workload:
    name: shop
    state: released

- name: Let the fleet manage a workload that was created without the label
  ringfleet.core.workload:
    name: web

- name: List the workloads that would be released
  ringfleet.core.workload:
    pattern: "test-*"
    state: released
  check_mode: true
  register: planned
"""

RETURN = r"""
names:
  description: Names of the workloads that were changed; in check mode, that would be changed.
  returned: success or when some workloads were refused
  type: list
  elements: str
workloads:
  description: The selected workloads.
  returned: success or when some workloads were refused
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload; empty if the whole host refused.
      type: str
    host:
      description: The host on which it is.
      type: str
    changed:
      description: Whether it was changed.
      type: bool
    refused:
      description: Why it could not be changed, or empty.
      type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run
from ..module_utils.rpc.durations import with_durations

SELECTORS = ('name', 'pattern')
OPPOSITE = {'managed': 'released', 'released': 'managed'}


def workload(module, client):
    """Return the module's result."""
    params = module.params
    local = client.call('workload.set', state=params['state'], check=module.check_mode, wait_s=params['timeout'],
                        **{key: params[key] for key in SELECTORS if params[key]})
    remote = client.poll(lambda answer: not answer['silent'], 'workload.outcomes', timeout_s=params['timeout'], asked=local['asked'])
    found = sorted(local['outcomes'] + remote['outcomes'], key=lambda each: (each['name'], each['host']))
    names = [each['name'] for each in found if each['changed']]
    result = {'changed': bool(names), 'names': names, 'workloads': found,
              'diff': {'before': {name: OPPOSITE[params['state']] for name in names}, 'after': {name: params['state'] for name in names}}}
    problems = ['%s: %s' % ('%(name)s on %(host)s' % each if each['name'] else each['host'], each['refused']) for each in found if each['refused']]
    problems += ['%s did not answer within %d s. Check its watcher, then run this task again' % (host, params['timeout'])
                 for host in sorted(set(remote['silent'].values()))]
    if problems:
        module.fail_json(msg='Not %s: %s' % (params['state'], '; '.join(problems)), **result)
    return result


def main():
    module = with_durations(AnsibleModule)(
        argument_spec(state={'type': 'str', 'choices': ['managed', 'released'], 'default': 'managed'},
                      timeout={'type': 'int', 'default': 30}, name={'type': 'str', 'aliases': ['project']}, pattern={'type': 'str'}),
        supports_check_mode=True, mutually_exclusive=[SELECTORS], required_one_of=[SELECTORS])
    run(module, lambda client: workload(module, client))


if __name__ == '__main__':
    main()
