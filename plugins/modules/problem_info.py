#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: problem_info
short_description: List the problems of a fleet
version_added: 1.13.0
description:
  - Returns what C(ringfleet status) shows. It does not fail if there are problems.
  - Decide by the codes, which C(docs/problems.md) lists. Texts can change in any version.
options:
  accept:
    description: Globs of names of applications that may stay down until their host returns.
    type: list
    elements: str
    default: []
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Stop if the fleet has a critical problem
  ringfleet.core.problem_info:
  register: fleet
  failed_when: fleet is failed or 'critical' in fleet.problems | map(attribute='severity')
"""

RETURN = r"""
headline:
  description: The first line of C(ringfleet status).
  returned: success
  type: str
problems:
  description: The problems. Each cause is followed by its consequences.
  returned: success
  type: list
  elements: dict
  contains:
    key:
      description: Its identity. It is the same on all hosts while the problem lasts.
      type: str
    code:
      description: Its kind.
      type: str
      sample: host-down
    severity:
      description: V(critical), V(warning) or V(risk).
      type: str
    host:
      description: The host that has it, or empty.
      type: str
    application:
      description: The application that has it, or empty.
      type: str
    subject:
      description: What tells problems of one kind apart, such as a container or a port.
      type: str
    peers:
      description: The other hosts that it involves.
      type: list
      elements: str
    text:
      description: What is wrong, for people.
      type: str
    remedy:
      description: What to do. Empty if the text or the cause has the remedy.
      type: str
    cause:
      description: The key of the problem that it follows from, or empty.
      type: str
costs:
  description: What the loss of its host would cost each workload now. For the keys, see
    M(ringfleet.core.failover_plan).
  returned: success
  type: list
  elements: dict
  version_added: 1.15.0
under_way:
  description: Work that is not overdue, such as a first copy. It has the keys of a problem.
  returned: success
  type: list
  elements: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import Client, argument_spec, run


def problems(client: Client, accept: list[str]) -> dict[str, object]:
    """The result of the module."""
    found = client.call('fleet.status', accept=accept)
    return {'changed': False, 'headline': found['headline'], 'problems': found['problem_details'],
            'under_way': found['under_way'], 'costs': found.get('costs', [])}


def main() -> None:
    module = AnsibleModule(argument_spec(accept={'type': 'list', 'elements': 'str', 'default': []}),
                           supports_check_mode=True)
    run(module, lambda client: problems(client, module.params['accept']))


if __name__ == '__main__':
    main()
