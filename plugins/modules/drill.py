#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: drill
short_description: Try moves, ports, shared networks and a failover on the hosts of the fleet
version_added: 1.6.0
description:
  - Starts a tiny application of the fleet's own. It moves over the hosts with its data, is asked
    through the other hosts and over a shared network, gets a standby copy, and starts from it.
  - Needs no registry, marks no host down, and leaves nothing behind, so it reports no change.
  - Takes about a minute for three hosts. Run it on one member only.
options:
  hosts:
    description:
      - Names of the hosts to try; by default all. A single host is tried together with another one.
    type: list
    elements: str
    default: []
  port:
    description:
      - The TCP port that the application publishes; 0 for a free one from 29000 to 29099.
      - Set it if a firewall between the hosts allows only certain ports.
    type: int
    default: 0
  fail:
    description: Fail if a step has failed. Otherwise the module only warns.
    type: bool
    default: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: full
    details: There is no drill in check mode.
  diff_mode:
    support: none
"""

EXAMPLES = r"""
- name: Try all hosts
  ringfleet.core.drill:
  run_once: true

- name: Try a host after a change of its firewall
  ringfleet.core.drill:
    hosts: [h3]
  run_once: true
"""

RETURN = r"""
outcome:
  description: One of V(passed), V(failed), V(interrupted) and V(skipped).
  returned: success or when a step has failed
  type: str
  sample: passed
summary:
  description: The outcome as text, with the first failure.
  returned: success or when a step has failed
  type: str
lines:
  description: One line for each step, as the command C(ringfleet drill) prints them.
  returned: success or when a step has failed
  type: list
  elements: str
steps:
  description: The steps in their order.
  returned: success or when a step has failed
  type: list
  elements: dict
  contains:
    name:
      description: What was tried.
      type: str
      sample: move
    host:
      description: Where it was tried; empty for the whole fleet.
      type: str
    outcome:
      description: One of V(passed), V(failed) and V(skipped).
      type: str
    reason:
      description: What was seen, why the step has failed, or why it was skipped.
      type: str
    remedy:
      description: What to do about it, or empty.
      type: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import RingfleetError
from ..module_utils.rpc import operations
from ..module_utils.rpc.client import Client, argument_spec, asker, run


def drill(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    params = module.params
    answer: dict[str, Any] = {'outcome': 'skipped', 'lines': [], 'steps': [],
                              'summary': 'There is no drill in check mode.'}
    try:
        if not module.check_mode:
            found = operations.drill(client, params['hosts'], asker(), params['port'])
            answer = {key: found[key] for key in answer}
    except RingfleetError as exc:
        if params['fail']:
            raise
        answer.update(outcome='failed', summary='The drill has failed: %s' % exc)
    if answer['outcome'] not in ('passed', 'skipped'):
        if params['fail']:
            module.fail_json(msg=answer['summary'], **answer)
        module.warn(answer['summary'])
    return dict(answer, changed=False)


def main() -> None:
    module = AnsibleModule(argument_spec(
        hosts={'type': 'list', 'elements': 'str', 'default': []},
        port={'type': 'int', 'default': 0}, fail={'type': 'bool', 'default': True}),
        supports_check_mode=True)
    run(module, lambda client: drill(module, client))


if __name__ == '__main__':
    main()
