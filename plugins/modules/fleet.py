#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fleet
short_description: Change settings of the whole fleet
version_added: 1.0.0
description:
  - Sets the weights of the placement score, A = (C * alpha + M * beta) / (T * tau), for all members. C is the free CPU, M the available memory and
    T the route time of a candidate. Weights that are not given stay as they are.
  - Pauses and resumes the fleet. A paused fleet moves nothing by itself and does not fail over. Open moves finish, and users can still move
    workloads.
options:
  alpha:
    description: Weight of the free CPU; greater than 0.
    type: float
  beta:
    description: Weight of the available memory; greater than 0.
    type: float
  tau:
    description: Weight of the route time; greater than 0. It scales the scores of all candidates alike, so it never changes a choice.
    type: float
  paused:
    description: Whether the fleet is paused.
    type: bool
  reason:
    description: Reason of the pause, shown to other users. Required with O(paused=true).
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
"""

EXAMPLES = r"""
- name: Give memory three times the weight of CPU
  ringfleet.core.fleet:
    alpha: 1
    beta: 3

- name: Pause the fleet while the switches are replaced
  ringfleet.core.fleet:
    paused: true
    reason: switches are replaced, ask Ada

- name: Resume the fleet
  ringfleet.core.fleet:
    paused: false
"""

RETURN = r"""
weights:
  description: The current weights; in check mode, the expected ones.
  returned: success
  type: dict
  sample: {alpha: 1.0, beta: 3.0, tau: 1.0}
pause:
  description: The current pause; in check mode, the expected one. If the fleet is not paused, its C(reason) is empty.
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
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, asker, run

WEIGHTS = ('alpha', 'beta', 'tau')


def fleet(module, client):
    """Return the module's result."""
    now, check, params = client.call('fleet.info'), module.check_mode, module.params
    result = {'changed': False, 'weights': now['weights'], 'pause': now['pause'],
              'diff': {'before': dict(now['weights'], pause=now['pause']['reason']), 'after': {}}}
    if any(params[name] is not None for name in WEIGHTS):
        wanted = {name: float(now['weights'][name] if params[name] is None else params[name]) for name in WEIGHTS}
        answer = client.call('fleet.set', check=check, **wanted)
        result.update(changed=answer['changed'], weights=answer['weights'])
    if params['paused'] is not None:
        reason = params['reason'] if params['paused'] else ''
        answer = client.call('fleet.pause', reason=reason, by=asker(), check=check)
        result.update(changed=answer['changed'] or result['changed'], pause=answer['pause'])
    result['diff']['after'] = dict(result['weights'], pause=result['pause']['reason'])
    return result


def main():
    module = AnsibleModule(argument_spec(paused={'type': 'bool'}, reason={'type': 'str'}, **{name: {'type': 'float'} for name in WEIGHTS}),
                           supports_check_mode=True, required_if=[('paused', True, ('reason',))])
    run(module, lambda client: fleet(module, client))


if __name__ == '__main__':
    main()
